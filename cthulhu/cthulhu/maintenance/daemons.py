"""Which daemons run on which host, and whether the cluster can do without a host. Pure functions."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable
from dataclasses import dataclass, replace
from functools import cached_property

import msgspec

from calamari_api.risks import CANNOT_CHECK

from ..base.clock import now
from ..cluster.osd_map import OsdMap
from ..foreign_orchestrator.state import named, short
from ..orchestrator import live_state
from ..orchestrator.admission import Admission
from ..orchestrator.live_state import LiveState, osd_ids
from ..orchestrator.pg_availability import PgAvailability
from ..orchestrator.refusal import Objection
from ..orchestrator.reports import DaemonReport, HostReport
from ..orchestrator.snapshot import ClusterSnapshot, HostState
from ..persistence.orchestrator import DesiredHost
from ..rados.flags.scopes import ScopedFlag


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


def is_same_host(one: str, other: str) -> bool:
    """Daemons and orchestrators name a host with or without its domain."""
    one, other = one.lower(), other.lower()
    return one == other or one == short(other) or short(one) == other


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

    def missing(self, before: Iterable[Daemon], gateways: dict[str, int]) -> list[str]:
        """Without those that an operator has given up, and gateways that have moved elsewhere."""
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
    """The metadata names the machine, even where a CRUSH host stands for something else."""
    hosts = {each.id: each.hostname for each in osd_map.osd_metadata}
    return [Daemon(f"osd.{o.id}", hosts.get(o.id, ""), o.up_from) for o in osd_map.osds if o.up]


def noout_for(osd_map: OsdMap, daemons: Iterable[Daemon]) -> list[ScopedFlag]:
    """The flag of each CRUSH host that has only OSDs of these, and else that of each OSD. So an OSD
    that had failed before is still marked out."""
    own, flags = {*osd_ids(daemon.name for daemon in daemons)}, []
    out = {osd.id for osd in osd_map.osds if not osd.in_}
    for node in osd_map.tree.nodes:
        children = {*node.children}
        if node.type == "host" and children & own and children <= own | out:
            flags.append(ScopedFlag("noout", "host", node.name))
            own -= children
    return flags + [ScopedFlag("noout", "osd", str(osd)) for osd in sorted(own)]


def objections(snapshot: ClusterSnapshot, running: Running, host: str) -> list[Objection]:
    """The admission check on what runs. Of `snapshot`, it takes what is known to be absent."""
    stopped = {
        daemon.name: known
        for there, daemon in snapshot.all_daemons()
        if daemon.type in live_state.TYPES and not is_same_host(there.name, host)
        if (known := "stopped" if there.desired.maintenance else daemon.state) != "running"
    }
    by_host = defaultdict[str, list[DaemonReport]](list)
    for each in running.daemons:
        kind, _, own = each.name.partition(".")
        state = stopped.get(each.name, "running")
        by_host[each.host].append(DaemonReport(snapshot.fsid, kind, own, each.service, state=state))
    hosts = {
        name: HostState(
            DesiredHost(name, name, "", now(), ""), HostReport(name, daemons=tuple(reports)), True
        )
        for name, reports in by_host.items()
    }
    names = [daemon.name for daemon in running.on(host)]
    found = Admission(replace(snapshot, hosts=hosts, osd_map=running.osd_map)).objections(names)
    if unplaced := [daemon.name for daemon in by_host.get("", ())]:
        what = f"It is not known on which host {named(unplaced)} runs"
        found.append(Objection(CANNOT_CHECK, what, unplaced, known=False))
    if not running.active_manager:
        what = "No manager is active, so the gateways are not known"
        found.append(Objection(CANNOT_CHECK, what, ["manager"], known=False))
    return found


def why_not_recovered(live: LiveState, osd_map: OsdMap) -> str:
    """Of the OSDs that `live` was read for."""
    if live.unknown_pgs:
        return f"Waiting for the statistics of {live.unknown_pgs} PGs"
    availability = PgAvailability(live, osd_map, set())
    own = (pg for pg in live.pgs if pg.epoch is not None)
    count = sum(not availability.has_recovered(pg, live.osds) for pg in own)
    return f"Waiting for {count} PGs to recover" if count else ""
