"""How a CRUSH rule spreads the replicas or shards of a pool over hosts. OSDs that are out or have no
weight do not count; those that are merely down do."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from math import ceil

from ..cluster.crush import CrushRule
from ..cluster.osd_map import OsdMap

OSD, HOST = "osd", "host"


@dataclass(frozen=True)
class Spread:
    domain: str
    """The innermost type of bucket that the rule chooses, or `osd`."""
    needed: int
    available: int
    """Of that type, in the place that has the fewest."""
    within: str
    """The name of that place."""
    per_host: int
    """The most replicas or shards of one PG that can be on one host."""
    heals: bool
    """Whether CRUSH finds a place for all of them after the loss of any host."""


class Hierarchy:
    """Caches what the rules of one map have in common."""

    def __init__(self, osd_map: OsdMap) -> None:
        self._buckets = osd_map.crush.bucket_by_id
        self._usable = {osd.id for osd in osd_map.osds if osd.weight > 0}
        self._counts: dict[int, int] = {}

    def osds(self, item: int) -> int:
        if item >= 0:
            return item in self._usable
        if item not in self._counts:
            items = self._buckets[item].items
            self._counts[item] = sum(self.osds(it.id) for it in items if it.weight > 0)
        return self._counts[item]

    def below(self, item: int, kind: str) -> Iterator[int]:
        """The buckets of this type that have a usable OSD."""
        if item < 0 and self.osds(item):
            if self._buckets[item].type_name == kind:
                yield item
            else:
                for each in self._buckets[item].items:
                    yield from self.below(each.id, kind) if each.weight > 0 else ()

    def spread(self, rule: CrushRule, size: int) -> Spread | None:
        """None for a rule with several `take` steps, or without hosts below it."""
        hosts = [*self.below(rule.takes[0], HOST)] if len(rule.takes) == 1 else []
        steps = [
            (str(it["type"]), min(size, it["num"] if it["num"] > 0 else size + it["num"]))
            for it in rule.steps
            if str(it.get("op")).startswith("choose")
        ]
        if not hosts or not steps:
            return None
        root, largest = rule.takes[0], max(map(self.osds, hosts))
        per_domain = steps.pop()[1] if steps[-1][0] == OSD else 1
        if not steps:
            total = self.osds(root)
            heals = total - largest >= size
            return Spread(OSD, size, total, self._name(root), min(size, largest), heals)
        kind, count = steps[-1]
        needed = min(count, ceil(size / max(per_domain, 1)))
        places = [*self.below(root, steps[-2][0])] if len(steps) > 1 else [root]
        domains = {place: [*self.below(place, kind)] for place in places}
        if not any(domains.values()):
            return None
        tight = [
            place
            for place, found in domains.items()
            if len(found) <= needed and any(len([*self.below(it, HOST)]) == 1 for it in found)
        ]
        place = min(tight or places, key=lambda it: len(domains[it]))
        name, per_host = self._name(place), min(per_domain, largest)
        return Spread(kind, needed, len(domains[place]), name, per_host, not tight)

    def _name(self, bucket: int) -> str:
        name, _, device_class = self._buckets[bucket].name.partition("~")
        return f"{name} (class {device_class})" if device_class else name


def osd_hosts(osd_map: OsdMap) -> int:
    return sum(it.type_name == HOST and it.weight > 0 for it in osd_map.crush.nodes)
