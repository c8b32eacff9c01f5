"""Ordinary troubles of a real cluster with a read-only key: one row of the first screen names the
cause, and its step cures it."""

from __future__ import annotations

import re
import shlex
import signal
import subprocess
from contextlib import contextmanager

import pytest

from calamari_demo import ports, storage
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec, PoolSpec
from tests.fixtures.connected import connected

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(900)]

CONF = {
    "mon": {"mon_debug_no_require_tentacle": "true"},
    "mgr": {
        "mon_max_pg_per_osd": "130",
        "mon_warn_on_pool_no_app": "true",
        "mon_warn_on_pool_no_app_grace": "0",
    },
}
METADATA = "cephfs.shared.meta"
TOO_FULL = "Too full to lose a failure domain"


class Site:
    def __init__(self, calamari) -> None:
        self.calamari, self.ceph = calamari, calamari.cluster

    def run(self, command: str) -> str:
        return self.ceph.ceph(*shlex.split(command))

    def rados(self, *words: str) -> None:
        subprocess.run(["rados", "-c", self.ceph.conf, *words], check=True, timeout=120)

    def get(self, path: str):
        return self.calamari.admin.get(self.calamari.cluster_path(path)).json()

    def rows(self, pattern: str) -> list[dict]:
        """Return the rows of the first screen in which the pattern occurs."""
        concerns = self.calamari.admin.rows("fleet")[0]["concerns"]
        return [it for it in concerns if not it["folded"] and re.search(pattern, text_of(it))]

    def row(self, pattern: str, about: str, seconds: float = 150) -> dict:
        """Wait for a row with the pattern, which must be the only one that is `about` its subject."""
        try:
            self.calamari.wait_for(lambda: self.rows(pattern), seconds, 2, pattern)
        finally:
            print(*map(text_of, self.rows("")), sep="\n\n")
        (found,) = self.rows(about)
        return found

    def follow(self, step: str, **values: str) -> None:
        """Run the first command of a step."""
        command = re.search(r"`ceph ([^`]+)`", step)[1]
        self.run(" ".join(values.get(word, word) for word in command.split()))

    def wait_until_gone(self, pattern: str, seconds: float = 150) -> None:
        self.calamari.wait_for(lambda: not self.rows(pattern), seconds, 2, f"no {pattern}")

    @contextmanager
    def pool(self, name: str, arguments: str, application: str = "demo"):
        self.run(f"osd pool create {name} {arguments}")
        try:
            if application:
                self.run(f"osd pool application enable {name} {application}")
            yield
        finally:
            self.run(f"osd pool rm {name} {name} --yes-i-really-really-mean-it")


def text_of(row: dict) -> str:
    return "\n".join([row["title"], *row["details"], row["step"] or ""])


@pytest.fixture(scope="module")
def site(bare, new_path):
    band = ports.claim_band(600)
    spec = ClusterSpec(
        band.start, pools=(PoolSpec("data", 8, "demo"),), mgr_modules=("selftest",), extra_conf=CONF
    )
    ceph = CephCluster.create(new_path("advice"), spec)
    try:
        ceph.add_mds()
        ceph.add_mds()
        storage.create_filesystem(ceph, "shared")
        with connected(bare, ceph, "read_only") as calamari:
            yield Site(calamari)
    finally:
        ceph.stop(signal.SIGKILL)
        ceph.destroy()
        band.release()


def test_an_unfinished_upgrade_names_the_release_to_require(site):
    if site.ceph.command("osd dump")["require_osd_release"] != "squid":
        pytest.xfail("Only a new cluster of Ceph 20 is made to lag behind")
    row = site.row("require-osd-release tentacle", "require.osd.release")
    site.follow(row["step"])
    site.wait_until_gone("OSD_UPGRADE_FINISHED")


def test_a_pool_without_an_application_is_named_in_the_command(site):
    with site.pool("bare", "2", application=""):
        row = site.row("application enable bare", "application")
        site.follow(row["step"], APPLICATION="rbd")
        site.wait_until_gone("POOL_APP_NOT_ENABLED")


def test_the_managers_own_scrub_interval_is_compared_with_that_of_the_osds(site):
    site.run("config set osd osd_deep_scrub_interval 1209600")
    site.run("config set mgr osd_deep_scrub_interval 5")
    row = site.row("of 5 seconds, but the OSDs scrub by theirs of 14 days", "scrub")
    assert "Allow more" not in str(site.get("finding"))
    assert site.rows("scrub") == site.rows("PG_NOT_DEEP_SCRUBBED")
    assert row["step"] in site.get("health_check/PG_NOT_DEEP_SCRUBBED")["advice"]
    site.follow(row["step"])
    site.wait_until_gone("scrub")


