"""Validating, applying and removing service specs."""

from __future__ import annotations

from collections.abc import Sequence, Set
from dataclasses import dataclass
from typing import Any

from ...clock import now
from ...errors import Conflict, Invalid, NotFound
from ...persistence.orchestrator import DesiredService
from ...redaction import HIDDEN
from ...requests.caller import Caller
from ..daemon_types import CephDaemonType, DaemonType, type_of
from ..engine import Engine
from ..reports import DaemonReport
from ..scheduler import schedule
from ..snapshot import AppliedSpec, ClusterSnapshot, HostState, service_of
from ..specs import DriveGroupSpec, ServiceSpec, read_specs

ALWAYS = ("mon", "mgr")


def checked(given: dict[str, Any] | str) -> ServiceSpec:
    """Parse and validate a spec, given as a dict or as YAML. Raises SpecInvalid, Invalid."""
    spec = _read(given) if isinstance(given, str) else ServiceSpec.from_json(given)
    kind = type_of(spec.service_type)
    if kind.needs_service_id and not spec.service_id:
        raise Invalid(f"A service of type {kind.name} needs a name", field="service_id")
    spec.validate()
    _check_supported(spec, kind)
    return spec


def _check_supported(spec: ServiceSpec, kind: DaemonType) -> None:
    """Refuse options that would have no effect. Raises Invalid."""
    if spec.config and (kind.on_disk or not isinstance(kind, CephDaemonType)):
        raise Invalid(
            f"A service of type {kind.name} has no section of its own in Ceph's configuration:"
            " leave `config` out, and use `ceph config set`",
            field="config",
        )
    if kind.on_disk:
        return
    given = spec.to_json().get("spec", {})
    usual = ServiceSpec(service_type=kind.name).to_json().get("spec", {})
    for name in sorted(given.keys() - {*kind.options, *ServiceSpec.__struct_fields__}):
        if given[name] != usual.get(name):
            known = ", ".join(kind.options) or "none"
            raise Invalid(
                f"Calamari does not support `{name}` for {kind.name}: leave it out."
                f" Its options: {known}",
                field=name,
            )
    for name, why in kind.objections(given).items():
        raise Invalid(f"`{name}` {why}", field=name)


def check_hosts(
    snapshot: ClusterSnapshot, spec: ServiceSpec, coming: Set[str] = frozenset()
) -> None:
    """A misspelt host name would remove the daemon from the intended host. Raises Invalid."""
    known = {*coming, *snapshot.hosts, *(host.desired.fqdn for host in snapshot.hosts.values())}
    for asked in spec.placement.hosts or ():
        if asked.hostname not in known:
            raise Invalid(
                f"{asked.hostname} is not a host of this cluster: correct the name, or add it first"
                f" (calamari-ctl host add {asked.hostname})",
                field="placement",
            )


def _read(text: str) -> ServiceSpec:
    specs = read_specs(text)
    if len(specs) != 1 or not isinstance(specs[0], ServiceSpec):
        raise Invalid("This has to be the specification of one service", field="spec")
    return specs[0]


def refuse_previews(specs: Sequence[ServiceSpec]) -> None:
    """Raises Invalid."""
    if any(spec.preview_only for spec in specs):
        raise Invalid(
            "A spec with `preview_only` cannot be applied: leave it out", field="preview_only"
        )


def store(engine: Engine, fsid: str, spec: ServiceSpec, caller: Caller) -> bool:
    """Make a validated spec the desired state; returns whether that changed anything."""
    name, data = spec.service_name(), spec.to_json()
    known = next((w for w in engine.services(fsid) if w.name == name), None)
    if known is not None:
        data = with_secrets(data, known.service.spec)
    if known is not None and known.service.spec == data and not known.service.deleting:
        return False
    created = known.service.created_at if known else now()
    service = DesiredService(fsid, name, data, created, now(), caller.user)
    engine.save_service(service)
    return True


def with_secrets(given: Any, known: Any) -> Any:
    """Replace each `(hidden)` with the stored secret."""
    if isinstance(given, dict) and isinstance(known, dict):
        return {key: with_secrets(value, known.get(key)) for key, value in given.items()}
    if isinstance(given, list) and isinstance(known, list):
        return [
            with_secrets(new, old)
            for new, old in zip(given, [*known, *[None] * len(given)], strict=False)
        ]
    return known if given == HIDDEN and known is not None else given


def remove(engine: Engine, fsid: str, name: str, caller: Caller) -> AppliedSpec:
    """Remove its daemons, then the spec. OSDs stay. Raises NotFound, Conflict."""
    applied = engine.service(fsid, name)
    if name in ALWAYS:
        raise Conflict(f"A cluster cannot be without {name}: change its placement instead")
    service = applied.service
    service.deleting, service.changed_at, service.changed_by = True, now(), caller.user
    return engine.save_service(service)


def set_unmanaged(
    engine: Engine, fsid: str, kind: str, name: str | None, value: bool, caller: Caller
) -> list[str]:
    """Of one service, or of all of a type; returns their names. Raises NotFound."""
    found = [
        it
        for it in engine.services(fsid)
        if it.spec.service_type == kind and name in (None, it.name)
    ]
    if name and not found:
        raise NotFound.of("service", name)
    for it in found:
        store(engine, fsid, checked({**it.spec.to_json(), "unmanaged": value}), caller)
    return [it.name for it in found]


@dataclass(frozen=True)
class ServiceStatus:
    spec: ServiceSpec
    stored: DesiredService | None
    """None: only its daemons exist, and `spec` says unmanaged."""
    daemons: list[tuple[HostState, DaemonReport]]
    size: int
    running: int
    """Not counting daemons whose host does not report."""


def statuses(snapshot: ClusterSnapshot) -> dict[str, ServiceStatus]:
    """By name. A daemon of no service counts for the service that is named as its type."""
    specs = {applied.name: applied for applied in snapshot.services}
    daemons = [daemon for _, daemon in snapshot.all_daemons()]
    found = {}
    for name in sorted(specs.keys() | {service_of(it) or it.type for it in daemons}):
        kind, _, identifier = name.partition(".")
        applied = specs.get(name)
        spec = (
            applied.spec
            if applied
            else ServiceSpec(service_type=kind, service_id=identifier or None, unmanaged=True)
        )
        own = [
            *snapshot.daemons(name),
            *(it for it in snapshot.daemons(None) if it[1].type == name),
        ]
        placed = not spec.unmanaged and not isinstance(spec, DriveGroupSpec)
        size = len(schedule(snapshot, spec).chosen if placed else own)
        running = sum(host.state_of(daemon) == "running" for host, daemon in own)
        found[name] = ServiceStatus(spec, applied.service if applied else None, own, size, running)
    return found
