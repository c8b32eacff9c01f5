"""A movement is complete when Ceph shows its goal, and its last status names what else differs."""

from __future__ import annotations

import time

import pytest

from .cases import Map, Pool
from .following import CANCEL, call, cancel_last, completed, start, until
from .small import WEIGHT

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(900)]
DRAIN = {"kind": "change", "drain": ["osd.7"], "backfills_per_osd": 1}


@pytest.fixture
def site(small_site, small_cluster):
    small_cluster.arrange(Map([Pool("first", pgs=32)]))
    small_cluster.fill(0.3)
    small_cluster.outgrow_logs()
    yield small_site
    cancel_last(small_site)


def cancelled(site, movement) -> dict:
    call(site, f"movement/{movement['id']}/cancel", CANCEL)
    row = until(site, movement, lambda _: False)
    assert (row["stage"], row["verdict"]["state"]) == ("cancelled", "warning")
    return row


@pytest.mark.blocking("ceph20")
def test_a_drain_fails_if_ceph_keeps_a_replica_on_the_osd(small_site, small_cluster):
    """CRUSH finds four places for five replicas, so Ceph uses the drained OSD's copy as the fifth."""
    site, cluster = small_site, small_cluster
    cluster.arrange(Map([Pool("first", 5)]))
    cluster.fill(0.2)
    movement = call(site, "movement", DRAIN | {"backfills_per_osd": 16})
    row = until(site, movement, lambda _: False)
    assert (row["stage"], row["verdict"]["state"]) == ("failed", "error")
    assert "would lose a replica" in row["status"]
    assert "Ceph has not confirmed that osd.7 can be removed" in row["status"]
    assert (7 in cluster.holders(), cluster.is_safe_to_destroy([7])) == (True, False)


@pytest.mark.blocking("ceph20")
def test_a_drain_fails_if_ceph_does_not_call_the_osd_safe_to_destroy(small_site, small_cluster):
    """While any PG is undersized, Ceph draws no conclusion about an OSD that is down."""
    site, cluster = small_site, small_cluster
    on_two_hosts = Pool("first", steps="take dc1; chooseleaf firstn 0 type host")
    cluster.arrange(Map([on_two_hosts], out=(7,)))
    cluster.stop_osd(7)
    row = until(site, start(site, DRAIN).json(), lambda _: False)
    assert (row["stage"], row["verdict"]["state"]) == ("failed", "error")
    assert row["status"].startswith("Ceph does not confirm the end: `osd safe-to-destroy` says: ")
    assert not cluster.is_safe_to_destroy([7])


def test_an_accepted_risk_covers_only_the_pools_that_were_shown(small_site, small_cluster):
    """An OSD that is out cannot be the target of a pin, so its PGs cannot be held back."""
    site, cluster = small_site, small_cluster
    cluster.arrange(Map([Pool("first", pgs=16)]))
    cluster.fill(0.2)
    cluster.command("osd set", key="norebalance")
    cluster.command("osd out", ids=["7"])
    cluster.wait_until(lambda: all(7 not in pg["up"] for pg in cluster.pgs()))
    cluster.wait_until(lambda: all("active" in pg["state"] for pg in cluster.pgs()))
    refusal = start(site, {"kind": "take_over", "accept_risks": ["unpaced:another"]})
    assert refusal.status_code == 409, refusal
    (risk,) = refusal.json()["risks"]
    assert "unpaced:first" in risk["accept"]
    assert start(site, {"kind": "take_over", "accept_risks": ["unpacd"]}).status_code == 400
    assert start(site, {"kind": "take_over", "accept_risks": risk["accept"]}).status_code == 201
    cancel_last(site)


@pytest.mark.blocking("ceph20")
def test_a_drain_ends_with_cephs_word_although_its_balancer_is_disabled(site, small_cluster):
    disable = {"module": "balancer", "yes_i_really_mean_it": True}
    small_cluster.command.text("mgr module force disable", **disable)
    try:
        small_cluster.wait_until(lambda: not small_cluster.has_balancer())
        movement = start(site, DRAIN | {"backfills_per_osd": 16}).json()
        assert movement["verdict"]["state"] == "unknown"
        row = completed(site, movement)
    finally:
        small_cluster.command.text("mgr module enable", module="balancer")
        small_cluster.wait_for_balancer()
    assert row["status"] == "All data has moved. Ceph calls osd.7 safe to destroy"
    assert row["verdict"] == {"state": "ok", "reason": ""}
    assert 7 not in small_cluster.holders()


