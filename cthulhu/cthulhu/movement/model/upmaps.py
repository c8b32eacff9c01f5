"""Upmaps: what they do, which ones the monitors keep, and which ones give a wanted placement."""

from __future__ import annotations

from collections.abc import Container, Iterable, Sequence, Set
from typing import NamedTuple

from ..messages import Pairs
from .arrays import CEPH_NONE, NONE, Array
from .rules import Rule


class Upmaps(NamedTuple):
    """Those of one PG."""

    pairs: Pairs
    """Of `pg-upmap-items`."""
    whole: list[int] | None = None
    """Of `pg-upmap`, which replaces CRUSH's result."""
    primary: int | None = None


def applied(raw: Sequence[int], pairs: Iterable[tuple[int, int]], out: Container[int]) -> list[int]:
    """As Ceph does it: in order, and without pairs whose target is out or already has the PG."""
    placed = list(raw)
    for pair in pairs:
        source, target = map(_ours, pair)
        if source in placed and target not in placed and target not in out:
            placed[placed.index(source)] = target
    return placed


def cleaned(raw: list[int], upmaps: Upmaps, rule: Rule, out: Set[int]) -> tuple[list[int], Upmaps]:
    """The placement once the monitors have removed all that they do not keep, and what is left.
    `raw` is CRUSH's result, without padding."""
    pairs, whole, primary = upmaps
    placed, nothing = raw, (raw, Upmaps([]))
    if whole is not None and (whole == raw or len(whole) != rule.size):
        return nothing
    if whole is None or out.isdisjoint(whole):
        placed = applied(raw if whole is None else whole, pairs, out)
    else:
        primary = None  # Ceph then ignores all upmaps of the PG
    checked = list(placed)
    if primary is not None and primary in checked:
        checked[checked.index(primary)], checked[0] = checked[0], primary
    if not rule.is_kept(checked) or not out.isdisjoint(placed):
        return nothing
    useful = [pair for pair in pairs if _ours(pair[0]) in raw and pair[1] not in out]
    if useful == pairs:
        return placed, upmaps
    return cleaned(raw, upmaps._replace(pairs=useful), rule, out) if useful else nothing


def in_order(raw: Sequence[int], wanted: Sequence[int], allowed: Array) -> list[int]:
    """The wanted replicas in the positions of CRUSH's result, because the monitors check each
    position against its `take`, and Ceph reports the primary first. `allowed` is the rule's."""
    placed = list(raw)
    vacant = [index for index, osd in enumerate(raw) if osd != NONE and osd not in wanted]
    arriving = [osd for osd in dict.fromkeys(wanted) if osd != NONE and osd not in raw]
    for osd in sorted(arriving, key=lambda osd: allowed[vacant, osd].sum()):
        if fitting := [index for index in vacant if allowed[index, osd]]:
            placed[fitting[0]] = osd
            vacant.remove(fitting[0])
    return placed


def pairs_between(raw: Sequence[int], wanted: Sequence[int]) -> Pairs:
    """The pairs that come closest to `wanted`, position by position. Each source is of CRUSH's own
    result, since the monitors drop others. No pairs can make shards exchange their OSDs."""
    moves = {a: b for a, b in zip(raw, wanted, strict=True) if a != b and NONE not in (a, b)}
    pairs, taken = [], set(raw)
    while free := [(source, target) for source, target in moves.items() if target not in taken]:
        source, target = free[0]
        pairs.append((source, moves.pop(source)))
        taken ^= {source, target}
    return pairs


def _ours(osd: int) -> int:
    """A pair may name a hole."""
    return NONE if osd == CEPH_NONE else osd
