"""The agent that carries requests out dies in the middle of them: all kinds of requests at once.

What is in flight is held up by freezing the monitors, so that the commands have been begun when the
agent goes. Creating pools is in test_kill_the_others.py, programs are in test_async.py.
"""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.fixtures.changes import (
    accepted,
    carried_out,
    ceph_osd,
    ceph_pools,
    create_pool,
    wait_until_it_knows_enough,
)
from tests.fixtures.freezing import SALT_IN_TIME, frozen, host_of, is_mon, kill_minion
from tests.fixtures.mutes import mutes
from tests.fixtures.service.rpc_calls import Service
from tests.fixtures.stack import Calamari
from tests.pools.test_cache_tiers import cache_name

__all__ = ["cache_name"]

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(420)]

STORAGE = {
    "cephfs",
    "cephfs_evict",
    "cephfs_map",
    "cephfs_create",
    "nfs",
    "rbd",
    "rbd_long",
    "rbd_promote",
    "rbd_resync",
    "rbd_schedule",
    "s3",
    "s3_long",
    "subvolumes",
}
ELSEWHERE = {
    "pool_create",
    "async_command",
    "mds_map",
    "salt",
    "host",
    "foreign_orchestrator",
    "full_ratio",  # it is sent like osd_map, and the shared cluster's OSDs are too small for it
    *STORAGE,
}
MUTED = "OSDMAP_FLAGS"


@pytest.fixture(autouse=True)
def _as_it_was(calamari: Calamari) -> Iterator[None]:
    wait_until_it_knows_enough(calamari)
    yield
    calamari.ceph("health", "unmute", MUTED)
    calamari.ceph("osd", "primary-affinity", "2", "1")
    calamari.cluster.wait_for_health()


@pytest.fixture
def shrinking(calamari: Calamari, pool_name: str) -> Iterator[str]:
    """The name of a pool with eight PGs."""
    name = f"{pool_name}-shrinks"
    create_pool(calamari, name, pg_num=8, pg_autoscale_mode="off")
    yield name
    with calamari.cluster.commands() as command:
        command("osd pool delete", pool=name, pool2=name, yes_i_really_really_mean_it=True)


def test_requests_of_every_kind_survive_the_loss_of_their_agent(
    calamari: Calamari, pool_name: str, cache_name: str, shrinking: str, tmp_path: Path
) -> None:
    base = create_pool(calamari, pool_name)
    cache = create_pool(calamari, cache_name)
    tier = {"pool": pool_name, "cache_pool": cache_name, "target_max_objects": 10**6}
    carried_out(calamari, calamari.admin.post(calamari.cluster_path("cache_tier"), tier))
    small = ceph_pools(calamari)[shrinking]["pool_id"]
    calamari.cluster.wait_for_health()
    wait_until_it_knows_enough(calamari)
    asked: dict[str, tuple[str, str, dict[str, Any] | None]] = {
        "rados": ("POST", "osd/2/command/scrub", None),
        "osd_map": ("PATCH", "osd/2", {"primary_affinity": 0.5}),
        "pg_create": ("PATCH", f"pool/{base['id']}", {"pg_num": 8}),
        "pg_merge": ("PATCH", f"pool/{small}", {"pg_num": 4}),
        "health_mute": ("POST", "health_check", {"id": MUTED, "sticky": True}),
        "cache_remove": ("DELETE", f"cache_tier/{cache['id']}", None),
    }
    assert asked.keys() | ELSEWHERE == Service(tmp_path).manager.requests.drivers.keys()

    with frozen(calamari, is_mon):
        requests = {
            kind: accepted(calamari.admin.request(method, calamari.cluster_path(path), body))
            for kind, (method, path, body) in asked.items()
        }
        servers = {begun(calamari, request)["server"] for request in requests.values()}
        for server in servers:
            kill_minion(calamari, server)
        for request in requests.values():
            row = calamari.admin.get(f"request/{request}").json()
            assert (row["state"], row["error"]) == ("submitted", False), row
    for server in servers:
        calamari.salt.start_minion(host_of(calamari, server))

    for kind, request in requests.items():
        row = calamari.wait_for_request(request, 2 * SALT_IN_TIME)
        assert (row["phase"], row["error"]) == ("complete", False), (kind, row)
    pools = ceph_pools(calamari)
    assert pools[pool_name]["pg_num"] == 8
    assert pools[shrinking]["pg_num"] == 4
    assert (pools[pool_name]["tiers"], pools[cache_name]["tier_of"]) == ([], -1)
    assert ceph_osd(calamari, 2)["primary_affinity"] == pytest.approx(0.5, abs=1e-3)
    assert list(mutes(calamari)) == [MUTED]


def begun(calamari: Calamari, request: str) -> dict[str, Any]:
    """Wait until an agent has noted in its journal that it has begun."""

    def row() -> dict[str, Any] | None:
        found: dict[str, Any] = calamari.admin.get(f"request/{request}").json()
        if found["server"] is None:
            return None
        journal = calamari.salt.minion_dir(host_of(calamari, found["server"]))
        return found if list(journal.rglob(f"{request}.*.json")) else None

    return calamari.wait_for(row, 60, why="the agent has begun")  # type: ignore[return-value]
