"""Validating, applying and removing service specs."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence, Set
from dataclasses import dataclass, replace
from difflib import get_close_matches
from typing import Any

import msgspec

from calamari_api.risks import NO_MIRRORING, Override, Risk

from ...base.clock import now
from ...base.redaction import HIDDEN
from ...errors import Conflict, Invalid, NotFound
from ...persistence.orchestrator import DesiredService
from ...requests.caller import Caller
from ...risk_check import require_accepted
from ..daemon_types import TYPES, CephDaemonType, DaemonType, cannot_run, type_of
from ..engine import Engine
from ..reports import ACTIVE, DaemonReport
from ..scheduler import MAX_PER_HOST, matching, runs_once_per_host, schedule
from ..snapshot import AppliedSpec, ClusterSnapshot, HostState, service_of
from ..specs import DriveGroupSpec, HostSpec, ServiceSpec, SpecInvalid, read_specs
from ..specs.service import type_in

ALWAYS = ("mon", "mgr")
MAX_PORT = 65535


def checked(given: dict[str, Any] | str, *, stored: bool = False) -> ServiceSpec:
    """Parse and validate a spec, given as a dict or as YAML. `stored`: it was accepted before,
    perhaps by an earlier release, and only has to be readable. Raises SpecInvalid, Invalid."""
    spec = _read(given) if isinstance(given, str) else ServiceSpec.from_json(given)
    kind = type_of(spec.service_type)
    if kind.needs_service_id and not spec.service_id:
        raise Invalid(f"A service of type {kind.name} needs a name", field="service_id")
    try:
        spec.placement = spec.placement.with_regex_read()
    except SpecInvalid as error:
        if not stored:
            raise error.inside("placement") from None
    if not stored:
        spec.validate_new()
        _check_supported(spec, kind)
        _check_per_host(spec, kind)
    return spec


def check_types(entries: Iterable[Any]) -> None:
    """Names all types that cannot be run, of specs that have not been read yet: their options may
    be unknown, too. Raises Invalid, SpecInvalid."""
    foreign = sorted(set(map(type_in, entries)) - {*TYPES, HostSpec.service_type, ""})
    if len(foreign) == 1:
        ServiceSpec(service_type=foreign[0])  # has a message and a code for one that is misspelt
    if foreign:
        raise cannot_run(foreign)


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
    given, usual = spec.options(), ServiceSpec(service_type=kind.name).options()
    for name in sorted(given.keys() - kind.options.keys()):
        if given[name] != usual.get(name):
            known = ", ".join(kind.options) or "none"
            raise Invalid(
                f"Calamari does not support `{name}` for {kind.name}: leave it out."
                f" Its options: {known}",
                field=name,
            )
    for name, why in kind.objections(given).items():
        raise Invalid(f"`{name}` {why}", field=name)


def _check_per_host(spec: ServiceSpec, kind: DaemonType) -> None:
    """Raises Invalid."""
    placement = spec.placement
    listed = Counter(asked.hostname for asked in set(placement.hosts))
    most = max(listed.values(), default=1) * (placement.count_per_host or 1)
    if most > 1 and runs_once_per_host(spec):
        raise Invalid(
            f"A host can run only one {kind.name} of a service: list each host once, without"
            " `count_per_host`",
            field="placement",
        )
    if most > MAX_PER_HOST:
        raise Invalid(
            f"A host runs at most {MAX_PER_HOST} daemons of a service, not {most}",
            field="placement",
        )
    for name, port in spec.options().items():
        if name.endswith("port") and not 0 < port <= MAX_PORT + 1 - most:
            raise Invalid(f"`{name}` must be from 1 to {MAX_PORT + 1 - most}", field=name)


def check_hosts(
    snapshot: ClusterSnapshot, spec: ServiceSpec, coming: Set[str] = frozenset()
) -> None:
    """Refuse a placement that is probably misspelt. A service without daemons may wait for hosts
    that get its label later. Raises Invalid."""
    placement, hosts = spec.placement, list(snapshot.hosts.values())
    known = {*coming, *snapshot.hosts, *(host.desired.fqdn for host in snapshot.hosts.values())}
    for asked in spec.placement.hosts or ():
        if asked.hostname not in known:
            raise Invalid(
                f"{asked.hostname} is not a host of this cluster: correct the name, or add it first"
                f" (calamari-ctl host add {asked.hostname})",
                field="placement",
            )
    if spec.unmanaged or not (placement.label or placement.host_pattern):
        return
    if not any(map(placement.fits_pattern, snapshot.hosts)):
        for host in (each for each in hosts if placement.fits_pattern(each.desired.fqdn)):
            raise Invalid(
                f"`{placement.host_pattern}` is matched against short names, such as {host.name},"
                f" not against {host.desired.fqdn}: leave the domain out",
                field="placement",
            )
    if snapshot.daemons(spec.service_name()) and not matching(placement, hosts):
        labels = {label for host in hosts for label in host.desired.labels} - {placement.label}
        near = get_close_matches(placement.label or "", sorted(labels), n=1)
        raise Invalid(
            f"No host matches `{placement.pretty_str()}`, and {spec.service_name()} has daemons:"
            " correct the placement, or label the hosts first"
            + (f". Did you mean the label `{near[0]}`?" if near else ""),
            field="placement",
        )


def _read(text: str) -> ServiceSpec:
    specs = read_specs(text)
    if len(specs) != 1 or not isinstance(specs[0], ServiceSpec):
        raise Invalid("The text must contain exactly one service spec", field="spec")
    return specs[0]


def refuse_previews(specs: Sequence[ServiceSpec]) -> None:
    """Raises Invalid."""
    if any(spec.preview_only for spec in specs):
        raise Invalid(
            "A spec with `preview_only` cannot be applied: leave it out", field="preview_only"
        )


def store(engine: Engine, fsid: str, spec: ServiceSpec, caller: Caller) -> bool:
    """Make a validated spec the desired state; returns whether that changed anything."""
    service = changed(engine, fsid, spec, caller)
    if service is not None:
        engine.desired.save_service(service)
    return service is not None


def changed(engine: Engine, fsid: str, spec: ServiceSpec, caller: Caller) -> DesiredService | None:
    """The row to store for a validated spec; None if there is nothing to change."""
    if spec.is_placeholder:
        return None
    name, data = spec.service_name(), spec.to_json()
    known = next((it for it in engine.services(fsid) if it.name == name), None)
    if known is not None:
        data = with_secrets(data, known.service.spec)
    if known is not None and known.service.spec == data and not known.service.deleting:
        return None
    created = known.service.created_at if known else now()
    return DesiredService(fsid, name, data, created, now(), caller.user)


def require_new(engine: Engine, fsid: str, spec: ServiceSpec, caller: Caller) -> None:
    """Raise Conflict if this would replace another spec of the same name."""
    name = spec.service_name()
    exists = any(it.name == name and not it.service.deleting for it in engine.services(fsid))
    if exists and changed(engine, fsid, spec, caller):
        raise exists_already(name)


def exists_already(name: str) -> Conflict:
    return Conflict(f"The service {name} exists already. To change it, use PUT", field="spec")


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


def remove(engine: Engine, fsid: str, name: str, caller: Caller, override: Override) -> AppliedSpec:
    """Remove its daemons, then the spec. OSDs stay. Raises NotFound, Conflict."""
    applied = engine.desired.service(fsid, name)
    if name in ALWAYS:
        raise Conflict(f"A cluster needs the service {name}: change its placement instead")
    service = applied.service
    _check_change(engine, replace(applied, service=replace(service, deleting=True)))
    if not service.deleting and not isinstance(applied.spec, DriveGroupSpec):
        require_accepted(override, risks_of_removal(engine, fsid, name))
    service.deleting, service.changed_at, service.changed_by = True, now(), caller.user
    return engine.desired.save_service(service)


def _check_change(engine: Engine, changed: AppliedSpec) -> None:
    snapshot = engine.snapshot(changed.service.fsid)
    after = [changed if each.name == changed.name else each for each in snapshot.services]
    engine.before_change(replace(snapshot, services=after))


def risks_of_removal(engine: Engine, fsid: str, name: str) -> list[Risk]:
    """Return what would stop without the daemons of a service. Their steps do not check it again."""
    snapshot = engine.full_snapshot(fsid)
    names = [daemon.name for _, daemon in snapshot.daemons(name)]
    with engine.admission({fsid: names}) as checks:
        risks = [replace(it, waiting_for="").risk for it in checks[fsid].objections(names)]
    daemons = (daemon for _, daemon in snapshot.all_daemons())
    mirrors = {it.name for it in daemons if it.type == "rbd-mirror" and it.state in ACTIVE}
    if mirrors and mirrors.issubset(names):
        detail = f"Without {name}, the mirrored images in {snapshot.name} would get no more updates"
        risks.append(Risk.of(NO_MIRRORING, detail, [name]))
    return risks


def set_unmanaged(
    engine: Engine, fsid: str, kind: str, name: str | None, value: bool, caller: Caller
) -> list[str]:
    """Change one service, or all of a type, and return their names. Raises NotFound."""
    found = [
        it
        for it in engine.services(fsid)
        if it.spec.service_type == kind and name in (None, it.name)
    ]
    if name and not found:
        raise NotFound.of("service", name)
    specs = [msgspec.structs.replace(it.spec, unmanaged=value) for it in found]
    for spec in specs:
        if row := changed(engine, fsid, spec, caller):
            _check_change(engine, AppliedSpec(row, spec))
    for spec in specs:
        store(engine, fsid, spec, caller)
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
        own = snapshot.members(name)
        placed = not spec.unmanaged and not isinstance(spec, DriveGroupSpec)
        size = len(schedule(snapshot, spec).chosen if placed else own)
        running = sum(host.state_of(daemon) == "running" for host, daemon in own)
        found[name] = ServiceStatus(spec, applied.service if applied else None, own, size, running)
    return found
