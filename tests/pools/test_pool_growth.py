"""Pools grow, shrink and are judged by the limits of the monitors, on a real cluster."""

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
from tests.fixtures.release import ceph_release
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(420)]


@pytest.fixture(autouse=True)
def _ready(calamari: Calamari) -> Iterator[None]:
    wait_until_it_knows_enough(calamari)
    yield
    calamari.cluster.wait_for_health()


def test_a_pool_grows_from_32_to_512_placement_groups_in_rounds(
    calamari: Calamari, pool_name: str
) -> None:
    pool = create_pool(calamari, pool_name, pg_num=32)
    path = calamari.cluster_path(f"pool/{pool['id']}")
    request_id = calamari.admin.patch(path, {"pg_num": 512}).json()["request_id"]
    statuses: set[str] = set()

    def complete() -> bool:
        row = calamari.admin.get(f"request/{request_id}").json()
        statuses.add(row["status"])
        return bool(row["state"] == "complete")

    calamari.wait_for(complete, 300, interval=0.05, why="512 placement groups")
    row = calamari.admin.get(f"request/{request_id}").json()
    assert (row["phase"], row["status"]) == ("complete", "Completed successfully"), row
    assert row["headline"] == f"Growing pool '{pool_name}' to 512 PGs"
    assert any(
        status.startswith("Waiting for PG creation (") and "/512)" in status for status in statuses
    ), statuses
    told = ceph_pools(calamari)[pool_name]
    assert (told["pg_num"], told["pg_placement_num"]) == (512, 512)
    # All of them have been reported, and none is still being created.
    pgs = ceph_json(calamari, "pg", "ls-by-pool", pool_name)["pg_stats"]
    assert len(pgs) == 512
    assert not [pg["pgid"] for pg in pgs if {"creating", "unknown"} & set(pg["state"].split("+"))]
    assert calamari.admin.patch(path, {"pg_num": 512}).status_code == 304


def test_a_pool_shrinks_by_merging(calamari: Calamari, pool_name: str) -> None:
    pool = create_pool(calamari, pool_name, pg_num=5)
    path = calamari.cluster_path(f"pool/{pool['id']}")
    row = carried_out(calamari, calamari.admin.patch(path, {"pg_num": 4}), 300)
    assert row["headline"] == f"Shrinking pool '{pool_name}' to 4 PGs"
    told = ceph_pools(calamari)[pool_name]
    assert (told["pg_num"], told["pg_placement_num"]) == (4, 4)
    shown = calamari.admin.get(path).json()
    assert (shown["pg_num"], shown["pgp_num"]) == (4, 4)


def test_an_explicit_pg_num_makes_the_autoscaler_an_adviser(
    calamari: Calamari, pool_name: str
) -> None:
    # Asked for as many as the autoscaler would choose, so that it leaves them alone meanwhile.
    pool = create_pool(calamari, pool_name, pg_num=32, pg_autoscale_mode="on")
    assert ceph_pools(calamari)[pool_name]["pg_autoscale_mode"] == "on"
    path = calamari.cluster_path(f"pool/{pool['id']}")
    carried_out(calamari, calamari.admin.patch(path, {"pg_num": 34}), 240)
    told = ceph_pools(calamari)[pool_name]
    assert (told["pg_num"], told["pg_autoscale_mode"]) == (34, "warn")


def test_more_placement_groups_than_the_monitors_allow_are_refused_in_their_words(
    calamari: Calamari, pool_name: str
) -> None:
    limit = 65536
    pool = create_pool(calamari, pool_name)
    path = calamari.cluster_path(f"pool/{pool['id']}")
    reply = calamari.admin.patch(path, {"pg_num": limit + 1})
    assert reply.status_code == 400
    assert reply.json()["pg_num"] == [f"Must be less than or equal to {limit}"]
    if ceph_release() > 16:
        return  # they count by CRUSH rule, which Calamari leaves to them
    # 60,000 placement groups of 10 copies are more than 100,000 for each of three OSDs.
    reply = calamari.admin.patch(path, {"pg_num": 60000, "size": 10})
    assert reply.status_code == 400
    assert "mon_max_pg_per_osd 100000 * num_in_osds 3" in reply.json()["pg_num"][0]
    assert ceph_pools(calamari)[pool_name]["pg_num"] == 4
