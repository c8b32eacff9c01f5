"""How many replicas a CRUSH rule can place now, and why not more."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from ...cluster.crush import CrushRule
from ...cluster.osd_map import OsdMap

OSD = "osd"


@dataclass(frozen=True)
class FailureDomains:
    """`count` failure domains of type `kind` are usable; the `empty` ones have no usable OSD."""

    rule: str
    kind: str
    count: int
    empty: tuple[str, ...]

    def too_few(self, size: int) -> str:
        """Why a pool of that size has undersized placement groups."""
        reason = (
            f"the rule {self.rule} puts each replica on a different {self.kind}, and finds"
            f" {self.count} for {size} replicas"
        )
        if not self.empty:
            return reason
        return f"{reason}: there is no OSD that is up and in on {', '.join(self.empty)}"


def failure_domains(osd_map: OsdMap, rule: CrushRule | None) -> FailureDomains | None:
    """None for a rule with several take or choose steps."""
    chooses = (
        [step for step in rule.steps if str(step.get("op")).startswith("choose")] if rule else []
    )
    if rule is None or len(rule.takes) != 1 or len(chooses) != 1:
        return None
    kind = str(chooses[0].get("type"))
    usable = {osd.id for osd in osd_map.osds if osd.up and osd.weight > 0}
    buckets = osd_map.crush.bucket_by_id

    def below(identifier: int) -> Iterator[int]:
        """The item and its descendants with a weight above 0."""
        yield identifier
        for item in buckets[identifier].items if identifier in buckets else ():
            if item.weight > 0:
                yield from below(item.id)

    inside = list(below(rule.takes[0]))
    if kind == OSD:
        without = tuple(f"osd.{one}" for one in inside if one >= 0 and one not in usable)
        return FailureDomains(rule.rule_name, kind, len(usable.intersection(inside)), without)
    domains = [one for one in inside if one in buckets and buckets[one].type_name == kind]
    empty = [one for one in domains if usable.isdisjoint(below(one))]
    names = tuple(buckets[one].name.partition("~")[0] for one in empty)
    return FailureDomains(rule.rule_name, kind, len(domains) - len(empty), names)
