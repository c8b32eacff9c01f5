"""The pairs of `pg-upmap-items`: what they do, and which ones give a wanted placement."""

from __future__ import annotations

from collections.abc import Container, Iterable, Sequence

from ..messages import Pairs
from .arrays import NONE


def applied(raw: Sequence[int], pairs: Iterable[tuple[int, int]], out: Container[int]) -> list[int]:
    """As Ceph does it: in order, and without pairs whose target is out or already has the PG."""
    placed = list(raw)
    for source, target in pairs:
        if source in placed and target not in placed and target not in out:
            placed[placed.index(source)] = target
    return placed


def pairs_between(raw: Sequence[int], wanted: Sequence[int], is_erasure: bool) -> Pairs:
    """The pairs that come closest to `wanted`. Each source is of CRUSH's own result, since the
    monitors drop others. No pairs can make shards of one PG exchange their OSDs, or fill a hole."""
    if not is_erasure:
        leaving = [osd for osd in raw if osd not in wanted and osd != NONE]
        arriving = [osd for osd in wanted if osd not in raw and osd != NONE]
        return list(zip(leaving, arriving, strict=False))
    moves = {a: b for a, b in zip(raw, wanted, strict=True) if a != b and NONE not in (a, b)}
    pairs, taken = [], set(raw)
    while free := [(source, target) for source, target in moves.items() if target not in taken]:
        source, target = free[0]
        pairs.append((source, moves.pop(source)))
        taken ^= {source, target}
    return pairs
