"""Pools and cephx users in the spec of a cluster that Calamari only watches."""

from __future__ import annotations

import pytest

from calamari_demo import processes
from tests.fixtures.cephx import user_in_ceph
from tests.fixtures.declared import PATH

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


def pool_in_ceph(calamari, name):
    pools = calamari.cluster.command("osd dump")["pools"]
    return next((pool for pool in pools if pool["pool_name"] == name), None)


def headlines(plan):
    return [step["headline"] for step in plan["plan"]]


@pytest.mark.smoke
def test_they_are_created_once_changed_and_never_deleted(calamari, pool_name, cephx_user, declared):
    pool = {"name": pool_name, "application": "rbd", "pg_num": 1, "quota": "1G"}
    user = {"name": cephx_user, "template": "rbd", "pool": pool_name}
    storage = {"cephx_users": [user], "pools": [pool]}
    wanted = [f"Create pool {pool_name}", f"Create cephx user {cephx_user}"]
    assert headlines(declared.plan(storage)) == wanted
    assert pool_in_ceph(calamari, pool_name) is None

    declared.apply(storage)
    assert [(it["headline"], it["done"]) for it in declared.row()["plan"]] == [
        (headline, True) for headline in wanted
    ]
    made = user_in_ceph(calamari.cluster, cephx_user)
    assert made["caps"]["osd"] == f"profile rbd pool={pool_name}"
    assert declared.plan(storage)["plan"] == []
    assert declared.put(storage).status_code == 304

    for wrong, field, words in (
        ({"type": "erasure"}, "", "cannot be changed"),
        ({"crush_rule": "x"}, ".crush_rule", "rule"),
    ):
        refusal = declared.put({"pools": [pool | wrong]}).json()
        assert (refusal["status"], refusal["field"]) == (400, f"storage.pools[0]{field}")
        assert words in refusal["detail"]

    smaller = {"pools": [pool | {"size": 2, "quota": "2G"}]}
    plan = declared.plan(smaller)
    (step,) = plan["plan"]
    assert step["risks"] == ["redundancy_lost", "finding"]
    assert step["effect"] == "size from 3 to 2; quota_max_bytes from 1 GiB to 2 GiB"
    assert plan["notes"] == [f"No longer declared, and not deleted: cephx user {cephx_user}"]
    refusal = declared.put(smaller).json()
    assert (refusal["status"], refusal["risks"]) == (409, plan["risks"])
    assert (declared.row()["version"], pool_in_ceph(calamari, pool_name)["size"]) == (1, 3)
    declared.apply(smaller)
    declared.wait_for_drift(f"The cephx user {cephx_user} is no longer declared")
    assert pool_in_ceph(calamari, pool_name)["size"] == 2
    assert user_in_ceph(calamari.cluster, cephx_user) == made


@pytest.mark.timeout(600)
def test_drift_is_reported_across_a_restart_or_repaired(calamari, pool_name, declared):
    def quota():
        return pool_in_ceph(calamari, pool_name)["quota_max_objects"]

    def change():
        calamari.ceph("osd", "pool", "set-quota", pool_name, "max_objects", "7")

    storage = {"pools": [{"name": pool_name, "pg_num": 1, "quota_objects": 5}]}
    declared.apply(storage)
    change()
    calamari.restart("cthulhu")
    declared.wait_for_drift("quota_max_objects from 7 to 5")
    assert quota() == 7
    declared.apply(storage)
    assert (quota(), declared.row()["drift"], declared.row()["version"]) == (5, [], 1)

    declared.apply(storage, "repair")
    calamari.ceph("osd", "pool", "set-quota", pool_name, "max_objects", "3")
    calamari.wait_for(lambda: quota() == 5, 120, 1)
    assert "repairing it" in calamari.admin.get(calamari.cluster_path("event")).text


@pytest.mark.timeout(600)
def test_a_raised_quota_stays_although_the_same_step_was_once_accepted(
    calamari, pool_name, declared, tmp_path
):
    def pool():
        return pool_in_ceph(calamari, pool_name)

    def with_quota(quota):
        entry = {"name": pool_name, "application": "demo", "pg_num": 1, "compression_mode": "none"}
        return {"pools": [entry | {"quota": quota}]}

    def write(name):
        place = ["-c", str(calamari.cluster.conf), "-p", pool_name]
        processes.run(["rados", *place, "put", name, str(tmp_path / "big")], timeout=60)

    def problems():
        return calamari.admin.get("problem").text

    declared.apply(with_quota("1G"), "repair")
    (tmp_path / "big").write_bytes(bytes(3 << 20))
    write("big")
    path = calamari.cluster_path(f"pool/{pool()['pool']}")
    for reply in (
        calamari.admin.patch(path, {"compression_mode": "force"}),
        calamari.admin.patch(path, {"name": f"{pool_name}-2"}),
    ):
        assert "The cluster spec stored declares the pool" in reply.json()["detail"]

    calamari.wait_for(lambda: declared.plan(with_quota("2M"))["risks"], 60, 1)
    declared.apply(with_quota("2M"), "repair")
    calamari.wait_for(lambda: "full_quota" in pool()["flags_names"], 60, 1)
    assert calamari.admin.patch(path, {"quota_max_bytes": 1 << 30}).status_code == 202
    calamari.wait_for(lambda: pool()["quota_max_bytes"] == 1 << 30, 60, 1)
    calamari.restart("cthulhu")
    declared.wait_for_drift("accept these risks: io_blocked")
    calamari.wait_for(lambda: "accept these risks: io_blocked" in problems(), 200, 1)
    assert "accept_risks: io_blocked" in declared.put(with_quota("2M"), "repair").json()["detail"]
    assert pool()["quota_max_bytes"] == 1 << 30
    write("more")

    declared.apply(with_quota("1G"), "repair")
    assert declared.row()["drift"] == []
    calamari.wait_for(lambda: "accept these risks" not in str(declared.row()), 60, 1)


def test_a_role_needs_the_scope_of_each_object(calamari, pool_name, declared):
    admin, password = calamari.admin, "a long enough passphrase"
    grants = {"orchestrator": ["read", "create", "update"], "pool": ["read", "create", "update"]}
    assert admin.post("role", {"name": "deployer", "grants": grants}).status_code == 201
    try:
        account = {"username": "deployer", "password": password, "role": "deployer"}
        assert admin.post("user", account).status_code == 201
        (deployer := calamari.client()).login("deployer", password)
        pools = {"pools": [{"name": pool_name, "pg_num": 1}]}
        users = {"cephx_users": [{"name": "client.root", "caps": {"mon": "allow *"}}]}
        for send, path in ((deployer.put, PATH), (deployer.post, f"{PATH}/plan")):
            refusal = send(path, declared.body(pools | users)).json()
            assert (refusal["status"], refusal["code"]) == (403, "may_not_declare")
            assert "scope `cephx`" in refusal["detail"]
        assert deployer.put(PATH, declared.body(pools)).status_code == 201
        declared.wait_until_ready()
    finally:
        calamari.remove("user", "deployer", "username")
        admin.delete("role/deployer")
