"""The names of all series that this code publishes, out of answers such as Ceph's daemons give."""

from __future__ import annotations

import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from calamari_agent.protocol import rbd_load
from calamari_agent.protocol.rbd_spec import Spec
from calamari_diamond import cluster, config, images
from calamari_diamond.totals import Totals
from calamari_sim.perf_sockets import Daemon, PerfSocket
from cthulhu.metrics.sender import Sender
from cthulhu.rpc_server.call_times import CallTimes
from cthulhu.service.own_metrics import PREFIX, OwnMetrics
from cthulhu.wire import HubStatus
from tests.diamond.receiver import Receiver
from tests.fixtures.service.rpc_calls import Service
from tests.fixtures.service.three_osds import a_map

RECORDING = Path(__file__).parents[1] / "fixtures/recorded/osd_16.2.15.json"
FSID = "5c3aa5c4-d5d4-4d0a-b8a0-b2a6f3a5d001"

OF_NEW_POOLS = "creating+activating+peered"
"""States that have a series only once they were seen, as they may be while a set is written."""


def of_a_host(directory: Path) -> set[str]:
    """What Diamond sends from a host with an OSD."""
    daemon = Daemon(RECORDING, FSID)
    with Receiver() as carbon, PerfSocket(directory / "ceph-osd.0.asok", daemon.answer):
        host = config.HostConfig(
            fqdn="node1.calamari.demo",
            carbon_port=carbon.port,
            interval=1,
            spool_dir=directory / "spool",
            run_dirs=[str(directory)],
            ceph_conf=[str(directory / "none.conf")],
        )
        config.write(host, directory / "etc")
        argv = [sys.executable, "-m", "calamari_diamond", "--config"]
        with subprocess.Popen([*argv, directory / "etc/diamond.conf"]) as process:
            deadline = time.monotonic() + 30
            while not _has_rates(carbon.lines):
                assert time.monotonic() < deadline
                time.sleep(0.05)
            process.terminate()
        return {line.split()[0] for line in carbon.lines}


def _has_rates(lines: list[str]) -> bool:
    """Whether all points of a moment with rates have come: there are some of a later moment.

    Two looks less than a second apart make no rate.
    """
    points = [line.split() for line in list(lines)]
    rated = [int(stamp) for name, _, stamp in points if name.endswith(".osd.op")]
    return bool(rated) and any(int(stamp) > rated[0] + 1 for _, _, stamp in points)


def of_a_cluster(counters: set[str]) -> Iterator[str]:
    """What the host of the leading monitor publishes; `counters` are those that Ceph has of a pool."""
    stats = ("total_bytes", "total_used_bytes", "total_avail_bytes", "total_used_raw_bytes")
    totals: dict[str, Any] = {**dict.fromkeys(stats, 1), "total_used_raw_ratio": 0.5}
    space = dict.fromkeys(("bytes_used", "stored", "max_avail", "objects", "percent_used"), 1)
    pools = [{"id": 7, "stats": space}]
    df = {"stats": totals, "stats_by_class": {"hdd": totals}, "pools": pools}
    status: dict[str, Any] = {
        "health": {"status": "HEALTH_OK"},
        "monmap": {"num_mons": 1},
        "quorum": [0],
        "osdmap": {"num_osds": 1, "num_up_osds": 1, "num_in_osds": 1},
        "pgmap": {"num_pgs": 1, "pgs_by_state": [{"state_name": OF_NEW_POOLS, "count": 1}]},
    }
    groups = cluster.PlacementGroups(Totals(0.1))
    points = [*cluster.status_points(status), *cluster.df_points(df), *groups.state_points(status)]
    for at in (1.0, 2.0):
        points += groups.pool_points([{"poolid": 7, "stat_sum": dict.fromkeys(counters, 1)}], at)
    yield from (f"ceph.cluster.{FSID}.{name}" for name, _ in points)
    busy = images.top_points({Spec("rbd", "", "disk"): dict.fromkeys(rbd_load.RATES, 1.0)})
    yield from (f"ceph.rbd.{FSID}.{name}" for name, _ in busy)


def of_the_service(directory: Path) -> Iterator[str]:
    """What cthulhu tells of itself once it has heard of a cluster."""
    service = Service(directory)
    # Its writes would wait for the next test that uses gevent, and then lock that test's database
    service.manager.store._runner.kill()
    service.cluster_says("node1.calamari.demo", osd_map=a_map(1))
    times = CallTimes(["osd"])
    times.record("/v1/osd", 0.1)
    hub = HubStatus(0, "", 0, 0)
    health = OwnMetrics(service.manager, times, lambda: hub, Sender(("127.0.0.1", 1)))
    yield from (PREFIX + name for name, _ in health.points())
