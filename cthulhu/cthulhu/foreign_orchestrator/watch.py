"""CephadmWatch: keeps cephadm's lists current while nobody reads them.

cephadm looks at a host every ten minutes, and only then raises or clears CEPHADM_FAILED_DAEMON. So it
is asked to look again when Ceph's maps contradict its list.
"""

from __future__ import annotations

import logging
import time
from collections.abc import Hashable
from dataclasses import dataclass, field
from math import inf
from typing import Any

import gevent

from calamari_agent.protocol.checks import MAPPED_DAEMONS
from calamari_agent.protocol.orchestrator import CEPHADM

from ..base.hooks import Hooks
from ..cluster.lost_gateways import LostGateways
from ..cluster.monitor import ClusterMonitor
from ..cluster.s3_gateways import S3Gateways
from ..cluster.sync_objects import SyncType, Version
from ..errors import CalamariError
from . import stopped_gateways
from .cluster import ForeignCluster, last_state
from .clusters import ForeignClusters
from .logged_actions import logged_actions
from .state import Daemon, State

log = logging.getLogger(__name__)

QUIET_SECONDS = 600.0
"""The time between two readings of the lists while nothing suggests a change."""
BUSY_SECONDS = 19.0
"""The same while they show work, or have not been answered."""
LOOK_PAUSES = (19.0, 39.0, 79.0, 159.0, inf)
"""Seconds after each look at a host while the doubt lasts. cephadm may have seen a daemon while
systemd was restarting it, and lists that as an error."""
WATCHED_TYPES = ("rgw", "mds", "mgr")
"""Ceph raises no health check when one of these fails, as long as another one serves."""
WATCHED_CHECKS = ("HOST_IN_MAINTENANCE", "CEPHADM_FAILED_DAEMON")


@dataclass
class _Doubt:
    """About the listed state of one daemon."""

    looks: int = 0
    next_look_at: float = -inf


@dataclass
class _State:
    signs: Hashable = None
    """What the maps and the log showed before the last reading."""
    next_reading_at: float = -inf
    silent_gateways: frozenset[str] = frozenset()
    doubts: dict[tuple[str, bool], _Doubt] = field(default_factory=dict)
    """By the daemon's name, and whether the maps have it."""
    election: Version | None = None
    reader: gevent.Greenlet[..., None] | None = None


@dataclass(frozen=True)
class CephadmWatch:
    foreign: ForeignClusters

    def register(self, hooks: Hooks) -> None:
        hooks.on_tick.append(self._tick)
        hooks.on_cluster_change.append(self._on_change)
        hooks.subscribe("ceph/cluster/*", self._on_report)

    def _on_report(self, fsid: str, _minion_id: str, payload: dict[str, Any]) -> None:
        monitor = self.foreign.engine.monitors.find(fsid)
        # Only the leader's host sends `status`, and samples the gateways
        if monitor and "status" in payload:
            names = payload.get("silent_gateways") or ()
            monitor.view.state(_State).silent_gateways = frozenset(map(str, names))

    def _on_change(self, fsid: str) -> None:
        monitor = self.foreign.engine.monitors.find(fsid)
        if monitor is None or last_state(monitor.view) is None:
            return
        watched = monitor.view.state(_State)
        election = monitor.view.version(SyncType.MON_STATUS)
        if election != watched.election:
            watched.election = election
            gevent.spawn(_catch_up_on_log, monitor)

    def _tick(self) -> None:
        for monitor in self.foreign.engine.monitors.all():
            watched = monitor.view.state(_State)
            if watched.reader or monitor.stale or monitor.view.manager_contact.is_absent:
                continue
            signs = _signs(monitor, watched)
            if signs != watched.signs or time.monotonic() >= watched.next_reading_at:
                watched.signs = signs
                watched.reader = gevent.spawn(self._read, monitor, watched)

    def _read(self, monitor: ClusterMonitor, watched: _State) -> None:
        watched.next_reading_at = time.monotonic() + QUIET_SECONDS
        cluster = None
        try:
            cluster = self.foreign.of(monitor.fsid)
            if cluster and cluster.backend == CEPHADM:
                _compare_with_maps(cluster, watched)
        except CalamariError as error:
            log.info("Reading the lists of cephadm in %s: %s", monitor.name, error)
            if cluster:
                watched.next_reading_at = time.monotonic() + BUSY_SECONDS


