"""Balancing, adding, draining and losing hosts, on OSDs that hold data, by a key alone.

The tests continue each other's cluster.
"""

from __future__ import annotations

import signal
import time

import pytest

from tests.fixtures.connected import connected
from tests.fixtures.seeds import seeded

from .filled import SPARE, filled
from .following import busiest, call, completed, until

pytestmark = [
    pytest.mark.slow,
    pytest.mark.blocking("ceph20"),
    pytest.mark.rotating("ceph18"),
    pytest.mark.timeout(1500),
]


@pytest.fixture(scope="module")
def cluster(new_path):
    with filled(new_path("mv")) as made:
        yield made


@pytest.fixture(scope="module")
def site(bare, cluster):
    with connected(bare, cluster.ceph, "manage") as stack:
        yield stack


def test_a_cluster_that_admits_old_clients_is_refused_with_the_fix(site, cluster):
    cluster.command("osd set-require-min-compat-client", version="jewel")
    try:
        reply = site.admin.post(site.cluster_path("movement"), {"kind": "balance"})
    finally:
        cluster.command("osd set-require-min-compat-client", version="luminous")
    assert reply.status_code == 409, reply
    assert "clients of jewel" in reply.json()["detail"]
    assert site.admin.get(site.cluster_path("movement")).json() == []


def test_balancing_evens_out_the_osds_as_predicted_and_keeps_a_colleagues_upmap(site, cluster):
    cluster.fill_to(0.45)
    cluster.wait_until_clean()
    pg = cluster.pgs()[0]
    source = pg["up"][0]
    cluster.command("osd pg-upmap-items", pgid=pg["pgid"], id=[source, (source + 5) % 10])
    cluster.wait_until_clean()
    foreign = cluster.upmaps()[pg["pgid"]]
    plan = call(site, "movement_plan", {"kind": "balance"})
    assert plan["usable_bytes_after"] > 1.1 * plan["usable_bytes"]
    completed(site, call(site, "movement", {"kind": "balance", "backfills_per_osd": 4}))
    cluster.wait_until_clean()
    predicted = {osd["id"]: osd["percent_after"] for osd in plan["osds"]}
    assert cluster.fills() == pytest.approx(predicted, abs=1)
    assert foreign[0] in cluster.upmaps()[pg["pgid"]]


def test_the_fill_after_the_loss_of_a_host_is_as_predicted(site, cluster):
    lost = site.wait_for(lambda: call(site, "failure_domain/node1"))
    assert (lost["pgs_unavailable"], lost["pgs_cannot_heal"]) == (0, 0)
    osds = cluster.osds_of("node1")
    assert lost["pgs_degraded"] == sum(not {*osds}.isdisjoint(it["up"]) for it in cluster.pgs())
    cluster.command("osd out", ids=[*map(str, osds)])
    cluster.wait_until_clean()
    fills = {osd: it for osd, it in cluster.fills().items() if osd not in osds}
    assert max(fills.values()) == pytest.approx(lost["fullest_percent"], abs=2)


def test_a_storm_is_taken_over(site, cluster):
    cluster.command("osd set", key="norebalance")
    cluster.command("osd in", ids=[*map(str, cluster.osds_of("node1"))])
    movement = call(site, "movement", {"kind": "take_over", "backfills_per_osd": 8})
    waiting = until(site, movement, lambda row: "norebalance" in row["status"])
    assert waiting["stage"] == "moving"
    assert "norebalance" in cluster.settings()["flags"], "the operator has set it"
    # Without a sleep, each of these small backfills can end between two reports of its OSD
    cluster.command("config set", who="osd", name="osd_recovery_sleep", value="0.2")
    try:
        with cluster.watching() as samples:
            cluster.command("osd unset", key="norebalance")
            row = completed(site, movement)
    finally:
        cluster.command("config rm", who="osd", name="osd_recovery_sleep")
    assert 0 < busiest(samples, row["unpinned"]) <= 8
    completed(site, call(site, "movement", {"kind": "balance", "backfills_per_osd": 16}))


def test_at_the_automatic_pace_a_host_is_drained_and_added_again_under_writes(site, cluster):
    drained = cluster.osds_of("node2")
    both = {"kind": "balance", "pace": "automatic", "backfills_per_osd": 3}
    assert site.admin.post(site.cluster_path("movement"), both).status_code == 400
    with cluster.writing() as writes:
        # The manager's rates follow the clients by two reports of the OSDs
        site.wait_for(lambda: len(writes) > 300, 120)
        movement = call(site, "movement", {"kind": "change", "drain": ["node2"], "mark_out": True})
        row = until(site, movement, lambda row: row["automatic"] and row["bytes_moved"])
        assert row["automatic"]["osds"][0]["has_clients"]
        site.restart("cthulhu", signal.SIGKILL)
        completed(site, movement)
    assert {*drained}.isdisjoint(osd for pg in cluster.pgs() for osd in pg["acting"])
    movement = call(site, "movement", {"kind": "change", "add": ["node2"]})
    until(site, movement, lambda row: row["bytes_moved"])
    path = site.cluster_path(f"movement/{movement['id']}")
    fixed = site.admin.patch(path, {"backfills_per_osd": 16}).json()
    assert (fixed["pace"], fixed["automatic"]) == ("fixed", None)
    completed(site, movement)
    completed(site, call(site, "movement", {"kind": "balance"}))
    assert cluster.damaged() == []


