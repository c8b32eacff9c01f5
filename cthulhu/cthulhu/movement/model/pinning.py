"""Holds PGs where their data is, after a change has mapped them elsewhere."""

from __future__ import annotations

import zlib
from collections.abc import Iterator

import msgspec
import numpy as np

from ..messages import Pairs, Remembered, Writes
from .arrays import NONE, Array, padded
from .layout import Layout
from .ledger import Ledger


def unsettled(layout: Layout) -> Array:
    """The rows of which it is not known where their data is."""
    return ~layout.has_state("active") | layout.has_state("stale") | layout.differs


def why_unsettled(layout: Layout) -> str:
    if not len(rows := np.flatnonzero(unsettled(layout))):
        return ""
    return f"Waiting for {len(rows)} PGs to be active where the map puts them, such as {layout.pgid(rows[0])}"


def _pinnable(layout: Layout) -> Array:
    """A degraded PG is never held back from its recovery."""
    return ~unsettled(layout) & ~layout.has_state("degraded", "undersized")


def remember(layout: Layout) -> Remembered:
    """Right after a change, a PG may report its new OSDs as acting before they have its data."""
    rows = np.flatnonzero(_pinnable(layout)).tolist()
    home = dict(zip(map(layout.pgid, rows), layout.acting[rows].tolist(), strict=True))
    is_at_home = not layout.new_in(layout.up, layout.acting).any()
    packed = zlib.compress(msgspec.msgpack.encode(home), 1)
    return Remembered(packed, why_unsettled(layout), is_at_home)


def home_now(layout: Layout) -> Array:
    """Rows that cannot be pinned are all NONE."""
    return np.where(_pinnable(layout)[:, None], layout.acting, NONE)


def pins(layout: Layout, up: Array, home: Array) -> Iterator[tuple[int, Pairs | None, list[int]]]:
    """For each PG that `up` would move: the entry that holds back most of it, or None if none
    holds back any, and its placement then."""
    is_known = (home != NONE).any(axis=1)
    for row in np.flatnonzero(is_known & layout.new_in(up, home).any(axis=1)).tolist():
        now, wanted = up[row].tolist(), home[row].tolist()
        if layout.group_of[row] >= 0:
            can_stay = layout.groups[layout.group_of[row]].rule.allowed.any(axis=0) & layout.is_up
            arriving = iter([osd for osd in now if osd not in wanted])
            for position, osd in enumerate(wanted):
                if osd != NONE and not can_stay[osd]:
                    wanted[position] = (
                        now[position] if layout.is_erasure[row] else next(arriving, NONE)
                    )
        found = layout.towards(row, wanted)
        yield (row, *found) if found else (row, None, now)


def pin(layout: Layout, ledger: Ledger, remembered: bytes) -> Writes:
    """Has no entries once all that can be pinned is."""
    known = layout.by_pgid(msgspec.msgpack.decode(zlib.decompress(remembered)))
    home, after = np.full_like(layout.acting, NONE), layout.up.copy()
    home[list(known)] = padded(list(known.values()), layout.width)
    for row, pairs, placed in pins(layout, layout.up, home):
        if pairs is not None and pairs != ledger.live(row) and not ledger.is_refused(row):
            ledger.write(row, pairs, as_pin=True)
            after[row] = placed
    unpinned = np.flatnonzero(layout.new_in(after, home).any(axis=1) & (home != NONE).any(axis=1))
    ledger.planned_for = ""
    return Writes(
        ledger=ledger.encoded(), entries=ledger.entries(), unpinned=layout.pgids(unpinned)
    )
