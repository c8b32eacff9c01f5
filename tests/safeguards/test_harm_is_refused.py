"""A harmful change of pools, OSDs, CRUSH or options is refused, and Ceph stays as it was."""

from __future__ import annotations

import pytest

from calamari_demo import processes
from tests.fixtures.changes import (
    carried_out,
    ceph_pools,
    create_pool,
    pool_named,
    wait_until_it_knows_enough,
)

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20")]

CSUM = {"who": "osd", "name": "bluestore_ignore_data_csum", "value": "true"}
TAKE, EMIT = {"op": "take", "item_name": "default"}, {"op": "emit"}
BY_RACK = [TAKE, {"op": "chooseleaf_firstn", "num": 0, "type": "rack"}, EMIT]


@pytest.fixture(autouse=True)
def _known(calamari):
    wait_until_it_knows_enough(calamari)


def state_of(calamari):
    with calamari.cluster.commands() as command:
        osd_map = command("osd dump")
        fields = "pool_name size min_size crush_rule quota_max_objects application_metadata tiers"
        pools = [[pool[name] for name in fields.split()] for pool in osd_map["pools"]]
        osds = [osd["weight"] for osd in osd_map["osds"]]
        return pools, osds, osd_map["flags"], command("osd crush dump"), command("config dump")


def codes(calamari, method, path, body=None, **more):
    """Return the codes with which a call is refused."""
    before = state_of(calamari)
    reply = calamari.admin.request(method, calamari.cluster_path(path), body, **more)
    assert reply.status_code == 409, reply.text
    assert "To proceed anyway, add to accept_risks: " in reply.json()["detail"]
    assert state_of(calamari) == before
    return {risk["code"] for risk in reply.json()["risks"]}


def id_of(calamari, resource, name):
    rows = calamari.admin.rows(calamari.cluster_path(resource))
    return next(f"{resource}/{row['id']}" for row in rows if row["name"] == name)


@pytest.mark.smoke
@pytest.mark.refuses("pool create", "pool update", "flag create", "osd_config update")
def test_pools_keep_their_redundancy_and_nobody_pauses_io(calamari):
    data = id_of(calamari, "pool", "data")
    assert codes(calamari, "PATCH", data, {"size": 2, "min_size": 1}) == {
        "finding",
        "redundancy_lost",
    }
    assert codes(calamari, "PATCH", data, {"min_size": 3}) == {"finding"}
    assert codes(calamari, "POST", "pool", {"name": "n", "pg_num": 1, "size": 2}) == {"finding"}
    assert codes(calamari, "POST", "flag", {"flag": "pause"}) == {"io_blocked"}
    assert codes(calamari, "PATCH", "osd_config", {"pause": True}) == {"io_blocked"}


@pytest.mark.smoke
@pytest.mark.refuses("osd update", "osd move", "crush_rule update", "crush_tunables update")
@pytest.mark.refuses(
    "crush_node create", "crush_node update", "crush_node move", "crush_node reweight"
)
def test_crush_keeps_finding_enough_hosts(calamari):
    host, other = id_of(calamari, "crush_node", "node2"), {"type": "host", "name": "node1"}
    alone = {"name": "aside", "bucket_type": "root", "items": [{"id": int(host.partition("/")[2])}]}
    for call in (
        ("PATCH", "osd/1", {"in": False}),
        ("POST", "osd/1/command/move", {"to": other}),
        ("PATCH", "crush_tunables", {"choose_total_tries": 1}),
        ("POST", "crush_node", alone),
        ("PATCH", host, {"items": []}),
        ("POST", f"{host}/command/reweight", {"weight": 0}),
    ):
        assert codes(calamari, *call) == {"never_clean"}, call
    by_rack = {"steps": BY_RACK, "accept_risks": ["never_clean"]}
    assert codes(calamari, "PATCH", "crush_rule/0", by_rack) == {"io_blocked"}
    calamari.cluster.command("osd crush add-bucket", name="aside", type="root")
    try:
        calamari.wait_for(
            lambda: "aside" in calamari.admin.get(calamari.cluster_path("crush_node")).text
        )
        aside = {"to": {"type": "root", "name": "aside"}}
        assert codes(calamari, "POST", f"{host}/command/move", aside) == {"never_clean"}
    finally:
        calamari.cluster.command("osd crush rm", name="aside")


@pytest.mark.smoke
@pytest.mark.refuses("crush_map create")
def test_the_text_of_a_crush_map_is_judged(calamari, command_line, tmp_path):
    def upload(old, new):
        text = calamari.admin.get(calamari.cluster_path("crush_map")).json()
        assert old in text
        file.write_text(text.replace(old, new))
        return {"headers": {"Content-Type": "text/plain"}, "body": file.read_bytes()}

    def refused(old, new):
        reply = calamari.admin.request(
            "POST", calamari.cluster_path("crush_map"), **upload(old, new)
        )
        return {risk["code"] for risk in reply.json()["risks"]}

    file, before = tmp_path / "map.txt", state_of(calamari)
    assert refused("0 type host", "0 type osd") == {"redundancy_lost"}
    assert refused("step emit", "") == {"io_blocked"}
    assert refused("0 type host", "0 type rack") == {"never_clean", "io_blocked"}
    words = "crush", "map", "set", "--file", str(file)
    said = command_line(*words, "--accept-risk", "never_clean", status=1)
    assert "add --accept-risk io_blocked" in said
    assert state_of(calamari) == before


