"""CRUSH for many PGs at once.

osdmaptool can only map all PGs of one map. The loss of each of 1,000 hosts needs a few PGs of 1,000
maps, which is one call here: each input may have a failure domain of its own that counts as out.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, NamedTuple

import numpy as np

from ...cluster.crush import ONE, CrushRule
from ...cluster.osd_map import Pool
from .arrays import CEPH_NONE, NONE, Array
from .dumps import CrushDump
from .straw2 import hash2, winners

CHUNK = 24_000
"""Draws in one call of the hash, whose arrays then fit into the processor's cache."""
OPEN = CEPH_NONE - 1
"""Not chosen yet; also what an empty bucket gives, after which CRUSH tries again."""
CHOICES = ("choose_firstn", "chooseleaf_firstn", "choose_indep", "chooseleaf_indep")
SETTINGS = ("set_choose_tries", "set_chooseleaf_tries")


class Lanes(NamedTuple):
    """CRUSH's inputs, each with the failure domain that is out for it."""

    x: Array
    lost: Array

    def at(self, chosen: Array) -> Lanes:
        return Lanes(self.x[chosen], self.lost[chosen])


@dataclass(frozen=True)
class _Choice:
    count: int
    kind: int
    tries: int
    leaf_tries: int
    """0: the step does not go on to an OSD."""


def why_unsupported(crush: CrushDump, rule: CrushRule | None) -> str | None:
    if rule is None:
        return "its CRUSH rule does not exist"
    for step in rule.steps:
        if step.get("op") not in ("take", "emit", *CHOICES, *SETTINGS):
            return f"its CRUSH rule has the step {step.get('op') or step.get('opcode')}"
    if crush.tunables.get("choose_local_tries") or crush.tunables.get(
        "choose_local_fallback_tries"
    ):
        return "the CRUSH tunables are older than the profile bobtail"
    waiting = list(rule.takes)
    while waiting:
        if bucket := crush.bucket_by_id.get(waiting.pop()):
            if bucket.alg != "straw2" and bucket.items:
                return f"the CRUSH bucket {bucket.name} has the algorithm {bucket.alg}, not straw2"
            waiting += [item.id for item in bucket.items if item.id < 0]
    return None


def inputs_of(pool: Pool) -> Array:
    """CRUSH's input for each PG."""
    numbers, mask = np.arange(pool.pg_num), (1 << (pool.pgp_num - 1).bit_length()) - 1
    seeds = np.where(numbers & mask < pool.pgp_num, numbers & mask, numbers & mask >> 1)
    if "hashpspool" in pool.flags:
        return hash2(seeds, pool.id)
    return (seeds + pool.id).astype(np.uint32)


