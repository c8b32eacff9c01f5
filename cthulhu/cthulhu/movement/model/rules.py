"""What a CRUSH rule allows an upmap to do.

`is_kept` is the monitors' judgement, which is both too lax and too strict. Under a rule of 2 data
centers with 2 hosts each, they keep an upmap that gives 3 and 1. If each of two `take`s chooses 2
hosts, they count 4 and keep none. New placements follow `targets`, which obeys them and the rule.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property

import numpy as np

from ...cluster.crush import SHADOW, CrushBucket, CrushRule
from .arrays import Array
from .dumps import CrushDump
from .steps import Step, Take, takes_of


@dataclass(frozen=True)
class Level:
    """A step that chooses buckets."""

    bucket_of: Array
    """For each OSD, a number for its bucket of that type, from 1; 0: it has none."""
    count: int
    is_shared: bool
    """Several OSDs of a PG may be in each of these buckets."""

    @cached_property
    def listed(self) -> list[int]:
        return list(self.bucket_of.tolist())


class Rule:
    """The rule of pools of one size. `usable` tells of each OSD whether it is in."""

    def __init__(self, crush: CrushDump, rule: CrushRule, size: int, usable: Array) -> None:
        self._crush, self._length, self.size = crush, len(usable), size
        takes = takes_of(rule)
        self.failure_domains = {step.kind for take in takes for step in take.choices}
        self.allowed = np.zeros((size, len(usable)), bool)
        """For each position and OSD, whether the rule could put that replica there."""
        self.is_cut = False
        """A later `take` can choose more OSDs than are left to emit."""
        self.is_ambiguous = False
        """An OSD is in several buckets of a type that it chooses, so no move is known to be right."""
        self._levels: list[Level] = []
        self._read_takes(takes, usable)
        self._checks = [
            Level(self._parents(rule, step.kind), step.count_for(size), "leaf" not in step.op)
            for take in takes
            for step in _checked(take)
            if crush.type_by_name[step.kind]
        ]
        """The monitors check each step against all OSDs of the PG."""
        if len(takes) > 1:
            self._levels += self._checks
        permitted = self._permitted(takes, usable)
        self.allowed &= permitted
        self._permits: list[list[bool]] = permitted.tolist()

    def _read_takes(self, takes: Sequence[Take], usable: Array) -> None:
        position = 0
        for take in takes:
            counts = [max(0, step.count_for(self.size)) for step in take.choices]
            end = position + math.prod(counts)
            self.allowed[position:end] = self._with_weight(take.item) & usable
            # Even after takes for all positions, because `firstn` may find fewer OSDs than it wants
            self.is_cut |= position > 0 and end > self.size
            position = end
            self._levels += [
                Level(
                    self._domains(take.item, step.kind), count, math.prod(counts[index + 1 :]) > 1
                )
                for index, (step, count) in enumerate(zip(take.choices, counts, strict=True))
                if self._crush.type_by_name[step.kind]
            ]

    def _permitted(self, takes: Sequence[Take], usable: Array) -> Array:
        """For each position and OSD, whether the monitors accept it there."""
        weighted = np.any([np.zeros_like(usable), *(self._with_weight(t.item) for t in takes)], 0)
        if not weighted.any():  # then CRUSH still chooses, and the monitors' 0/0 is no weight of 0
            weighted[[osd for take in takes for osd in self._crush.osds_below(take.item)]] = True
        permitted, position = np.tile(weighted & usable, (self.size, 1)), 0
        for take in takes:
            if take.item < 0:
                first_of_kind = {step.kind: step for step in reversed(_checked(take))}
                count = math.prod(step.count_for(self.size) for step in first_of_kind.values())
                is_below = np.zeros(self._length, bool)
                is_below[self._crush.osds_below(take.item)] = True
                permitted[position : position + max(0, count)] &= is_below
                position += max(0, count)
        return permitted

    def is_kept(self, placed: Sequence[int]) -> bool:
        """Whether the monitors keep an upmap with this result. They keep none with a hole."""
        if not all(permits[osd] for permits, osd in zip(self._permits, placed, strict=False)):
            return False
        for level in self._checks:
            buckets = [bucket for osd in set(placed) if (bucket := level.listed[osd])]
            distinct = len(set(buckets))
            if distinct > level.count if level.is_shared else distinct < len(buckets):
                return False
        return True

    def targets(self, placed: Array, positions: Array, candidates: Array) -> Array:
        """For each PG and candidate, whether its replica at this position may move there as far
        as the buckets go. A replica that shares its bucket with others stays in it."""
        rows = np.arange(len(placed))
        is_legal = self.allowed[:, candidates][positions]
        for level in self._levels:
            buckets, wanted = level.bucket_of[placed], level.bucket_of[candidates]
            own = buckets[rows, positions]
            buckets[rows, positions] = 0
            is_taken = np.zeros((len(placed), level.bucket_of.max() + 1), bool)
            is_taken[rows[:, None], buckets] = True
            if level.is_shared:
                stays = is_taken[rows, own]
                is_taken[stays] = True
                is_taken[rows[stays], own[stays]] = False
            # Below another `take`, this level has no say
            is_taken[:, 0] = own > 0
            is_legal &= ~is_taken[:, wanted]
        return np.asarray(is_legal)

    def _with_weight(self, take: int) -> Array:
        """For each OSD, whether it has a CRUSH weight below this item."""
        found = np.zeros(self._length, bool)
        if take >= 0:
            found[take] = True
        for bucket in self._crush.buckets_below([take]):
            found[[item.id for item in bucket.items if item.id >= 0 and item.weight]] = True
        return found

    def _domains(self, take: int, kind: str) -> Array:
        """A shadow bucket counts as its original, so `ssd` and `hdd` of one host are one domain."""
        crush, found = self._crush, np.zeros(self._length, np.int32)
        buckets = [bucket for bucket in crush.buckets_below([take]) if bucket.type_name == kind]
        for number, bucket in enumerate({bucket.id: bucket for bucket in buckets}.values(), 1):
            self.is_ambiguous |= bool(found[crush.osds_below(bucket.id)].any())
            found[crush.osds_below(crush.id_by_name[bucket.name.partition(SHADOW)[0]])] = number
        return found

    def _parents(self, rule: CrushRule, kind: str) -> Array:
        """For the monitors, each shadow bucket is a domain, and the lowest id of a `take` wins."""
        found = np.zeros(self._length, np.int32)
        buckets = [each for take in sorted(set(rule.takes)) for each in self._of_kind([take], kind)]
        for number, bucket in enumerate(reversed(buckets), 1):
            found[self._crush.osds_below(bucket.id)] = number
        return found

    def _of_kind(self, takes: Sequence[int], kind: str) -> Iterator[CrushBucket]:
        """The monitors do not search below a bucket whose type has a lower id."""
        wanted = self._crush.type_by_name[kind]
        for bucket in filter(None, map(self._crush.bucket_by_id.get, takes)):
            if bucket.type_id == wanted:
                yield bucket
            elif bucket.type_id > wanted:
                yield from self._of_kind([item.id for item in bucket.items], kind)


def _checked(take: Take) -> list[Step]:
    """The monitors do not look at the steps of an MSR rule."""
    return [step for step in take.choices if step.op != "choosemsr"]
