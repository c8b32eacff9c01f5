"""Snapshots of pools, through REST on a real cluster."""

from __future__ import annotations

import pytest

from tests.fixtures.changes import carried_out, ceph_pools, create_pool, wait_until_it_knows_enough
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(300)]


def names(calamari: Calamari, pool_name: str) -> list[str]:
    return [snap["name"] for snap in ceph_pools(calamari)[pool_name]["pool_snaps"]]


def test_snapshots_are_made_found_and_removed(calamari: Calamari, pool_name: str) -> None:
    wait_until_it_knows_enough(calamari)
    pool = create_pool(calamari, pool_name)
    path = calamari.cluster_path(f"pool/{pool['id']}/snapshot")
    carried_out(calamari, calamari.admin.post(path, {"name": "first"}))
    carried_out(calamari, calamari.admin.post(path, {"name": "the second"}))
    assert names(calamari, pool_name) == ["first", "the second"]
    first, second = calamari.admin.get(path).json()
    assert (first["name"], first["pool"], first["pool_name"]) == ("first", pool["id"], pool_name)
    for found in ("first", str(first["snapshot"]), first["id"]):
        assert calamari.admin.get(f"{path}/{found}").json() == first
    assert calamari.admin.get(calamari.cluster_path(f"snapshot/{second['id']}")).json() == second

    again = calamari.admin.post(path, {"name": "first"})
    assert again.status_code == 409
    assert "already exists" in again.json()["name"][0]

    carried_out(calamari, calamari.admin.delete(f"{path}/the%20second"))
    assert names(calamari, pool_name) == ["first"]
    carried_out(calamari, calamari.admin.delete(f"{path}/{first['snapshot']}"))
    assert names(calamari, pool_name) == []
    assert calamari.admin.get(path).json() == []
    assert calamari.admin.delete(f"{path}/first").status_code == 404


def test_a_pool_whose_client_makes_snapshots_keeps_to_them(
    calamari: Calamari, pool_name: str
) -> None:
    wait_until_it_knows_enough(calamari)
    pool = create_pool(calamari, pool_name, applications=["rbd"])
    path = calamari.cluster_path(f"pool/{pool['id']}/snapshot")
    reply = calamari.admin.post(path, {"name": "x"})
    assert (reply.status_code, "rbd" in reply.text) == (409, True)
    assert names(calamari, pool_name) == []
    unknown = calamari.admin.post(calamari.cluster_path("pool/99999/snapshot"), {"name": "x"})
    assert unknown.status_code == 404
