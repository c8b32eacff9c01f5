"""The checkup and the history with 10,000 OSDs, in one process with a real SQLite database.

The map is the simulator's, with random ids and addresses so that it compresses as a real one does.
The replies to the checkup's queries are made up, and have the size of real ones. The cluster has no
RBD images, whose cost `rbd_images` measures.
"""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
import time
import zlib
from datetime import UTC, datetime, timedelta
from pathlib import Path
from random import Random
from types import SimpleNamespace
from unittest.mock import patch
from uuid import UUID

import msgspec
from msgspec.structs import replace

from calamari_sim import maps, metadata
from calamari_sim.cluster import SimulatedCluster

from .report import Report

HOSTS, OSDS_PER_HOST, CHANGES = 500, 20, 10_000
NO_IMAGES = {
    "token": "1",
    "since": None,
    "namespaces": [],
    "changed": zlib.compress(b"[]"),
    "removed": [],
    "unread": [],
}


def rows_of_own_process(module: str) -> dict[str, float]:
    """Run a module in a new process, because Django can be set up only once."""
    with tempfile.TemporaryDirectory() as place:
        conf = Path(place, "calamari.conf")
        conf.write_text(
            f"[calamari]\nstate_dir = {place}\n[database]\nurl = sqlite:///{place}/db\n"
        )
        settings = {"DJANGO_SETTINGS_MODULE": "cthulhu.persistence.settings"}
        environment = os.environ | settings | {"CALAMARI_CONFIG": str(conf)}
        out = subprocess.check_output([sys.executable, "-m", module], env=environment)
    return msgspec.json.decode(out)


def run() -> Report:
    rows = rows_of_own_process(__name__)
    report = Report("checkup_and_history", "their cost with 10,000 OSDs", rows)
    report.aim("a checkup takes at most 1 s of CPU", rows["a whole checkup: CPU, s"] <= 1)
    report.aim("at rest it takes under 1 % of a core", rows["at rest: CPU, % of one core"] < 1)
    report.aim("10,000 changes take at most 100 MB", rows["10,000 changes: MB"] <= 100)
    report.aim("a past state opens within 1 s of CPU", rows["past OSDs, slowest: CPU, s"] <= 1)
    return report


def _map(cluster: SimulatedCluster, chance: Random) -> bytes:
    found = maps.osd_map(cluster)
    for osd, told in zip(found["osds"], found["osd_metadata"], strict=True):
        osd |= {"uuid": str(UUID(int=chance.getrandbits(128))), **_addresses(chance)}
        told |= {"device_ids": f"sdb=DISK_{chance.getrandbits(48):x}", "mem_total_kb": str(2**28)}
        told |= {"front_addr": osd["public_addr"], "back_addr": osd["cluster_addr"]}
        told |= {"osd_objectstore": "bluestore", "bluestore_bdev_size": str(2**43)}
    return msgspec.json.encode(found)


def _replies(cluster: SimulatedCluster) -> dict[str, bytes]:
    """Each host has options of its own, and each OSD a disk and a session."""
    osds, stamp = range(HOSTS * OSDS_PER_HOST), datetime.now(UTC).isoformat()
    values = {"osd_memory_target": str(2**32), "osd_recovery_sleep_hdd": "0.1"}
    defaults = values | {"osd_op_queue": "mclock_scheduler", "osd_deep_scrub_interval": "604800"}
    defaults |= {"osd_max_scrubs": "3", **{f"option_{n}": "0" for n in range(2000)}}
    for end in ("begin", "end"):
        defaults |= {f"osd_scrub_{end}_hour": "0", f"osd_scrub_{end}_week_day": "0"}
    stamps = {"last_scrub_stamp": stamp, "last_deep_scrub_stamp": stamp}
    sums = {"num_bytes": 2**35, **{f"num_{n}": 0 for n in range(80)}}
    place = {"host": "node-0", "dev": "sdb", "path": "/dev/disk/by-path/pci-0000:00:17.0-ata-1"}
    version = "ceph version 20.2.5 (a) tentacle (stable)"
    usage = {"stored": 2**30, "bytes_used": 3 * 2**30}
    found = {
        "versions": {"osd": {version: len(osds)}, "mgr": {version: 2}},
        "mon metadata": metadata.mon_metadata(cluster),
        "config dump": [
            {"section": "osd", "mask": f"host:{host}", "name": name, "value": value}
            for host in cluster.hosts
            for name, value in values.items()
        ],
        "config show-with-defaults": [
            {"name": name, "value": value, "source": "default"} for name, value in defaults.items()
        ],
        "df": {"pools": [{"id": n, "stats": usage} for n in range(1, 21)]},
        "pg ls-by-osd": {
            "pg_stats": [{"pgid": f"1.{n:x}", "stat_sum": sums, **stamps} for n in range(200)]
        },
        "device ls": [
            {"devid": f"DISK_{n}", "daemons": [f"osd.{n}"], "location": [place]} for n in osds
        ],
        "calamari rbd mirror copies": {"images": []},
        "calamari cephx sessions": {
            mon.name: [
                {"entity": f"osd.{n}", "address": f"10.0.0.1:0/{n}", "name": f"osd.{n}"}
                for n in osds[rank::3]
            ]
            for rank, mon in enumerate(cluster.mons.values())
        },
    }
    return {name: msgspec.json.encode(it) for name, it in found.items()}