class Mapper:
    """A CRUSH map with one of its weight sets. `reweights` and `domains` are by OSD."""

    def __init__(self, crush: CrushDump, weight_set: str | None, reweights: Array) -> None:
        self._reweights, self._type_ids = reweights, crush.type_by_name
        self._domains = np.zeros_like(reweights)
        self._tunables = {name: it for name, it in crush.tunables.items() if isinstance(it, int)}
        arguments = {it.bucket_id: it for it in crush.choose_args.get(weight_set or "", ())}
        # Ids can be sparse, so the tables have the buckets in the order of their ids
        buckets = sorted(crush.buckets, key=lambda bucket: bucket.id)
        self._bucket_ids = np.array([bucket.id for bucket in buckets])
        self._kinds = np.array([bucket.type_id for bucket in buckets])
        self._sizes = np.array([len(bucket.items) for bucket in buckets])
        positions = max([1, *(len(it.weight_set) for it in arguments.values())])
        shape = len(buckets), max(1, *self._sizes)
        self._items, self._ids = np.full(shape, OPEN, np.int32), np.zeros(shape, np.int32)
        self._weights = np.zeros((positions, *shape))
        for row, bucket in enumerate(buckets):
            own, cells = arguments.get(bucket.id), np.s_[: len(bucket.items)]
            self._items[row, cells] = [item.id for item in bucket.items]
            self._ids[row, cells] = own.ids if own and own.ids else self._items[row, cells]
            self._weights[:, row, cells] = [item.weight for item in bucket.items]
            for position, weights in enumerate(own.weight_set if own else ()):
                self._weights[position:, row, cells] = np.rint(np.array(weights) * ONE)

    def place(
        self, rule: CrushRule, size: int, x: Array, lost: tuple[Array, Array] | None = None
    ) -> Array:
        """`lost`: the failure domain of each OSD, and the one that is out for each input."""
        self._domains = lost[0] if lost else np.zeros_like(self._reweights)
        lanes = Lanes(x, lost[1] if lost else np.ones(len(x), int))
        settings: dict[str, int] = {}
        result, filled = np.full((len(x), size), CEPH_NONE, np.int32), np.zeros(len(x), int)
        held, counts = result.copy(), filled.copy()
        for step in rule.steps:
            if step["op"] == "take":
                held, counts = np.full((len(x), 1), step["item"], np.int32), np.ones(len(x), int)
            elif step["op"] == "emit":
                _append(result, filled, np.arange(len(x)), held, counts)
                counts = np.zeros_like(counts)
            elif step["op"] in SETTINGS:
                settings |= {step["op"]: step["num"]} if step["num"] > 0 else {}
            else:
                held, counts = self._step(step, settings, size, lanes, held)
        return np.where((result >= 0) & (result < len(self._reweights) - 1), result, NONE)

    def _step(
        self, step: Mapping[str, Any], given: dict[str, int], size: int, lanes: Lanes, held: Array
    ) -> tuple[Array, Array]:
        is_firstn = step["op"].endswith("firstn")
        tries = given.get("set_choose_tries", self._tunables.get("choose_total_tries", 50) + 1)
        once = not is_firstn or self._tunables.get("chooseleaf_descend_once", 1)
        leaf_tries = given.get("set_chooseleaf_tries", 1 if once else tries)
        choice = _Choice(
            count=step["num"] if step["num"] > 0 else max(0, step["num"] + size),
            kind=self._type_ids[step["type"]],
            tries=tries,
            leaf_tries=leaf_tries if step["op"].startswith("chooseleaf") else 0,
        )
        result, filled = np.full((len(held), size), CEPH_NONE, np.int32), np.zeros(len(held), int)
        for column in held.T:
            rows = np.flatnonzero((column < 0) & (filled < size))
            room = np.minimum(choice.count, size - filled[rows])
            if len(rows) and choice.count:
                choose = self._firstn if is_firstn else self._indep
                found = choose(choice, lanes.at(rows), column[rows], room)
                counts = (found != CEPH_NONE).sum(axis=1) if is_firstn else room
                _append(result, filled, rows, found, counts)
        return result, filled

    def _firstn(self, choice: _Choice, lanes: Lanes, start: Array, room: Array) -> Array:
        """Replicas one after the other; one that finds no place leaves no hole."""
        items = np.full((len(start), choice.count), CEPH_NONE, np.int32)
        leaves, filled = items.copy(), np.zeros(len(start), int)
        for replica in range(choice.count):
            rows = np.flatnonzero(filled < room)
            for failures in range(choice.tries):
                if not len(rows):
                    break
                r = np.full(len(rows), replica + failures)
                item = self._descend(lanes.x[rows], start[rows], r, filled[rows], choice.kind)
                leaf = np.where((items[rows] == item[:, None]).any(axis=1), OPEN, item)
                leaf[item == CEPH_NONE] = CEPH_NONE
                if choice.leaf_tries and choice.kind:
                    below = leaf < 0
                    own = rows[below]
                    leaf[below] = self._first_leaf(
                        choice, lanes.at(own), leaf[below], replica + failures, leaves[own]
                    )
                elif choice.kind == 0:
                    leaf[self._is_out(lanes.at(rows), leaf)] = OPEN
                good = leaf < OPEN
                cells = rows[good], filled[rows[good]]
                items[cells], leaves[cells] = item[good], leaf[good]
                filled[rows[good]] += 1
                rows = rows[leaf == OPEN]
        return leaves

    def _first_leaf(self, choice: _Choice, lanes: Lanes, start: Array, r: int, had: Array) -> Array:
        position = (had != CEPH_NONE).sum(axis=1)
        vary = self._tunables.get("chooseleaf_vary_r", 1)
        first = np.full(len(start), r >> vary - 1 if vary else 0)
        if not self._tunables.get("chooseleaf_stable", 1):
            first += position
        return self._leaf(choice, lanes, start, first, 1, position, had)

    def _indep(self, choice: _Choice, lanes: Lanes, start: Array, room: Array) -> Array:
        """Shards in rounds; each keeps its position, and one that finds no place leaves a hole."""
        wanted = np.arange(choice.count) < room[:, None]
        items = np.where(wanted, OPEN, CEPH_NONE).astype(np.int32)
        leaves = np.full_like(items, CEPH_NONE)
        for failures in range(choice.tries):
            shards, rows = np.nonzero(items.T == OPEN)
            if not len(rows):
                break
            r = shards + choice.count * failures
            item = self._descend(lanes.x[rows], start[rows], r, np.zeros_like(r), choice.kind)
            hopeless = item == CEPH_NONE
            items[rows[hopeless], shards[hopeless]] = CEPH_NONE
            leaf = np.where((items[rows] == item[:, None]).any(axis=1), OPEN, item)
            if choice.leaf_tries and choice.kind:
                below = np.flatnonzero(leaf < 0)
                own = lanes.at(rows[below])
                first = shards[below] + r[below]
                leaf[below] = self._leaf(
                    choice, own, leaf[below], first, choice.count, shards[below], None
                )
            elif choice.kind == 0:
                leaf[self._is_out(lanes.at(rows), leaf)] = OPEN
            # Of the shards of a PG that drew the same item in this round, the first keeps it
            good = np.flatnonzero(leaf < OPEN)
            good = good[np.unique(rows[good] * 2**32 + item[good], return_index=True)[1]]
            cells = rows[good], shards[good]
            items[cells], leaves[cells] = item[good], leaf[good]
        return leaves

    def _leaf(
        self,
        choice: _Choice,
        lanes: Lanes,
        start: Array,
        r: Array,
        stride: int,
        position: Array,
        taken: Array | None,
    ) -> Array:
        """An OSD that is in below each bucket, or OPEN."""
        found, rows = np.full(len(start), OPEN, np.int32), np.arange(len(start))
        for failures in range(choice.leaf_tries):
            if not len(rows):
                break
            attempt = r[rows] + stride * failures
            osd = self._descend(lanes.x[rows], start[rows], attempt, position[rows], 0)
            bad = (osd >= OPEN) | self._is_out(lanes.at(rows), osd)
            if taken is not None:
                bad |= (taken[rows] == osd[:, None]).any(axis=1)
            found[rows[~bad]] = osd[~bad]
            rows = rows[bad]
        return found

    def _descend(self, x: Array, start: Array, r: Array, position: Array, kind: int) -> Array:
        """The item of this type below each bucket. CEPH_NONE if an OSD comes first."""
        items, rows = start.copy(), np.arange(len(start))
        position = np.minimum(position, len(self._weights) - 1)
        while len(rows):
            drawn = self._draw(x[rows], self._row(items[rows]), r[rows], position[rows])
            is_bucket = drawn < 0
            items[rows] = np.where(is_bucket | (drawn == OPEN) | (kind == 0), drawn, CEPH_NONE)
            rows = rows[is_bucket][self._kinds[self._row(drawn[is_bucket])] != kind]
        return items

    def _draw(self, x: Array, buckets: Array, r: Array, position: Array) -> Array:
        drawn = np.empty(len(x), np.int32)
        step = max(1, CHUNK // max(1, self._sizes[buckets].max()))
        for first in range(0, len(x), step):
            part = slice(first, first + step)
            own = buckets[part]
            width = max(1, self._sizes[own].max())
            weights = self._weights[position[part], own, :width]
            columns = winners(x[part], r[part], self._ids[own, :width], weights)
            drawn[part] = self._items[own, columns]
        return drawn

    def _row(self, bucket_ids: Array) -> Array:
        return np.searchsorted(self._bucket_ids, bucket_ids)

    def _is_out(self, lanes: Lanes, osds: Array) -> Array:
        """False for what is no OSD."""
        index = np.minimum(osds, len(self._reweights) - 1)
        weight = np.where(self._domains[index] == lanes.lost, 0, self._reweights[index])
        is_out = weight == 0
        if len(partly := np.flatnonzero((weight > 0) & (weight < ONE))):
            is_out[partly] = hash2(lanes.x[partly], osds[partly]) & 0xFFFF >= weight[partly]
        return np.asarray(is_out & (osds < OPEN))


def _append(result: Array, filled: Array, rows: Array, found: Array, counts: Array) -> None:
    """Add the first `counts` of `found` to these rows, as far as there is room."""
    for column, values in enumerate(found.T):
        fits = (column < counts) & (filled[rows] < result.shape[1])
        result[rows[fits], filled[rows[fits]]] = values[fits]
        filled[rows[fits]] += 1
