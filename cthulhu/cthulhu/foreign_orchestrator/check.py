"""The admission check for cephadm's and Rook's daemons."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace

from calamari_api.risks import PGS_INACTIVE, UPGRADE_RUNNING

from ..availability import live_state
from ..availability.live_state import LiveState, osd_ids
from ..base.clock import now
from ..cluster.monitor import ClusterMonitor
from ..orchestrator.admission import Admission
from ..orchestrator.disruptions import NEVER
from ..orchestrator.prerequisites import NO_LEVELDB
from ..orchestrator.refusal import Objection
from ..orchestrator.reports import DaemonReport, HostReport
from ..orchestrator.snapshot import ClusterSnapshot, HostState
from ..orchestrator.snapshot_builder import mon_states, why_unusable
from ..orchestrator.versions import numbers
from ..persistence.orchestrator import DesiredCluster, DesiredHost
from ..unclean.held import reasons_of
from ..work.claims import Claims
from .gateway_services import GatewayServices
from .state import Daemon, Host, State, named

CEPH_TYPES = (
    *("mgr", "mon", "crash", "osd", "mds", "rgw"),
    *("rbd-mirror", "cephfs-mirror", "ceph-exporter"),
)
"""The daemons that have Ceph's version, in the order in which cephadm upgrades them."""


@dataclass(frozen=True)
class Check:
    """It is valid only while the cluster's lock is held: see `ForeignCluster.checking`."""

    monitor: ClusterMonitor
    state: State
    absent: Collection[str]
    """The daemons that requests interrupt, or may still interrupt."""
    claims: Claims = field(default_factory=Claims)
    remapped: frozenset[str] = frozenset()
    """See `Disruptions.remapped`."""
    has_stages: bool = False
    """Another request is a stage of an upgrade that is not paused."""

    @property
    def reserved(self) -> Mapping[str, str]:
        """Return the daemons of reserved hosts, each with its host."""
        hosts = filter(self.claims.reservation_of, self.state.host_by_name)
        return {daemon.name: host for host in hosts for daemon in self.state.on(host)}

    def objections(
        self, groups: Sequence[Sequence[str]], removing: bool = False
    ) -> list[Objection]:
        """Why the daemons of any of these groups may not stop together. Queries the cluster, and
        raises as `ClusterView.ask`."""
        names = {name for group in groups for name in group}
        if not names:
            return []
        found = list(GatewayServices(self.state, self.absent, self.reserved).objections(groups))
        upgrade = self.state.upgrade
        if not upgrade.is_paused if upgrade else self.has_stages:
            what = "cephadm is upgrading the cluster, and restarts daemons without this check"
            found.append(Objection(UPGRADE_RUNNING, what, (), "the upgrade to end or to be paused"))
        live = live_state.read(self.monitor.view, names)
        # cephadm's list can be ten minutes old, and a stopped daemon would need no check
        running = {name for name in names if self._may_run(live, name)}
        snapshot = snapshot_of(self.monitor, self.state, running)
        disrupted = dict.fromkeys(self.absent, NEVER)
        snapshot = replace(snapshot, live=live, disrupted=disrupted, claims=self.claims)
        admission = Admission(replace(snapshot, remapped=self.remapped))
        return found + [each for group in groups for each in admission.objections(group, removing)]

    def of_restarted_osds(self, names: Collection[str]) -> list[Objection]:
        """Return why these OSDs cannot restart even one at a time, however long each may wait."""
        osd_map = self.monitor.view.osd_map
        ids = {pool for osd in osd_ids(names) for pool in osd_map.pools_by_osd.get(osd, ())}
        pools = [pool for pool in osd_map.pools if pool.id in ids and pool.size <= pool.min_size]
        if not pools:
            return []
        about = sorted(f"pool {pool.name}" for pool in pools)
        what = (
            f"The restart of any OSD stops I/O on {named(about)}, whose size is only its min_size"
        )
        return [Objection(PGS_INACTIVE, what, about)]

    def _may_run(self, live: LiveState, name: str) -> bool:
        daemon = self.state.daemon_by_name.get(name)
        if daemon is None or daemon.type in live_state.TYPES:
            return is_in_maps(live, name)
        return self.state.state_of(daemon) == "unknown"


def is_in_maps(live: LiveState, name: str) -> bool:
    kind, _, own = name.partition(".")
    if kind == "osd":
        return osd_ids([name])[0] in live.up_from
    mds = [*live.mds_standbys, *(each for _, ids in live.mds_ranks for each in ids)]
    return own in {"mon": live.quorum, "mgr": live.mgrs, "mds": mds}.get(kind, ())


def snapshot_of(
    monitor: ClusterMonitor, state: State, running: Collection[str] = ()
) -> ClusterSnapshot:
    """For the rules of Calamari's own orchestrator; nothing of it is stored. `running`: daemons that
    are known to run, whatever `state` says."""
    fsid, view = monitor.fsid, monitor.view

    def report(daemon: Daemon) -> DaemonReport:
        version = daemon.version if daemon.type in CEPH_TYPES else None
        return DaemonReport(
            fsid,
            daemon.type,
            daemon.id,
            daemon.service,
            state="running" if daemon.name in running else state.state_of(daemon),
            version=version if numbers(version or "") else None,
            kv_store="rocksdb" if numbers(version or "") >= (NO_LEVELDB,) else None,
        )

    def host_state(host: Host) -> HostState:
        desired = DesiredHost(host.name, host.name, "", now(), "", maintenance=host.maintenance)
        daemons = tuple(map(report, state.on(host.name)))
        return HostState(desired, HostReport(host.name, daemons=daemons), not host.offline)

    hosts = {it.host: Host(it.host) for it in state.daemons} | state.host_by_name
    homes = {it.id: it.host for it in state.daemons if it.type == "mon"}
    return ClusterSnapshot(
        fsid,
        monitor.name,
        DesiredCluster(fsid),
        {name: host_state(host) for name, host in hosts.items()},
        mons=mon_states(monitor, homes, {}),
        osd_map=view.osd_map,
        current=not monitor.stale and not why_unusable(monitor),
        why_unusable=why_unusable(monitor),
        reasons=reasons_of(view),
    )