def _addresses(chance: Random) -> dict[str, str]:
    host, nonce = chance.randrange(250), chance.getrandbits(32)
    return {
        "public_addr": f"10.0.0.{host}:6801/{nonce}",
        "cluster_addr": f"10.1.0.{host}:6803/{nonce}",
    }


def _changed(osd_map, chance: Random):
    """Most changes restart an OSD, every tenth restarts a host, and every tenth changes a weight.
    What is the same is shared with the map before, as cthulhu's decoding does."""
    number, osds = chance.randrange(len(osd_map.osds)), [*osd_map.osds]
    osd_map = replace(osd_map, epoch=osd_map.epoch + 1)
    if osd_map.epoch % 10 == 0:
        buckets, host = [*osd_map.crush.buckets], 1 + number // OSDS_PER_HOST
        for at in (host, max(range(len(buckets)), key=lambda it: len(buckets[it].items))):
            items = [*buckets[at].items]
            place = chance.randrange(len(items))
            items[place] = replace(items[place], weight=chance.getrandbits(20))
            buckets[at] = replace(buckets[at], items=items)
        return replace(osd_map, crush=replace(osd_map.crush, buckets=buckets))
    for it in range(
        number, min(len(osds), number + (OSDS_PER_HOST if osd_map.epoch % 10 == 5 else 1))
    ):
        osds[it] = replace(
            osds[it], up=1 - osds[it].up, up_from=osd_map.epoch, **_addresses(chance)
        )
    return replace(osd_map, osds=osds)


def view_of(cluster: SimulatedCluster, chance: Random, servers):
    from cthulhu.cluster.connected import Connected
    from cthulhu.cluster.queries import QueryClient
    from cthulhu.cluster.sync_objects import SyncObject, SyncObjects, SyncType
    from cthulhu.cluster.view import ClusterView

    replies, stamp = _replies(cluster), datetime.now(UTC).isoformat()
    counters = {"reallocated sectors": 0, "pending sectors": 0}
    trend = {"first": stamp, "last": stamp, "before": counters, "now": counters, "passed": True}

    def result(prefix, given):
        if prefix == "calamari smart trends":
            return dict.fromkeys(given["devices"], trend)
        return msgspec.json.decode(replies[prefix])

    def run(_minion, function, arguments, *_, **__):
        if function == "ceph.rbd_images":
            return NO_IMAGES
        return {"error": False, "results": [result(*it) for it in arguments[2]]}

    held, osds = SyncObjects(), range(HOSTS * OSDS_PER_HOST)
    by_osd = {n: {"active+clean": 200} for n in osds}
    for kind, raw in (
        (SyncType.OSD_MAP, _map(cluster, chance)),
        (SyncType.MON_MAP, msgspec.json.encode(maps.mon_map(cluster))),
        (SyncType.HEALTH, msgspec.json.encode(maps.health(cluster))),
        (SyncType.MDS_MAP, b'{"standbys": [], "filesystems": []}'),
        (SyncType.PG_SUMMARY, msgspec.json.encode({"by_osd": by_osd})),
    ):
        held.accept(SyncObject.from_raw(kind, 1, raw, 0))
    asker = QueryClient("big", "big", SimpleNamespace(run=run), lambda: "own", lambda: None)
    view = ClusterView("big", "big", held, servers, asker)
    view.connection, view.manager_contact.standbys = Connected("own", "big", None, None), 1
    return view


