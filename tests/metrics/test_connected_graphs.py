"""The graphs of a real cluster that is connected by a key, and what changes when Diamond comes."""

from __future__ import annotations

import subprocess
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from calamari_agent.protocol.connected_metrics import TELL_CAPS
from calamari_demo import ports, processes
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec
from calamari_demo.diamond_hosts import DiamondHosts
from calamari_demo.server import METRICS_INTERVAL
from calamari_rest.metrics.catalogue import GRAPHS
from cthulhu.config import Config
from cthulhu.metrics.readings import read_points
from tests.fixtures.ceph import NewPath
from tests.fixtures.connected import Bare, connected
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

OBJECTS = {"cluster": None, "pool": "1", "osd": "0", "mon": "a"}
NEED_TELL = {
    "osd_latency",
    "osd_recovery",
    "osd_daemon",
    "mon_sessions",
    "mon_commit",
    "mon_daemon",
}


@pytest.fixture(scope="module")
def cluster(new_path: NewPath) -> Iterator[CephCluster]:
    """With BlueStore, which has a commit latency, and an image that is written to all the time."""
    band = ports.claim_band(600)
    made = CephCluster.create(new_path("cg"), ClusterSpec(base_port=band.start, store="bluestore"))
    made.wait_for_health()
    rbd = ["rbd", "-c", str(made.conf)]
    processes.run([*rbd, "create", "busy", "--size", "16M"])
    options = ["--io-size=1M", "--io-threads=1", "--io-total=1T", "--rbd_qos_iops_limit=10"]
    argv = [*rbd, "bench", "busy", "--io-type=write", "--rbd_cache=false", *options]
    with subprocess.Popen(argv, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as bench:
        yield made
        bench.kill()
    made.destroy()
    band.release()


@pytest.fixture(scope="module")
def stack(bare: Bare, cluster: CephCluster) -> Iterator[Calamari]:
    with connected(bare, cluster, "read_only") as made:
        yield made


def get(stack: Calamari, path: str) -> Any:
    reply = stack.admin.get(stack.cluster_path(f"metrics/{path}"))
    assert reply.status_code == 200, reply.text
    return reply.json()


def empty_graphs(stack: Calamari) -> dict[str, Any]:
    wanted = [(it.id, OBJECTS[it.scope]) for it in GRAPHS if it.scope in OBJECTS]
    names = ",".join(f"{graph}:{about}" if about else graph for graph, about in wanted)
    parts = get(stack, f"batch?from=-5min&graphs={names}")["graphs"]
    return {it["graph"]: it["data"] for it in parts if it["data"]["state"] != "ok"}


def points(stack: Calamari, name: str, since: float) -> dict[int, float]:
    root: Path = Config.load(stack.config).whisper_path
    now = int(time.time())
    return dict(read_points(root, f"ceph.cluster.{stack.fsid}.{name}", now - int(since), now))


def test_the_first_points_come_at_once(stack: Calamari) -> None:
    for graph in ("cluster_space", "osd_fill?object=0", "cluster_client_ops"):
        stack.wait_for(lambda it=graph: get(stack, it)["state"] == "ok", 2 * METRICS_INTERVAL, 0.5)


def test_a_read_only_key_gives_all_graphs_but_those_that_name_their_cap(stack: Calamari) -> None:
    processes.wait_until(lambda: empty_graphs(stack).keys() == NEED_TELL, 90, 2)
    empty = empty_graphs(stack)
    assert empty.keys() == NEED_TELL
    for name, graph in empty.items():
        assert graph["needs_cap"] == f"{name[:3]} '{TELL_CAPS[name[:3]]}'"
        assert graph["needs_cap"] in graph["message"]
    assert get(stack, "top/slowest_osds")["needs_cap"] == "osd 'allow *'"
    for name in ("slowest_commits", "fullest_osds", "busiest_osds", "busiest_pools"):
        stack.wait_for(lambda it=name: get(stack, f"top/{it}")["results"], 40, 1)
    assert get(stack, "cluster_rbd_ops")["series"][0]["legend"] == "rbd/busy"
    forecast = get(stack, "forecast")
    assert forecast["total_bytes"] == stack.cluster.command("df")["stats"]["total_bytes"]
    assert forecast["fullest_osd"]["fill"] > 0
    host = stack.admin.get(stack.cluster_path("server")).json()[0]["fqdn"]
    assert get(stack, f"host_cpu?object={host}")["needs_agent"]
    assert stack.admin.get(f"server/{host}/metrics/host_cpu").json()["needs_agent"]


def test_a_threshold_raises_its_alert(stack: Calamari) -> None:
    rule = {"name": "Has PGs", "scope": "osd", "measure": "pgs", "threshold": 1, "lasting": 0}
    made = stack.admin.post("alert_rule", rule)
    assert made.status_code == 201, made.text
    try:
        stack.wait_for(lambda: stack.admin.get("alert").text.count("Has PGs") >= 3, 60, 1)
    finally:
        stack.remove("alert_rule", "Has PGs")


def test_diamond_continues_the_series_and_the_server_takes_them_back(
    stack: Calamari, new_path: NewPath
) -> None:
    began, step = time.time() - 3 * METRICS_INTERVAL, METRICS_INTERVAL
    assert stack.server.carbon_port is not None
    hosts = DiamondHosts(new_path("d"), stack.cluster.hosts, stack.server.carbon_port, step)
    hosts.start()
    try:
        first = min(stack.wait_for(lambda: points(stack, "publisher.node1_calamari_demo", began)))
        stack.wait_for(lambda: len(points(stack, "osd.0.daemon.uptime", began)) >= 5, 90, 1)
        assert max(points(stack, "publisher.connection", began)) <= first + 2 * step
        for name in ("client_io.write_bytes_sec", "pool.1.objects", "osd.0.osd.stat_bytes"):
            stamps = sorted(points(stack, name, began))
            assert stamps == list(range(stamps[0], stamps[-1] + 1, step)), name
            assert stamps[0] < first - step
        # The rates from the placement groups, and then from the OSDs' own counters
        for name in ("op_in_bytes", "op_w"):
            each = [points(stack, f"osd.{osd}.osd.{name}", began) for osd in range(3)]
            before, after = (
                sum(it[stamp] for it in each for stamp in stamps)
                for stamps in (
                    (first - 2 * step, first - step),
                    (first + 2 * step, first + 3 * step),
                )
            )
            assert before == pytest.approx(after, rel=0.4), name
    finally:
        hosts.stop()
    stopped = time.time()
    for name in ("publisher.connection", "osd.0.osd.op_w"):
        stack.wait_for(lambda it=name: points(stack, it, stopped), 6 * step, 1)


def test_a_key_that_may_tell_gives_the_daemons_own_counters(stack: Calamari) -> None:
    caps = ["mon", f"allow r, {TELL_CAPS['mon']}", "mgr", "allow r", "osd", TELL_CAPS["osd"]]
    (made,) = stack.cluster.command("auth get-or-create", entity="client.tell", caps=caps)
    changed = time.time()
    access = {"user": "client.tell", "key": made["key"]}
    assert stack.admin.patch(f"connection/{stack.fsid}", access).status_code == 200
    for name in ("osd.0.osd.op_latency.ops", "osd.2.daemon.up", "mon.b.mon.num_sessions"):
        stack.wait_for(lambda it=name: points(stack, it, changed), 60, 1)
    assert not points(stack, "osd.0.daemon.uptime", changed)
    stack.cluster.stop_daemon("osd.2")
    stack.wait_for(lambda: 0 in points(stack, "osd.2.daemon.up", changed).values(), 60, 1)
