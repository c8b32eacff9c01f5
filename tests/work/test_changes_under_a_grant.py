"""A change that could stop I/O is refused with a risk, and a harmless one is not."""

from __future__ import annotations

import pytest

from cthulhu.errors import Conflict

pytestmark = pytest.mark.thorough
NEW_POOL = {"name": "new", "pg_num": 8}


@pytest.fixture
def rack(site):
    """Both hosts of one rack are granted."""
    site.granted("n1")
    site.granted("n2")
    return site


@pytest.mark.parametrize(
    ("method", "path", "body"),
    [
        ("PATCH", "pool/1", {"min_size": 3}),
        ("PATCH", "pool/1", {"size": 2}),
        ("PATCH", "pool/1", {"crush_rule": "host"}),
        ("POST", "pool", NEW_POOL | {"size": 2, "min_size": 2}),
        ("POST", "crush_node/-10/command/move", {"to": {"type": "rack", "name": "r1"}}),
        ("POST", "crush_node/-3/command/reweight", {"weight": 0}),
        ("PATCH", "osd/4", {"up": False}),
    ],
)
def test_it_is_refused_until_its_risk_is_accepted(rack, method, path, body):
    with pytest.raises(Conflict, match="'Reservation of n1' by ada") as refusal:
        rack.call(method, path, **body)
    assert "pgs_inactive" in [risk.code for risk in refusal.value.risks]
    entries = [entry for risk in refusal.value.risks for entry in risk.accept]
    assert rack.call(method, path, **body, accept_risks=entries)["request_id"]


def test_harmless_changes_pass(rack):
    rack.call("POST", "pool", **NEW_POOL)
    rack.call("PATCH", "osd/4", **{"in": False})
    rack.call("PATCH", "pool/1", min_size=1, accept_risks=["finding:min_size_too_low"])
    rack.wait(60)
    assert rack.safe_hosts() == ["n1", "n2"]


def test_a_change_that_is_still_running_counts_against_the_next(rack):
    rack.call("PATCH", "osd/4", **{"in": False})
    with pytest.raises(Conflict):
        rack.call("PATCH", "osd/5", **{"in": False})


def test_min_size_is_not_raised_above_what_a_failure_has_left_and_the_preview_counts_the_pgs(
    site, monkeypatch
):
    monkeypatch.setattr("cthulhu.resources.preview.why_figures_are_missing", lambda view: None)
    site.ceph.stop("osd.0")
    site.wait(8)
    change = {"method": "PATCH", "path": "pool/1", "body": {"min_size": 3}}
    preview = site.call("POST", "preview", changes=[change])
    with pytest.raises(Conflict, match="I/O could stop"):
        site.call("PATCH", "pool/1", min_size=3)
    site.by_hand("osd pool set", pool="data", var="min_size", val=3)
    assert preview["verdict"]["state"] == "error"
    assert preview["pgs_below_min_size"] == len(site.ceph.stopped_pgs())


def test_a_stop_and_a_change_of_a_pool_do_not_overtake_each_other(site):
    site.command("daemon/osd.4", "restart")
    with pytest.raises(Conflict, match=r"A request interrupts osd\.4"):
        site.call("PATCH", "pool/1", size=2)
    site.wait(60)
    site.call("PATCH", "pool/1", size=2, accept_risks=["redundancy_lost", "finding"])
    for _ in range(3):
        with pytest.raises(Conflict):
            site.command("daemon/osd.4", "restart")
        site.tick()


def test_cephs_own_yes_is_not_passed_on_alone(site):
    assert site.call("GET", "osd/4,5/ok_to_stop")["ok_to_stop"]
    assert not site.call("GET", "osd/0,4,5/ok_to_stop")["ok_to_stop"]
    site.granted("n2")
    assert "n2 is reserved" in site.call("GET", "osd/4,5/ok_to_stop")["reason"]


def test_a_movement_does_not_fill_a_granted_host_while_another_is_granted(site):
    site.by_hand("osd crush reweight", name="osd.5", weight=0)
    site.wait(60)
    path = site.granted("n6")
    site.granted("n2")
    movement = site.call("POST", "movement", kind="change", add=["n6"])
    assert "While hosts are reserved" in movement["warnings"][0]
    site.wait(120)
    assert "Reservation of n6" in site.work("movement")[0].status
    assert site.safe_hosts() == ["n6", "n2"]
    site.command(path, "cancel")
    site.until(lambda: not site.work("movement"))
    assert any(5 in pg.holders for pg in site.ceph.pgs.values())


def test_an_accepted_risk_of_another_request_hides_none_of_this_one(site):
    site.granted("n2")
    site.stalled.add("osd set")
    site.call("POST", "flag", flag="nodown", accept_risks=["nodown"])
    with pytest.raises(Conflict, match="could stop I/O on pool data"):
        site.call("PATCH", "pool/1", min_size=3, accept_risks=["nodown"])


def test_a_change_that_moves_no_pg_does_not_wait_for_a_check(site):
    with site.manager.work.lock(site.monitor.fsid):
        assert site.call("PATCH", "pool/1", quota_max_bytes=1)["request_id"]
