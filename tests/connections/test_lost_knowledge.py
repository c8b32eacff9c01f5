"""A connected cluster is never called healthy without proof: not without its monitor, its key, its
manager or the reports of its OSDs. The API, Prometheus, both command lines and the pages agree."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
import time
from contextlib import contextmanager

import pytest
from playwright.sync_api import expect

from calamari_demo import ports
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec, PoolSpec
from calamari_demo.server import ADMIN
from cthulhu.base import timers
from tests.fixtures.connected import access_to, connected
from tests.fixtures.ui.browser import PATIENCE, sign_in, violations
from tests.fixtures.ui.kit import Ui

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(600)]


@pytest.fixture(scope="module")
def small(new_path):
    """A cluster with one monitor, which the tests may damage."""
    band = ports.claim_band(600)
    spec = ClusterSpec(band.start, mons=1, pools=(PoolSpec("rbd", pg_num=4),))
    cluster = CephCluster.create(new_path("small"), spec)
    yield cluster
    cluster.destroy()
    band.release()


@pytest.fixture(scope="module")
def connected_site(bare, small):
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv(timers.VARIABLE, "0.1")
        bare.restart("cthulhu")
        with connected(bare, small) as site:
            rule = next(r for r in site.admin.rows("alert_rule") if r["name"] == "Contact is lost")
            assert site.admin.patch(f"alert_rule/{rule['id']}", {"lasting": 0}).status_code == 200
            yield site


@pytest.fixture
def site(connected_site):
    wait_for_verdict(connected_site, "ok", 200)
    yield connected_site
    wait_for_verdict(connected_site, "ok", 200)


@pytest.fixture(scope="module")
def calamari_says(connected_site):
    login = {"username": ADMIN, "password": connected_site.server.password()}
    token = connected_site.client().post("auth/token", login).json()["token"]
    environment = os.environ | {"CALAMARI_URL": connected_site.url, "CALAMARI_TOKEN": token}

    def run(line):
        words = [sys.executable, "-m", "calamari_client", *line.split()]
        return subprocess.run(words, env=environment, capture_output=True, text=True, check=False)

    return run


@pytest.fixture
def overview(browser, site):
    context = browser.new_context(base_url=site.url, viewport={"width": 1280, "height": 900})
    page = context.new_page()
    page.goto("/")
    sign_in(page, ADMIN, site.server.password())
    expect(page.get_by_test_id("health")).to_have_text("HEALTH_OK", timeout=PATIENCE)
    yield Ui(page, site.fsid)
    context.close()


def cluster_row(site):
    return site.admin.get(f"cluster/{site.fsid}").json()


def wait_for_verdict(site, state, seconds):
    site.wait_for(lambda: cluster_row(site)["health_verdict"]["state"] == state, seconds, why=state)


def series(site):
    text = site.admin.get("/metrics/prometheus").text
    lines = (line for line in text.splitlines() if line.startswith("ceph_"))
    return {line.partition("{")[0]: float(line.rpartition(" ")[2]) for line in lines}


def events(site):
    return [row["message"] for row in site.admin.get("event").json()["results"]]


def alerts(site):
    return [row["name"] for row in site.admin.rows("alert")]


def assert_unknown_everywhere(site, calamari_says, cause):
    row = cluster_row(site)
    assert (row["health"], row["last_health"]) == (None, "HEALTH_OK")
    assert cause in row["health_verdict"]["reason"]
    health = site.admin.get(site.cluster_path("health")).json()
    assert (health["status"], health["verdict"]["state"]) == ("unknown", "unknown")
    original = site.admin.get(f"/api/v1/cluster/{site.fsid}/health").json()
    assert original["report"]["overall_status"] == "unknown"
    exported = series(site)
    assert (exported["ceph_health_unknown"], exported.get("ceph_health_status")) == (1, None)
    said = calamari_says("health")
    assert (said.returncode, said.stdout[:8], cause in said.stdout) == (1, "unknown:", True), said
    said = site.server.ctl("cluster", "status", "--nagios", "--json", check=False)
    assert (said.returncode, json.loads(said.stdout)["verdict"]["state"]) == (3, "unknown"), said


def assert_the_overview_is_not_healthy(ui, cause):
    expect(ui.page.get_by_test_id("health")).to_have_text("Unknown", timeout=PATIENCE)
    expect(ui.page.get_by_role("main")).to_contain_text(cause, timeout=PATIENCE)
    expect(ui.page.locator("[data-verdict=ok]")).to_have_count(0)
    assert violations(ui.page) == []


def assert_fails_at_once(calamari_says, line, cause):
    said = calamari_says(line)
    assert (said.returncode, cause in said.stderr) == (1, True), said
    assert "Retrying" not in said.stderr
    return said


@contextmanager
def frozen(cluster, kind):
    pids = [pid for name, pid in cluster.pids().items() if name.startswith(f"{kind}.")]
    try:
        for pid in pids:
            os.kill(pid, signal.SIGSTOP)
        yield
    finally:
        for pid in pids:
            os.kill(pid, signal.SIGCONT)


def test_a_healthy_cluster_is_ok_and_a_new_pool_casts_no_doubt_on_it(site, calamari_says):
    said = calamari_says("health --nagios")
    assert (said.returncode, said.stdout.splitlines()[0]) == (0, "OK")
    assert calamari_says(f"connection check {site.fsid}").returncode == 0
    assert site.server.ctl("status", "--fail-on", "warning").returncode == 0
    site.cluster.command("osd pool create", pool="new", pg_num=2)
    site.cluster.command("osd pool application enable", pool="new", app="demo")
    ends = time.monotonic() + 45  # two rounds of the samples of the OSDs' reports
    while time.monotonic() < ends:
        row = cluster_row(site)
        assert row["health_verdict"]["state"] != "unknown", row
        time.sleep(0.3)


def test_without_the_monitor_the_health_is_unknown_and_an_alert_fires(
    site, calamari_says, overview
):
    site.cluster.kill_daemon("mon.a")
    try:
        site.wait_for(lambda: "No monitor answers" in (cluster_row(site)["error"] or ""), 90)
        assert_unknown_everywhere(site, calamari_says, "No monitor answers")
        assert_the_overview_is_not_healthy(overview, "No monitor answers")
        said = calamari_says(f"connection check {site.fsid}")
        assert (said.returncode, "is lost" in said.stdout) == (1, True), said
        assert "health is unknown" in said.stdout
        said = site.server.ctl("status", "--nagios", check=False)
        assert (said.returncode, said.stdout[:8]) == (3, "UNKNOWN:"), said
        site.wait_for(lambda: "Contact is lost" in alerts(site), 90)
        assert any("' is lost: No monitor answers" in message for message in events(site))
    finally:
        site.cluster.start_daemon("mon.a")
    site.wait_for(lambda: "Contact is lost" not in alerts(site), 120)
    assert any(message.endswith("works again") for message in events(site))
    expect(overview.page.get_by_test_id("health")).to_have_text("HEALTH_OK", timeout=120_000)


def test_a_revoked_key_makes_the_cluster_stale_although_its_session_lives_on(site, calamari_says):
    new = access_to(site.cluster)
    try:
        site.wait_for(lambda: cluster_row(site)["stale"], 60)
        assert_unknown_everywhere(site, calamari_says, "The monitors refuse")
        assert series(site)["ceph_state_stale"] == 1
        said = assert_fails_at_once(calamari_says, "osd df", f"connection update {site.fsid}")
        assert "keyring" not in said.stderr
        site.wait_for(lambda: "Contact is lost" in alerts(site), 90)
        lost = [message for message in events(site) if "' is lost: The monitors refuse" in message]
        assert len(lost) == 1
        site.restart("cthulhu")
        site.wait_for(lambda: "refuse" in (cluster_row(site)["error"] or ""), 90)
        assert cluster_row(site)["stale"]
    finally:
        assert site.admin.patch(f"connection/{site.fsid}", {"key": new["key"]}).status_code == 200
    site.wait_for(lambda: "Contact is lost" not in alerts(site), 120)


def test_without_a_manager_its_queries_fail_at_once_and_the_usage_is_stale(site, calamari_says):
    site.cluster.kill_daemon("mgr.x")
    try:
        site.cluster.command("mgr fail", who="x")
        site.wait_for(lambda: cluster_row(site)["pg_summary_cause"] == "no_manager", 90)
        assert cluster_row(site)["health_verdict"]["state"] != "ok"
        for line in ("osd df", "pg list", "crash list"):
            assert_fails_at_once(calamari_says, line, "No manager of cluster")
        assert "this is stale" in calamari_says("df").stderr
        assert "PGs       unknown; last known" in calamari_says("status").stdout
    finally:
        site.cluster.start_daemon("mgr.x")


def test_frozen_osds_are_noticed_while_ceph_still_says_that_all_is_well(
    site, calamari_says, overview
):
    with frozen(site.cluster, "osd"):
        wait_for_verdict(site, "unknown", 90)
        assert site.cluster.command("health")["status"] == "HEALTH_OK"
        assert_unknown_everywhere(site, calamari_says, "do not report")
        assert_the_overview_is_not_healthy(overview, "do not report")
        assert cluster_row(site)["client_io"] == "unknown"
        for resource in ("df", "osd_df", "pg", "osd_pg_state"):
            reply = site.admin.get(site.cluster_path(resource))
            assert reply.headers["X-Calamari-Stale"] == "true", resource


def test_a_new_manager_without_reports_is_never_taken_for_healthy(site):
    with frozen(site.cluster, "osd"):
        site.cluster.command("mgr fail", who="x")
        site.wait_for(lambda: cluster_row(site)["pg_summary_stale"], 60)
        ends, causes = time.monotonic() + 60, set()
        while time.monotonic() < ends:
            row = cluster_row(site)
            assert "ok" not in (row["health_verdict"]["state"], row["client_io"]), row
            causes.add(row["pg_summary_cause"])
            time.sleep(0.3)
        assert "no_reports" in causes
