"""How long the gate takes to judge a change: on a real small cluster, and with 10,000 OSDs.

On the real cluster it times whole dry runs, so HTTP, the planning and the queries to Ceph count too.
The large cluster is that of `checkup_and_history`, whose replies are made up: it shows the CPU time.
"""

from __future__ import annotations

import sys
import time
from random import Random
from statistics import median

import msgspec

from calamari_sim.cluster import SimulatedCluster

from . import checkup_and_history as large
from .report import Report
from .stack import Stack

RUNS = 9
OPTION = {"who": "osd", "name": "osd_scrub_begin_hour", "value": "1"}
OF_THE_DEMO = {
    "reweight an OSD": ("PATCH", "osd/0", {"reweight": 0.9}),
    "create a pool": ("POST", "pool", {"name": "new", "pg_num": 8}),
    "change min_size": ("PATCH", "pool/{pool}", {"min_size": 1, "accept_risks": ["finding"]}),
    "set a quota": ("PATCH", "pool/{pool}", {"quota_max_bytes": 2**40}),
    "rename a pool": ("PATCH", "pool/{pool}", {"name": "other"}),
}


def run(stack: Stack) -> Report:
    pools = stack.api.get(f"cluster/{stack.fsid}/pool")
    pool = next(row["id"] for row in pools if row["name"] == "data")
    small = {}
    for name, (method, path, body) in OF_THE_DEMO.items():
        path = f"cluster/{stack.fsid}/{path.format(pool=pool)}"
        small[f"demo: {name}, ms"] = _dry_run(stack, {"method": method, "path": path, "body": body})
    big = large.rows_of_own_process(__name__)
    report = Report("gate", "the time to judge a change", small | big)
    for name, value in small.items():
        report.aim(f"{name.removesuffix(', ms')} takes at most 50 ms", value <= 50)
    report.aim("with 10,000 OSDs, a change takes at most 2 s", max(big.values()) <= 2000)
    return report


def _dry_run(stack: Stack, change: dict[str, object]) -> float:
    times = []
    for _ in range(RUNS):
        began = time.perf_counter()
        reply = stack.api.call("POST", "preview/commands", {"changes": [change]})
        times.append(time.perf_counter() - began)
        assert reply.status == 200, reply.data
    return round(median(times) * 1000, 1)


def _measure() -> dict[str, float]:
    manager = large.new_manager()
    from cthulhu.checkup.checkups import _State
    from cthulhu.checkup.sources import SOURCES
    from cthulhu.cluster.sync_objects import SyncType

    hosts = {f"node-{n}": f"node-{n}.sim" for n in range(large.HOSTS)}
    cluster = SimulatedCluster("big", hosts, 3, large.OSDS_PER_HOST, pools=20)
    view = large.view_of(cluster, Random(1), manager.servers)
    for source in SOURCES:
        view.state(_State).checkup.read(view, source)
    pool, rows = view.osd_map.pools[0].name, {}
    for name, command in {
        "mark an OSD out": ("osd out", {"ids": ["1"]}),
        "move a host": ("osd crush move", {"name": "node-1", "args": ["rack=new"]}),
        "shrink a pool": ("osd pool set", {"pool": pool, "var": "size", "val": "2"}),
        "set an option": ("config set", OPTION),
    }.items():
        # Each change follows a new map, of which nothing has been derived yet
        held = view.object(SyncType.OSD_MAP)
        view.sync_objects.accept(held.from_raw(held.type, held.version + 1, held.raw, 0))
        began = time.process_time()
        manager.guard.judge(manager.guard.change(view, [command]))
        rows[f"10,000 OSDs: {name}, CPU, ms"] = round((time.process_time() - began) * 1000)
    return rows


if __name__ == "__main__":
    sys.stdout.buffer.write(msgspec.json.encode(_measure()))
