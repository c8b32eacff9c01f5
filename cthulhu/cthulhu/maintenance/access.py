"""ClusterAccess: all that reservations and rolling reboots read of a cluster, and send to it."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from functools import cached_property
from typing import Any

import msgspec

from calamari_agent.protocol.checks import MAPPED_DAEMONS
from calamari_agent.protocol.orchestrator import CEPHADM, ROOK
from calamari_api.resources.request import RequestListedRow
from calamari_api.verdict import Verdict

from ..availability import live_state
from ..base.host_names import is_same_host
from ..cluster.command_output import typed
from ..cluster.deployment_tool import deployment_tool
from ..cluster.sync_objects import SyncType
from ..errors import ClusterUnavailable, Conflict, NotFound
from ..foreign_orchestrator import state
from ..foreign_orchestrator.clusters import ForeignClusters
from ..orchestrator.refusal import Objection, admission_row
from ..orchestrator.safety_checks import Reading
from ..orchestrator.steps.step import on_host
from ..remote.jobs import JobFailed, NoAnswer
from ..requests.caller import Caller
from ..work.claims import Claims
from . import daemons
from .daemons import Daemon, Running
from .under_cephadm import UnderCephadm


class _Mapped(msgspec.Struct):
    daemons: list[Daemon]
    monitors: list[str]
    active_manager: str
    osd_epoch: int | None = None


class ClusterAccess:
    """One is made for each pass. Its methods raise CalamariError."""

    def __init__(self, fsid: str, foreign: ForeignClusters) -> None:
        self.fsid = fsid
        self.engine = foreign.engine
        self._foreign = foreign
        self._monitor = self.engine.cluster_of(fsid)
        self.view = self._monitor.view

    @cached_property
    def cephadm(self) -> UnderCephadm | None:
        found = self._foreign.of(self.fsid)
        return UnderCephadm(found) if found and found.backend == CEPHADM else None

    @property
    def is_under_rook(self) -> bool:
        found = self._foreign.of(self.fsid)
        return (found.backend if found else deployment_tool(self.view.servers, self.fsid)) == ROOK

    # Daemons

    @cached_property
    def running(self) -> Running:
        """Read the daemons from Ceph's maps. An orchestrator knows its gateways and others better."""
        mapped = typed(self.view.asker.ask([(MAPPED_DAEMONS, {})], resume=False)[0], _Mapped)
        try:
            if mapped.osd_epoch != self.view.version(SyncType.OSD_MAP):
                self._monitor.refresh(SyncType.OSD_MAP)
        except (NoAnswer, JobFailed) as error:
            raise ClusterUnavailable(f"The OSD map cannot be read: {error}") from error
        osd_map = self.view.osd_map
        hosts, states = self._deployed()
        found = [
            daemon
            for daemon in states
            if states[daemon] == "running" and daemon.type not in live_state.TYPES
        ]
        for daemon in (*mapped.daemons, *daemons.osds_of(osd_map)):
            is_listed = (is_same_host(daemon.host, host) for host in hosts)
            if daemon.type in live_state.TYPES or not any(is_listed):
                found.append(daemon)
        hosts += [server.hostname for server in self.view.servers.servers(self.fsid)]
        return Running(
            found,
            mapped.monitors,
            mapped.active_manager,
            osd_map,
            idle_hosts=frozenset([*hosts, *(osd.hostname for osd in osd_map.osd_metadata)]),
            deployed=frozenset(daemon.name for daemon in states),
        )

    def _deployed(self) -> tuple[list[str], dict[Daemon, str]]:
        """Return the orchestrator's hosts, and the state of each of its daemons."""
        if self.cephadm:
            listed = state.read(self.view)
            listed.require("hosts", "daemons")
            return [*listed.host_by_name], {
                Daemon(daemon.name, daemon.host, 0, daemon.service or ""): listed.state_of(daemon)
                for daemon in listed.daemons
            }
        snapshot = self.engine.snapshot(self.fsid)
        return [*snapshot.hosts], {
            Daemon(daemon.name, host.name, 0, daemon.service or ""): host.state_of(daemon)
            for host, daemon in snapshot.all_daemons()
        }

    def read_again(self) -> None:
        """Forget `running`, so that its next use queries the cluster."""
        vars(self).pop("running", None)

    def fail_active_manager(self) -> None:
        name = self.running.active_manager.removeprefix("mgr.")
        self.read_again()
        self.view.asker.ask([("mgr fail", {"who": name})], resume=False)

    # The admission check

    @contextmanager
    def checking(
        self, host: str, is_alone: bool = False, reading: Reading | None = None
    ) -> Iterator[list[Objection]]:
        """Yield why the host may not go down. No other step is admitted until the block ends.

        With `is_alone`, other reservations do not count. Without `reading`, it queries the cluster.
        """
        if self.cephadm:
            with self.cephadm.checking(host, is_alone) as found:
                yield found
            return
        stopping = self.running.stopping_with(host)
        reading = reading or self.read_live_state(stopping)
        with self.engine.work.lock(self.fsid):
            yield self.objections(host, stopping, reading, is_alone)

    def read_live_state(self, stopping: Collection[Daemon]) -> Reading:
        checks = self.engine.reconciler(self.fsid).safety_checks
        return checks.read(daemon.name for daemon in stopping)

    def objections(
        self, host: str, stopping: Collection[Daemon], reading: Reading, is_alone: bool = False
    ) -> list[Objection]:
        snapshot = reading.into(self.engine.full_snapshot(self.fsid))
        claims = Claims() if is_alone else snapshot.claims.without_host(host)
        # A reservation waits for remapped PGs once, and the guard then keeps its grant safe
        snapshot = replace(snapshot, claims=claims, remapped=frozenset())
        found = daemons.objections(snapshot, self.running, stopping)
        return found + daemons.gaps(self.running)

    def check_stop(self, osds: Sequence[int]) -> Verdict:
        """Return whether these OSDs may stop."""
        osd_map = self.view.osd_map
        running = Running(daemons.osds_of(osd_map), [], "", osd_map)
        stopping = [Daemon(f"osd.{osd}", "") for osd in osds]
        reading = self.read_live_state(stopping)
        if live := reading.live:
            stopping = [Daemon(f"osd.{osd}", "") for osd in osds if osd in live.up_from]
        snapshot = reading.into(self.engine.full_snapshot(self.fsid))
        found = daemons.objections(snapshot, running, stopping)
        return admission_row([objection.risk for objection in found]).verdict

    # Managed hosts

    def facts_of(self, host: str) -> dict[str, Any]:
        """Return the facts of a host; none while it does not report."""
        desired = self.engine.hosts.peek(host)
        known = self.engine.hosts.state_of(desired) if desired else None
        return known.report.facts if known and known.online and known.report else {}

    def request(self, identifier: str) -> RequestListedRow | None:
        with suppress(NotFound):
            return self.engine.requests.get(identifier) if identifier else None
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