def _catch_up_on_log(monitor: ClusterMonitor) -> None:
    try:
        logged_actions(monitor).catch_up(monitor)
    except CalamariError as error:
        log.info("Reading the log of %s: %s", monitor.name, error)


def _signs(monitor: ClusterMonitor, watched: _State) -> Hashable:
    """Return a value that changes when cephadm's lists may have changed or become wrong."""
    view = monitor.view
    checks = view.health.checks if monitor.sync_objects.peek(SyncType.HEALTH) else {}
    details = [line for code in WATCHED_CHECKS if code in checks for line in checks[code].detail]
    return (
        tuple(line.message for line in details),
        view.version(SyncType.MDS_MAP),
        view.manager_contact.standbys,
        watched.silent_gateways,
        logged_actions(monitor).line_count,
    )


def _compare_with_maps(cluster: ForeignCluster, watched: _State) -> None:
    """Read the lists, and ask cephadm to look at the hosts of the daemons that are in doubt."""
    state = cluster.read_now()
    actions = logged_actions(cluster.monitor)
    actions.finish_deployed(state)
    mapped = _mapped_daemons(cluster.monitor) - watched.silent_gateways
    gateways = cluster.monitor.view.state(S3Gateways)
    gateways.is_listed_by_cephadm = any(daemon.type == "rgw" for daemon in state.daemons)
    lost = cluster.monitor.view.state(LostGateways)
    # A silent gateway leaves the service map after a minute, and is then no longer reported
    missing = watched.silent_gateways.union(lost.hosts) - mapped
    lost.hosts = {
        daemon.name: daemon.host
        for daemon in state.daemons
        if daemon.name in missing and state.state_of(daemon) == "running"
    } | stopped_gateways.find(cluster, state, mapped)
    moment = time.monotonic()
    doubts = {}
    hosts = set()
    for daemon in state.daemons:
        is_mapped = daemon.name in mapped
        if not _is_in_doubt(state, daemon, is_mapped):
            continue
        doubt = watched.doubts.get((daemon.name, is_mapped), _Doubt())
        doubts[daemon.name, is_mapped] = doubt
        if moment >= doubt.next_look_at:
            hosts.add(daemon.host)
            doubt.next_look_at = moment + LOOK_PAUSES[doubt.looks]
            doubt.looks += 1
    watched.doubts = doubts
    due_times = [watched.next_reading_at, *(doubt.next_look_at for doubt in doubts.values())]
    if hosts or lost.hosts or actions.on_daemons or state.upgrade or state.removals:
        due_times.append(moment + BUSY_SECONDS)
    watched.next_reading_at = min(due_times)
    if hosts:
        cluster.ask_to_look_at(hosts)


def _mapped_daemons(monitor: ClusterMonitor) -> set[str]:
    (answer,) = monitor.view.asker.ask([(MAPPED_DAEMONS, {})], resume=False)
    running_osds = {f"osd.{osd.id}" for osd in monitor.view.osd_map.osds if osd.up}
    return running_osds.union(name for name, *_ in answer["daemons"])


def _is_in_doubt(state: State, daemon: Daemon, is_mapped: bool) -> bool:
    host = state.host_by_name.get(daemon.host)
    if host is None or host.why_unavailable:
        return False
    listed_state = state.state_of(daemon)
    if listed_state == "running":
        return daemon.type in WATCHED_TYPES and not is_mapped
    return listed_state == "error" or (listed_state == "stopped" and is_mapped)
