"""How many replicas a PG keeps in the worst placement that its CRUSH rule allows."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence, Set
from dataclasses import dataclass
from typing import Any, NamedTuple

from ..cluster.osd_map import OsdMap

Steps = Sequence[Mapping[str, Any]]


@dataclass(frozen=True)
class PoolLayout:
    name: str
    size: int
    min_size: int
    steps: Steps
    """Of its CRUSH rule."""


class _Replicas(NamedTuple):
    fewest_placed: int
    most_lost: int


def layouts_of(osd_map: OsdMap) -> dict[str, PoolLayout]:
    """Return the layout of each pool, by its name."""
    found = {}
    for pool in osd_map.pools:
        rule = osd_map.rule_by_id.get(pool.rule_id)
        steps = rule.steps if rule else []
        found[pool.name] = PoolLayout(pool.name, pool.size, pool.min_size, steps)
    return found


class WorstCase:
    """`absent` are the OSDs that may go down, and `emptied` those that are about to lose their PGs."""

    def __init__(self, osd_map: OsdMap, absent: Set[int], emptied: Set[int] = frozenset()) -> None:
        self._buckets = osd_map.crush.bucket_by_id
        self._is_stretched = bool(osd_map.stretch_mode.get("stretch_mode_enabled"))
        self._absent = absent
        weighted = {
            item.id for bucket in osd_map.crush.nodes for item in bucket.items if item.weight
        }
        chosen = [osd for osd in osd_map.osds if osd.in_ and osd.id in weighted]
        self._serving = {osd.id for osd in chosen if osd.up} - emptied - absent
        # An absent OSD that is out may come in by itself when it boots
        self._lost = ({osd.id for osd in chosen if not osd.up} - emptied) | absent
        self._known: dict[str, _Replicas | None] = {}

    def could_stop(self, pool: PoolLayout) -> bool:
        """Return whether the absent OSDs could leave a PG of this pool below `min_size`."""
        key = f"{pool.size} {pool.steps}"
        if key not in self._known:
            self._known[key] = self._of_rule(pool.steps, pool.size)
        replicas = self._known[key]
        if replicas is None:
            return False
        if self._is_stretched and replicas.most_lost > 1:  # both may be those of one site
            return True
        return min(pool.size, replicas.fewest_placed) - replicas.most_lost < pool.min_size

    def _of_rule(self, steps: Steps, size: int) -> _Replicas | None:
        """Count the replicas of a rule; None if it cannot choose an absent OSD."""
        takes: list[tuple[int, list[Mapping[str, Any]]]] = []
        for step in steps:
            operation = step.get("op", "")  # Ceph dumps some settings only with their opcode
            if operation == "take":
                takes.append((step["item"], []))
            elif takes and operation.startswith("choose"):
                takes[-1][1].append(step)
        if takes and all(self._absent.isdisjoint(self._below(root, "osd")) for root, _ in takes):
            return None
        parts = [self._choose(root, chooses, size) for root, chooses in takes]
        return _Replicas(
            sum(part.fewest_placed for part in parts), sum(part.most_lost for part in parts)
        )

    def _choose(self, item: int, steps: Steps, size: int) -> _Replicas:
        if not steps:
            osds = set(self._below(item, "osd"))
            if osds & self._lost:
                return _Replicas(1, 1)
            return _Replicas(1 if osds & self._serving else 0, 0)
        step, *later = steps
        count = step["num"] if step["num"] > 0 else size + step["num"]
        choices = [self._choose(child, later, size) for child in {*self._below(item, step["type"])}]
        placed = sorted(choice.fewest_placed for choice in choices if choice.fewest_placed)
        lost = sorted((choice.most_lost for choice in choices), reverse=True)
        return _Replicas(sum(placed[:count]), sum(lost[:count]))

    def _below(self, item: int, type_name: str) -> Iterator[int]:
        """Yield the OSDs or the buckets of a type within an item."""
        bucket = self._buckets.get(item)
        if (bucket.type_name if bucket else "osd") == type_name:
            yield item
        elif bucket:
            for child in bucket.items:
                yield from self._below(child.id, type_name)
