"""The space that is left follows the first limit, also in a cluster that is not clean."""

from __future__ import annotations

import pytest

from calamari_api.resources.df import DfPoolRow, DfRow, PoolSpace, Space
from calamari_api.space_left import SpaceLimit
from cthulhu.cluster.osd_map import TreeNode
from cthulhu.cluster.space import OsdSpace, apply_quota
from cthulhu.cluster.space_left import ALL_CLASSES, Figures, Share, judge
from cthulhu.metrics.growth import DAY, Line, Trend
from tests.fixtures.service.world import as_osd_map, osd_map

KIB = 1024
THIRDS = dict.fromkeys(range(3), Share(1.0))


@pytest.fixture
def cluster():
    return as_osd_map(osd_map({"n1": [0, 1, 2]}, pools={1: ".mgr", 2: "rbd"}))


def osds(*percents: int) -> list[OsdSpace]:
    return [OsdSpace(number, 100, used) for number, used in enumerate(percents)]


def growing(kib_a_day: float, days: float = 7) -> Trend:
    return Trend(Line(kib_a_day * KIB / DAY, 0, 1), round(days * DAY))


def df_of(cluster, quota_bytes_used: int | None = None) -> DfRow:
    rows = [
        DfPoolRow(1, ".mgr", PoolSpace(stored=900, max_avail=1000)),
        DfPoolRow(2, "rbd", PoolSpace(stored=500, objects=5, max_avail=2000, percent_used=0.2)),
    ]
    for row in rows:
        apply_quota(row, cluster.pool_by_id[row.id], quota_bytes_used)
    return DfRow(Space(0, 0, 0), pools=rows)


def test_one_full_osd_leaves_no_space_whatever_the_mean(cluster):
    cluster.nearfull_ratio, cluster.full_ratio = 0.44, 0.46
    left = judge(cluster, Figures(osds=osds(37, 49, 37), shares=THIRDS))
    assert (left.usable_bytes, left.verdict.state) == (0, "error")
    assert left.reached == SpaceLimit("full", "osd.1", 0)


@pytest.mark.parametrize("state", ["up", "in_"])
def test_an_osd_that_is_down_or_out_limits_nothing(cluster, state):
    setattr(cluster.osds[1], state, 0)
    cluster.osds[1].state = ("exists", "full")
    left = judge(cluster, Figures(osds=osds(30, 96, 40), shares=THIRDS))
    assert (left.fullest_osd.id, left.usable_bytes, left.verdict.state) == (2, 55 * KIB, "ok")


@pytest.mark.parametrize(("after", "usable"), [(70, 25), (120, 5), (10, 65)])
def test_data_that_moves_counts_where_it_will_be_unless_its_backfill_stops(cluster, after, usable):
    shares = THIRDS | {1: Share(1.0, after * KIB)}
    assert (
        judge(cluster, Figures(osds=osds(30, 50, 30), shares=shares)).usable_bytes == usable * KIB
    )


def test_without_an_analysis_the_largest_pool_of_clients_stands_in(cluster):
    left = judge(cluster, Figures(df_of(cluster), osds(1, 1, 1)))
    assert (left.usable_bytes, left.estimated_from) == (2000, "rbd")


def test_the_class_that_grows_sets_the_next_limit_although_another_is_fuller(cluster):
    for number, name in enumerate(("hdd", "hdd", "ssd")):
        cluster.tree.nodes.append(TreeNode(number, f"osd.{number}", "osd", device_class=name))
    trends = {ALL_CLASSES: growing(1), "hdd": growing(0), "ssd": growing(1)}
    left = judge(cluster, Figures(osds=osds(80, 70, 60), trends=trends))
    assert (left.next_limit, left.verdict.state) == (SpaceLimit("nearfull", "osd.2", 25), "warning")
    assert [osd.id for osd in left.fullest_by_class] == [0, 2]


@pytest.mark.parametrize(("days", "state"), [(7, "error"), (0.1, "ok")])
def test_a_forecast_counts_only_with_a_day_of_metrics(cluster, days, state):
    figures = Figures(osds=osds(50, 50, 50), trends={ALL_CLASSES: growing(30, days)})
    assert judge(cluster, figures).verdict.state == state


def test_a_quota_is_the_next_limit_if_it_comes_first(cluster):
    cluster.pool_by_id[2].quota_max_bytes = 1000
    figures = Figures(df_of(cluster), osds(9, 9, 9), THIRDS, {ALL_CLASSES: growing(1)}, {2: 20.0})
    left = judge(cluster, figures)
    assert (left.next_limit, left.verdict.state) == (SpaceLimit("quota", "rbd", 20), "warning")
    assert left.quota.available_bytes == 500


@pytest.mark.parametrize(
    ("size", "objects", "counted", "available", "fill"),
    [
        (0, 0, None, 2000, 0.2),
        (1000, 0, None, 500, 0.5),
        (1000, 0, 900, 100, 0.9),
        (400, 0, None, 0, 1.25),
        (50_000, 0, None, 2000, 0.2),
        (0, 5, None, 0, 1),
    ],
)
def test_a_pool_has_the_lesser_of_its_quota_and_cephs_figure(
    cluster, size, objects, counted, available, fill
):
    cluster.pool_by_id[2].quota_max_bytes, cluster.pool_by_id[2].quota_max_objects = size, objects
    row = df_of(cluster, counted).pools[1]
    assert (row.available_bytes, row.fill, row.stats.max_avail) == (available, fill, 2000)


def test_old_figures_are_not_fine_but_the_osd_map_still_tells_of_a_full_osd(cluster):
    figures = Figures(osds=osds(10, 10, 10), shares=THIRDS)
    assert judge(cluster, figures, "No manager answers").verdict.is_unknown
    assert judge(cluster, Figures()).verdict.is_unknown
    cluster.osds[2].state = ("exists", "full", "up")
    left = judge(cluster, figures, "No manager answers")
    assert (left.verdict.state, left.usable_bytes, left.stale) == ("error", 0, True)