def _checkup(view) -> dict[str, float]:
    """The rounds of an hour run without pauses, on a clock that is set forward."""
    from cthulhu.checkup.catalogue import all_checks
    from cthulhu.checkup.checkup import Checkup
    from cthulhu.checkup.checkups import EVERY
    from cthulhu.checkup.facts import IntendedFlags
    from cthulhu.cluster.sync_objects import SyncType

    checkup, checks, clock = Checkup(), all_checks(), SimpleNamespace(now=0.0)
    clock.monotonic = lambda: clock.now

    def one_round() -> float:
        clock.now += EVERY
        view.changes += clock.now % 600 == 0  # which expires the cached sessions, as time would
        began = time.process_time()
        for source in checkup.due(view, is_watched=False):
            checkup.read(view, source)
        checkup.run(view, checks, IntendedFlags(frozenset()))
        return time.process_time() - began

    with patch("cthulhu.checkup.checkup.time", clock):
        with patch("cthulhu.checkup.sources.DISKS_AT_ONCE", HOSTS * OSDS_PER_HOST):
            rows = {"a whole checkup: CPU, s": one_round()}
        gaps = {it.row.id: it.row.note for it in checkup.outcomes.values()}
        assert not [it for it in gaps.values() if it and "Only the first" not in it], gaps
        hour = sum(one_round() for _ in range(int(3600 / EVERY)))
        rows["at rest: CPU, % of one core"] = hour / 3600 * 100
        held = view.object(SyncType.OSD_MAP)
        view.sync_objects.accept(held.from_raw(held.type, 2, held.raw, 0, former=held))
        return rows | {"after a new OSD map: CPU, s": one_round()}


def _history(manager, view, chance: Random) -> dict[str, float]:
    from cthulhu.history.recorder import MapRecorder
    from cthulhu.listing.encoding import encode

    history, osd_map = manager.history, view.osd_map
    empty_log = SimpleNamespace(latest=lambda *_: [])
    history._cluster = lambda _fsid: SimpleNamespace(log=empty_log)
    times = [datetime.now(UTC) - timedelta(seconds=n) for n in range(CHANGES, 0, -1)]
    recorder, began = MapRecorder(manager.store, "big"), time.process_time()
    for when in times:
        recorder.record_map(osd_map := _changed(osd_map, chance), when)
    rows = {"recording a change: CPU, ms": (time.process_time() - began) / CHANGES * 1000}
    files = manager.config.state_dir.glob("db*")
    rows["10,000 changes: MB"] = sum(it.stat().st_size for it in files) / 1e6

    def osds(when):
        return manager.resources["osd"].rows_at(history, history.view_at(view, when), when)

    def differences(when):
        return history.differences("big", when, times[-1])

    for name, read in (("past OSDs", osds), ("a comparison", differences)):
        cpu, wall = [], []
        for when in chance.sample(times, 10):
            began = time.process_time(), time.perf_counter()
            encode(read(when))
            cpu.append(time.process_time() - began[0])
            wall.append(time.perf_counter() - began[1])
        rows |= {f"{name}, slowest: CPU, s": max(cpu), f"{name}, slowest: elapsed, s": max(wall)}
    return rows


def new_manager():
    import django
    from django.core.management import call_command

    django.setup()
    call_command("migrate", verbosity=0)
    from cthulhu.config import Config
    from cthulhu.manager import Manager
    from cthulhu.resource import discover

    return Manager(Config.load(), discover(()))


def _measure() -> dict[str, float]:
    chance, manager = Random(1), new_manager()
    hosts = {f"node-{n}": f"node-{n}.sim" for n in range(HOSTS)}
    cluster = SimulatedCluster("big", hosts, 3, OSDS_PER_HOST, pools=20)
    view = view_of(cluster, chance, manager.servers)
    rows = _checkup(view) | _history(manager, view, chance)
    return {name: round(it, 3) for name, it in rows.items()}


if __name__ == "__main__":
    sys.stdout.buffer.write(msgspec.json.encode(_measure()))