def test_a_host_is_added_and_one_drained_at_75_percent_although_processes_are_killed(site, cluster):
    cluster.fill_to(0.74)
    cluster.wait_until_clean()
    cluster.command("balancer mode", mode="upmap")
    cluster.command("balancer on")
    cluster.command("osd pool set", pool="erasure", var="pg_num_min", val="64")
    cluster.command("osd pool set", pool="erasure", var="pg_autoscale_mode", val="on")
    before, chance = cluster.settings(), seeded("kills")
    goal = {"kind": "change", "add": [SPARE], "drain": ["node1"], "backfills_per_osd": 6}
    with cluster.watching() as samples, cluster.writing():
        movement = call(site, "movement", goal)
        second = site.admin.post(site.cluster_path("movement"), {"kind": "balance"})
        assert second.status_code == 409, second
        until(site, movement, lambda row: any("norebalance" in it for it in row["holds"]))
        time.sleep(chance.uniform(0, 3))
        site.restart("cthulhu", signal.SIGKILL)
        until(site, movement, lambda row: row["bytes_moved"])
        time.sleep(chance.uniform(0, 5))
        site.restart("calamari-minion", signal.SIGKILL)
        until(site, movement, lambda row: row["bytes_moved"] > row["bytes_left"])
        site.restart("cthulhu", signal.SIGKILL)
        row = completed(site, movement)
    assert cluster.settings() == before
    cluster.command("balancer off")
    cluster.wait_until_clean()
    assert 0 < busiest(samples, row["unpinned"]) <= 6
    assert not any("backfill_toofull" in states for _, states in samples)
    weights, drained = cluster.weights(), cluster.osds_of("node1")
    assert sorted(osd for osd, weight in weights.items() if not weight) == sorted(drained)
    assert {*drained}.isdisjoint(osd for it in cluster.pgs() for osd in it["acting"])
    assert max(cluster.fills().values()) < 90
    assert cluster.damaged() == []


def test_it_yields_to_a_failed_osd_follows_a_colleagues_change_and_can_be_cancelled(site, cluster):
    before = cluster.settings()
    movement = call(site, "movement", {"kind": "change", "add": ["node1"], "backfills_per_osd": 1})
    until(site, movement, lambda row: row["bytes_moved"])
    victim = seeded("victim").choice(cluster.osds_of("node2"))
    cluster.ceph.stop_daemon(f"osd.{victim}")
    waiting = until(site, movement, lambda row: row["status"].startswith("Waiting until osd."))
    assert f"osd.{victim} " in waiting["status"]
    cluster.ceph.start_daemon(f"osd.{victim}")
    weight = cluster.weights()[victim]
    cluster.command("osd crush reweight", name=f"osd.{victim}", weight=weight * 0.9)
    moved = waiting["bytes_moved"] + 1
    until(site, movement, lambda row: row["bytes_moved"] > moved and "moving" in row["status"])
    assert call(site, f"movement/{movement['id']}/pause", {})["paused"]
    until(site, movement, lambda row: row["status"] == "Paused" and not row["pgs_moving"])
    placed = {it["pgid"]: it["up"] for it in cluster.pgs()}
    call(site, f"movement/{movement['id']}/cancel", {})
    row = until(site, movement, lambda _: False)
    assert (row["stage"], row["holds"], cluster.settings()) == ("cancelled", [], before)
    assert row["pgs_left"] > 0
    assert {it["pgid"]: it["up"] for it in cluster.pgs()} == placed
    assert cluster.damaged() == []


def test_an_osd_that_another_tool_creates_gets_no_data_until_it_is_added(site, cluster):
    before = cluster.settings()
    movement = call(site, "movement", {"kind": "change", "new_osds": 1, "backfills_per_osd": 16})
    until(site, movement, lambda row: row["stage"] == "awaiting_osds")
    call(site, f"movement/{movement['id']}/pause", {})
    site.ceph("tell", "mgr", "config", "set", "mgr_tick_period", "20")  # so its size comes late
    try:
        new = cluster.ceph.add_osd()
        until(site, movement, lambda row: "1 of 1 are up" in row["status"])
        assert cluster.weights()[new] == 0
        call(site, f"movement/{movement['id']}/resume", {})
        until(site, movement, lambda row: "1 of 1 are up" not in row["status"])
    finally:
        site.ceph("tell", "mgr", "config", "set", "mgr_tick_period", "1")
    completed(site, movement)
    assert any(new in it["acting"] for it in cluster.pgs())
    assert cluster.settings() == before


def test_continuous_balancing_measures_the_latency_and_stays_when_it_is_done(site, cluster):
    cluster.wait_until_clean()
    given = {"continuous": True, "max_latency_ms": 60_000, "backfills_per_osd": 16}
    movement = call(site, "movement", {"kind": "balance", **given})
    row = until(site, movement, lambda row: row["stage"] == "idle")
    assert (row["stage"], row["bytes_moved"] > 0, row["latency_ms"] is None) == (
        "idle",
        True,
        False,
    )
    cluster.command("balancer on")
    reply = site.admin.patch(site.cluster_path(f"movement/{row['id']}"), {"backfills_per_osd": 1})
    assert reply.status_code == 200, reply
    row = until(site, movement, lambda _: False)
    assert (row["stage"], "turned Ceph's balancer on" in row["status"]) == ("failed", True)
