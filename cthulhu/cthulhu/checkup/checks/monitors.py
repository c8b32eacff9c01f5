"""The redundancy of monitors, managers and metadata servers."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator

from calamari_api.scopes import Scope

from ...cluster.crush_spread import HOST, osd_hosts, survived_types
from ...cluster.maps import MdsMap, MonMap
from ...cluster.osd_map import OsdMap
from ..check import DOCS, INFO, WARNING, Found, check
from ..facts import NO_WORK, KeptOsdMaps, Managers, MonitorHosts, WorkUnderWay

MONITORS = f"{DOCS}rados/operations/add-or-rm-mons/#adding-monitors"
NO_QUORUM = "Without a majority of the monitors, the whole cluster stops."
MANY_OSD_MAPS = 20_000
"""They trim to 500 while all PGs are clean. A recovery of some days adds thousands."""


@check(WARNING, "There are too few monitors", NO_QUORUM, MONITORS, guards=False)
def too_few_monitors(mon_map: MonMap, osd_map: OsdMap) -> Iterator[Found]:
    if len(mon_map.mons) < 3 and (hosts := osd_hosts(osd_map)) > 1:
        count = "one monitor" if len(mon_map.mons) == 1 else "two monitors"
        yield Found(
            f"The cluster has {count}, so it cannot lose any",
            "Run three monitors, on three hosts.",
            severity=WARNING if hosts > 2 else INFO,
        )


@check(WARNING, "The quorum depends on one host, rack or site", NO_QUORUM, MONITORS, guards=False)
def monitors_together(mon_map: MonMap, hosts: MonitorHosts, osd_map: OsdMap) -> Iterator[Found]:
    total, crush = len(mon_map.mons), osd_map.crush
    if total < 3 or osd_hosts(osd_map) < 2:
        return
    # With fewer than three racks, one of them has to hold half of the monitors. That matters only
    # if the pools would survive its loss
    survived = survived_types(osd_map)
    buckets = Counter(it.type_name for it in crush.nodes if it.weight and it.id in crush.parents)
    places: dict[tuple[str, str], list[str]] = defaultdict(list)
    for mon in mon_map.mons:
        if host := hosts.by_name.get(mon.name):
            number = crush.id_by_name.get(host, crush.id_by_name.get(host.partition(".")[0], 0))
            above = crush.location(number) if number in crush.node_by_id else {}
            spread = {
                kind: name for kind, name in above.items() if buckets[kind] >= 3 or kind in survived
            }
            for place in ({HOST: host} | spread).items():
                places[place].append(mon.name)
    reported: list[list[str]] = []
    for (kind, name), mons in sorted(places.items(), key=lambda it: it[0][0] != HOST):
        if 2 * len(mons) >= total and mons not in reported:
            reported.append(mons)
            advice = f"Move monitors, so that each {kind} has fewer than half of them."
            if kind != HOST and buckets[kind] < 3:
                advice += f" That needs a monitor in a third {kind}."
            yield Found(
                f"{len(mons)} of {total} monitors are in the {kind} {name}: {', '.join(mons)}",
                advice,
                f"{kind}-{name}",
            )


@check(
    WARNING,
    "The monitors do not trim old OSD maps",
    "The maps fill the disks of the monitors and of the OSDs. A monitor stops when its disk is full.",
    f"{DOCS}dev/mon-osdmap-prune/",
)
def osd_maps_not_trimmed(kept: KeptOsdMaps) -> Iterator[Found]:
    if kept.at_least >= MANY_OSD_MAPS:
        yield Found(
            f"They keep at least {kept.at_least} epochs, where 500 to 750 are usual",
            "They trim only while all PGs are clean and no OSD is down but in. If that is so, "
            "restart the leading monitor.",
        )


@check(
    WARNING,
    "There is no standby manager",
    "While the manager is down, there are no statistics, and no orchestrator, balancer or "
    "management of CephFS volumes.",
    f"{DOCS}mgr/administrator/#high-availability",
    guards=False,
)
def no_standby_manager(
    managers: Managers, osd_map: OsdMap, work: WorkUnderWay | None
) -> Iterator[Found]:
    standbys = managers.standbys + (work or NO_WORK).absent_managers
    if not standbys and osd_hosts(osd_map) > 1:
        yield Found(
            "If the active manager fails, no other can take over",
            "Run a second manager on another host.",
        )


@check(
    WARNING,
    "A file system has no standby MDS",
    "Its clients are blocked until the failed MDS runs again.",
    f"{DOCS}cephfs/standby/#managing-failover",
    Scope.CEPHFS,
    guards=False,
)
def no_standby_mds(mds_map: MdsMap, osd_map: OsdMap, work: WorkUnderWay | None) -> Iterator[Found]:
    standbys = len(mds_map.standbys) + (work or NO_WORK).absent_mds
    for system in mds_map.filesystems if osd_hosts(osd_map) > 1 and not standbys else ():
        states = Counter(it.state for it in system.mdsmap.info.values())
        following = states.pop("up:standby-replay", 0)
        if following < states.total():
            yield Found(
                f"The file system {system.mdsmap.fs_name} has {states.total()} MDS with a rank, "
                f"and {following} on standby",
                "Run one more MDS, on another host.",
                f"fs-{system.id}",
            )
