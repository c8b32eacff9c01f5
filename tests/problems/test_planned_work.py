"""Nobody hears of the work that Calamari has granted, but of a failure beside it."""

from __future__ import annotations

import subprocess
import sys
import time

import pytest

from tests.fixtures.connected import connected
from tests.fixtures.playbooks import environment_for
from tests.fixtures.receivers import WebServer, listening
from tests.maintenance.test_patching_by_key import HOSTS, REBOOT, cluster  # noqa: F401

from .night import bodies, subjects, target

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(1800)]

LONG_REBOOT = REBOOT.replace("time.sleep(3)", "time.sleep(35)")


@pytest.fixture(scope="module")
def site(bare, cluster):  # noqa: F811
    # The checkup's findings about such a small cluster are problems too
    for rule in bare.admin.get("alert_rule").json():
        if rule["scope"] == "finding" or rule["measure"] == "days_until_unsafe":
            bare.admin.delete(f"alert_rule/{rule['id']}")
    with connected(bare, cluster.ceph, "manage") as stack:
        yield stack


@pytest.fixture
def web(site):
    with (
        listening(WebServer()) as server,
        target(site, "night", "webhook", f"{server.url}/night", skip_expected=True),
        target(site, "day", "webhook", f"{server.url}/day", sends="problems"),
    ):
        yield server


def test_patching_is_quiet_until_an_osd_fails_elsewhere(site, cluster, web):  # noqa: F811
    def patch(host):
        reboot = [sys.executable, "-c", LONG_REBOOT, str(cluster.ceph.directory), host]
        words = [sys.executable, "-m", "calamari_client", "host", "with", host, "--", *reboot]
        return subprocess.Popen(words, env=environment_for(site))

    for host in HOSTS:
        assert patch(host).wait() == 0
    assert "This is planned: 'Reservation of node1' by admin" in bodies(web, "/day")[0]["text"]
    assert subjects(web, "/night") == []

    with patch("node1") as script:
        site.wait_for(lambda: not cluster.ceph.pids()["osd.0"], 300, 0.5)
        cluster.ceph.stop_daemon("osd.2")
        try:
            (message,) = site.wait_for(lambda: bodies(web, "/night"), 60, 0.5)
        finally:
            cluster.ceph.start_daemon("osd.2")
        script.wait()
    (problem,) = message["problems"]
    assert problem["hosts"] == ["node3"]
    site.wait_for(lambda: any("RESOLVED" in it for it in subjects(web, "/night")), 500, 2)
    assert len(subjects(web, "/night")) == 2, subjects(web, "/night")


def test_a_drain_is_quiet(site, cluster, web):  # noqa: F811
    # Its shards need all four hosts
    cluster.ceph.ceph("osd", "pool", "rm", "erasure", "erasure", "--yes-i-really-really-mean-it")
    for number in range(200):
        cluster.write("replicated", f"drained-{number}", bytes(1 << 16))
    time.sleep(10)
    drain = {"kind": "change", "drain": ["node4"], "mark_out": True}
    reply = site.admin.post(site.cluster_path("movement"), drain)
    assert reply.status_code in (200, 201), reply
    path = site.cluster_path(f"movement/{reply.json()['id']}")
    site.wait_for(lambda: site.admin.get(path).json()["stage"] == "complete", 400, 2)
    time.sleep(30)
    assert subjects(web, "/night") == []