def test_an_addition_fails_if_the_osd_is_marked_out_meanwhile(site, small_cluster):
    small_cluster.command("osd out", ids=["7"])
    small_cluster.wait_until_quiet()
    movement = call(site, "movement", {"kind": "change", "add": ["osd.7"], "backfills_per_osd": 1})
    until(site, movement, lambda row: row["pgs_moving"])
    small_cluster.command("osd out", ids=["7"])
    row = until(site, movement, lambda _: False)
    assert row["stage"] == "failed"
    assert row["status"].startswith("The OSD map differs from the request: osd.7 is out")


def test_a_cancelled_drain_names_the_osd_that_it_has_marked_in_and_the_weight_it_has_restored(
    site, small_cluster
):
    small_cluster.command("osd set", key="norebalance")
    small_cluster.command("osd out", ids=["7"])
    small_cluster.command("osd crush reweight", name="osd.3", weight=0.0)
    movement = call(
        site,
        "movement",
        DRAIN | {"drain": ["node4"], "accept_risks": ["unpaced", "redundancy_lost"]},
    )
    until(site, movement, lambda row: "norebalance" in row["status"])
    status = cancelled(site, movement)["status"]
    assert "Out at the start, and now in: osd.7" in status
    assert "CRUSH weight 0 at the start, and now 1.5259e-05: osd.3" in status
    assert "Ceph has not confirmed that osd.3, osd.7 can be removed" in status
    assert (small_cluster.osds()[7]["in"], small_cluster.weights()[3] > 0) == (1, True)


@pytest.mark.refuses("movement cancel")
def test_the_progress_stays_true_in_a_pause_and_the_balancer_is_a_risk_of_a_cancel(
    site, small_cluster
):
    command = small_cluster.command
    command("config set", who="mgr", name="mgr/balancer/sleep_interval", value="86400")
    command("balancer mode", mode="none")
    command("balancer on")
    movement = call(site, "movement", DRAIN)
    assert until(site, movement, lambda row: row["bytes_moved"])["seconds_left"] is not None
    for is_paused in (True, False):
        reply = site.admin.patch(f"work_pause/{site.fsid}", {"paused": is_paused})
        assert reply.status_code == 200, reply
        assert (call(site, f"movement/{movement['id']}")["seconds_left"] is None) is is_paused
    call(site, f"movement/{movement['id']}/pause", {})
    paused = until(site, movement, lambda row: row["status"] == "Paused" and not row["pgs_moving"])
    assert (paused["seconds_left"], paused["turns_balancer_on"]) == (None, True)

    command("osd set", key="nobackfill")
    command("osd crush reweight", name="osd.0", weight=WEIGHT / 10)
    row = until(site, movement, lambda row: row["pgs_moving"] > 3, 120)
    assert row["bytes_moved"] == paused["bytes_moved"], "these backfills are a colleague's"

    call(site, f"movement/{movement['id']}/resume", {})
    row = until(site, movement, lambda row: "nobackfill" in row["status"])
    seen, moving = [], sum({*pg["up"]} != {*pg["acting"]} for pg in small_cluster.pgs())
    command("mgr fail")
    small_cluster.wait_for_balancer()
    for _ in range(20):
        seen.append(call(site, f"movement/{movement['id']}")["pgs_moving"])
        time.sleep(0.5)
    assert max(seen) <= moving, "PGs of unknown state are not moving"

    refusal = site.admin.post(site.cluster_path(f"movement/{movement['id']}/cancel"), {})
    assert [risk["accept"] for risk in refusal.json()["risks"]] == [["unpaced:osd.7"]]
    assert not command("balancer status")["active"]
    status = cancelled(site, movement)["status"]
    assert "Ceph's balancer is on again, and will move data back onto osd.7" in status


def test_it_goes_on_as_soon_as_a_flag_is_unset(site, small_cluster):
    small_cluster.command("osd set", key="norebalance")
    movement = call(site, "movement", DRAIN)
    until(site, movement, lambda row: "norebalance" in row["status"])
    time.sleep(10)
    small_cluster.command("osd unset", key="norebalance")
    assert until(site, movement, lambda row: "norebalance" not in row["status"], 35)["pgs_left"]


def test_backfills_that_the_osds_refuse_are_not_called_moving(site, small_cluster):
    small_cluster.ceph.ceph("tell", "osd.*", "injectfull", "backfillfull")
    try:
        movement = call(site, "movement", DRAIN | {"backfills_per_osd": 16})
        row = until(site, movement, lambda row: "backfill_toofull" in row["status"], 120)
        assert row["status"].startswith("Ceph has stopped the backfill of")
    finally:
        small_cluster.ceph.ceph("tell", "osd.*", "injectfull", "none")
    completed(site, movement)
    assert 7 not in small_cluster.holders()
