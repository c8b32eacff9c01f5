"""Hosts of three clusters are admitted, shown and kept apart."""

from __future__ import annotations

import pytest

from tests.fixtures.crowd import Crowd

pytestmark = [pytest.mark.slow, pytest.mark.rotating]


def test_every_admitted_host_is_a_managed_server_in_good_order(crowd: Crowd) -> None:
    crowd.wait_until_calm()
    servers = {row["fqdn"]: row for row in crowd.get("server")}
    expected = {
        crowd.fqdn(name, number)
        for name, cluster in crowd.clusters.items()
        for number in range(len(cluster["hosts"]))
    }
    assert set(servers) == expected
    assert all(row["managed"] for row in servers.values())


def test_every_cluster_shows_its_own_osds_and_monitors_and_is_current(crowd: Crowd) -> None:
    for name, cluster in crowd.clusters.items():
        reply = crowd.admin.get(crowd.path(name, "osd"))
        assert reply.headers["X-Calamari-Stale"] == "false"
        osds = reply.json()
        assert len(osds) == cluster["osds"]
        assert {osd["server"] for osd in osds} == {
            crowd.fqdn(name, number) for number in range(len(cluster["hosts"]))
        }
        mons = crowd.get(crowd.path(name, "mon"))
        assert {mon["name"] for mon in mons if mon["in_quorum"]} == set(cluster["mons"])


def test_a_change_of_one_cluster_is_carried_out_and_leaves_the_others_alone(crowd: Crowd) -> None:
    path = crowd.path("cluster1", "osd/7")
    epochs = {name: row["osd_map"] for name, row in crowd.stage.tell("status")["clusters"].items()}
    crowd.carried_out(crowd.admin.patch(path, {"in": False}))
    try:
        assert crowd.get(path)["in"] is False
        after = {
            name: row["osd_map"] for name, row in crowd.stage.tell("status")["clusters"].items()
        }
        assert after == {**epochs, "cluster1": epochs["cluster1"] + 1}
        assert all(osd["in"] for osd in crowd.get(crowd.path("cluster2", "osd")))
    finally:
        crowd.carried_out(crowd.admin.patch(path, {"in": True}))
    assert crowd.get(path)["in"] is True


def test_a_pool_comes_and_goes(crowd: Crowd) -> None:
    crowd.carried_out(
        crowd.admin.post(crowd.path("cluster2", "pool"), {"name": "guest", "pg_num": 64})
    )
    pools = {pool["name"]: pool for pool in crowd.get(crowd.path("cluster2", "pool"))}
    assert pools["guest"]["pg_num"] == 64
    crowd.carried_out(crowd.admin.delete(crowd.path("cluster2", f"pool/{pools['guest']['id']}")))
    assert "guest" not in {pool["name"] for pool in crowd.get(crowd.path("cluster2", "pool"))}


def test_a_pool_and_a_weight_are_changed(crowd: Crowd) -> None:
    pools = crowd.path("cluster2", "pool")
    crowd.carried_out(crowd.admin.post(pools, {"name": "a", "pg_num": 8, "applications": ["rbd"]}))
    pool = next(f"{pools}/{row['id']}" for row in crowd.get(pools) if row["name"] == "a")
    osd = crowd.path("cluster2", "osd/1")
    for path, change in (
        (pool, {"name": "b", "size": 2, "quota_max_objects": 9, "pg_autoscale_mode": "warn"}),
        (osd, {"reweight": 0.5}),
        (osd, {"reweight": 1}),
    ):
        crowd.carried_out(crowd.admin.patch(path, change))
        assert crowd.get(path).items() >= change.items()
    assert len(crowd.get(f"{pool}/pg")) == 8
    crowd.carried_out(crowd.admin.delete(pool))


def test_the_doctor_finds_nothing_and_no_space_is_used(crowd: Crowd) -> None:
    report = crowd.get(f"server/{crowd.fqdn('cluster0', 0)}/doctor")
    assert report["broken"] is None, report
    assert crowd.get(crowd.path("cluster0", "stats"))["kb_used"] == 0
