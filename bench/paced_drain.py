"""A client's latency while a host is drained: at Calamari's pace, and by `ceph osd out`."""

from __future__ import annotations

import time
from collections.abc import Callable

from tests.fixtures.connected import bare_server, connected
from tests.fixtures.stack import Calamari
from tests.movement.filled import Filled, filled

from .dashboard import newest_ceph
from .report import Report
from .stack import scratch

FILL, HOST = 0.45, "node1"
"""Much more, and the plain drain stops at backfillfull_ratio."""


def run() -> Report:
    report = Report("paced_drain", "the latency of writes while a host is drained")
    with (
        newest_ceph(()),
        scratch() as (directory, _),
        filled(directory / "c") as cluster,
        bare_server(directory) as bare,
        connected(bare, cluster.ceph, "manage") as site,
    ):
        cluster.fill_to(FILL)
        osds = [str(osd) for osd in cluster.osds_of(HOST)]
        plain = _during(cluster, lambda: cluster.command("osd out", ids=osds))
        cluster.command("osd in", ids=osds)
        paced = _during(cluster, lambda: _paced(site))
    report.rows |= {"ceph osd out": plain, "Calamari, by default": paced}
    report.aim("a lower p99 than with ceph osd out", paced["p99 ms"] < plain["p99 ms"])
    return report


def _paced(site: Calamari) -> None:
    path = site.cluster_path("movement")
    made = site.admin.post(path, {"kind": "change", "drain": [HOST], "mark_out": True})
    assert made.status_code == 201, made
    site.wait_for(lambda: site.admin.get(path).json()[0]["stage"] == "complete", 1800, 1)


def _during(cluster: Filled, drain: Callable[[], object]) -> dict[str, float]:
    cluster.wait_until_clean()
    began = time.monotonic()
    with cluster.writing() as seconds:
        drain()
        cluster.wait_until_clean()
    ordered = sorted(1000 * each for each in seconds)
    figures = {"p50 ms": ordered[len(ordered) // 2], "p99 ms": ordered[len(ordered) * 99 // 100]}
    figures |= {
        "slowest ms": ordered[-1],
        "writes": len(ordered),
        "seconds": time.monotonic() - began,
    }
    return {name: round(value, 1) for name, value in figures.items()}
