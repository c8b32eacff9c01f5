"""A generated cluster in a real ClusterMonitor, for cases that real daemons cannot hold still.

It stands for Ceph: the PGs' up sets are those of our own CRUSH, and a test gives their states.
"""

from __future__ import annotations

import json
import time
import zlib

from calamari_agent import maps, placement_groups
from cthulhu.cluster import saved_report
from cthulhu.cluster.sync_objects import SyncObject, SyncType
from cthulhu.fleet import concerns, saved_cluster
from cthulhu.movement.messages import Locate, Reading
from cthulhu.movement.model.short_pgs import locate
from cthulhu.problems.look import Look
from cthulhu.problems.signs import cluster_signs
from cthulhu.problems.tracker import Tracker
from cthulhu.problems.unclean_watch import ClusterLook
from cthulhu.unclean.held import reasons_of
from tests.checkup.generated import pool
from tests.fleet import reports

TYPES = {"osd": 0, "host": 1, "rack": 3, "root": 11}


def report_of(racks=((2, 2, 2),), pools=None, **more):
    pools = pools or [pool(pg_num=16)]
    report = reports.healthy(racks=racks, pools=pools, **more)
    crush = report["crushmap"]
    crush["types"] = [{"name": name, "type_id": number} for name, number in TYPES.items()]
    for bucket in crush["buckets"]:
        bucket |= {"alg": "straw2", "type_id": TYPES[bucket["type_name"]]}
    for rule in crush["rules"]:
        rule["steps"].append({"op": "emit"})
    for each, given in zip(report["osdmap"]["pools"], pools, strict=True):
        each["pg_placement_num"] = given.get("pg_placement_num", each["pg_num"])
        each["flags_names"] = "hashpspool"
    return report


def placements(report) -> dict[str, tuple[int, ...]]:
    """Return the OSDs that CRUSH chooses for each PG."""
    pools = report["osdmap"]["pools"]
    pgs = [f"{it['pool']}.{number:x}" for it in pools for number in range(it["pg_num"])]
    packed = (zlib.compress(json.dumps(report[part]).encode()) for part in ("osdmap", "crushmap"))
    located = locate(Locate(pgs, [], []), Reading(*packed, b"", b""))
    return {pgid: placed.now for pgid, placed in located.placed.items()}


def row(pgid, state, up, acting):
    primaries = {"up_primary": (up or [-1])[0], "acting_primary": (acting or [-1])[0]}
    return {"pgid": pgid, "state": state, "up": list(up), "acting": list(acting), **primaries}


def rows_after(before, report):
    """Return the PGs as Ceph reports them right after a change. `before` are their placements."""
    running = {osd["osd"] for osd in report["osdmap"]["osds"] if osd["up"]}
    sizes = {str(it["pool"]): it["size"] for it in report["osdmap"]["pools"]}
    rows = []
    for pgid, chosen in placements(report).items():
        up = [osd for osd in chosen if osd in running]
        acting = [osd for osd in before[pgid] if osd in running]
        words = ["active"]
        if len(acting) < sizes[pgid.partition(".")[0]]:
            words += ["undersized", "degraded"]
        if set(up) - set(acting):
            words += ["remapped", "backfill_wait"]
        elif len(words) == 1:
            words += ["clean"] if set(up) == set(acting) else ["clean", "remapped"]
        rows.append(row(pgid, "+".join(words), up, acting))
    return rows


class MadeUp:
    def __init__(self, report, rows, directory):
        path = directory / "report.json"
        path.write_text(json.dumps(report))
        self.cluster = saved_cluster._monitor_of(saved_report.read(path), "made_up")
        self.view = self.cluster.view
        self.view._asker = self
        self.view.why_stale = lambda _: None
        self.pool_stats = []
        self.watch = ClusterLook(self.cluster)
        self.tracker = Tracker()
        self.show(rows)

    def show(self, rows):
        """Let the manager report these PGs from now on."""
        self.packed = placement_groups.pack(rows, [it.id for it in self.view.osd_map.pools])
        summary = json.dumps(maps.summarize_pgs(rows)).encode()
        version = f"{time.monotonic()}"
        held = SyncObject.from_raw(SyncType.PG_SUMMARY, version, summary, time.time())
        self.view.sync_objects.accept(held)
        self.view.placement_groups._cache._entries.clear()

    def take_maps_of(self, other):
        """Let the monitors report the OSD map and the health of another cluster from now on."""
        for kind in (SyncType.OSD_MAP, SyncType.HEALTH):
            self.view.sync_objects._held[kind] = other.view.sync_objects.peek(kind)

    def call(self, *_arguments, **_keywords):
        return {"fields": list(placement_groups.FIELDS), "pools": self.packed}

    def ask(self, commands, _timeout):
        return [self.pool_stats if prefix == "osd pool stats" else [] for prefix, _ in commands]

    def reasons(self):
        self.watch.look()
        self.watch.look()
        return reasons_of(self.view)

    def first_screen(self, later=0):
        """Return the rows that are not folded, that many seconds from now."""
        self.reasons()
        self.cluster.client_io.update(stale=False)
        look = Look(self.cluster, [], time.time() + later)
        signs = cluster_signs(look, [], [])
        look.remember(signs)
        self.tracker.update(signs, look.now)
        return [it for it in concerns.judge(self.tracker.current()).concerns if not it.folded]