@pytest.mark.smoke
@pytest.mark.refuses("config_option create", "config_option update", "config_option replace")
def test_a_harmful_option_is_refused_until_its_check_is_named(calamari):
    assert codes(calamari, "POST", "config_option", CSUM) == {"finding"}
    try:
        body = CSUM | {"accept_risks": ["finding:harmful_option"]}
        carried_out(calamari, calamari.admin.post(calamari.cluster_path("config_option"), body))
        (row,) = calamari.admin.rows(
            calamari.cluster_path(f"config_option?name__eq={CSUM['name']}")
        )
        path = f"config_option/{row['id']}"
        carried_out(calamari, calamari.admin.patch(calamari.cluster_path(path), {"value": "false"}))
        for method in ("PATCH", "PUT"):
            assert codes(calamari, method, path, {"value": "true"}) == {"finding"}
    finally:
        calamari.cluster.command("config rm", who="osd", name=CSUM["name"])


@pytest.mark.refuses("cache_tier create")
def test_the_clients_of_a_pool_keep_their_access(calamari, pool_name, cephx_user):
    ceph = calamari.cluster
    pool = f"pool/{create_pool(calamari, pool_name, applications=['rgw'])['id']}"
    caps = {"client.by-name": f"allow rw pool={pool_name}", "client.by-tag": "allow rw tag rgw *=*"}
    try:
        for entity, cap in caps.items():
            ceph.command("auth get-or-create", entity=entity, caps=["mon", "allow r", "osd", cap])
        assert codes(calamari, "PATCH", pool, {"name": "other"}) == {"in_use"}
        assert codes(calamari, "PATCH", pool, {"applications": ["backup"]}) == {"in_use"}
        tier = {"pool": pool_name, "cache_pool": "data", "target_max_objects": 100}
        assert codes(calamari, "POST", "cache_tier", tier) == {"in_use"}
        data = id_of(calamari, "pool", "data")
        held = calamari.admin.get(calamari.cluster_path(data)).json()["applications"]
        assert codes(calamari, "PATCH", data, {"applications": [*held, "rgw"]}) == {"wider_access"}
    finally:
        for entity in caps:
            ceph.command("auth rm", entity=entity)
    carried_out(
        calamari, calamari.admin.patch(calamari.cluster_path(pool), {"applications": ["b"]})
    )


def test_the_pool_of_the_managers_keeps_its_name(calamari):
    ceph = calamari.cluster
    is_new = ".mgr" not in ceph_pools(calamari)
    if is_new:
        ceph.command("osd pool create", pool=".mgr", pg_num=1, yes_i_really_mean_it=True)
    try:
        pool = calamari.wait_for(lambda: pool_named(calamari, ".mgr"), 60)
        renaming = {"name": "other", "accept_risks": ["cannot_check"]}  # caps may not be read
        assert codes(calamari, "PATCH", f"pool/{pool['id']}", renaming) == {"in_use"}
    finally:
        if is_new:
            ceph.command(
                "osd pool delete", pool=".mgr", pool2=".mgr", yes_i_really_really_mean_it=True
            )


def test_a_quota_is_refused_below_the_usage_and_can_be_raised_in_a_full_pool(calamari, pool_name):
    pool = f"pool/{create_pool(calamari, pool_name)['id']}"
    with calamari.cluster.commands() as command:
        for name in "abc":
            processes.run(
                ["rados", "-c", str(calamari.cluster.conf), "-p", pool_name, "create", name]
            )
        calamari.wait_for(
            lambda: any(
                it["name"] == pool_name and it["stats"]["objects"] == 3
                for it in command("df")["pools"]
            ),
            60,
        )
    assert codes(calamari, "PATCH", pool, {"quota_max_objects": 2}) == {"io_blocked"}
    for body in (
        {"quota_max_objects": 1, "accept_risks": ["io_blocked"]},
        {"quota_max_objects": 2},
    ):
        carried_out(calamari, calamari.admin.patch(calamari.cluster_path(pool), body))


@pytest.mark.refuses("snapshot create", "cache_tier update", "erasure_profile create")
def test_snapshots_tiers_and_profiles_are_refused_with_their_risks(calamari, pool_name):
    base = create_pool(calamari, pool_name, applications=["cephfs"])
    assert codes(calamari, "POST", "snapshot", {"pool": base["id"], "name": "a"}) == {
        "blocks_snapshots"
    }
    cache = create_pool(calamari, f"{pool_name}-cache")
    tier = {"pool": pool_name, "cache_pool": cache["name"], "target_max_objects": 100}
    path = f"cache_tier/{cache['id']}"
    try:
        carried_out(calamari, calamari.admin.post(calamari.cluster_path("cache_tier"), tier))
        assert codes(calamari, "PATCH", path, {"overlay": False}) == {"data_lost"}
        carried_out(calamari, calamari.admin.delete(calamari.cluster_path(path)))
    finally:
        calamari.ceph("osd", "pool", "rm", *[cache["name"]] * 2, "--yes-i-really-really-mean-it")
    assert codes(calamari, "POST", "erasure_profile", {"name": "default", "k": 2, "m": 1}) == {
        "replaces_profile"
    }
