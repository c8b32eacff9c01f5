"""The Ceph Dashboard, `ceph fs volume` and `ceph nfs` with Calamari behind them; the other daemons."""

from __future__ import annotations

import json
import sys
from collections.abc import Iterator

import pytest

from calamari_agent.managing.disks import PATTERNS
from calamari_demo import processes
from tests.fixtures.ceph import NewPath
from tests.fixtures.deployed import Deployed, deploy
from tests.fixtures.packages import offer
from tests.fixtures.rack import Managed, own_rack
from tests.fixtures.ui.browser import ARGUMENTS, CHROMIUM

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(1800)]

PACKAGES = (
    "ceph-mgr-dashboard",
    "nfs-ganesha",
    "nfs-ganesha-ceph",
    "nfs-ganesha-rados-grace",
    "prometheus",
    "prometheus-node-exporter",
    "prometheus-alertmanager",
    "ledmon",
)
PASSWORD = "Admin-pw-1"
BROWSE = """
import json, sys
from playwright.sync_api import expect, sync_playwright
program, arguments, url, password, pages = json.load(sys.stdin)
with sync_playwright() as playwright:
    page = playwright.chromium.launch(executable_path=program, args=arguments).new_page()
    page.goto(url)
    page.fill("#username", "admin")
    page.fill("#password", password)
    page.keyboard.press("Enter")
    page.wait_for_url(lambda url: "login" not in url)
    page.on("response", lambda it: it.status >= 400 and print(it.status, it.url))
    for name, words in pages.items():
        page.goto(f"{url}#/{name}")
        for word in words:
            expect(page.locator("datatable-body").first).to_contain_text(word, timeout=60_000)
"""
"""Prints each call that fails. It runs in the hosts' network."""


@pytest.fixture(scope="module")
def managed(new_path: NewPath) -> Iterator[Managed]:
    with own_rack(new_path("own")) as made:
        yield made


@pytest.fixture(scope="module")
def deployed(managed: Managed) -> Deployed:
    offer(managed.rack.hosts.values(), *PACKAGES)
    return deploy(managed)


def install(deployed: Deployed, host: str, package: str) -> None:
    deployed.hosts[host].run("apt-get", "update")
    deployed.hosts[host].run(
        "apt-get", "install", "-y", "--no-install-recommends", package, timeout=600
    )


@pytest.mark.rotating("ceph20")
def test_a_new_volume_gets_its_metadata_servers(deployed: Deployed) -> None:
    deployed.says("fs volume create work")
    deployed.until(lambda: deployed.get("service/mds.work")["running"] == 2)
    deployed.until(lambda: "up:active" in deployed.says("fs get work"))


@pytest.mark.rotating("ceph20")
def test_a_new_nfs_cluster_gets_its_packages_and_its_gateway(deployed: Deployed) -> None:
    deployed.enable("nfs")
    deployed.says("nfs cluster create share n2")
    deployed.until(lambda: ":2049" in deployed.hosts["n2"].run("ss", "-ltn").stdout)
    deployed.until(lambda: "10.88.0.2" in deployed.says("nfs cluster info share"))
    reconfigure = deployed.path("daemon/nfs.share.n2/reconfigure")
    assert deployed.admin.post(reconfigure).status_code == 409  # It is the only gateway
    deployed.wait_for_request(deployed.admin.post(reconfigure, {"force": True}))
    deployed.says("nfs cluster rm share")
    deployed.until(lambda: not deployed.get("daemon?type=nfs"))


def test_the_dashboard_shows_hosts_services_disks_and_osds(deployed: Deployed) -> None:
    for row in deployed.daemons("mgr").values():
        install(deployed, row["host"], "ceph-mgr-dashboard")
        # Only one module of a manager can load Debian's `cryptography`
        deployed.hosts[row["host"]].run("rm", "-rf", "/usr/share/ceph/mgr/restful")
    deployed.says("config set mgr mgr/dashboard/ssl false --force")
    deployed.enable("dashboard")
    deployed.until(lambda: "dashboard" in deployed.ceph("mgr", "services"))
    deployed.says("dashboard ac-user-create admin administrator --force-password -i -", PASSWORD)
    pages = {
        "hosts": [*deployed.hosts, "6 GiB"],
        "services": ["rgw.web", "osd.all"],
        "inventory": [deployed.hosts["n3"].disks[0]],
        "osd": ["n4", "up"],
    }
    given = json.dumps(
        [CHROMIUM, ARGUMENTS, deployed.ceph("mgr", "services")["dashboard"], PASSWORD, pages]
    )
    words = [*deployed.managed.rack.switch.entrance, sys.executable, "-c", BROWSE]
    assert processes.run(words, stdin=given, timeout=400).stdout == ""


@pytest.mark.parametrize(
    ("kind", "port"), [("node-exporter", 9100), ("alertmanager", 9093), ("prometheus", 9090)]
)
def test_a_daemon_of_monitoring_listens(deployed: Deployed, kind: str, port: int) -> None:
    deployed.says(f"orch apply {kind} n3")
    deployed.until(lambda: f":{port}" in deployed.hosts["n3"].run("ss", "-ltn").stdout)


def test_ledctl_understands_how_a_light_is_switched(deployed: Deployed) -> None:
    """No disk has a light here: it complains of the disk, and not of the words."""
    install(deployed, "n3", "ledmon")
    host = deployed.hosts["n3"]
    said = {
        pattern: host.run("ledctl", f"{pattern}={host.disks[0]}", check=False).stderr
        for pattern in ("nonsense", *(word for words in PATTERNS.values() for word in words))
    }
    assert said.pop("nonsense") not in said.values(), said
