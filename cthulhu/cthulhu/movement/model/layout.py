"""Layout: where a cluster's maps put each PG, where its data is, and how big it is."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Set
from dataclasses import dataclass
from functools import cached_property
from typing import TypeVar

import numpy as np

from ...cluster.crush import ONE
from ...cluster.osd_map import ERASURE, Pool
from ..messages import Pairs
from .arrays import NONE, Array, among, compacted, padded, repeats_in
from .dumps import Dumps, PgStat, Sums
from .mapper import Mapped, Mapper, inputs_of
from .rules import Rule
from .steps import why_unsupported
from .upmaps import Upmaps, cleaned, in_order, pairs_between

T = TypeVar("T")
_UNKNOWN = PgStat("", "unknown", [], [], Sums(0))
LEAST_SAMPLE = 0.01
"""The share of the raw space that data must take to show what future data will be like."""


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

    `raw` is CRUSH's result, `up` has the upmaps too, `acting` is who serves the PG, and `home` is
    where its data is. Unlike Ceph's, `up` includes OSDs that are down. Where the rule is not
    supported, the first two are what the cluster reports.

    `origin` is the cluster as it is, if the maps have been edited. The data is as in that.
    """

    def __init__(self, dumps: Dumps, origin: Layout | None = None) -> None:
        self.dumps, self.osd_map, self.crush = dumps, dumps.osd_map, dumps.crush
        self.origin = origin
        self.pools = sorted(self.osd_map.pools, key=lambda pool: pool.id)
        counts = [pool.pg_num for pool in self.pools]
        self.first_row = dict(
            zip((it.id for it in self.pools), np.cumsum([0, *counts]).tolist(), strict=False)
        )
        self.pool_of = np.repeat(np.arange(len(counts)), counts)
        """For each row, an index of `pools`."""
        self.width = max([1, *(pool.size for pool in self.pools)])
        self.is_erasure = self.by_row(pool.type == ERASURE for pool in self.pools).astype(bool)
        self.pool_sizes = self.by_row(pool.size for pool in self.pools)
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
        self.out = frozenset(np.flatnonzero(self.reweights[:NONE] == 0).tolist())

    def _read_pgs(self) -> None:
        dump = self.dumps.pgs.pg_map or self.dumps.pgs
        self.stats = stats = [_UNKNOWN] * len(self.pool_of)
        for stat in dump.pg_stats:
            if (row := self.row_of(stat.pgid)) is not None:
                stats[row] = stat
        self._states = [stat.state for stat in stats]
        self.reported = padded([stat.up for stat in stats], self.width)
        self.acting = padded([stat.acting for stat in stats], self.width)
        self.is_empty = np.array([not stat.stat_sum.num_objects for stat in stats], bool)
        self._objects = np.array([stat.stat_sum.num_bytes for stat in stats], float).clip(0)
        self._omap = np.array([stat.stat_sum.num_omap_bytes for stat in stats], float).clip(0)
        self._allocated = {each.poolid: each.store_stats.allocated for each in dump.pool_stats}
        self._unsparse = {each.poolid: each.store_stats.data_stored for each in dump.pool_stats}
        self.stored = float(self._objects.sum() + self._omap.sum())

    @cached_property
    def home(self) -> Array:
        """`acting`, and the OSDs that are down but in: they still have their PGs."""
        if self.origin is not None:
            return self.origin.home
        home = self.acting.copy()
        absent = (self.up != NONE) & ~self.is_up[self.up] & ~among(self.up, home)
        for position, is_absent in enumerate(absent.T):
            rows = np.flatnonzero(is_absent)
            free = np.where(self.is_erasure[rows], position, (home[rows] == NONE).argmax(axis=1))
            fits = (home[rows, free] == NONE) & (free < self.pool_sizes[rows])
            home[rows[fits], free[fits]] = self.up[rows[fits], position]
        return home

    @cached_property
    def sample_weight(self) -> float:
        """How far the present data shows what future data will be like, from 0 to 1."""
        held = (self._objects + self._omap) @ (self.home != NONE).sum(axis=1)
        least = LEAST_SAMPLE * self.sizes.sum()
        return float(min(1, max(held, sum(self._allocated.values())) / least)) if least else 1.0

    def _extrapolated(self, factor: float) -> float:
        """Return the part of a pool's padding factor that future data is taken to have too.

        A new cluster has only a few tiny objects of Ceph's daemons, which take 4 KiB each. What is
        missing to LEAST_SAMPLE counts as data without padding. The rest becomes `overhead`.
        """
        return 1 / (1 - self.sample_weight * (1 - 1 / factor)) if factor > 1 else factor

    def _shards(self) -> tuple[Array, Array]:
        """Return the length of one replica or shard of each PG, and of all those of each pool."""
        shards = self._objects / self.by_row(map(self.data_shards, self.pools))
        copies = (self.home != NONE).sum(axis=1)
        return shards, np.bincount(self.pool_of, shards * copies, len(self.pools))

    @cached_property
    def written(self) -> float:
        """`stored` without the holes of sparse objects, as in `ceph df`."""
        if self.origin is not None:
            return self.origin.written
        filled = self.by_row(
            min(1, self._unsparse[pool.id] / held) if self._unsparse.get(pool.id) and held else 1
            for pool, held in zip(self.pools, self._shards()[1], strict=True)
        )
        return float(self._objects @ filled + self._omap.sum())

    @cached_property
    def bytes(self) -> Array:
        """Of one replica or shard of each PG."""
        if self.origin is not None:
            return self.origin.bytes
        data = self.reported_bytes @ (self.sizes[self.home] > 0).sum(axis=1)
        return self.reported_bytes * (self.used.sum() / data if data > self.used.sum() > 0 else 1)

    @cached_property
    def reported_bytes(self) -> Array:
        """The same, even if the OSDs hold less in all, as while replicas are being recovered."""
        shards, held = self._shards()
        # Compression and the allocation unit change what a PG takes on a disk
        shards *= self.by_row(
            self._extrapolated(self._allocated[pool.id] / held[index])
            if self._allocated.get(pool.id) and held[index]
            else 1
            for index, pool in enumerate(self.pools)
        )
        return np.asarray(shards + self._omap)

    @cached_property
    def overhead(self) -> Array:
        """What each OSD has beside its PGs, such as its database."""
        return np.asarray(self.used - self.data_of(self.home))

    def data_shards(self, pool: Pool) -> int:
        profile = self.osd_map.erasure_code_profiles.get(pool.erasure_code_profile, {})
        return int(profile.get("k", max(1, pool.min_size - 1))) if pool.type == ERASURE else 1

    def by_row(self, of_pools: Iterable[float]) -> Array:
        return np.asarray(np.array(list(of_pools) or [0])[self.pool_of])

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

    def can_upmap(self, placed: Array) -> Array:
        """For each row, whether the monitors would keep an upmap with this result, and pairs can
        name each of its shards: two `take`s can choose the same OSD, and others' pairs fill holes."""
        found, lengths = np.zeros(len(placed), bool), self.crush_result.lengths
        for group in self.groups:
            if group.rule.is_ambiguous:
                continue
            rows = zip(placed[group.rows].tolist(), lengths[group.rows].tolist(), strict=True)
            found[group.rows] = [group.rule.is_kept(osds[:length]) for osds, length in rows]
        has_hole = (self.crush_result.osds != NONE).sum(axis=1) < lengths
        return np.asarray(found & ~has_hole & (repeats_in(self.raw) == 0))

    def towards(self, row: int, wanted: list[int]) -> tuple[Pairs, list[int]] | None:
        """The entry that brings a PG closest to this placement, and its result. None if the
        monitors would drop it."""
        raw = self.raw[row].tolist()
        if self.group_of[row] < 0:
            return None
        if not self.is_erasure[row]:
            wanted = in_order(raw, wanted, self.groups[self.group_of[row]].rule.allowed)
        if not (pairs := pairs_between(raw, wanted)):
            return [], raw
        placed, left = self.cleaned(row, pairs)
        return (pairs, placed) if left.pairs == pairs else None

    @cached_property
    def _inputs(self) -> Array:
        return np.concatenate([np.empty(0, np.uint32), *map(inputs_of, self.pools)])

    def mapped(self, rows: Array, lost: tuple[Array, Array] | None = None) -> Mapped:
        """CRUSH's result for these rows, which may repeat. `lost` is as for `Mapper.place`."""
        placed, lengths = self.reported[rows], self.pool_sizes[rows]
        exists = np.isin(np.arange(len(self.sizes)), list(self.osd_map.osd_by_id))
        for index, group in enumerate(self.groups):
            own, size = np.flatnonzero(self.group_of[rows] == index), group.pool.size
            mapper = Mapper(self.crush, group.weight_set, self.reweights)
            osds, lengths[own] = mapper.place(
                self.crush.rule_by_id[group.pool.rule_id],
                size,
                self._inputs[rows[own]],
                lost and (lost[0], lost[1][own]),
            )
            placed[own] = NONE
            placed[own, :size] = np.where(exists[osds], osds, NONE)
        # Replicas close ranks, and shards keep their positions
        is_replicated = ~self.is_erasure[rows]
        placed[is_replicated] = compacted(placed[is_replicated])
        lengths[is_replicated] = (placed[is_replicated] != NONE).sum(axis=1)
        return Mapped(placed, lengths)

    @cached_property
    def crush_result(self) -> Mapped:
        return self.mapped(np.arange(len(self.pool_of)))

    @cached_property
    def stored_wholes(self) -> dict[int, list[int]]:
        """The entries of `pg-upmap`, even if they have no effect."""
        entries = self.by_pgid({entry.pgid: entry.osds for entry in self.osd_map.pg_upmap})
        return {row: padded([osds], len(osds))[0].tolist() for row, osds in entries.items() if osds}

    @cached_property
    def primaries(self) -> dict[int, int]:
        """Of `pg-upmap-primary`."""
        entries = self.osd_map.pg_upmap_primaries
        return self.by_pgid({entry.pgid: entry.primary_osd for entry in entries})

    def cleaned(
        self, row: int, pairs: Pairs, raw: list[int] | None = None, out: Set[int] | None = None
    ) -> tuple[list[int], Upmaps]:
        """A PG's placement with this entry after the monitors' cleanup, and the upmaps that are left.
        `raw` and `out` replace CRUSH's result and the OSDs that are out."""
        if raw is None:
            raw = self.crush_result.osds[row, : self.crush_result.lengths[row]].tolist()
        placed, left = raw, Upmaps([])
        if self.group_of[row] >= 0:
            whole = self.stored_wholes.get(row)
            # A new entry comes after the cleanup of the old one, which may have taken `pg-upmap` along
            if whole and pairs != self.entries.get(row, []):
                whole = self.kept_upmaps(row).whole
            upmaps = Upmaps(pairs, whole, self.primaries.get(row))
            rule = self.groups[self.group_of[row]].rule
            placed, left = cleaned(raw, upmaps, rule, self.out if out is None else out)
        return placed + [NONE] * (self.width - len(placed)), left

    def kept_upmaps(self, row: int) -> Upmaps:
        """Those of the OSD map that the monitors' cleanup leaves."""
        return self.cleaned(row, self.entries.get(row, []))[1]

    @cached_property
    def whole_upmaps(self) -> dict[int, list[int]]:
        """The entries of `pg-upmap` that replace CRUSH's result."""
        return {
            row: osds
            for row, osds in self.stored_wholes.items()
            if self.out.isdisjoint(osds) and self.kept_upmaps(row).whole
        }

    @cached_property
    def raw(self) -> Array:
        placed: Array = self.crush_result.osds.copy()
        placed[list(self.whole_upmaps)] = padded(list(self.whole_upmaps.values()), self.width)
        return placed

    @cached_property
    def up(self) -> Array:
        return self.with_upmaps(self.entries)

    def with_upmaps(self, entries: Mapping[int, Pairs]) -> Array:
        """Without those that the monitors would drop."""
        placed = self.raw.copy()
        for row, pairs in entries.items():
            placed[row] = self.cleaned(row, pairs)[0]
        return placed

    def copies_in(self, placed: Array, rows: Array | slice = slice(None)) -> Array:
        """How many replicas or shards each PG has there. An OSD holds only one replica of a PG."""
        repeats = np.where(self.is_erasure[rows], 0, repeats_in(placed))
        return np.asarray((placed != NONE).sum(axis=1) - repeats)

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
        return round(max(0.0, self.written * (1 / load - 1))) if load else 0

    def highest_load(self, placed: Array) -> float:
        return float((self.data_of(placed) / self.room(self.osd_map.full_ratio)).max())

    def left_alone(self) -> Iterator[tuple[Pool, str]]:
        """The pools whose PGs are not moved, and why."""
        for pool in self.pools:
            if pool.id in self.unsupported:
                yield pool, self.unsupported[pool.id]
            elif (pool.pg_num, pool.pgp_num) != (pool.pg_num_goal, pool.pgp_num_goal):
                yield pool, "its number of PGs is changing"