def test_overlapping_roots_that_stop_the_autoscaler_are_on_the_first_screen(site):
    site.run("osd crush rm-device-class 0 1 2")
    site.run("osd crush set-device-class hdd 0 1 2")
    site.run("osd crush rule create-replicated disks default host hdd")

    def is_scaled():
        return "auto" in site.run("osd pool autoscale-status")

    with site.pool("auto", "1 1 replicated disks --autoscale-mode on --pg-num-max 2"):
        site.row("The autoscaler skips auto,", "autoscaler")
        assert not is_scaled()
        for pool in site.ceph.command("osd pool ls"):
            site.run(f"osd pool set {pool} crush_rule disks")
        site.wait_until_gone("autoscaler")
        site.calamari.wait_for(is_scaled, 60, 2)


def test_a_reached_quota_is_named_with_its_value(site):
    with site.pool("small", "2"):
        site.run("osd pool set-quota small max_objects 1")
        site.rados("-p", "small", "put", "one", __file__)
        row = site.row("small has reached its quota of 1 object", "quota")
        site.follow(row["step"], N="100")
        site.wait_until_gone("quota")


def test_full_osds_are_named_and_the_alert_ends_when_there_is_room_again(site):
    site.rados("-p", "data", "bench", "60", "write", "--max-objects", "8", "--no-cleanup")
    ratios = {"nearfull": (0.001, 0.85), "backfillfull": (0.002, 0.9), "full": (0.003, 0.95)}
    try:
        for name, (low, _) in ratios.items():
            site.run(f"osd set-{name}-ratio {low}")
        row = site.row("osd.0 on node1 is at .*The full ratio is 0.3 %", "OSD_FULL|are full")
        assert "Add OSDs or delete data." in row["step"]

        def has_alert():
            site.get("capacity")
            return TOO_FULL in str(site.calamari.admin.rows("alert"))

        site.calamari.wait_for(has_alert, 200, 5)
    finally:
        for name, (_, usual) in reversed(ratios.items()):
            site.run(f"osd set-{name}-ratio {usual}")
    site.wait_until_gone(f"OSD_FULL|are full|{TOO_FULL}", 240)
    assert TOO_FULL not in str(site.calamari.admin.rows("alert"))


def test_a_damaged_rank_has_its_logged_error_and_the_command_for_afterwards(site):
    error, command = "error reading table object 'mds0_inotable'", "`ceph mds repaired shared:0`"
    site.run("fs fail shared")
    site.rados("-p", METADATA, "cp", "mds0_inotable", "saved")
    site.rados("-p", METADATA, "rm", "mds0_inotable")
    site.run("fs set shared joinable true")
    try:
        row = site.row(f"(?s)^I/O is blocked.*{error}", "(?i)mds|file ?system")
        assert (text_of(row).count(error), text_of(row).count(command)) == (1, 1)
        assert command in row["step"]
        advice = [check["advice"] for check in site.get("health_check")]
        assert not re.search("damage ls|Start its MDS|start one", str([row, advice]))

        def suspects():
            incidents = [it for it in site.get("incident") if not it["ended_at"]]
            found = [
                it for row in incidents for it in site.get(f"incident/{row['id']}")["suspects"]
            ]
            return [it for it in found if error in str(it["reasons"])]

        (suspect,) = site.calamari.wait_for(suspects, 150, 3)
        assert command in suspect["advice"]
    finally:
        site.rados("-p", METADATA, "cp", "saved", "mds0_inotable")
        site.run("mds repaired shared:0")
    site.wait_until_gone("MDS_DAMAGE|I/O is blocked")


def test_a_failed_module_is_one_row_with_the_restart(site):
    site.run("mgr self-test background start throw_exception")
    row = site.row("ceph mgr module disable selftest", "(?i)module")
    site.follow(row["step"])
    site.wait_until_gone("MGR_MODULE_ERROR")


def test_too_many_pgs_names_the_pool_and_a_pg_num_that_fits(site):
    with site.pool("many", "128 128"):
        row = site.row("pool set many pg_num 64", "too many PGs")
        site.follow(row["step"])
        site.row("Ceph is merging the PGs", "too many PGs")


def test_a_lost_quorum_names_the_monitors_to_start(site):
    try:
        site.ceph.stop_daemon("mon.c")
        site.ceph.stop_daemon("mon.b")
        row = site.row("The monitors have no quorum", "quorum")
        assert re.search(r"mon\.b .*refused.* mon\.c .*refused.*Start one of them", text_of(row))
        assert not site.rows("ceph -s|mon dump")
        site.ceph.start_daemon("mon.b")
        site.wait_until_gone("no quorum|out of contact")
    finally:
        site.ceph.start_daemon("mon.b")
        site.ceph.start_daemon("mon.c")
