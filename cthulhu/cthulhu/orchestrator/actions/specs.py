"""Applying host and service specs: all of them, or none."""

from __future__ import annotations

from collections.abc import Container, Mapping, Sequence
from contextlib import ExitStack
from copy import deepcopy
from dataclasses import dataclass, replace
from typing import Literal

from calamari_api.resources.host import HostUpdate
from calamari_api.resources.service_plan import ServicePlanRow
from calamari_api.risks import NOTHING_ACCEPTED, Override

from ...errors import Conflict, Invalid
from ...persistence.orchestrator import DesiredHost
from ...requests.caller import Caller
from ..engine import Engine
from ..preview import drained, preview
from ..share import Share
from ..snapshot import AppliedSpec, ClusterSnapshot
from ..specs import AnySpec, HostSpec, ServiceSpec
from ..specs.files import read_with_fields
from . import hosts, options, outcome, services

Outcome = Literal["added", "updated", "unchanged", "skipped"]
Explicit = Mapping[str, Container[str]]
"""By host name, for `hosts.with_spec`."""


@dataclass
class _Member:
    """What the specs ask of one host."""

    host: DesiredHost
    change: HostUpdate
    maintenance: bool = False

    def after(self, fsid: str) -> DesiredHost:
        """A copy of the host with its changes."""
        host = deepcopy(self.host)
        hosts.take(host, self.change)
        _join(host, fsid)
        host.maintenance |= self.maintenance
        return host


def read_file(engine: Engine, text: str, caller: Caller) -> tuple[list[AnySpec], Explicit]:
    """Raises Invalid, including for a host that a limited caller does not own."""
    read = read_with_fields(text, services.check_types)
    explicit = {spec.hostname: fields for spec, fields in read if isinstance(spec, HostSpec)}
    for name in explicit:
        if caller.clusters is not None and not Share(engine.hosts, caller.clusters).owns_name(name):
            raise Invalid(f"{name} is not a host of your clusters alone", field="text")
    return [spec for spec, _ in read], explicit


def _validated(
    engine: Engine, fsid: str, specs: Sequence[AnySpec], caller: Caller, explicit: Explicit
) -> tuple[list[_Member], list[ServiceSpec], ClusterSnapshot]:
    """Also returns the snapshot with the hosts' changes; stores nothing. If a spec is given
    twice, the later one counts. Raises Invalid, Conflict, NoReply."""
    given = [spec.to_json() for spec in specs if isinstance(spec, ServiceSpec)]
    services.check_types(given)
    checked = {spec.service_name(): spec for spec in map(services.checked, given)}
    snapshot, members = engine.snapshot(fsid), dict[str, _Member]()
    for spec in (it for it in specs if isinstance(it, HostSpec)):
        spec.validate()
        known = snapshot.hosts.get(spec.hostname)
        host = known.desired if known else hosts.candidate(engine, spec.hostname, caller)
        member = members.setdefault(host.name, _Member(host, HostUpdate()))
        if member.host.minion_id != host.minion_id:
            both = f"{member.host.fqdn} and {host.fqdn}"
            raise Conflict(f"{both} are both called {host.name}: rename one", field="name")
        member.change = hosts.with_spec(member.change, spec, explicit.get(spec.hostname, ()))
        member.maintenance |= spec.status == "maintenance"
        hosts.check(host, member.change)
    after = {name: engine.hosts.state_of(member.after(fsid)) for name, member in members.items()}
    target = replace(snapshot, hosts=dict(sorted({**snapshot.hosts, **after}.items())))
    for name, service in checked.items():
        old = snapshot.service(name)
        if old is None or old.spec.placement != service.placement or not old.is_managed:
            services.check_hosts(target, service)
    return list(members.values()), list(checked.values()), target


