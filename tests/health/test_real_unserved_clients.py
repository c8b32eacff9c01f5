"""Real MDS daemons and a real gateway end, and Calamari says whether their clients are blocked."""

from __future__ import annotations

import time

import pytest

from cthulhu.cluster.client_io import GRACE
from cthulhu.problems.look import TOGETHER_SECONDS

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(400)]


class Site:
    def __init__(self, calamari) -> None:
        self.calamari, self.ceph = calamari, calamari.cluster
        self.daemons = [name for name in self.ceph.daemons() if name.startswith("mds.")]

    def get(self, path):
        return self.calamari.admin.get(self.calamari.cluster_path(path)).json()

    def state(self):
        return self.calamari.admin.get(f"cluster/{self.calamari.fsid}").json()["client_io"]

    def blocked(self):
        return {row["id"]: row for row in self.get("blocked_io")}

    def counted(self, cause):
        return self.calamari.admin.get("report").json()[0]["blocked_by"].get(cause, 0)

    def holder(self):
        [mds] = self.ceph.command("fs get", fs_name="shared")["mdsmap"]["info"].values()
        return f"mds.{mds['name']}"

    def suspects(self):
        incidents = [row for row in self.get("incident") if not row["ended_at"]]
        found = [it for row in incidents for it in self.get(f"incident/{row['id']}")["suspects"]]
        return {suspect["name"]: suspect for suspect in found}

    def wait_until_served(self):
        def is_whole():
            row = self.get("filesystem")[0]
            return row["state"] == "active" and row["standbys"] and self.state() == "ok"

        self.calamari.wait_for(is_whole, 90, 1)


@pytest.fixture
def site(calamari, cephfs):
    made = Site(calamari)
    calamari.wait_for(lambda: made.get("filesystem"))
    made.wait_until_served()
    yield made
    calamari.ceph("fs", "set", cephfs, "joinable", "true")
    for daemon in made.daemons:
        made.ceph.start_daemon(daemon)
    made.wait_until_served()
    for row in made.get("incident"):
        if not row["ended_at"]:
            calamari.admin.post(calamari.cluster_path(f"incident/{row['id']}/close"), {})


def test_lost_daemons_block_their_clients_and_the_report_counts_that(calamari, site, radosgw):
    causes = "file_system", "object_store"
    before = {cause: site.counted(cause) for cause in causes}
    time.sleep(6)  # one heartbeat shows the gateway
    for daemon in site.daemons:
        site.ceph.kill_daemon(daemon)
    radosgw.kill()
    try:
        calamari.wait_for(lambda: site.blocked().keys() == {*causes}, 150, 1)
        rows = site.blocked()
        assert rows["file_system"]["file_systems"] == ["shared"]
        assert [row["pools"] for row in rows.values()] == [[], []]
        calamari.wait_for(lambda: all(site.counted(it) > before[it] for it in causes), 30, 1)
    finally:
        radosgw.start()
    calamari.wait_for(lambda: site.blocked().keys() == {"file_system"}, 60, 1)


def test_the_death_of_all_mds_daemons_stays_one_row_that_asks_for_a_new_one(calamari, site):
    for daemon in site.daemons:
        site.ceph.kill_daemon(daemon)
    calamari.wait_for(site.blocked, 150, 1)
    time.sleep(TOGETHER_SECONDS)
    concerns = calamari.admin.rows("fleet")[0]["concerns"]
    (row,) = (it for it in concerns if not it["folded"] and "mds" in str(it).lower())
    assert row["title"].startswith("I/O is blocked: ")
    assert "No MDS is on standby: start one." in [*row["details"], row["step"]]


def test_a_failover_to_a_standby_is_not_blocked_io(site):
    first, before = site.holder(), site.counted("file_system")
    site.ceph.kill_daemon(first)
    until = time.monotonic() + 2 * GRACE
    while time.monotonic() < until:
        assert not site.blocked()
        time.sleep(0.5)
    assert site.holder() != first
    assert (site.state(), site.counted("file_system")) == ("ok", before)


def test_a_file_system_that_was_failed_needs_no_new_daemon(calamari, site):
    calamari.ceph("fs", "fail", "shared")
    calamari.wait_for(site.blocked, 60, 1)
    assert site.blocked()["file_system"]["reason"].endswith("an operator has stopped it")
    assert "joinable true" in site.get("health_check/MDS_ALL_DOWN")["advice"]


def test_a_rank_without_a_standby_needs_a_new_daemon(calamari, site):
    holder = site.holder()
    for daemon in sorted(site.daemons, key=lambda name: name == holder):
        site.ceph.kill_daemon(daemon)
        calamari.ceph("mds", "fail", daemon.removeprefix("mds."))
    calamari.wait_for(site.blocked, 60, 1)
    assert site.blocked()["file_system"]["reason"].endswith("rank 0 has no MDS")
    assert "start one" in site.get("health_check/FS_DEGRADED")["advice"]


def test_an_mds_that_stays_in_replay_is_the_cause_and_must_not_be_restarted(calamari, site):
    first, delay = site.holder(), "mds_delay_journal_replay_for_testing"
    if delay not in site.ceph.command("config ls"):
        pytest.xfail("This release of Ceph cannot delay a replay")
    calamari.ceph("config", "set", "mds", delay, "600000")
    try:
        calamari.ceph("mds", "fail", first.removeprefix("mds."))
        calamari.wait_for(lambda: "file_system" in site.blocked(), 60, 1)
        assert site.blocked()["file_system"]["reason"].endswith("rank 0 is in replay")
        advice = site.get("health_check/FS_DEGRADED")["advice"]
        assert "Do not restart" in advice
        assert "start one" not in advice
        assert "Do not restart" in str([it["step"] for it in calamari.admin.rows("problem")])
        assert site.get("filesystem/shared")["verdict"]["state"] == "error"
        calamari.wait_for(lambda: site.holder() in site.suspects(), 90, 2)
        assert site.suspects()[site.holder()]["advice"].startswith("Do not restart")
    finally:
        calamari.ceph("config", "rm", "mds", delay)
        calamari.ceph("mds", "fail", site.holder().removeprefix("mds."))


def test_a_gateway_is_still_missed_after_a_restart_of_the_server(calamari, site, radosgw):
    time.sleep(6)  # one heartbeat shows the gateway
    radosgw.kill()
    try:
        calamari.wait_for(lambda: "rgw.a" in site.suspects(), 200, 2)
        calamari.wait_for(lambda: "rgw" not in site.ceph.command("service dump")["services"], 90, 2)
        calamari.restart("cthulhu")

        def is_blocked():
            assert calamari.admin.rows("fleet")[0]["verdict_now"]["state"] != "ok"
            return "object_store" in site.blocked()

        calamari.wait_for(is_blocked, 90, 1)
    finally:
        radosgw.start()
