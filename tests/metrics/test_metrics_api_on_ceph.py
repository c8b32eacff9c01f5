"""Real Diamonds, carbon and graphite-web: what the API of metrics shows of the real cluster."""

from __future__ import annotations

import subprocess
import time
from collections.abc import Iterator
from typing import Any

import pytest

from calamari_demo.api_client import ApiClient
from calamari_demo.diamond_hosts import DiamondHosts
from calamari_demo.server import ADMIN, METRICS_INTERVAL
from tests.fixtures.ceph import NewPath
from tests.fixtures.prometheus_text import Samples, parse
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

WITHIN = 120
"""Seconds after the start of the collectors in which every graph must have points."""
MISSING_HERE = {"BlueStore", "RBD images in use"}
"""The OSDs of the tests keep their data in memory, so nothing of a disk's object store is told.
test_busiest_images.py has the graphs of images."""


@pytest.fixture(scope="module")
def collected(calamari: Calamari, new_path: NewPath) -> Iterator[Calamari]:
    """The stack with a collector on each host, and somebody who writes, so that there are latencies."""
    port = calamari.server.carbon_port
    assert port is not None
    hosts = DiamondHosts(new_path("diamond-api"), calamari.cluster.hosts, port, METRICS_INTERVAL)
    hosts.start()
    yield calamari
    hosts.stop()


def write_and_read(calamari: Calamari) -> None:
    """A moment's work for the OSDs, and for the monitors, which measure how they agree."""
    rados = ["rados", "-c", str(calamari.cluster.conf), "-p", "data"]
    for words in (
        ("bench", "3", "write", "--no-cleanup", "-b", "8192", "-t", "4"),
        ("bench", "2", "rand", "-t", "4"),
        ("cleanup",),
    ):
        subprocess.run([*rados, *words], capture_output=True, timeout=60, check=True)


def first_objects(catalogue: dict[str, Any]) -> dict[str, str | None]:
    objects = catalogue["objects"]
    pool = next(pool["id"] for pool in objects["pool"] if pool["name"] == "data")
    return {
        "cluster": None,
        "calamari": None,
        "pool": str(pool),
        "osd": str(objects["osd"][0]),
        "host": objects["host"][0],
        "mon": objects["mon"][0],
    }


def data_of(calamari: Calamari, graph: str, found: str | None, span: int = 300) -> dict[str, Any]:
    query = f"?from=-{span}s" + ("" if found is None else f"&object={found}")
    reply = calamari.admin.get(calamari.cluster_path(f"metrics/{graph}{query}"))
    assert reply.status_code == 200, reply.text
    data: dict[str, Any] = reply.json()
    return data


@pytest.mark.smoke
def test_every_graph_of_the_catalogue_has_points_within_two_minutes(collected: Calamari) -> None:
    catalogue = collected.admin.get(collected.cluster_path("metrics")).json()
    assert catalogue["interval"] == METRICS_INTERVAL
    objects = first_objects(catalogue)
    wanted = {
        graph["id"]: objects[graph["scope"]]
        for graph in catalogue["graphs"]
        # No metadata server runs in this cluster.
        if graph["scope"] in objects and graph["needs"] not in MISSING_HERE
    }
    assert len(wanted) > 40
    deadline = time.monotonic() + WITHIN
    missing: dict[str, Any] = wanted
    while missing and time.monotonic() < deadline:
        write_and_read(collected)
        missing = {
            graph: found
            for graph, found in missing.items()
            if data_of(collected, graph, found)["state"] == "no_data"
        }
    assert not missing


def test_a_host_s_graphs_are_there_below_the_server_too(collected: Calamari) -> None:
    fqdn = collected.cluster.hosts[0].fqdn
    catalogue = collected.admin.get(f"server/{fqdn}/metrics").json()
    assert {graph["scope"] for graph in catalogue["graphs"]} == {"host"}
    load = collected.wait_for(
        lambda: _with_points(collected.admin.get(f"server/{fqdn}/metrics/host_load").json()),
        timeout=WITHIN,
    )
    assert len(load["series"]) == 3
    assert load["age"] < 60


def _with_points(data: dict[str, Any]) -> dict[str, Any] | None:
    return data if data["state"] == "ok" else None


