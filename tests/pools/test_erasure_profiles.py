"""Erasure-code profiles and pools made from them, through REST on a real cluster."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.fixtures.changes import (
    carried_out,
    ceph_json,
    ceph_pools,
    create_pool,
    wait_until_it_knows_enough,
)
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(300)]


@pytest.fixture(autouse=True)
def _ready(calamari: Calamari) -> Iterator[None]:
    wait_until_it_knows_enough(calamari)
    yield
    calamari.cluster.wait_for_health()


def profiles(calamari: Calamari) -> list[str]:
    return list(ceph_json(calamari, "osd", "erasure-code-profile", "ls"))


def optimize(calamari: Calamari, path: str, name: str) -> None:
    """It stays on from Ceph 20 on, and is refused before."""
    field, release = (
        "allow_ec_optimizations",
        calamari.cluster.command("mon dump")["min_mon_release"],
    )
    cluster = calamari.admin.get(f"cluster/{calamari.fsid}").json()
    assert (cluster["release"], cluster["release_note"]) == (release, None)
    assert calamari.admin.get(path).json()[field] is False
    reply, words = calamari.admin.patch(path, {field: True}), "Needs Ceph 20"
    if release >= 20:
        carried_out(calamari, reply)
        assert "ec_optimizations" in ceph_pools(calamari)[name]["flags_names"]
        assert calamari.admin.get(path).json()[field] is True
        reply, words = calamari.admin.patch(path, {field: False}), "Cannot be disabled"
    assert reply.status_code == 400, reply
    assert words in reply.json()["errors"][field][0]


def test_an_erasure_coded_pool_lives_its_life(calamari: Calamari, pool_name: str) -> None:
    path = calamari.cluster_path("erasure_profile")
    body = {"name": pool_name, "k": 2, "m": 1, "crush_failure_domain": "host"}
    carried_out(calamari, calamari.admin.post(path, body))
    told = ceph_json(calamari, "osd", "erasure-code-profile", "get", pool_name)
    assert (told["k"], told["m"], told["crush-failure-domain"]) == ("2", "1", "host")
    shown = calamari.admin.get(f"{path}/{pool_name}").json()
    assert (shown["k"], shown["m"], shown["pools"]) == (2, 1, [])
    assert shown["parameters"] == told

    erasure = {"type": "erasure", "erasure_code_profile": pool_name, "applications": ["rgw"]}
    pool = create_pool(calamari, pool_name, **erasure, accept_risks=["finding:min_size_too_low"])
    assert (pool["type"], pool["size"], pool["erasure_code_profile"]) == ("erasure", 3, pool_name)
    found = ceph_pools(calamari)[pool_name]
    assert (found["type"], found["size"], found["erasure_code_profile"]) == (3, 3, pool_name)

    refused = calamari.admin.delete(f"{path}/{pool_name}")
    assert refused.status_code == 409
    assert (
        refused.json()["detail"] == f"Erasure-code profile {pool_name} is used by pool {pool_name}"
    )
    assert calamari.admin.post(path, body | {"force": True}).status_code == 409
    pool_path = calamari.cluster_path(f"pool/{pool['id']}")
    assert calamari.admin.patch(pool_path, {"size": 2}).status_code == 400
    calamari.ceph(
        "config", "set", "mon", "mon_debug_no_require_bluestore_for_ec_overwrites", "true"
    )
    try:
        carried_out(calamari, calamari.admin.patch(pool_path, {"allow_ec_overwrites": True}))
    finally:
        calamari.ceph("config", "rm", "mon", "mon_debug_no_require_bluestore_for_ec_overwrites")
    assert "ec_overwrites" in ceph_pools(calamari)[pool_name]["flags_names"]
    assert calamari.admin.get(pool_path).json()["allow_ec_overwrites"] is True
    optimize(calamari, pool_path, pool_name)

    carried_out(calamari, calamari.admin.delete(pool_path))
    calamari.ceph("osd", "crush", "rule", "rm", pool_name)  # Ceph made it with the pool
    carried_out(calamari, calamari.admin.delete(f"{path}/{pool_name}"))
    assert pool_name not in profiles(calamari)
    assert calamari.admin.get(f"{path}/{pool_name}").status_code == 404


def test_what_the_plugin_cannot_do_is_told_before_ceph_is_asked(calamari: Calamari) -> None:
    path = calamari.cluster_path("erasure_profile")
    before = profiles(calamari)
    for body, field in (
        ({"k": 4, "m": 2, "l": 4, "plugin": "lrc"}, "l"),
        ({"k": 2, "m": 3, "technique": "reed_sol_r6_op"}, "m"),
        ({"k": 2, "m": 1, "crush_failure_domain": "shelf"}, "crush_failure_domain"),
        ({"k": 2, "m": 1, "colour": "red"}, "colour"),
    ):
        reply = calamari.admin.post(path, {"name": "never", **body})
        assert reply.status_code == 400, reply
        assert field in reply.json()["errors"], reply
    assert calamari.admin.post(path, {"name": "default", "k": 2, "m": 1}).status_code == 409
    assert profiles(calamari) == before


@pytest.mark.parametrize(
    "body",
    [
        {"plugin": "lrc", "k": 4, "m": 2, "l": 3},
        {"plugin": "shec", "k": 4, "m": 3, "c": 2},
        {"plugin": "clay", "k": 4, "m": 2, "d": 5},
        {"plugin": "isa", "k": 4, "m": 2, "technique": "cauchy"},
    ],
)
def test_what_passes_our_rules_passes_those_of_the_plugin(
    calamari: Calamari, pool_name: str, body: dict[str, object]
) -> None:
    path = calamari.cluster_path("erasure_profile")
    carried_out(calamari, calamari.admin.post(path, {"name": pool_name, **body}))
    assert pool_name in profiles(calamari)
    carried_out(calamari, calamari.admin.delete(f"{path}/{pool_name}"))


def test_a_profile_without_a_plugin_gets_the_one_that_ceph_would_choose(
    calamari: Calamari, pool_name: str
) -> None:
    path, ceph = calamari.cluster_path("erasure_profile"), calamari.cluster
    ceph.command("osd erasure-code-profile set", name=pool_name, profile=["k=2", "m=1"])
    own = ceph.command("osd erasure-code-profile get", name=pool_name)
    calamari.wait_for(lambda: calamari.admin.get(f"{path}/{pool_name}").status_code == 200, 30)
    for given, expected in (
        ({"technique": "cauchy_good"}, {"plugin": "jerasure", "technique": "cauchy_good"}),
        ({"w": 16}, {"plugin": "jerasure", "technique": "reed_sol_van", "w": "16"}),
        ({}, own),
    ):
        body = {"name": pool_name, "k": 2, "m": 1, "force": True, **given}
        carried_out(calamari, calamari.admin.post(path, body))
        made = ceph.command("osd erasure-code-profile get", name=pool_name)
        assert expected.items() <= made.items()
    ceph.command("osd erasure-code-profile rm", name=pool_name)
