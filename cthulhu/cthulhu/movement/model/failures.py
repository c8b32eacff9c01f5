"""What the loss of each host, rack and data center would do."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

import numpy as np

from calamari_api.resources.failure_domain import FailureDomainRow
from calamari_api.verdict import ERROR, OK, UNKNOWN, WARNING, Verdict

from ...cluster.crush import CrushBucket
from ...errors import listed
from ..messages import Pairs, Reading
from . import knowledge
from .arrays import NONE, Array
from .dumps import HOST
from .layout import Layout
from .mapper import Mapped
from .monitors import MarkingOut, Quorum
from .stretch import Sites

BATCH = 100_000
"""PGs that are mapped at once, which bounds the memory."""
HEALS = "All data stays available, and the cluster heals by itself"


@dataclass(frozen=True)
class Analysis:
    domains: list[FailureDomainRow]
    host_verdict: Verdict
    """Of the worst loss of one host."""
    survives_host: bool | None
    safe_bytes: int | None
    safe_limited_by: str | None
    doubt: str
    """Why the recovery is not known, and with it the safe capacity."""


class _States(NamedTuple):
    """For each of some PGs."""

    is_unavailable: Array
    is_down: Array
    cannot_heal: Array


def analyse(
    layout: Layout, entries: Mapping[int, Pairs], have: Array, reading: Reading
) -> Analysis:
    """`have` is where the data is when the OSDs are lost, and `entries` are the upmaps then."""
    crush, losses = layout.crush, Losses(layout, entries, have, reading)
    rows: list[FailureDomainRow] = []
    for kind in crush.types:
        buckets = [
            node
            for node in crush.nodes
            if node.type_id == kind.type_id and crush.osds_below(node.id)
        ]
        inner = [bucket for bucket in buckets if bucket.id in crush.parents]
        # The only rack is the whole cluster. That the only host is lost with all data must be said
        if kind.name == HOST or inner[1:]:
            rows += losses.of(buckets if kind.name == HOST else inner)
    rows.sort(key=lambda row: row.id)
    hosts = [row for row in rows if row.type == HOST]
    others = losses.quorum.after_loss_of_other_hosts()
    limits = [(row.safe_bytes, row.id) for row in rows if row.is_required and row.safe_bytes]
    safe, limited_by = min(limits, default=(None, None))
    verdict = _of_worst_host({row.id: row.verdict for row in hosts} | others)
    survives = verdict.state != ERROR
    if survives and (not hosts or any(row.loses_quorum is None for row in hosts)):
        return Analysis(rows, verdict, None, safe, limited_by, losses.doubt)
    return Analysis(rows, verdict, survives, safe, limited_by, losses.doubt)


def _worst(verdicts: Iterable[Verdict]) -> Verdict:
    """Here a warning promises that all data stays available, so it must not hide an unknown."""
    return max(verdicts, key=lambda verdict: (OK, WARNING, UNKNOWN, ERROR).index(verdict.state))


def _of_worst_host(verdicts: Mapping[str, Verdict]) -> Verdict:
    if not verdicts:
        return Verdict.unknown("The CRUSH map has no hosts with OSDs")
    worst = _worst(verdicts.values())
    for host, verdict in verdicts.items():
        if verdict == worst and not (worst.is_ok or worst.is_unknown):
            return Verdict(worst.state, f"If {host} is lost: {worst.reason}")
    return worst


class Losses:
    """Only the PGs that have an OSD in the lost bucket are mapped again: CRUSH changes no other."""

    def __init__(
        self, layout: Layout, entries: Mapping[int, Pairs], have: Array, reading: Reading
    ) -> None:
        self._layout, self._entries = layout, entries
        self._required = {HOST}.union(*(group.rule.failure_domains for group in layout.groups))
        self.quorum, self._marking = Quorum(layout, reading), MarkingOut(layout, reading)
        self._sites = Sites(layout)
        incalculable = knowledge.incalculable_pools(layout.origin or layout)
        self.doubt = knowledge.why_incalculable(layout, incalculable)
        self._placed = layout.with_upmaps(entries)
        self._have = np.where(layout.is_up[have], have, NONE)
        self._data = layout.data_of(self._placed)
        self._room = layout.room(layout.osd_map.backfillfull_ratio)
        self._min_sizes = layout.by_row(pool.min_size for pool in layout.pools)
        self._needed = layout.by_row(map(layout.data_shards, layout.pools))
        everything = np.arange(len(have))
        now = self._states(everything, self._have, self._placed, fails_over=False)
        is_complete = layout.copies_in(self._have) == layout.pool_sizes
        self._troubled = np.flatnonzero(now.is_unavailable | now.cannot_heal & ~is_complete)
        """The PGs that count in every loss, because they are in that state already."""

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
        touched = domains[np.hstack([layout.crush_result.osds, self._placed, self._have])]
        keys = [(touched * count + np.arange(len(touched))[:, None])[touched > 0]]
        # An OSD that is chosen but not emitted can still have displaced another
        for group in layout.groups:
            if group.rule.is_cut:
                keys.append(
                    np.add.outer(np.arange(1, len(buckets) + 1) * count, group.rows).ravel()
                )
        # The monitors drop `pg-upmap` with the last pair, even if that pair has had no effect
        for row in layout.stored_wholes.keys() & self._entries.keys():
            named = domains[[osd for _, osd in self._entries[row] if osd < len(domains)]]
            keys.append(named[named > 0] * count + row)
        lost, rows = np.divmod(np.unique(np.concatenate(keys)), count)
        after, lengths = np.empty((len(rows), layout.width), np.int32), np.empty(len(rows), int)
        for first in range(0, len(rows), BATCH):
            part = slice(first, first + BATCH)
            after[part], lengths[part] = layout.mapped(rows[part], (domains, lost[part]))
        ends = np.searchsorted(lost, np.arange(1, len(buckets) + 2))
        for number, bucket in enumerate(buckets):
            part, is_lost = slice(ends[number], ends[number + 1]), domains == number + 1
            placed = self._with_upmaps(rows[part], Mapped(after[part], lengths[part]), is_lost)
            others = np.setdiff1d(self._troubled, rows[part], assume_unique=True)
            yield self._row(
                bucket,
                is_lost,
                np.concatenate([rows[part], others]),
                np.vstack([placed, self._placed[others]]),
            )

    def _with_upmaps(self, rows: Array, mapped: Mapped, is_lost: Array) -> Array:
        layout, after = self._layout, mapped.osds
        out = layout.out.union(np.flatnonzero(is_lost).tolist())
        for index, row in enumerate(rows.tolist()):
            if row in self._entries or row in layout.stored_wholes:
                # What the monitors have dropped before the loss does not come back
                left = layout.cleaned(row, self._entries.get(row, []))[1]
                if left.pairs or left.whole:
                    raw = after[index, : mapped.lengths[index]].tolist()
                    after[index] = layout.cleaned(row, left.pairs, raw, out)[0]
        return np.where(is_lost[after], NONE, after)

    def _states(self, rows: Array, left: Array, after: Array, *, fails_over: bool) -> _States:
        """`left` are the OSDs that still serve each PG, and `after` those that it recovers to."""
        layout, sites, min_sizes = self._layout, self._sites, self._min_sizes[rows]
        copies = layout.copies_in(left, rows)
        if fails_over:
            is_unavailable = copies < np.where(sites.is_stretched(rows), min_sizes // 2, min_sizes)
        else:
            is_unavailable = (copies < min_sizes) | sites.are_too_few(rows, left)
        is_down = copies < self._needed[rows]
        # An OSD that is down but in may come back
        after = np.where(layout.is_up[after] | (layout.reweights[after] > 0), after, NONE)
        is_short = layout.copies_in(after, rows) < layout.pool_sizes[rows]
        cannot_heal = is_down | is_short | sites.are_too_few(rows, after)
        return _States(is_unavailable | is_down, is_down, cannot_heal)

    def _row(
        self, bucket: CrushBucket, is_lost: Array, rows: Array, after: Array
    ) -> FailureDomainRow:
        layout, have = self._layout, self._have[rows]
        fails_over = self._sites.fails_over(bucket, is_lost, self.quorum)
        states = self._states(
            rows, np.where(is_lost[have], NONE, have), after, fails_over=fails_over
        )
        quorum, marks_out = (
            self.quorum.after_loss_of(bucket),
            self._marking.marks_out(bucket, is_lost),
        )
        troubled = (
            states.is_unavailable if self.doubt else states.is_unavailable | states.cannot_heal
        )
        row = FailureDomainRow(
            id=bucket.name,
            type=bucket.type_name,
            verdict=quorum,
            osds=int(is_lost.sum()),
            is_required=bucket.type_name in self._required,
            loses_quorum=None if quorum.is_unknown else not quorum.is_ok,
            is_marked_out=marks_out.as_flag(),
            pgs_unavailable=int(states.is_unavailable.sum()),
            pgs_down=int(states.is_down.sum()),
            pgs_degraded=int((is_lost[have].any(axis=1) & ~states.is_unavailable).sum()),
            pgs_cannot_heal=None if self.doubt else int(states.cannot_heal.sum()),
            pools=[layout.pools[index].name for index in np.unique(layout.pool_of[rows[troubled]])],
            fullest_osd=None,
            fullest_percent=None,
            is_too_full=None,
            safe_bytes=None,
        )
        if not self.doubt:
            self._add_fill(row, is_lost, rows, after)
        parts = [quorum, self._of_pgs(row), self._marking.marks_down(is_lost), marks_out]
        worst = _worst(parts)
        row.verdict = Verdict.ok(HEALS) if worst.is_ok else worst
        return row

    def _add_fill(self, row: FailureDomainRow, is_lost: Array, rows: Array, after: Array) -> None:
        layout = self._layout
        data, sizes = self._data.copy(), layout.bytes[rows, None]
        np.subtract.at(data, self._placed[rows], sizes)
        np.add.at(data, after, sizes)
        is_left = (layout.sizes > 0) & (layout.reweights > 0) & ~is_lost
        fills = np.where(is_left, layout.fill_of(data), -1)
        loads = np.where(is_left, data / self._room, 0)
        if is_left.any():
            row.fullest_osd = int(fills.argmax())
            row.fullest_percent = round(100 * float(fills.max()), 2)
        row.is_too_full = bool((loads[data > self._data + 1] > 1).any())
        row.safe_bytes = round(layout.stored / loads.max()) if loads.max() > 0 else None

    def _of_pgs(self, row: FailureDomainRow) -> Verdict:
        if row.pgs_unavailable:
            return Verdict.error(f"{row.pgs_unavailable} PGs block their clients")
        if self.doubt:
            return Verdict.unknown(self.doubt)
        if row.pgs_cannot_heal:
            return Verdict.warning(
                f"{row.pgs_cannot_heal} PGs of {listed(row.pools, 5)} cannot heal"
            )
        if row.is_too_full:
            return Verdict.warning("The recovery stops, because an OSD reaches backfillfull_ratio")
        return Verdict.ok()
