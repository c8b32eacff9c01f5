"""Pools are created, changed, grown and deleted through the REST API on a real cluster."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.fixtures.changes import (
    TWO_REPLICAS,
    accepted,
    carried_out,
    ceph_pools,
    create_pool,
    pool_named,
    wait_until_it_knows_enough,
)
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20")]


@pytest.fixture(autouse=True)
def _ready(calamari: Calamari) -> Iterator[None]:
    wait_until_it_knows_enough(calamari)
    yield
    calamari.cluster.wait_for_health()


def test_a_get_right_after_completion_agrees_every_time(calamari: Calamari) -> None:
    for number in range(5):
        name = f"coherent-{number}"
        pool = create_pool(calamari, name)
        path = calamari.cluster_path(f"pool/{pool['id']}")
        assert calamari.admin.get(path).json() == pool
        carried_out(calamari, calamari.admin.delete(path))
        assert calamari.admin.get(path).status_code == 404
        assert pool_named(calamari, name) is None
    assert not [name for name in ceph_pools(calamari) if name.startswith("coherent-")]


@pytest.mark.smoke
def test_a_pool_is_created_with_what_was_asked_for(calamari: Calamari, pool_name: str) -> None:
    pool = create_pool(
        calamari,
        pool_name,
        size=2,
        min_size=2,
        quota_max_objects=100,
        quota_max_bytes=1 << 30,
        **TWO_REPLICAS,
    )
    told = ceph_pools(calamari)[pool_name]
    assert (pool["size"], pool["min_size"]) == (2, 2) == (told["size"], told["min_size"])
    assert (pool["quota_max_objects"], told["quota_max_objects"]) == (100, 100)
    assert (pool["quota_max_bytes"], told["quota_max_bytes"]) == (1 << 30, 1 << 30)
    assert pool["id"] == told["pool_id"]


def test_a_pool_is_changed_and_renamed_in_one_request(calamari: Calamari, pool_name: str) -> None:
    pool = create_pool(calamari, pool_name)
    path = calamari.cluster_path(f"pool/{pool['id']}")
    renamed = f"{pool_name}-renamed"
    try:
        body = {"name": renamed, "quota_max_objects": 7, "size": 2, "min_size": 2}
        row = carried_out(calamari, calamari.admin.patch(path, body | TWO_REPLICAS))
        assert row["headline"].startswith(f"Modifying pool '{pool_name}' (")
        shown = calamari.admin.get(path).json()
        told = ceph_pools(calamari)[renamed]
        assert shown == pool | body
        assert (told["quota_max_objects"], told["size"], told["min_size"]) == (7, 2, 2)
        assert calamari.admin.patch(path, body).status_code == 304
    finally:
        carried_out(calamari, calamari.admin.delete(path))
    assert renamed not in ceph_pools(calamari)


def test_what_the_cluster_does_not_take_is_a_failure_in_its_own_words(
    calamari: Calamari, pool_name: str
) -> None:
    """Its OSDs are no BlueStores, so only the last of the request's commands is refused."""
    body = {"name": pool_name, "pg_num": 4, "type": "erasure", "allow_ec_overwrites": True}
    body["accept_risks"] = ["never_clean", "finding"]  # the default profile needs four hosts
    reply = calamari.admin.post(calamari.cluster_path("pool"), body)
    row = calamari.wait_for_request(accepted(reply))
    assert (row["phase"], row["error"], row["error_code"]) == ("failed", True, "command_failed")
    assert "must only be stored on bluestore" in row["error_message"]
    assert f"not rolled back: ceph osd pool create {pool_name} 4 erasure" in row["error_message"]
    calamari.wait_for(lambda: pool_named(calamari, pool_name), why="the pool that is left is shown")
    # Ceph keeps the rule that it has made for the pool, and later tests would find it
    calamari.ceph("osd", "pool", "rm", pool_name, pool_name, "--yes-i-really-really-mean-it")
    calamari.ceph("osd", "crush", "rule", "rm", "erasure-code")


def test_a_size_that_ceph_refuses_leaves_no_pool(calamari: Calamari, pool_name: str) -> None:
    for size in (1, 99):
        body = {"name": pool_name, "pg_num": 4, "size": size}
        refused = calamari.admin.post(calamari.cluster_path("pool"), body)
        assert (refused.status_code, refused.json()["field"]) == (400, "size")
    assert pool_name not in ceph_pools(calamari)


def test_a_small_pool_is_created_on_a_rule_for_small_pools(
    calamari: Calamari, pool_name: str
) -> None:
    steps = [
        {"op": "take", "item_name": "default"},
        {"op": "chooseleaf_firstn", "num": 0, "type": "host"},
        {"op": "emit"},
    ]
    rule = {"name": f"{pool_name}-pairs", "type": "replicated", "max_size": 2, "steps": steps}
    rules = calamari.cluster_path("crush_rule")
    carried_out(calamari, calamari.admin.post(rules, rule))
    (number,) = (r["id"] for r in calamari.admin.get(rules).json() if r["name"] == rule["name"])
    try:
        pool = create_pool(calamari, pool_name, size=2, crush_ruleset=number, **TWO_REPLICAS)
        told = ceph_pools(calamari)[pool_name]
        assert (told["size"], told["crush_rule"]) == (2, number)
        path = calamari.cluster_path(f"pool/{pool['id']}")
        carried_out(calamari, calamari.admin.patch(path, {"size": 3, "crush_ruleset": 0}))
        carried_out(
            calamari,
            calamari.admin.patch(path, {"size": 2, "crush_ruleset": number, **TWO_REPLICAS}),
        )
        carried_out(calamari, calamari.admin.delete(path))
    finally:
        carried_out(calamari, calamari.admin.delete(f"{rules}/{number}"))


def test_a_pool_name_that_exists_is_a_conflict(calamari: Calamari) -> None:
    before = len(ceph_pools(calamari))
    reply = calamari.admin.post(calamari.cluster_path("pool"), {"name": "rbd", "pg_num": 8})
    assert reply.status_code == 409, reply
    assert "Pool with name rbd already exists" in reply.text
    assert len(ceph_pools(calamari)) == before


def test_the_defaults_are_those_of_the_monitors(calamari: Calamari) -> None:
    defaults = calamari.admin.get(calamari.cluster_path("pool?defaults")).json()
    wanted = calamari.ceph("config", "get", "mon.a", "osd_pool_default_size")
    assert defaults["size"] == int(wanted)
    assert (defaults["name"], defaults["id"]) == (None, None)
