"""What the loss of each host, rack and data center would do."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

import numpy as np

from calamari_api.resources.failure_domain import FailureDomainRow

from ...cluster.crush import CrushBucket
from ..messages import Pairs
from .arrays import NONE, Array
from .layout import Layout
from .upmaps import applied

HOST = "host"
BATCH = 100_000
"""PGs that are mapped at once, which bounds the memory."""


class Verdict(NamedTuple):
    survives_host: bool | None
    heals_host: bool | None
    safe_bytes: int | None
    safe_limited_by: str | None


def verdict(domains: Sequence[FailureDomainRow]) -> Verdict:
    hosts = [it for it in domains if it.type == HOST]
    survives = not any(it.pgs_unavailable for it in hosts)
    heals = survives and not any(it.pgs_cannot_heal or it.is_too_full for it in hosts)
    limits = [(it.safe_bytes, it.id) for it in domains if it.is_required and it.safe_bytes]
    safe, limited_by = min(limits, default=(None, None))
    return Verdict(survives if hosts else None, heals if hosts else None, safe, limited_by)


def analyse(layout: Layout, entries: Mapping[int, Pairs], have: Array) -> list[FailureDomainRow]:
    """`have` is where the data is when the OSDs are lost, and `entries` are the upmaps then."""
    crush, placed = layout.crush, layout.with_upmaps(entries)
    required = {HOST}.union(*(group.rule.failure_domains for group in layout.groups))
    rows: list[FailureDomainRow] = []
    for kind in crush.types:
        buckets = [
            it for it in crush.nodes if it.type_id == kind.type_id and crush.osds_below(it.id)
        ]
        inner = [it for it in buckets if it.id in crush.parents]
        # The only rack is the whole cluster. That the only host is lost with all data must be said
        if kind.name == HOST or inner[1:]:
            losses = _Losses(layout, entries, placed, have, kind.name in required)
            rows += losses.of(buckets if kind.name == HOST else inner)
    return sorted(rows, key=lambda row: row.id)


class _Losses:
    """Only the PGs that have an OSD in the lost bucket are mapped again: CRUSH changes no other."""

    def __init__(
        self,
        layout: Layout,
        entries: Mapping[int, Pairs],
        placed: Array,
        have: Array,
        required: bool,
    ) -> None:
        self._layout, self._entries, self._is_required = layout, entries, required
        self._placed, self._have = placed, np.where(layout.is_up[have], have, NONE)
        self._data = layout.data_of(placed)
        self._room = layout.room(layout.osd_map.backfillfull_ratio)
        self._sizes = layout.by_row(pool.size for pool in layout.pools)
        self._min_sizes = layout.by_row(pool.min_size for pool in layout.pools)
        self._needed = layout.by_row(map(layout.data_shards, layout.pools))

    def of(self, buckets: Sequence[CrushBucket]) -> Iterator[FailureDomainRow]:
        layout = self._layout
        while buckets:
            # An OSD can be in two buckets of one type, below different roots
            domains, own, later = np.zeros(len(layout.sizes), np.int64), [], []
            for bucket in buckets:
                osds = layout.crush.osds_below(bucket.id)
                if domains[osds].any():
                    later.append(bucket)
                else:
                    own.append(bucket)
                    domains[osds] = len(own)
            yield from self._disjoint(own, domains)
            buckets = later

    def _disjoint(self, buckets: list[CrushBucket], domains: Array) -> Iterator[FailureDomainRow]:
        layout, count = self._layout, max(1, len(self._placed))
        touched = domains[np.hstack([layout.raw, self._placed, self._have])]
        keys = np.unique((touched * count + np.arange(len(touched))[:, None])[touched > 0])
        lost, rows = np.divmod(keys, count)
        after = np.empty((len(rows), layout.width), np.int32)
        for first in range(0, len(rows), BATCH):
            part = slice(first, first + BATCH)
            after[part] = layout.mapped(rows[part], (domains, lost[part]))
        ends = np.searchsorted(lost, np.arange(1, len(buckets) + 2))
        for number, bucket in enumerate(buckets):
            part = slice(ends[number], ends[number + 1])
            yield self._row(bucket, domains == number + 1, rows[part], after[part])

    def _row(
        self, bucket: CrushBucket, is_lost: Array, rows: Array, after: Array
    ) -> FailureDomainRow:
        layout, have = self._layout, self._have[rows]
        self._apply_upmaps(rows, after, is_lost)
        left = ((have != NONE) & ~is_lost[have]).sum(axis=1)
        is_hit = is_lost[have].any(axis=1)
        is_unavailable = is_hit & (left < self._min_sizes[rows])
        is_down = is_hit & (left < self._needed[rows])
        cannot_heal = is_down | is_hit & ((after != NONE).sum(axis=1) < self._sizes[rows])
        data, sizes = self._data.copy(), layout.bytes[rows, None]
        np.subtract.at(data, self._placed[rows], sizes)
        np.add.at(data, after, sizes)
        is_left = (layout.sizes > 0) & (layout.reweights > 0) & ~is_lost
        fills, loads = layout.fill_of(data) * is_left, data / self._room * is_left
        fullest = int(fills.argmax()) if is_left.any() else None
        troubled = np.unique(layout.pool_of[rows[is_unavailable | cannot_heal]])
        return FailureDomainRow(
            id=bucket.name,
            type=bucket.type_name,
            osds=int(is_lost.sum()),
            is_required=self._is_required,
            pgs_unavailable=int(is_unavailable.sum()),
            pgs_down=int(is_down.sum()),
            pgs_degraded=int((is_hit & ~is_unavailable).sum()),
            pgs_cannot_heal=int(cannot_heal.sum()),
            pools=[layout.pools[index].name for index in troubled],
            fullest_osd=fullest,
            fullest_percent=None if fullest is None else round(100 * float(fills[fullest]), 2),
            is_too_full=bool((loads[data > self._data + 1] > 1).any()),
            safe_bytes=round(layout.stored / loads.max()) if loads.max() > 0 else None,
        )

    def _apply_upmaps(self, rows: Array, after: Array, is_lost: Array) -> None:
        layout = self._layout
        out = layout.out.union(np.flatnonzero(is_lost).tolist())
        for index, row in enumerate(rows.tolist()):
            if row in layout.whole_upmaps and out.isdisjoint(layout.whole_upmaps[row]):
                after[index] = layout.raw[row]
            if row in self._entries:
                result = applied(after[index].tolist(), self._entries[row], out)
                if layout.is_kept(row, result):
                    after[index] = result
        # Where the rule is not supported, nothing is known to take the place of the lost OSDs
        after[is_lost[after]] = NONE
