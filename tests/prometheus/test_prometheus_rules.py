"""A real Prometheus scrapes Calamari, and evaluates the alert rules of Ceph 16 and 20."""

from __future__ import annotations

import signal
from collections.abc import Iterator
from contextlib import ExitStack
from typing import Any

import pytest

from calamari_demo import processes
from calamari_demo.ceph_cluster import CephCluster
from tests.fixtures.ceph import MGR, NewPath
from tests.fixtures.connected import connected
from tests.fixtures.prometheus_text import Samples, parse
from tests.fixtures.stack import Calamari

from .prometheus import SUITES, Prometheus, job, prometheus

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

Servers = dict[int, Prometheus]


@pytest.fixture(scope="module", params=["read-only key", "agents"])
def stack(request: pytest.FixtureRequest, ceph: CephCluster) -> Iterator[Calamari]:
    # Otherwise MON_DOWN is not raised in the first minutes of a cluster
    for name in ceph.command("config ls"):
        if name.startswith("mon_down_") and name.endswith("_grace"):
            ceph.command("config set", who="mon", name=name, value="0")
    if request.param == "agents":
        yield request.getfixturevalue("calamari")
    else:
        with connected(request.getfixturevalue("bare"), ceph, "read_only") as made:
            yield made


def token_of(stack: Calamari) -> str:
    credentials = {"username": "admin", "password": stack.server.password(), "read_only": True}
    return str(stack.admin.post("auth/token", credentials).json()["token"])


def scrape(stack: Calamari) -> Samples:
    return parse(stack.admin.get("/metrics/prometheus").text)


@pytest.fixture(scope="module")
def servers(stack: Calamari, new_path: NewPath) -> Iterator[Servers]:
    stack.wait_for(lambda: "ceph_osd_numpg" in scrape(stack), 60, 1)
    jobs = [job(stack.url, token_of(stack))]
    with ExitStack() as running:
        yield {it: running.enter_context(prometheus(new_path("prom"), it, jobs)) for it in SUITES}


@pytest.fixture(autouse=True)
def _begins_without_alerts(stack: Calamari, servers: Servers) -> None:
    stack.cluster.wait_for_health()
    # These two look at the past, of which there are only seconds
    past = {"CephPoolGrowthWarning", "CephOSDFlapping"}
    for server in servers.values():
        processes.wait_until(lambda it=server: it.alerts().keys() <= past, 60)
        assert server.alerts().keys() <= past


def expect(stack: Calamari, servers: Servers, *names: str, state: str | None = None) -> Any:
    """Waits until both sets of rules have these alerts, and returns all that Ceph 20's have."""
    for server in servers.values():
        processes.wait_until(lambda it=server: it.alerts(state).keys() >= set(names), 90)
        assert server.alerts(state).keys() >= set(names)
        assert server.failing() == {}
    alerts = servers[20].alerts()
    for name in names:
        assert alerts[name]["labels"]["cluster"] == stack.fsid
        assert "error expanding template" not in str(alerts[name]["annotations"])
    return alerts


def test_a_healthy_cluster_has_no_alert(servers: Servers) -> None:
    for server in servers.values():
        assert len(server.query("ceph_osd_up == 1")) == 3
        assert len(server.rules()) > 50
        assert (server.alerts(), server.failing()) == ({}, {})


def test_a_stopped_osd_is_named_with_its_host(stack: Calamari, servers: Servers) -> None:
    stack.cluster.stop_daemon("osd.1")
    try:
        expect(stack, servers, "CephOSDDownHigh", state="firing")
        names = "CephOSDDown", "CephOSDHostDown", "CephHealthWarning", "CephPGsUnclean"
        alerts = expect(stack, servers, *names)
        assert "osd.1 on node2" in alerts["CephOSDDown"]["annotations"]["description"]
    finally:
        stack.cluster.start_daemon("osd.1")


def test_a_stopped_monitor_puts_the_quorum_at_risk(stack: Calamari, servers: Servers) -> None:
    stack.cluster.stop_daemon("mon.c")
    try:
        alerts = expect(stack, servers, "CephMonDown", "CephMonDownQuorumAtRisk")
        assert "mon.c on node3" in alerts["CephMonDown"]["annotations"]["description"]
    finally:
        stack.cluster.start_daemon("mon.c")


def test_a_pool_at_its_quota_is_full(stack: Calamari, servers: Servers, pool_name: str) -> None:
    stack.ceph("osd", "pool", "create", pool_name, "1")
    stack.ceph("osd", "pool", "application", "enable", pool_name, "demo")
    rados = ["rados", "-c", str(stack.cluster.conf), "-p", pool_name]
    processes.run([*rados, "put", "one", __file__])
    stack.ceph("osd", "pool", "set-quota", pool_name, "max_objects", "1")
    expect(stack, servers, "CephPoolFull")


def test_pgs_without_osds_are_inactive(stack: Calamari, servers: Servers, pool_name: str) -> None:
    stack.ceph("osd", "pool", "create", pool_name, "1")
    for name in ("size", "min_size"):  # there are three hosts
        stack.ceph("osd", "pool", "set", pool_name, name, "4")
    assert (
        expect(stack, servers, "CephPGsInactive")["CephPGsInactive"]["labels"]["name"] == pool_name
    )


def test_without_a_manager_its_figures_are_left_out(stack: Calamari) -> None:
    of_manager = {"ceph_pg_total", "ceph_pool_stored", "ceph_osd_numpg", "ceph_cluster_total_bytes"}
    stack.wait_for(lambda: of_manager <= scrape(stack).keys(), 60, 1)
    stack.cluster.stop_daemon(MGR, signal.SIGKILL)
    try:
        stack.wait_for(lambda: not of_manager & scrape(stack).keys(), 90, 1)
        stack.wait_for(lambda: {"ceph_osd_up", "ceph_mon_metadata"} <= scrape(stack).keys(), 60, 1)
    finally:
        stack.cluster.start_daemon(MGR)
    stack.wait_for(lambda: of_manager <= scrape(stack).keys(), 120, 1)


def test_with_two_clusters_only_the_rules_that_the_manual_names_fail(
    stack: Calamari, new_path: NewPath
) -> None:
    """The second is the same one under another fsid, with the same `job` and `instance`."""
    token = token_of(stack)
    renamed = [{"target_label": "cluster", "replacement": "other"}]
    same_job = [{"target_label": "job", "replacement": "ceph"}]
    more = {"metric_relabel_configs": renamed + same_job, "params": {"cluster": [stack.fsid]}}
    jobs = [job(stack.url, token), job(stack.url, token, job_name="other", **more)]
    stack.cluster.stop_daemon("mon.c")
    try:
        with prometheus(new_path("prom"), 20, jobs) as server:
            stack.wait_for(lambda: len(server.query('ALERTS{alertname="CephMonDown"}')) == 2, 90, 1)
            assert stack.wait_for(server.failing, 60, 1).keys() == {"CephMonDownQuorumAtRisk"}
    finally:
        stack.cluster.start_daemon("mon.c")
