"""A reservation uses cephadm's maintenance, and makes way if that is refused. cephadm is scripted."""

from __future__ import annotations

import errno

import gevent
import pytest

from cthulhu.maintenance import reserving
from cthulhu.work.claims import HeldByWork
from tests.fixtures.service.fake_hosts import wait_for

from .scripted_cephadm import FSID, STANDBY_MGR, STATUS

pytestmark = pytest.mark.thorough


@pytest.fixture
def reserve(cephadm, monkeypatch):
    """It returns a function that runs a pass, and returns the row."""
    keeper = cephadm.manager.maintenance
    monkeypatch.setattr(keeper, "_wake", lambda fsid: None)
    identifier = cephadm.send("POST", "host_reservation", host="ceph2")["id"]

    def advance():
        keeper._pass(FSID, 0)
        return cephadm.get(f"host_reservation/{identifier}")

    return advance


def test_a_granted_host_is_in_maintenance_and_keeps_an_upgrade_from_starting(cephadm, reserve):
    wait_for(lambda: "marked down" in reserve()["status"])
    for name in ("osd.1", "osd.2", "crash.ceph2", STANDBY_MGR):
        cephadm.set_running(name, False)
    wait_for(lambda: reserve()["state"] == "granted")
    (row,) = cephadm.get("host_reservation")
    assert "not been checked" not in row["status"]
    assert (row["verdict"]["state"], row["sees_reboot"]) == ("ok", False)
    assert cephadm.host("ceph2")["status"].lower() == "maintenance"
    assert {row["kind"] for row in cephadm.get("work")} >= {"host_reservation", "host_maintenance"}
    with pytest.raises(HeldByWork, match="Reservation of ceph2"):
        cephadm.act(STATUS, "start_upgrade", version="20.2.5")


def test_after_a_refusal_it_is_queued_again_and_claims_nothing(cephadm, reserve, monkeypatch):
    monkeypatch.setattr(cephadm, "_change", lambda *_: (-errno.EINVAL, "", "It is not safe"))
    wait_for(lambda: "It is not safe" in reserve()["status"])
    assert [reserve()["state"] for _ in range(3)] == ["queued"] * 3
    assert " UTC: " in reserve()["status"]
    assert len(cephadm.sent) == 1
    assert cephadm.manager.work.claims(FSID).work == []


def test_a_refusal_is_told_although_the_database_is_slow(cephadm, reserve, monkeypatch):
    """A pass runs while the request has failed, and its end is not committed yet."""
    requests, statuses = cephadm.manager.requests, []
    commit = requests._commit

    def commit_after_a_pass(request, changes):
        if request.finished:
            gevent.sleep(0.1)
            statuses.append(reserve()["status"])
        commit(request, changes)

    monkeypatch.setattr(requests, "_commit", commit_after_a_pass)
    monkeypatch.setattr(cephadm, "_change", lambda *_: (-errno.EINVAL, "", "It is not safe"))
    while not requests.under_way(FSID):
        reserve()
    wait_for(lambda: statuses and not requests.under_way(FSID))
    assert "It is not safe" in reserve()["status"]


def test_a_passing_objection_of_our_own_check_costs_no_pause(cephadm, reserve):
    assert reserve()["state"] == "preparing"
    cephadm.live["unknown_pgs"] = 93
    wait_for(lambda: "The state of 93 PGs is not known" in reserve()["status"])
    assert "accept_risks" not in reserve()["status"]
    cephadm.live["unknown_pgs"] = 0
    wait_for(lambda: "marked down" in reserve()["status"])


def test_a_long_reboot_is_waited_for_without_a_failed_request(cephadm, reserve, monkeypatch):
    monkeypatch.setattr(reserving, "CONNECT_RETRY_SECONDS", 0)
    wait_for(lambda: "marked down" in reserve()["status"])
    for name in ("osd.1", "osd.2", "crash.ceph2", STANDBY_MGR):
        cephadm.set_running(name, False)
    wait_for(lambda: reserve()["state"] == "granted")
    cephadm.unreachable.add("ceph2")
    cephadm.act(f"host_reservation/{reserve()['id']}", "release", finished=True)
    for _ in range(3):
        assert reserve()["status"] == "Waiting for ceph2 to be back: cephadm cannot reach it yet"
    assert len(cephadm.sent) == 1
    cephadm.unreachable.clear()
    wait_for(lambda: reserve() and cephadm.sent[1:] == ["ceph orch host maintenance exit ceph2"])
