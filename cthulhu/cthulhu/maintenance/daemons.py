"""Which daemons run on which host, and whether the cluster can do without a host. Pure functions."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable
from dataclasses import dataclass, replace
from functools import cached_property

import msgspec

from calamari_api.risks import CANNOT_CHECK

from ..availability import live_state
from ..availability.live_state import LiveState, osd_ids
from ..base.clock import now
from ..base.host_names import is_same_host
from ..cluster.osd_map import OsdMap
from ..foreign_orchestrator.state import named
from ..orchestrator.admission import Admission
from ..orchestrator.disruptions import NEVER
from ..orchestrator.refusal import Objection
from ..orchestrator.reports import DaemonReport, HostReport
from ..orchestrator.snapshot import ClusterSnapshot, HostState
from ..persistence.orchestrator import DesiredHost


class Daemon(msgspec.Struct, array_like=True, frozen=True):
    name: str
    host: str
    start: int = 0
    """It changes with each restart. Ceph has no such number for monitors, or for what is in no map."""
    service: str = ""
    """Of a gateway."""

    @property
    def type(self) -> str:
        return self.name.partition(".")[0]


@dataclass(frozen=True)
class Running:
    """The daemons that run at one moment."""

    daemons: list[Daemon]
    monitors: list[str]
    """All of the monmap."""
    active_manager: str
    osd_map: OsdMap
    idle_hosts: frozenset[str] = frozenset()
    """Further hosts that are known, although nothing may run there."""
    deployed: frozenset[str] = frozenset()
    """The daemons that an orchestrator lists, whether or not they run."""

    @cached_property
    def by_name(self) -> dict[str, Daemon]:
        return {daemon.name: daemon for daemon in self.daemons}

    @cached_property
    def gateways(self) -> Counter[str]:
        return Counter(daemon.service for daemon in self.daemons if daemon.type == "rgw")

    @property
    def hosts(self) -> set[str]:
        return {*self.idle_hosts, *(daemon.host for daemon in self.daemons)} - {""}

    def on(self, host: str) -> list[Daemon]:
        return [daemon for daemon in self.daemons if is_same_host(daemon.host, host)]

    def stopping_with(self, host: str) -> list[Daemon]:
        """Return what the cluster lacks without a host. PGs may also need its OSDs that are down."""
        osds = [self.osd_map.osd_by_id[osd] for osd in self.osd_map.osds_on(host)]
        down = [Daemon(f"osd.{osd.id}", host) for osd in osds if osd.in_ and not osd.up]
        return [*self.on(host), *down]

    def missing(self, before: Iterable[Daemon], gateways: dict[str, int]) -> list[str]:
        """Return which of them are not back, unless they were given up or have moved elsewhere."""
        gone = (daemon for daemon in before if daemon.name not in self.by_name)
        return [daemon.name for daemon in gone if not self._is_excused(daemon, gateways)]

    def _is_excused(self, daemon: Daemon, gateways: dict[str, int]) -> bool:
        if daemon.type == "osd":
            osd = self.osd_map.osd_by_id.get(osd_ids([daemon.name])[0])
            return osd is None or osd.destroyed or not (osd.in_ or "autoout" in osd.state)
        if daemon.type == "rgw":
            return self.gateways[daemon.service] >= gateways.get(daemon.service, 1)
        return daemon.type == "mon" and daemon.name not in self.monitors


def osds_of(osd_map: OsdMap) -> list[Daemon]:
    """Return the OSDs that are up. Their metadata names the machine, whatever CRUSH calls it."""
    hosts = {metadata.id: metadata.hostname for metadata in osd_map.osd_metadata}
    up = [osd for osd in osd_map.osds if osd.up]
    return [Daemon(f"osd.{osd.id}", hosts.get(osd.id, ""), osd.up_from) for osd in up]


def objections(
    snapshot: ClusterSnapshot, running: Running, stopping: Collection[Daemon]
) -> list[Objection]:
    """Run the admission check on what Ceph's maps show. `snapshot` adds what is known to be absent."""
    names = {daemon.name for daemon in stopping}
    states = {
        daemon.name: "stopped" if host.desired.maintenance else daemon.state
        for host, daemon in snapshot.all_daemons()
        if daemon.type in live_state.TYPES and daemon.name not in names
        # Without an agent, the state is from an older map, and an election stops all monitors there
        if host.desired.minion_id
    }
    reports = defaultdict[str, list[DaemonReport]](list)
    for daemon in {daemon.name: daemon for daemon in (*stopping, *running.daemons)}.values():
        kind, _, identifier = daemon.name.partition(".")
        state = states.get(daemon.name, "running")
        report = DaemonReport(snapshot.fsid, kind, identifier, daemon.service, state=state)
        reports[daemon.host].append(report)
    hosts = {}
    for name, own in reports.items():
        desired = DesiredHost(name, name, "", now(), "")
        hosts[name] = HostState(desired, HostReport(name, daemons=tuple(own)), online=True)
    # A daemon that has started between the two queries may be on a reserved host
    newcomers = _names_in(snapshot.live) - running.by_name.keys() if snapshot.live else set()
    disrupted = {**snapshot.disrupted, **dict.fromkeys(newcomers, NEVER)}
    snapshot = replace(snapshot, hosts=hosts, osd_map=running.osd_map, disrupted=disrupted)
    return Admission(snapshot).objections(sorted(names))


def gaps(running: Running) -> list[Objection]:
    """Return why it is not known what runs on a host."""
    found = []
    if unplaced := [daemon.name for daemon in running.daemons if not daemon.host]:
        what = f"The host of {named(unplaced)} is not known"
        found.append(Objection(CANNOT_CHECK, what, unplaced, known=False))
    if not running.active_manager:
        what = "No manager is active, so the gateways are not known"
        found.append(Objection(CANNOT_CHECK, what, ["manager"], known=False))
    return found


def _names_in(live: LiveState) -> set[str]:
    serving = [name for _, names in live.mds_ranks for name in names]
    by_type = {"mon": live.quorum, "mgr": live.mgrs, "mds": [*serving, *live.mds_standbys]}
    return {f"{kind}.{name}" for kind, names in by_type.items() for name in names}
