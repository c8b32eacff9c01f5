"""Balancer: takes shards off the OSD that is full first, for as long as that makes room.

An OSD's load is the ratio of its PGs to its room below the full ratio. The highest load decides
what still fits into the cluster, so only that OSD is worth a move. Each step lowers it, and leaves
every other OSD that it touches below the old value. So every beginning of the steps is a plan too.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

import numpy as np

from .arrays import NONE, Array
from .layout import Layout

FEW, MANY = 24, 512
"""How many of the emptiest OSDs are tried as targets, at first and at most."""
PARTNERS = 6
"""How many OSDs are tried for an exchange before a better one than the best so far is unlikely."""
LEAST_GAIN = 2e-5
"""Of the load. Without it, tiny shards would take thousands of upmaps for nothing."""


class Move(NamedTuple):
    row: int
    position: int
    target: int


class Step(NamedTuple):
    moves: list[Move]
    moved: float
    """Bytes to backfill for all steps up to this one. A shard that moves twice counts once."""
    load: float
    """The highest, after this step."""


class _Options(NamedTuple):
    """The shards of one OSD, and for each the load of each candidate if it went there."""

    rows: Array
    positions: Array
    sizes: Array
    costs: Array
    """0 for a shard that has been moved already."""
    candidates: Array
    loads: Array
    """Infinite where the move is not allowed."""

    def move(self, shard: int, target: int) -> Move:
        return Move(int(self.rows[shard]), int(self.positions[shard]), int(target))


class Balancer:
    """Starts from `placed`, while the data is at `home`. Only cells that are `movable` move."""

    def __init__(
        self, layout: Layout, placed: Array, home: Array, movable: Array, budget: float = np.inf
    ) -> None:
        self._layout, self._home, self._budget = layout, home, budget
        self.placed = placed.copy()
        self.data = layout.data_of(placed)
        self.room = layout.room(layout.osd_map.full_ratio)
        self._most = np.where(
            layout.is_up & (layout.sizes > 0), layout.room(layout.osd_map.backfillfull_ratio), 0
        )
        self._is_target = (self._most > 0) & np.any(
            [np.zeros_like(layout.is_up), *(it.rule.allowed.any(axis=0) for it in layout.groups)], 0
        )
        self._targets = np.flatnonzero(self._is_target)
        cells = np.flatnonzero(movable & (placed != NONE) & (layout.bytes > 0)[:, None])
        cells = cells[np.argsort(placed.ravel()[cells], kind="stable")]
        ends = np.searchsorted(placed.ravel()[cells], np.arange(1, len(self.room)))
        self._cells = np.split(cells, ends)
        self._moved = 0.0

    @property
    def loads(self) -> Array:
        return np.asarray(self.data / self.room)

    def steps(self) -> Iterator[Step]:
        """Until nothing relieves the fullest OSD."""
        loads = self.loads
        while moves := self.relieve(int(loads.argmax()), loads):
            loads = self.loads
            yield Step(moves, self._moved, float(loads.max()))

    def relieve(self, source: int, loads: Array) -> list[Move]:
        """Makes one step for this OSD, if there is one."""
        if not len(self._cells[source]):
            return []
        limit = loads[source] * (1 - LEAST_GAIN)
        moves = self._single(source, self._options(source, self._emptiest(loads, FEW)), None)
        if not moves:
            options = self._options(source, self._emptiest(loads, MANY, source))
            moves = self._single(source, options, limit) or self._exchange(source, options, limit)
        for move in moves:
            self._make(move)
        return moves

    def _emptiest(self, loads: Array, count: int, beside: int | None = None) -> Array:
        """With `beside`, also the OSDs of its bucket: a pool as wide as the cluster has no other."""
        osds = self._targets
        if len(osds) <= count:
            return osds
        chosen = osds[np.argpartition(loads[osds], count)[:count]]
        if beside is None:
            return chosen
        crush = self._layout.crush
        near = [osd for it in crush.parents.get(beside, ()) for osd in crush.osds_below(it)]
        return np.array(sorted({*chosen.tolist(), *filter(self._is_target.__getitem__, near)}))

    def _options(self, source: int, candidates: Array) -> _Options:
        layout = self._layout
        rows, positions = np.divmod(self._cells[source], layout.width)
        placed, each = self.placed[rows], np.arange(len(rows))
        is_legal = np.zeros((len(rows), len(candidates) + 1), bool)
        groups = layout.group_of[rows]
        for index in set(groups.tolist()):
            own = groups == index
            rule = layout.groups[index].rule
            is_legal[own, :-1] = rule.targets(placed[own], positions[own], candidates)
        # An OSD that has or had another shard of the PG could make a cycle, which no upmap can say
        raw, home = layout.raw[rows], self._home[rows]
        is_home = (home == source).any(axis=1)
        raw[each, positions] = source
        home[each, positions] = source
        home[~layout.is_erasure[rows]] = source
        column = np.full(len(self.room), len(candidates))
        column[candidates] = np.arange(len(candidates))
        is_legal[each[:, None], column[np.hstack([placed, raw, home])]] = False
        sizes = layout.bytes[rows]
        data = self.data[candidates] + sizes[:, None]
        is_legal = is_legal[:, :-1] & (data <= self._most[candidates])
        is_legal[sizes * is_home > self._budget - self._moved] = False
        loads = np.where(is_legal, data / self.room[candidates], np.inf)
        return _Options(rows, positions, sizes, sizes * is_home, candidates, loads)

    def _single(self, source: int, options: _Options, limit: float | None) -> list[Move]:
        """The move after which the fuller of its two OSDs is emptiest. Without a `limit`, only one
        of a sizable shard that leaves the target below the source."""
        if not len(options.candidates):
            return []
        best = options.loads.argmin(axis=1)
        there = options.loads[np.arange(len(best)), best]
        here = (self.data[source] - options.sizes) / self.room[source]
        worst = np.maximum(here, there)
        if limit is None:
            worst[(there > here) | (options.sizes < options.sizes.max() / 8)] = np.inf
        shard = int(worst.argmin())
        if limit is None:  # a slightly smaller shard does as well, and a budget may depend on it
            is_alike = np.isfinite(worst) & (options.sizes > 0.9 * options.sizes[shard])
            shard = int(np.where(is_alike, options.sizes, np.inf).argmin())
        if worst[shard] >= (np.inf if limit is None else limit):
            return []
        return [options.move(shard, options.candidates[best[shard]])]

    def _exchange(self, source: int, options: _Options, limit: float) -> list[Move]:
        """Two moves: a shard goes to an OSD that passes a smaller one on, or back to the source."""
        loads, found, tried = self.loads, list[Move](), 0
        reachable = np.flatnonzero(np.isfinite(options.loads).any(axis=0))
        for column in reachable[np.argsort(loads[options.candidates[reachable]])]:
            partner = int(options.candidates[column])
            tried += 1
            if loads[partner] >= limit or tried > PARTNERS * (1 if found else 8):
                break
            if not len(self._cells[partner]):
                continue
            others = np.append(self._emptiest(loads, FEW, partner), source)
            back = self._options(partner, others)
            given, returned = options.sizes[:, None], back.sizes[None, :]
            between = options.loads[:, column, None] - returned / self.room[partner]
            between[options.rows[:, None] == back.rows] = np.inf
            between[options.costs[:, None] + back.costs > self._budget - self._moved] = np.inf
            here = (self.data[source] - given) / self.room[source]
            onward = back.loads[:, :-1].argmin(axis=1)
            for after, targets in (
                (back.loads[:, -1] - given / self.room[source], np.full(len(onward), -1)),
                (np.maximum(here, back.loads[np.arange(len(onward)), onward]), onward),
            ):
                worst = np.maximum(between, after)
                first, second = divmod(int(worst.argmin()), worst.shape[1])
                if worst[first, second] < limit:
                    limit = worst[first, second]
                    found = [
                        options.move(first, partner),
                        back.move(second, others[targets[second]]),
                    ]
        return found

    def _make(self, move: Move) -> None:
        row, position, target = move
        source, size = self.placed[row, position], self._layout.bytes[row]
        home = self._home[row]
        home = home[position : position + 1] if self._layout.is_erasure[row] else home
        self._moved += float(size) * ((source in home) - (target in home))
        self.placed[row, position] = target
        self.data[source] -= size
        self.data[target] += size
        cell = row * self._layout.width + position
        self._cells[source] = self._cells[source][self._cells[source] != cell]
        self._cells[target] = np.append(self._cells[target], cell)
