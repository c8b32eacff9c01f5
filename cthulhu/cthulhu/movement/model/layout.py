"""Layout: where a cluster's maps put each PG, where its data is, and how big it is."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import TypeVar

import numpy as np

from ...cluster.crush import ONE
from ...cluster.osd_map import ERASURE, Pool
from ..messages import Pairs
from .arrays import NONE, Array, among, padded
from .dumps import Dumps, PgStat, Sums
from .mapper import Mapper, inputs_of, why_unsupported
from .rules import Rule
from .upmaps import applied, pairs_between

T = TypeVar("T")
_UNKNOWN = PgStat("", "unknown", [], [], Sums(0))


@dataclass(frozen=True)
class Group:
    """The PGs of the pools that CRUSH places alike."""

    pool: Pool
    """One of them."""
    weight_set: str | None
    rows: Array
    rule: Rule


class Layout:
    """Each PG is a row, in the order of pool and number.

    `raw` is CRUSH's result, `up` has the upmaps too, and `acting` is where the data is. Unlike
    Ceph's, `up` includes OSDs that are down. Where the rule is not supported, the first two are
    what the cluster reports.
    """

    def __init__(self, dumps: Dumps) -> None:
        self.dumps, self.osd_map, self.crush = dumps, dumps.osd_map, dumps.crush
        self.pools = sorted(self.osd_map.pools, key=lambda pool: pool.id)
        counts = [pool.pg_num for pool in self.pools]
        self.first_row = dict(
            zip((it.id for it in self.pools), np.cumsum([0, *counts]).tolist(), strict=False)
        )
        self.pool_of = np.repeat(np.arange(len(counts)), counts)
        """For each row, an index of `pools`."""
        self.width = max([1, *(pool.size for pool in self.pools)])
        self.is_erasure = self.by_row(pool.type == ERASURE for pool in self.pools).astype(bool)
        self._read_osds()
        self._read_pgs()
        self.entries: dict[int, Pairs] = {
            row: [(pair.source, pair.target) for pair in entry.mappings]
            for entry in self.osd_map.pg_upmap_items
            if (row := self.row_of(entry.pgid)) is not None
        }
        self.unsupported = {
            pool.id: why
            for pool in self.pools
            if (why := why_unsupported(self.crush, self.crush.rule_by_id.get(pool.rule_id)))
        }
        """Pool id to the reason."""

    def _read_osds(self) -> None:
        osds, usage = self.osd_map.osds, [it for it in self.dumps.usage.nodes if it.id >= 0]
        length = 2 + max(
            [
                -1,
                *self.osd_map.osd_by_id,
                *(it.id for it in usage),
                *(it.id for it in self.crush.devices),
            ]
        )
        self.reweights, self.is_up = np.zeros(length, int), np.zeros(length, bool)
        self.sizes, self.used = np.zeros(length), np.zeros(length)
        for osd in osds:
            self.reweights[osd.id], self.is_up[osd.id] = round(osd.weight * ONE), osd.up
        for each in usage:
            self.sizes[each.id], self.used[each.id] = each.kb * 1024, each.kb_used * 1024
        self.out = frozenset(np.flatnonzero(self.reweights == 0).tolist())

    def _read_pgs(self) -> None:
        dump = self.dumps.pgs.pg_map or self.dumps.pgs
        stats = [_UNKNOWN] * len(self.pool_of)
        for stat in dump.pg_stats:
            if (row := self.row_of(stat.pgid)) is not None:
                stats[row] = stat
        self._states = [stat.state for stat in stats]
        self.reported = padded([stat.up for stat in stats], self.width)
        self.acting = padded([stat.acting for stat in stats], self.width)
        self.is_empty = np.array([not stat.stat_sum.num_objects for stat in stats], bool)
        stored = np.array([stat.stat_sum.num_bytes for stat in stats], float).clip(0)
        self.stored = float(stored.sum())
        shards = stored / self.by_row(map(self.data_shards, self.pools))
        # Compression and the allocation unit change what a PG takes on a disk
        held = np.bincount(
            self.pool_of, shards * (self.acting != NONE).sum(axis=1), len(self.pools)
        )
        allocated = {it.poolid: it.store_stats.allocated for it in dump.pool_stats}
        shards *= self.by_row(
            allocated[pool.id] / held[index] if allocated.get(pool.id) and held[index] else 1
            for index, pool in enumerate(self.pools)
        )
        self.bytes = shards + np.array([stat.stat_sum.num_omap_bytes for stat in stats]).clip(0)
        """Of one replica or shard of each PG."""
        data = self.data_of(self.acting)[self.sizes > 0].sum()
        if data > self.used.sum() > 0:
            self.bytes *= self.used.sum() / data
        self.overhead = self.used - self.data_of(self.acting)
        """What each OSD has beside its PGs, such as its database."""

    def data_shards(self, pool: Pool) -> int:
        profile = self.osd_map.erasure_code_profiles.get(pool.erasure_code_profile, {})
        return int(profile.get("k", max(1, pool.min_size - 1))) if pool.type == ERASURE else 1

    def by_row(self, of_pools: Iterable[float]) -> Array:
        return np.asarray(np.array(list(of_pools))[self.pool_of])

    def row_of(self, pgid: str) -> int | None:
        pool_id, _, number = pgid.partition(".")
        pool, seed = self.osd_map.pool_by_id.get(int(pool_id)), int(number, 16)
        return self.first_row[pool.id] + seed if pool and seed < pool.pg_num else None

    def pgid(self, row: int) -> str:
        pool = self.pools[self.pool_of[row]]
        return f"{pool.id}.{row - self.first_row[pool.id]:x}"

    def pgids(self, rows: Iterable[int]) -> list[str]:
        return [self.pgid(row) for row in sorted(rows)]

    def by_pgid(self, values: Mapping[str, T]) -> dict[int, T]:
        """The same by row, without PGs that no longer exist."""
        return {row: it for pgid, it in values.items() if (row := self.row_of(pgid)) is not None}

    def has_state(self, *names: str) -> Array:
        """For each row, whether it has any of these."""
        known = {it: not {*names}.isdisjoint(it.split("+")) for it in set(self._states)}
        return np.array([known[state] for state in self._states], bool)

    @cached_property
    def groups(self) -> list[Group]:
        alike: defaultdict[tuple[int, int, str | None], list[int]] = defaultdict(list)
        for index, pool in enumerate(self.pools):
            if pool.id not in self.unsupported:
                alike[pool.rule_id, pool.size, self.crush.weight_set_of(pool.id)].append(index)
        return [
            Group(
                self.pools[indexes[0]],
                weight_set,
                np.flatnonzero(np.isin(self.pool_of, indexes)),
                Rule(self.crush, self.crush.rule_by_id[rule_id], size, self.reweights > 0),
            )
            for (rule_id, size, weight_set), indexes in alike.items()
        ]

    @cached_property
    def group_of(self) -> Array:
        """For each row, an index of `groups`; -1 if its rule is not supported."""
        found = np.full(len(self.pool_of), -1)
        for index, group in enumerate(self.groups):
            found[group.rows] = index
        return found

    def is_kept(self, row: int, placed: list[int]) -> bool:
        index = int(self.group_of[row])
        return index >= 0 and self.groups[index].rule.is_kept(placed)

    def towards(self, row: int, wanted: list[int]) -> tuple[Pairs, list[int]] | None:
        """The entry that brings a PG closest to this placement, and its result. None if the
        monitors would drop it."""
        raw = self.raw[row].tolist()
        pairs = pairs_between(raw, wanted, self.is_erasure[row])
        result = applied(raw, pairs, ())
        return (pairs, result) if not pairs or self.is_kept(row, result) else None

    @cached_property
    def _inputs(self) -> Array:
        return np.concatenate([np.empty(0, np.uint32), *map(inputs_of, self.pools)])

    def mapped(self, rows: Array, lost: tuple[Array, Array] | None = None) -> Array:
        """CRUSH's result for these rows, which may repeat. `lost` is as for `Mapper.place`."""
        placed: Array = self.reported[rows]
        for index, group in enumerate(self.groups):
            own, size = np.flatnonzero(self.group_of[rows] == index), group.pool.size
            placed[own] = NONE
            placed[own, :size] = Mapper(self.crush, group.weight_set, self.reweights).place(
                self.crush.rule_by_id[group.pool.rule_id],
                size,
                self._inputs[rows[own]],
                lost and (lost[0], lost[1][own]),
            )
        return placed

    @cached_property
    def whole_upmaps(self) -> dict[int, list[int]]:
        """Of `pg-upmap`, which replaces CRUSH's result."""
        entries = self.by_pgid({entry.pgid: entry.osds for entry in self.osd_map.pg_upmap})
        return {row: osds for row, osds in entries.items() if self.out.isdisjoint(osds)}

    @cached_property
    def raw(self) -> Array:
        placed = self.mapped(np.arange(len(self.pool_of)))
        placed[list(self.whole_upmaps)] = padded(list(self.whole_upmaps.values()), self.width)
        return placed

    @cached_property
    def up(self) -> Array:
        return self.with_upmaps(self.entries)

    def with_upmaps(self, entries: Mapping[int, Pairs]) -> Array:
        """Without those that the monitors would drop."""
        placed = self.raw.copy()
        for row, pairs in entries.items():
            result = applied(placed[row].tolist(), pairs, self.out)
            if self.is_kept(row, result):
                placed[row] = result
        return placed

    def new_in(self, placed: Array, before: Array, rows: Array | slice = slice(None)) -> Array:
        """The cells of `placed` that have to be backfilled. `rows` says which PGs they are."""
        is_there = np.where(self.is_erasure[rows, None], placed == before, among(placed, before))
        return np.asarray((placed != NONE) & ~is_there)

    @cached_property
    def differs(self) -> Array:
        """The rows whose `up` the cluster reports otherwise, as for some seconds after a change."""
        up = np.where(self.is_up[self.up], self.up, NONE)
        return np.asarray((self.new_in(up, self.reported) | self.new_in(self.reported, up)).any(1))

    def bytes_to_move(self, placed: Array, before: Array) -> Array:
        """For each row."""
        return np.asarray(self.new_in(placed, before).sum(axis=1) * self.bytes)

    def data_of(self, placed: Array) -> Array:
        """The bytes on each OSD."""
        sizes = np.repeat(self.bytes, self.width)
        data = np.bincount(placed.ravel() % len(self.sizes), sizes, len(self.sizes)).astype(float)
        data[NONE] = 0
        return data

    def fill_of(self, data: Array) -> Array:
        """0 for an OSD whose size is not known."""
        return np.asarray((self.overhead + data).clip(0) / np.where(self.sizes, self.sizes, np.inf))

    def room(self, ratio: float) -> Array:
        """The bytes of PGs with which each OSD reaches this ratio; infinite if that is not known."""
        return np.where(self.sizes, (ratio * self.sizes - self.overhead).clip(1), np.inf)

    def usable(self, load: float) -> int:
        """The bytes that still fit if all pools grow alike. `load` is the highest ratio of an OSD's
        PGs to its room."""
        return round(max(0.0, self.stored * (1 / load - 1))) if load else 0

    def highest_load(self, placed: Array) -> float:
        return float((self.data_of(placed) / self.room(self.osd_map.full_ratio)).max())

    def left_alone(self) -> Iterator[tuple[Pool, str]]:
        """The pools whose PGs are not moved, and why."""
        for pool in self.pools:
            if pool.id in self.unsupported:
                yield pool, self.unsupported[pool.id]
            elif (pool.pg_num, pool.pgp_num) != (pool.pg_num_goal, pool.pgp_num_goal):
                yield pool, "its number of PGs is changing"
