"""Where the PGs end after a change: where CRUSH puts them, unless an OSD would get too full."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property

import numpy as np

from ...errors import listed
from ..messages import Pairs
from .arrays import NONE, Array
from .balancer import Balancer
from .layout import Layout

MARGIN = 0.01
"""Of an OSD's size, kept free below a ratio for what clients write meanwhile."""


@dataclass(frozen=True)
class Destination:
    """`final` has all changes. `kept` are the upmaps that are no pins."""

    final: Layout
    kept: Mapping[int, Pairs]

    @cached_property
    def placed(self) -> Array:
        """Shards that move anyway avoid the OSDs that would pass nearfull, by staying or going
        elsewhere."""
        final = self.final
        wanted = final.with_upmaps(self.kept)
        movable = final.new_in(wanted, final.acting) & (final.group_of >= 0)[:, None]
        movable[list(final.whole_upmaps)] = False
        balancer = Balancer(final, wanted, final.acting, movable)
        ceilings = final.room(final.osd_map.nearfull_ratio - MARGIN)
        is_open = np.ones(len(ceilings), bool)
        for _ in range(2 * int(movable.sum())):
            loads = balancer.loads
            over = loads * (is_open & (balancer.data > ceilings))
            if not over.any():
                break
            is_open[over.argmax()] = bool(balancer.relieve(int(over.argmax()), loads))
        return balancer.placed

    def entries(self) -> dict[int, Pairs]:
        """The upmaps of the final map."""
        final, rows = self.final, np.flatnonzero((self.placed != self.final.raw).any(axis=1))
        found = {row: final.towards(row, self.placed[row].tolist()) for row in rows.tolist()}
        return {row: it[0] for row, it in found.items() if it}

    def why_impossible(self, before: Array) -> str:
        """`before` is where the PGs are mapped without the changes that are still to be made."""
        final = self.final
        fewer = np.flatnonzero((self.placed != NONE).sum(axis=1) < (before != NONE).sum(axis=1))
        if len(fewer):
            pools = [final.pools[index].name for index in np.unique(final.pool_of[fewer])]
            return (
                f"{len(fewer)} PGs of {listed(pools, 5)} would lose a replica or shard, because "
                "CRUSH finds no place for it"
            )
        ratio = final.osd_map.backfillfull_ratio
        receivers = np.unique(self.placed[final.new_in(self.placed, final.acting)])
        fills = final.fill_of(final.data_of(self.placed))
        if full := [
            f"osd.{osd} ({fills[osd]:.0%})" for osd in receivers if fills[osd] > ratio - MARGIN
        ]:
            return (
                f"{listed(full, 5)} would reach backfillfull_ratio ({ratio:.0%}). Add disks first"
            )
        return ""


def on_the_way(layout: Layout, placed: Array) -> tuple[dict[int, Pairs], Array]:
    """The entries that bring the PGs closest to `placed` under the present map, and their result."""
    entries, result = {}, layout.up.copy()
    is_open = (placed != layout.up).any(axis=1) & (layout.group_of >= 0)
    for row in np.flatnonzero(is_open).tolist():
        if found := layout.towards(row, placed[row].tolist()):
            entries[row], result[row] = found
    return entries, result
