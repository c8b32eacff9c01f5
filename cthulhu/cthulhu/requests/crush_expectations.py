"""Expectations on the CRUSH map, which is a part of the OSD map."""

from __future__ import annotations

import hashlib

import msgspec

from ..cluster import crush_steps
from ..cluster.crush_moves import WEIGHT_STEP
from ..cluster.osd_map import OsdMap


class CrushBucketIs(msgspec.Struct, frozen=True, tag="crush_bucket"):
    """The named bucket has this type (`kind`), these parents and exactly these items; None: any.

    An item is `[id, raw weight or -1 for any]`.
    """

    name: str
    kind: str | None = None
    items: list[tuple[int, int]] | None = None
    parents: list[int] | None = None

    def holds(self, osd_map: OsdMap) -> bool:
        crush = osd_map.crush
        bucket = crush.node_by_id.get(crush.id_by_name.get(self.name, 0))
        if bucket is None or self.kind not in (None, bucket.type_name):
            return False
        if self.parents is not None and crush.parents.get(bucket.id, []) != self.parents:
            return False
        if self.items is None:
            return True
        weights = {item.id: item.weight for item in bucket.items}
        return weights.keys() == {item for item, _ in self.items} and all(
            wanted < 0 or abs(weights[item] - wanted) <= WEIGHT_STEP for item, wanted in self.items
        )


class CrushBucketGone(msgspec.Struct, frozen=True, tag="crush_bucket_gone"):
    id: int

    def holds(self, osd_map: OsdMap) -> bool:
        return self.id not in osd_map.crush.bucket_by_id


class OsdInBucket(msgspec.Struct, frozen=True, tag="osd_in_bucket"):
    osd: int
    bucket: int

    def holds(self, osd_map: OsdMap) -> bool:
        return self.bucket in osd_map.crush.parents.get(self.osd, ())


class CrushWeightsAre(msgspec.Struct, frozen=True, tag="crush_weights"):
    """Every OSD below the bucket has this raw weight."""

    bucket: int
    weight: int

    def holds(self, osd_map: OsdMap) -> bool:
        crush = osd_map.crush
        if self.bucket not in crush.node_by_id:
            return False
        waiting = [self.bucket]
        while waiting:
            for item in crush.node_by_id[waiting.pop()].items:
                if item.id < 0:
                    waiting.append(item.id)
                elif abs(item.weight - self.weight) > WEIGHT_STEP:
                    return False
        return True


class CrushRuleIs(msgspec.Struct, frozen=True, tag="crush_rule"):
    """The rule, found by `id` or (one just created) by its name, has these values; None: any."""

    name: str | None = None
    id: int | None = None
    steps: list[list[int]] | None = None
    min_size: int | None = None
    max_size: int | None = None

    def holds(self, osd_map: OsdMap) -> bool:
        if self.id is not None:
            rule = osd_map.rule_by_id.get(self.id)
        else:
            rule = osd_map.rule_by_name.get(self.name or "")
        if rule is None or self.name not in (None, rule.rule_name):
            return False
        for wanted, actual in ((self.min_size, rule.min_size), (self.max_size, rule.max_size)):
            if wanted is not None and actual is not None and wanted != actual:
                return False
        if self.steps is None:
            return True
        return self.steps == [crush_steps.stored(step, osd_map.crush) for step in rule.steps]


class CrushRuleGone(msgspec.Struct, frozen=True, tag="crush_rule_gone"):
    name: str

    def holds(self, osd_map: OsdMap) -> bool:
        return self.name not in osd_map.rule_by_name


class CrushTunablesAre(msgspec.Struct, frozen=True, tag="crush_tunables"):
    values: dict[str, int | str]

    def holds(self, osd_map: OsdMap) -> bool:
        return self.values.items() <= osd_map.crush.tunables.items()


class CrushTextIs(msgspec.Struct, frozen=True, tag="crush_text"):
    """The MD5 of the decompiled map."""

    digest: str

    def holds(self, osd_map: OsdMap) -> bool:
        text = (osd_map.crush_map_text or "").encode()
        return hashlib.md5(text, usedforsecurity=False).hexdigest() == self.digest


class DeviceClassIs(msgspec.Struct, frozen=True, tag="device_class"):
    """Exactly these OSDs have the class."""

    name: str
    osds: list[int]

    def holds(self, osd_map: OsdMap) -> bool:
        return osd_map.crush.osds_by_class.get(self.name, []) == self.osds


CrushExpectation = (
    CrushBucketIs
    | CrushBucketGone
    | OsdInBucket
    | CrushWeightsAre
    | CrushRuleIs
    | CrushRuleGone
    | CrushTunablesAre
    | CrushTextIs
    | DeviceClassIs
)
