"""Applying host and service specs: all are validated before the first is stored."""

from __future__ import annotations

from collections.abc import Container, Mapping, Sequence
from typing import Literal

from ...persistence.orchestrator import DesiredHost
from ...requests.caller import Caller
from ..engine import Engine
from ..preview import ServicePlanRow, drained, preview
from ..specs import AnySpec, HostSpec, ServiceSpec
from . import hosts, services

Outcome = Literal["added", "updated", "unchanged", "skipped"]


def validate(
    engine: Engine, fsid: str, specs: Sequence[AnySpec], caller: Caller
) -> tuple[list[tuple[HostSpec, DesiredHost]], list[ServiceSpec]]:
    """Stores nothing. Raises Invalid, Conflict, NoReply."""
    checked = [services.checked(it.to_json()) for it in specs if isinstance(it, ServiceSpec)]
    snapshot, members = engine.snapshot(fsid), []
    for spec in (it for it in specs if isinstance(it, HostSpec)):
        spec.validate()
        known = snapshot.hosts.get(spec.hostname)
        host = known.desired if known else hosts.candidate(engine, spec.hostname, caller)
        hosts.check(host, hosts.attributes_of(spec))
        members.append((spec, host))
    coming = {name for _, host in members for name in (host.name, host.fqdn)}
    for service in checked:
        services.check_hosts(snapshot, service, coming)
    return members, checked


def plan(
    engine: Engine, fsid: str, specs: Sequence[AnySpec], caller: Caller, without: Sequence[str] = ()
) -> list[ServicePlanRow]:
    """What `apply` would do, with the hosts in `without` drained. Raises as `apply`."""
    _, checked = validate(engine, fsid, specs, caller)
    snapshot = drained(engine.snapshot(fsid), set(without))
    return [preview(snapshot, spec) for spec in checked]


def apply(
    engine: Engine,
    fsid: str,
    specs: Sequence[AnySpec],
    caller: Caller,
    *,
    overwrite: bool = True,
    explicit: Mapping[str, Container[str]] | None = None,
) -> list[tuple[str, str, Outcome]]:
    """Returns `host` or `service`, name and outcome of each. `explicit`: by host name, for
    `hosts.attributes_of`. Raises Invalid, Conflict, NoReply."""
    members, checked = validate(engine, fsid, specs, caller)
    services.refuse_previews(checked)
    done: list[tuple[str, str, Outcome]] = []
    for spec, host in members:  # first, because entering maintenance can still be refused
        attributes = hosts.attributes_of(spec, (explicit or {}).get(spec.hostname, ()))
        host = engine.hosts.peek(host.name) or host
        if fsid in host.clusters:
            hosts.update(engine, host, attributes)
            done.append(("host", host.name, "updated"))
        else:
            host = hosts.add(engine, {"name": spec.hostname, "cluster": fsid, **attributes}, caller)
            done.append(("host", host.name, "added"))
        if spec.status == "maintenance":
            hosts.enter_maintenance(engine, host, force=False, caller=caller)
    there = {applied.name for applied in engine.services(fsid)}
    for service in checked:
        name = service.service_name()
        if name in there and not overwrite:
            done.append(("service", name, "skipped"))
        elif services.store(engine, fsid, service, caller):
            done.append(("service", name, "updated" if name in there else "added"))
        else:
            done.append(("service", name, "unchanged"))
    return done
