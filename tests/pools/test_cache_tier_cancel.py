"""Removing a cache tier tells how far it is; when it is cancelled, the flush ends and nothing is lost."""

from __future__ import annotations

from pathlib import Path

import pytest

from calamari_demo import processes
from tests.fixtures.changes import accepted, carried_out, ceph_json, ceph_pools, create_pool
from tests.fixtures.freezing import frozen, is_osd
from tests.fixtures.stack import Calamari

from .test_cache_tiers import cache_name, rados

__all__ = ["cache_name"]

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(300)]

OBJECTS = 20


def objects_in(calamari: Calamari, name: str) -> int:
    """As the OSDs last reported."""
    pools = ceph_json(calamari, "df")["pools"]
    return int(next(pool["stats"]["objects"] for pool in pools if pool["name"] == name))


def running_flushes(calamari: Calamari, pool: str) -> list[int]:
    """The processes on the minions that empty this pool, or first ask whether they may."""
    words = {f"--pool={pool}".encode(), b"rados"}
    return [
        process.pid
        for process in processes.find(calamari.salt.directory)
        if words <= set(Path(f"/proc/{process.pid}/cmdline").read_bytes().split(b"\0"))
    ]


def test_a_removal_shows_what_is_left_and_a_cancel_ends_the_flush(
    calamari: Calamari, pool_name: str, cache_name: str
) -> None:
    create_pool(calamari, pool_name, applications=["rgw"])
    cache = create_pool(calamari, cache_name, applications=["rgw"])
    tiers = calamari.cluster_path("cache_tier")
    body = {"pool": pool_name, "cache_pool": cache_name, "target_max_objects": 100 * OBJECTS}
    carried_out(calamari, calamari.admin.post(tiers, body))
    for number in range(OBJECTS):
        rados(calamari, "-p", pool_name, "put", f"o{number}", "-", given=b"x")
    calamari.wait_for(lambda: objects_in(calamari, cache_name) >= OBJECTS, 60)

    with frozen(calamari, is_osd):  # nothing can be written back
        request_id = accepted(calamari.admin.delete(f"{tiers}/{cache['id']}"))

        def status() -> str:
            return str(calamari.admin.get(f"request/{request_id}").json()["status"])

        left = f"Emptying the cache: {OBJECTS} of {OBJECTS} objects are left"
        calamari.wait_for(lambda: status() == left, 60, why=left)
        calamari.wait_for(lambda: running_flushes(calamari, cache_name), 60, why="the flush runs")
        row = calamari.admin.post(f"request/{request_id}/cancel").json()
        assert (row["phase"], row["status"].partition(" on ")[0]) == (
            "submitted",
            "Stopping the flush",
        )
        row = calamari.wait_for_request(request_id, 90)
        assert (row["phase"], row["error_code"]) == ("cancelled", "cancelled"), row
        assert f"{OBJECTS} objects are still in the cache" in row["status"]
        assert not running_flushes(calamari, cache_name)
    assert ceph_pools(calamari)[cache_name]["tier_of"] >= 0
    assert ceph_pools(calamari)[cache_name]["cache_mode"] == "proxy"
    assert len(rados(calamari, "-p", cache_name, "ls").split()) == OBJECTS

    calamari.cluster.wait_for_health()
    carried_out(calamari, calamari.admin.delete(f"{tiers}/{cache['id']}"), 120)
    assert len(rados(calamari, "-p", pool_name, "ls").split()) == OBJECTS
