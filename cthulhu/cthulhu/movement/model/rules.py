"""What a CRUSH rule allows an upmap to do.

The monitors are no sufficient judge: under a rule of 2 data centers with 2 hosts each, they keep an
upmap that gives 3 and 1. So new placements follow `targets`, which is stricter than `is_kept`.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any

import numpy as np

from ...cluster.crush import SHADOW, CrushItem, CrushRule
from .arrays import NONE, Array
from .dumps import CrushDump
from .mapper import CHOICES


@dataclass(frozen=True)
class Level:
    """A step that chooses buckets."""

    bucket_of: Array
    """For each OSD, a number for its bucket of that type, from 1; 0: it has none."""
    count: int
    is_shared: bool
    """Later steps choose several OSDs in each of these buckets."""
    is_leaf: bool

    @cached_property
    def listed(self) -> list[int]:
        return list(self.bucket_of.tolist())


class Rule:
    """The rule of pools of one size. `usable` tells of each OSD whether it is in."""

    def __init__(self, crush: CrushDump, rule: CrushRule, size: int, usable: Array) -> None:
        self.levels: list[Level] = []
        self.failure_domains: set[str] = set()
        self.allowed = np.zeros((size, len(usable)), bool)
        """For each position and OSD, whether the rule could put that replica there."""
        position = 0
        for take, steps in _passes(rule):
            counts = [it["num"] if it["num"] > 0 else max(0, it["num"] + size) for it in steps]
            kinds = [step["type"] for step in steps]
            is_below, buckets = _below(crush, take, kinds, len(usable))
            self.allowed[position : position + math.prod(counts)] = is_below & usable
            position += math.prod(counts)
            self.failure_domains.update(kinds)
            self.levels += [
                Level(
                    buckets[step["type"]],
                    counts[index],
                    math.prod(counts[index + 1 :]) > 1,
                    step["op"].startswith("chooseleaf"),
                )
                for index, step in enumerate(steps)
                if crush.type_by_name[step["type"]]
            ]

    def is_kept(self, placed: Sequence[int]) -> bool:
        """Whether the monitors keep an upmap with this result."""
        if not all(osd == NONE or self.allowed[it, osd] for it, osd in enumerate(placed)):
            return False
        for level in self.levels:
            buckets = [it for it in map(level.listed.__getitem__, placed) if it]
            distinct = len(set(buckets))
            if distinct < len(buckets) if level.is_leaf else distinct > level.count:
                return False
        return True

    def targets(self, placed: Array, positions: Array, candidates: Array) -> Array:
        """For each PG and candidate, whether its replica at this position may move there as far
        as the buckets go. A replica that shares its bucket with others stays in it."""
        rows = np.arange(len(placed))
        is_legal = self.allowed[:, candidates][positions]
        for level in self.levels:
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


def _passes(rule: CrushRule) -> list[tuple[int, list[dict[str, Any]]]]:
    """Each `take`, with the choices that follow it."""
    passes: list[tuple[int, list[dict[str, Any]]]] = []
    for step in rule.steps:
        if step["op"] == "take":
            passes.append((step["item"], []))
        elif step["op"] in CHOICES and passes:
            passes[-1][1].append(step)
    return passes


def _below(
    crush: CrushDump, take: int, kinds: Sequence[str], length: int
) -> tuple[Array, dict[str, Array]]:
    """The OSDs with a weight below `take`, and the buckets of these types that hold them.

    A shadow bucket counts as its original, so `ssd` and `hdd` of one host are one failure domain.
    """
    is_below = np.zeros(length, bool)
    buckets = {kind: np.zeros(length, np.int32) for kind in kinds}
    waiting, number = [CrushItem(take, 1)], 0
    while waiting:
        item = waiting.pop()
        if bucket := crush.bucket_by_id.get(item.id):
            waiting += bucket.items
            if bucket.type_name in buckets:
                number += 1
                original = crush.id_by_name[bucket.name.partition(SHADOW)[0]]
                buckets[bucket.type_name][crush.osds_below(original)] = number
        elif item.id >= 0:
            is_below[item.id] = item.weight > 0
    return is_below, buckets