def plan(
    engine: Engine,
    fsid: str,
    specs: Sequence[AnySpec],
    caller: Caller,
    without: Sequence[str] = (),
    explicit: Explicit | None = None,
) -> list[ServicePlanRow]:
    """What `apply` would do, with the hosts in `without` drained; also to other services, by
    changing hosts. Raises as `apply`."""
    members, checked, target = _validated(engine, fsid, specs, caller, explicit or {})
    before, target = (drained(each, set(without)) for each in (engine.snapshot(fsid), target))
    rows = {spec.service_name(): preview(target, spec) for spec in checked}
    for spec in checked:
        rows[spec.service_name()].notes += options.check(engine, target, [spec])
    for other in before.services if members else ():
        if other.name not in rows and other.is_managed:
            row = preview(target, other.spec)
            rows |= {other.name: row} if row != preview(before, other.spec) else {}
    return list(rows.values())


def apply(
    engine: Engine,
    fsid: str,
    specs: Sequence[AnySpec],
    caller: Caller,
    *,
    overwrite: bool = True,
    explicit: Explicit | None = None,
    override: Override = NOTHING_ACCEPTED,
) -> list[tuple[str, str, Outcome]]:
    """Returns `host` or `service`, name and outcome of each. Raises Invalid, Conflict, NoReply."""
    members, checked, target = _validated(engine, fsid, specs, caller, explicit or {})
    services.refuse_previews(checked)
    options.check(engine, engine.snapshot(fsid), checked)
    done: list[tuple[str, str, Outcome]] = []
    with ExitStack() as locks:
        # No pass may see a part of it: new labels beside an old drive group select other disks
        for each in sorted({fsid, *(it for member in members for it in member.host.clusters)}):
            locks.enter_context(engine.reconciler(each).passing)
        changed = []
        for member in members:
            host = member.host = engine.hosts.peek(member.host.name) or member.host
            if member.after(fsid) == host:
                done.append(("host", host.name, "unchanged"))
            else:
                done.append(("host", host.name, "updated" if fsid in host.clusters else "added"))
                changed.append(member)
        there, rows = {applied.name for applied in engine.services(fsid)}, []
        for spec in checked:
            name = spec.service_name()
            if spec.is_placeholder or (name in there and not overwrite):
                done.append(("service", name, "skipped"))
            elif row := services.changed(engine, fsid, spec, caller):
                done.append(("service", name, "updated" if name in there else "added"))
                rows.append(row)
            else:
                done.append(("service", name, "unchanged"))
        stored = {row.name: AppliedSpec(row, ServiceSpec.from_json(row.spec)) for row in rows}
        after = {applied.name: applied for applied in engine.services(fsid)} | stored
        targets = [replace(target, services=[after[name] for name in sorted(after)])]
        for member in changed:  # labels and locations hold in each cluster of a host
            elsewhere = [it for it in member.host.clusters if it != fsid]
            targets += outcome.with_host(engine, replace(member.after(fsid), clusters=elsewhere))
        named = {spec.service_name() for spec in checked}
        locks.enter_context(outcome.accepted(engine, targets, override, named=named))
        with ExitStack() as undo:
            for member in (each for each in changed if each.maintenance):
                _enter_maintenance(engine, fsid, member.host, caller, override, undo)
            engine.desired.save_together([*(member.after(fsid) for member in changed), *rows])
            undo.pop_all()
        for member in changed:
            _join(member.host, fsid)
            hosts.update(engine, member.host, member.change)
        for row in rows:
            engine.desired.save_service(row)
    return done


def _enter_maintenance(
    engine: Engine,
    fsid: str,
    host: DesiredHost,
    caller: Caller,
    override: Override,
    undo: ExitStack,
) -> None:
    """This is the only change that can still be refused, so `undo` restores the earlier hosts."""
    former = deepcopy(host)
    undo.callback(engine.hosts.save if engine.hosts.peek(host.name) else engine.hosts.drop, former)
    _join(host, fsid)
    engine.desired.save_host(host)
    engine.maintenance_mode.enter(host, override, caller)


def _join(host: DesiredHost, fsid: str) -> None:
    if fsid not in host.clusters:
        host.clusters, host.deleting = [*host.clusters, fsid], False
