"""The states of all placement groups, run-length encoded by pool, for the UI's PG map."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import groupby, repeat

from calamari_api.resources.pg_states import PgStatesRow, Runs
from cthulhu.base.yielding import Yielder
from cthulhu.cluster.osd_map import Pool
from cthulhu.cluster.placement_groups import GroupList, PgBrief, PlacementGroups, PoolGroups
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.resource import Fetched, FetchedResource, Query

UNKNOWN = "unknown"
"""Ceph's state for a PG that no OSD has reported."""


class PgStatesResource(FetchedResource):
    maps = (SyncType.PG_SUMMARY,)

    def fetch(self, view: ClusterView, query: Query) -> Fetched:
        listed = _listed(view, sorted(view.osd_map.pools, key=lambda pool: pool.id))
        rows = _rows(view.placement_groups, listed)
        return Fetched(rows, listed.age, is_behind=listed.is_behind)

    def fetch_one(self, view: ClusterView, identifier: int) -> Fetched:
        listed = _listed(view, [view.placement_groups.pool(identifier)])
        (row,) = _rows(view.placement_groups, listed)
        return Fetched(row, listed.age, is_behind=listed.is_behind)


def _listed(view: ClusterView, pools: Sequence[Pool]) -> GroupList[str]:
    return GroupList(view.placement_groups, pools, lambda brief, _pool: brief.pgid)


def _rows(groups: PlacementGroups, listed: GroupList[str]) -> list[PgStatesRow]:
    return [
        PgStatesRow(pool.id, pool.name, pool.pg_num, *_states_of(groups, pool, held))
        for pool, held in listed.by_pool()
    ]


def _states_of(groups: PlacementGroups, pool: Pool, held: PoolGroups) -> tuple[list[str], Runs]:
    """Cached with the pool's PGs."""
    known = held.made.get("states")
    if known is None or known[0] != pool.pg_num:
        known = held.made["states"] = (pool.pg_num, _runs(groups, pool.pg_num, held))
    found: tuple[list[str], Runs] = known[1]
    return found


def _runs(groups: PlacementGroups, pg_num: int, held: PoolGroups) -> tuple[list[str], Runs]:
    states: dict[str, int] = {}
    runs: Runs = []
    for state, members in groupby(_each_state(groups, pg_num, held)):
        index = states.setdefault(state, len(states))
        runs.append((index, sum(1 for _ in members)))
    return list(states), runs


def _each_state(groups: PlacementGroups, pg_num: int, held: PoolGroups) -> Iterator[str]:
    """One state per PG number below `pg_num`, including unreported PGs."""
    pause = Yielder()
    expected = 0
    for block in held.blocks:
        for brief in groups.decoded(block):
            number = _number(brief)
            if number >= pg_num:
                return
            yield from repeat(UNKNOWN, number - expected)
            yield brief.state
            expected = number + 1
        pause()
    yield from repeat(UNKNOWN, pg_num - expected)


def _number(brief: PgBrief) -> int:
    return int(brief.pgid.partition(".")[2], 16)


RESOURCE = PgStatesResource()
