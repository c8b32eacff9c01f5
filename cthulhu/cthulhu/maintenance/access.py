"""ClusterAccess: all that reservations and rolling reboots read of a cluster, and send to it."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any

import msgspec

from calamari_agent.protocol.checks import MAPPED_DAEMONS
from calamari_agent.protocol.orchestrator import CEPHADM
from calamari_api.resources.daemon import Interruption
from calamari_api.resources.request import RequestListedRow

from ..cluster.command_output import typed
from ..cluster.sync_objects import SyncType
from ..errors import ClusterUnavailable, Conflict, NotFound
from ..foreign_orchestrator import state
from ..foreign_orchestrator.cluster import ForeignCluster
from ..foreign_orchestrator.clusters import ForeignClusters
from ..foreign_orchestrator.host_steps import EnterMaintenance
from ..foreign_orchestrator.hosts import ForeignHosts
from ..orchestrator import live_state
from ..orchestrator.engine import Engine
from ..orchestrator.refusal import Objection
from ..orchestrator.steps.step import on_host
from ..rados.flags.keeper import FlagKeeper
from ..rados.flags.scopes import ScopedFlag
from ..remote.jobs import JobFailed, NoAnswer
from ..requests.caller import Caller
from . import daemons
from .daemons import Daemon, Running, is_same_host
from .records import Reservation


class _Mapped(msgspec.Struct):
    daemons: list[Daemon]
    monitors: list[str]
    active_manager: str


@dataclass
class ClusterAccess:
    """One is made for each pass. Its methods raise CalamariError."""

    fsid: str
    engine: Engine
    foreign: ForeignClusters
    flags: FlagKeeper

    def __post_init__(self) -> None:
        self._monitor = self.engine.cluster_of(self.fsid)

    @cached_property
    def cephadm(self) -> ForeignCluster | None:
        found = self.foreign.of(self.fsid)
        return found if found and found.backend == CEPHADM else None

    def running(self) -> Running:
        """By the maps as they are now. An orchestrator knows its gateways and other daemons better."""
        view = self._monitor.view
        mapped = typed(view.asker.ask([(MAPPED_DAEMONS, {})], resume=False)[0], _Mapped)
        try:
            self._monitor.refresh(SyncType.OSD_MAP)
        except (NoAnswer, JobFailed) as error:
            raise ClusterUnavailable(f"The OSD map cannot be read: {error}") from error
        osd_map, (hosts, deployed) = view.osd_map, self._deployed()
        found = [daemon for daemon in deployed if daemon.type not in live_state.TYPES]
        found += [
            daemon
            for daemon in (*mapped.daemons, *daemons.osds_of(osd_map))
            if daemon.type in live_state.TYPES
            or not any(is_same_host(daemon.host, h) for h in hosts)
        ]
        known = frozenset([*hosts, *(each.hostname for each in osd_map.osd_metadata)])
        return Running(found, mapped.monitors, mapped.active_manager, osd_map, known)

    def _deployed(self) -> tuple[list[str], list[Daemon]]:
        if self.cephadm:
            listed = state.read(self._monitor.view)
            listed.require("hosts", "daemons")
            return [*listed.host_by_name], [
                Daemon(each.name, each.host, 0, each.service or "")
                for each in listed.daemons
                if listed.state_of(each) == "running"
            ]
        snapshot = self.engine.snapshot(self.fsid)
        return [*snapshot.hosts], [
            Daemon(each.name, host.name, 0, each.service or "")
            for host, each in snapshot.all_daemons()
            if host.state_of(each) == "running"
        ]

    @contextmanager
    def checking(self, running: Running, host: str) -> Iterator[list[Objection]]:
        """Why the host may not go down. No other step is admitted until the block ends."""
        if self.cephadm:
            with self.cephadm.changing() as check:
                name = _name_in(check.state, host)
                names = [daemon.name for daemon in check.state.on(name)]
                step = EnterMaintenance(host=name, interrupts=names)
                self.cephadm.require(check, step)
                yield self.cephadm.objections(check, step)
            return
        reconciler = self.engine.reconciler(self.fsid)
        reading = reconciler.safety_checks.read(daemon.name for daemon in running.on(host))
        with reconciler.passing:
            snapshot = reading.into(self.engine.full_snapshot(self.fsid))
            others = {n: of for n, of in snapshot.reserved.items() if not is_same_host(of, host)}
            yield daemons.objections(replace(snapshot, reserved=others), running, host)

    def why_not_recovered(self, names: Iterable[str]) -> str:
        view = self._monitor.view
        return daemons.why_not_recovered(live_state.read(view, names), view.osd_map)

    def fail_manager(self, name: str) -> None:
        command = "mgr fail", {"who": name.removeprefix("mgr.")}
        self._monitor.view.asker.ask([command], resume=False)

    # Flags

    def is_changing(self, flag: ScopedFlag) -> bool:
        under_way = self.engine.requests.under_way(self.fsid)
        return any(request.plan.about == ["flag", flag.id] for request in under_way)

    def reason_of(self, flag: ScopedFlag) -> str | None:
        hold = self.flags.hold(self.fsid, flag)
        return hold.reason if hold else None

    def set_flag(self, flag: ScopedFlag, reason: str, user: str) -> None:
        self.flags.set(self.fsid, flag, reason, None, Caller(user=user))

    def unset_flag(self, flag: ScopedFlag, user: str) -> None:
        self.flags.unset(self.fsid, flag, Caller(user=user))

    # cephadm

    def maintenance(self, reservation: Reservation, is_wanted: bool) -> str:
        """Enters or ends cephadm's maintenance. Returns what that waits for; empty once it is so."""
        cephadm = self.cephadm
        if cephadm is None:
            raise Conflict("cephadm is no longer the orchestrator of this cluster")
        for request, step in cephadm.steps():
            if request.plan.about[0] == "host" and is_same_host(step.host, reservation.host):
                return f"{request.plan.headline}: {request.record.status}"
        listed = state.read(self._monitor.view)
        listed.require("hosts")
        host = listed.host(_name_in(listed, reservation.host))
        if host.maintenance if is_wanted else not host.why_unavailable:
            return ""
        command = "enter_maintenance" if is_wanted else "exit_maintenance"
        given = Interruption(accept_risks=reservation.accepted)
        ForeignHosts(cephadm).apply(host.name, command, given, Caller(user=reservation.user))
        return f"Waiting for cephadm to {'stop' if is_wanted else 'start'} the daemons"

    # Managed hosts

    def facts_of(self, host: str) -> dict[str, Any]:
        """Empty while it does not report."""
        desired = self.engine.hosts.peek(host)
        known = self.engine.hosts.state_of(desired) if desired else None
        return known.report.facts if known and known.online and known.report else {}

    def request(self, identifier: str) -> RequestListedRow | None:
        with suppress(NotFound):
            return self.engine.requests.get(identifier)
        return None

    def submit(
        self, identifier: str, host: str, function: str, headline: str, user: str, **arguments: str
    ) -> None:
        snapshot = self.engine.snapshot(self.fsid)
        if host not in snapshot.hosts:
            raise Conflict(f"{host} is no longer a managed host of this cluster")
        plan = on_host(snapshot, snapshot.hosts[host], function, arguments, headline, key="").plan
        self.engine.requests.submit(self.fsid, plan, Caller(user=user), identifier)

    def cancel(self, identifier: str) -> None:
        with suppress(NotFound):
            self.engine.requests.cancel(identifier)


def _name_in(listed: state.State, host: str) -> str:
    return next((name for name in listed.host_by_name if is_same_host(name, host)), host)