def test_what_clients_write_is_seen_in_the_pool_and_in_the_top_lists(collected: Calamari) -> None:
    objects = first_objects(collected.admin.get(collected.cluster_path("metrics")).json())

    def busiest() -> dict[str, Any] | None:
        write_and_read(collected)
        path = collected.cluster_path("metrics/top/busiest_pools")
        rows = collected.admin.get(path).json()["results"]
        return rows[0] if rows and rows[0]["value"] > 0 else None

    first = collected.wait_for(busiest, timeout=WITHIN)
    assert (first["id"], first["name"]) == (objects["pool"], "data")
    slowest = collected.wait_for(
        lambda: collected.admin.get(collected.cluster_path("metrics/top/slowest_osds")).json()[
            "results"
        ],
        timeout=WITHIN,
    )
    assert 0 < slowest[0]["value"] < 60
    assert slowest[0]["name"] == f"osd.{slowest[0]['id']}"
    assert slowest[0]["server"] in {host.fqdn for host in collected.cluster.hosts}


def test_latest_values_are_those_that_ceph_tells(collected: Calamari) -> None:
    def fill() -> dict[str, Any] | None:
        path = collected.cluster_path("metrics/latest?measures=total_bytes,used_bytes")
        found = collected.admin.get(path).json()
        total = found["measures"]["total_bytes"]
        return found if total["state"] == "ok" else None

    found = collected.wait_for(fill, timeout=WITHIN)
    assert found["ids"] == [collected.fsid]
    told = collected.cluster.command("df")["stats"]
    assert found["measures"]["total_bytes"]["values"] == [told["total_bytes"]]
    path = collected.cluster_path("metrics/latest?scope=osd&measures=fill,pgs")
    osds = collected.wait_for(
        lambda: (
            table
            if None not in (table := collected.admin.get(path).json())["measures"]["pgs"]["values"]
            else None
        ),
        timeout=WITHIN,
    )
    assert osds["ids"] == ["0", "1", "2"]
    assert all(0 <= value < 1 for value in osds["measures"]["fill"]["values"])


def test_a_forecast_needs_more_history_than_a_test_has(collected: Calamari) -> None:
    path = collected.cluster_path("metrics/forecast")
    found = collected.wait_for(
        lambda: (
            row if (row := collected.admin.get(path).json())["used_bytes"] is not None else None
        ),
        timeout=WITHIN,
    )
    assert found["state"] == "too_little_history"
    assert found["days_to_nearfull"] is None
    assert found["nearfull_ratio"] == pytest.approx(0.85)
    assert found["total_bytes"] == collected.cluster.command("df")["stats"]["total_bytes"]


def test_objects_that_there_are_not_are_404(collected: Calamari) -> None:
    get = collected.admin.get
    for path in (
        "metrics/osd_latency?object=999",
        "metrics/pool_ops?object=999",
        "metrics/host_load?object=nobody.example.com",
        "metrics/mon_daemon?object=nobody",
        "metrics/mds_daemon?object=nobody",
        "metrics/no_such_graph",
        "metrics/top/no_such_list",
    ):
        reply = get(collected.cluster_path(path))
        assert (reply.status_code, reply.json()["code"]) == (404, "not_found"), path
    assert get("cluster/12345678-0000-0000-0000-000000000000/metrics").status_code == 404
    assert get("server/nobody.example.com/metrics").status_code == 404


@pytest.mark.smoke
def test_prometheus_reads_the_cluster_s_figures_with_a_token(collected: Calamari) -> None:
    made = collected.admin.post("auth/token", _credentials(collected) | {"read_only": True})
    token = made.json()["token"]

    def scraped() -> Samples | None:
        client = ApiClient(collected.url)
        reply = client.get("/metrics/prometheus", headers={"Authorization": f"Bearer {token}"})
        assert reply.status_code == 200
        found = parse(reply.text)
        return found if found.get("ceph_space_total_bytes") else None

    samples = collected.wait_for(scraped, timeout=WITHIN)
    cluster = {"cluster": collected.fsid}
    assert samples.value("calamari_cthulhu_up") == 1
    assert samples.value("calamari_gateway_connected") == 1
    assert samples.value("ceph_osds", **cluster, state="up") == 3
    assert samples.value("ceph_health_status", **cluster) in (0, 1, 2)
    assert samples.value("ceph_state_age_seconds", **cluster) < 60
    states = [value for labels, value in samples["ceph_pgs"] if labels["cluster"] == collected.fsid]
    assert sum(states) == collected.cluster.command("status")["pgmap"]["num_pgs"]
    total = collected.cluster.command("df")["stats"]["total_bytes"]
    assert samples.value("ceph_space_total_bytes", **cluster) == total
    assert {labels["pool"] for labels, _ in samples["ceph_pool_objects"]} >= {"rbd", "data"}
    assert sum(value for _, value in samples["calamari_web_requests_total"]) > 0
    assert collected.client().get("/metrics/prometheus").status_code == 403


def _credentials(calamari: Calamari) -> dict[str, str]:
    return {"username": ADMIN, "password": calamari.server.password()}
