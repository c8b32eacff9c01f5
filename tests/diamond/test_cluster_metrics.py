"""A cluster's metrics out of the monitors' and the manager's replies."""

from __future__ import annotations

from typing import Any

import pytest

from calamari_diamond import cluster
from calamari_diamond.totals import Totals

STATUS: dict[str, Any] = {
    "health": {"status": "HEALTH_WARN", "checks": {"OSD_DOWN": {}}},
    "quorum": [0, 2],
    "monmap": {"num_mons": 3},
    "osdmap": {"num_osds": 5, "num_up_osds": 4, "num_in_osds": 5},
    "pgmap": {
        "num_pgs": 48,
        "pgs_by_state": [
            {"state_name": "active+clean", "count": 40},
            {"state_name": "active+undersized+degraded", "count": 8},
        ],
    },
    "fsmap": {"by_rank": [{"status": "up:active"}], "up:standby": 1},
    "mgrmap": {"available": True},
    "servicemap": {"services": {"rgw": {"daemons": {"summary": "", "4248": {}}}}},
}


def pools(*reads: int, **more: int) -> list[dict[str, Any]]:
    """Pools 1, 2, ... with so many reads each."""
    rates = dict.fromkeys(cluster.RATES, 0)
    sums = {"num_objects": 10, "num_objects_degraded": 3} | rates | more
    sums |= {"num_objects_misplaced": 0, "num_objects_unfound": 0}
    return [
        {"poolid": number, "stat_sum": sums | {"num_read": count}}
        for number, count in enumerate(reads, 1)
    ]


def test_health_monitors_and_osds_are_counted() -> None:
    points = dict(cluster.status_points(STATUS))
    assert points["health.status"] == 1
    assert points["health.checks"] == 1
    assert (points["mons.total"], points["mons.in_quorum"]) == (3, 2)
    assert (points["osds.total"], points["osds.up"], points["osds.in"]) == (5, 4, 5)
    assert (points["mds.active"], points["mds.standby"], points["rgws.total"]) == (1, 1, 1)


def test_placement_groups_are_counted_by_each_word_of_their_state() -> None:
    groups = cluster.PlacementGroups(Totals(1))
    points = dict(groups.state_points(STATUS))
    assert points["pg.active"] == 48
    assert points["pg.degraded"] == 8
    assert points["pg.active_clean"] == 40
    assert points["pg.down"] == 0


def test_a_state_that_has_passed_is_shown_as_zero() -> None:
    groups = cluster.PlacementGroups(Totals(1))
    odd = [{"state_name": "active+snaptrim", "count": 2}]
    list(groups.state_points(STATUS | {"pgmap": {"num_pgs": 2, "pgs_by_state": odd}}))
    assert dict(groups.state_points(STATUS))["pg.snaptrim"] == 0


def test_pools_io_is_per_second_and_space_as_it_is() -> None:
    groups = cluster.PlacementGroups(Totals(1))
    first = dict(groups.pool_points(pools(100, 50), 0))
    assert "pool.1.num_read" not in first
    assert first["pool.1.num_objects"] == 10
    points = dict(groups.pool_points(pools(160, 50), 60))
    assert points["pool.1.num_read"] == 1
    assert points["pool.2.num_read"] == 0
    assert points["pool.all.num_read"] == 1
    assert points["client_io.read_op_per_sec"] == 1
    assert points["pg.objects_total"] == 20
    assert points["pg.objects_degraded"] == 6


def test_kilobytes_become_bytes_in_client_io() -> None:
    groups = cluster.PlacementGroups(Totals(1))
    list(groups.pool_points(pools(0, num_write_kb=0), 0))
    points = dict(groups.pool_points(pools(0, num_write_kb=600), 60))
    assert points["pool.1.num_write_kb"] == 10
    assert points["client_io.write_bytes_sec"] == 10 * 1024


def test_a_pool_that_is_removed_takes_nothing_from_the_rates_of_all() -> None:
    groups = cluster.PlacementGroups(Totals(1))
    list(groups.pool_points(pools(0, 1_000_000), 0))
    points = dict(groups.pool_points(pools(60), 60))
    assert points["pool.all.num_read"] == 1


def test_a_manager_that_starts_again_causes_no_spike() -> None:
    groups = cluster.PlacementGroups(Totals(1))
    list(groups.pool_points(pools(1_000_000), 0))
    assert "client_io.read_op_per_sec" not in dict(groups.pool_points(pools(0), 10))
    points = dict(groups.pool_points(pools(1_000_200), 20))
    assert points["client_io.read_op_per_sec"] == 10


def test_space_is_in_the_originals_kilobytes_and_in_bytes() -> None:
    totals = {
        "total_bytes": 4096,
        "total_used_bytes": 1024,
        "total_avail_bytes": 3072,
        "total_used_raw_bytes": 1024,
        "total_used_raw_ratio": 0.25,
    }
    pool = {"id": 4, "stats": {"bytes_used": 7, "stored": 5, "max_avail": 9, "percent_used": 0.5}}
    df = {"stats": totals, "stats_by_class": {"hdd": totals}, "pools": [pool]}
    points = dict(cluster.df_points(df))
    assert (points["df.total_space"], points["df.total_used"], points["df.total_avail"]) == (
        4,
        1,
        3,
    )
    assert points["df.total_bytes"] == 4096
    assert points["df.percent_used"] == pytest.approx(0.25)
    assert points["df.class.hdd.total_avail_bytes"] == 3072
    assert points["pool.4.percent_used"] == 0.5
