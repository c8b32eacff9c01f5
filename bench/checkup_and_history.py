"""The checkup and the history with 10,000 OSDs, in one process with a real SQLite database.

The map is the simulator's, with random ids and addresses so that it compresses as a real one does.
"""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
import time
from datetime import timedelta
from pathlib import Path
from random import Random
from uuid import UUID

import msgspec
from msgspec.structs import replace

from calamari_sim import maps
from calamari_sim.cluster import SimulatedCluster

from .report import Report

HOSTS, OSDS_PER_HOST, CHANGES = 500, 20, 10_000


def run() -> Report:
    """In a new process, because Django can be set up only once."""
    with tempfile.TemporaryDirectory() as place:
        conf = Path(place, "calamari.conf")
        conf.write_text(
            f"[calamari]\nstate_dir = {place}\n[database]\nurl = sqlite:///{place}/db\n"
        )
        settings = {"DJANGO_SETTINGS_MODULE": "cthulhu.persistence.settings"}
        environment = os.environ | settings | {"CALAMARI_CONFIG": str(conf)}
        out = subprocess.check_output([sys.executable, "-m", __name__], env=environment)
    report = Report("checkup_and_history", "their cost with 10,000 OSDs", msgspec.json.decode(out))
    report.aim("a checkup takes at most 1 s of CPU", report.rows["checkup: CPU seconds"] <= 1)
    report.aim("10,000 changes take at most 100 MB", report.rows["history: MB"] <= 100)
    report.aim("a past state opens within 1 s", report.rows["past OSDs: slowest seconds"] <= 1)
    return report


def _map(chance: Random) -> bytes:
    hosts = {f"node{n}": f"node{n}.sim" for n in range(HOSTS)}
    found = maps.osd_map(SimulatedCluster("big", hosts, 3, OSDS_PER_HOST, pools=20))
    for osd, metadata in zip(found["osds"], found["osd_metadata"], strict=True):
        osd |= {"uuid": str(UUID(int=chance.getrandbits(128))), **_addresses(chance)}
        metadata |= {"device_ids": f"sdb=DISK_{chance.getrandbits(48):x}", "mem_total_kb": "1000"}
        metadata |= {"front_addr": osd["public_addr"], "back_addr": osd["cluster_addr"]}
    return msgspec.json.encode(found)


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


def _measure() -> dict[str, float]:
    import django
    from django.core.management import call_command

    django.setup()
    call_command("migrate", verbosity=0)
    from cthulhu.base.clock import now
    from cthulhu.checkup import facts
    from cthulhu.checkup.catalogue import all_checks
    from cthulhu.cluster.sync_objects import SyncObject, SyncObjects, SyncType
    from cthulhu.cluster.view import ClusterView
    from cthulhu.config import Config
    from cthulhu.history.recorder import MapRecorder
    from cthulhu.listing.encoding import encode
    from cthulhu.manager import Manager
    from cthulhu.resource import discover

    chance, config = Random(1), Config.load()
    osd_map = SyncObject.from_raw(SyncType.OSD_MAP, 1, _map(chance), 0).data
    names = "osd_memory_target", "osd_recovery_sleep_hdd"
    settings = [facts.Setting(f"osd/host:node{n}", it, "1") for n in range(HOSTS) for it in names]
    known = osd_map, facts.Options(settings, {}), facts.PoolUsage({}), facts.Managers(1)
    began = time.process_time()
    for check in all_checks():
        check.run({type(it): it for it in known})
    rows = {"checkup: CPU seconds": time.process_time() - began}

    manager = Manager(config, discover(()))
    recorder, first = MapRecorder(manager.store, "big"), now() - timedelta(seconds=CHANGES)
    began = time.process_time()
    for number in range(CHANGES):
        recorder.record_map(osd_map := _changed(osd_map, chance), first + timedelta(seconds=number))
    rows["history: CPU milliseconds for a change"] = (time.process_time() - began) / CHANGES * 1000
    rows["history: MB"] = sum(it.stat().st_size for it in config.state_dir.glob("db*")) / 1e6

    view, times = ClusterView("big", "big", SyncObjects(), manager.servers), []
    for when in (first + timedelta(seconds=chance.randrange(CHANGES)) for _ in range(10)):
        began = time.perf_counter()
        encode(
            manager.resources["osd"].rows_at(
                manager.history, manager.history.view_at(view, when), when
            )
        )
        times.append(time.perf_counter() - began)
    rows["past OSDs: slowest seconds"] = max(times)
    return {name: round(it, 2) for name, it in rows.items()}


if __name__ == "__main__":
    sys.stdout.buffer.write(msgspec.json.encode(_measure()))
