"""Copies of an OSD map as it would be after a change, for `shortage` and the checkup to judge.

`shortage` reads the buckets without their shadows, and adds up their weights itself. So neither
the shadow buckets nor the weights of buckets are kept up to date here.
"""

from __future__ import annotations

from collections import ChainMap
from collections.abc import Mapping
from typing import Any

from msgspec.structs import replace

from ..cluster.crush import ONE, CrushBucket, CrushItem, CrushRule
from ..cluster.osd_map import OsdMap, Pool, tree_of


def with_weights(osd_map: OsdMap, weights: Mapping[int, float]) -> OsdMap:
    """Return the map with these override weights, by OSD. 0 marks an OSD out."""
    osds = [
        replace(osd, weight=weights[osd.id], in_=int(weights[osd.id] > 0))
        if osd.id in weights
        else osd
        for osd in osd_map.osds
    ]
    return replace(osd_map, osds=osds)


class EditedMap:
    """Collects changes of a map, and copies only what they touch. It ignores what the map lacks."""

    def __init__(self, osd_map: OsdMap) -> None:
        self._map = osd_map
        self._weights: dict[int, float] = {}
        self._classes: dict[int, str] = {}
        self._buckets: dict[int, CrushBucket] = {}
        self._rules: dict[int, CrushRule] = {}
        self._pools: dict[str, Pool] = {}
        self._parents = ChainMap({}, osd_map.crush.parents)
        self._ids = ChainMap({}, osd_map.crush.id_by_name)

    def __bool__(self) -> bool:
        return any((self._weights, self._classes, self._buckets, self._rules, self._pools))

    def result(self) -> OsdMap:
        edited = with_weights(self._map, self._weights) if self._weights else self._map
        pools = [*(self._map.pool_by_name | self._pools).values()]
        crush = self._map.crush
        if not (self._classes or self._buckets or self._rules):
            return replace(edited, pools=pools)  # the same CRUSH map keeps what it has derived
        devices = [
            replace(device, device_class=self._classes[device.id])
            if device.id in self._classes
            else device
            for device in crush.devices
        ]
        buckets = [*(crush.bucket_by_id | self._buckets).values()]
        rules = [*(crush.rule_by_id | self._rules).values()]
        crush = replace(crush, devices=devices, buckets=buckets, rules=rules)
        return replace(edited, crush=crush, tree=tree_of(crush), pools=pools)

    def id_of(self, name: str) -> int | None:
        """Return the id of the OSD or the bucket with this name."""
        number = name.removeprefix("osd.")
        return self._ids.get(name, int(number) if number.isdecimal() else None)

    def set_weight(self, osd: int, weight: float) -> None:
        """Set the override weight. 0 marks the OSD out."""
        self._weights[osd] = weight

    def set_class(self, osd: int, device_class: str) -> None:
        self._classes[osd] = device_class

    def set_crush_weight(self, item: int, weight: float) -> None:
        """Set the CRUSH weight of an OSD, or of each OSD below a bucket."""
        if bucket := self._bucket(item):
            for child in bucket.items:
                self.set_crush_weight(child.id, weight)
            return
        weighted = CrushItem(item, int(weight * ONE))
        for parent in self._parents_of(item):
            items = [weighted if child.id == item else child for child in parent.items]
            self._buckets[parent.id] = replace(parent, items=items)

    def link(self, item: int, bucket_id: int, weight: int = 0) -> None:
        """Add an item to a bucket. `weight` is 16.16 fixed point."""
        bucket = self._bucket(bucket_id)
        if bucket and bucket_id not in self._parents.get(item, ()):
            self._buckets[bucket_id] = replace(
                bucket, items=[*bucket.items, CrushItem(item, weight)]
            )
            self._parents[item] = [*self._parents.get(item, ()), bucket_id]

    def unlink(self, item: int, bucket_id: int | None = None) -> None:
        """Remove an item from one bucket, or from all."""
        for parent in self._parents_of(item):
            if bucket_id in (None, parent.id):
                items = [child for child in parent.items if child.id != item]
                self._buckets[parent.id] = replace(parent, items=items)
                self._parents[item] = [each for each in self._parents[item] if each != parent.id]

    def move(self, item: int, bucket_id: int) -> None:
        """Move an item with its weight. Like Ceph, it does not move a bucket below itself."""
        if self._holds(item, bucket_id):
            return
        children = (child for parent in self._parents_of(item) for child in parent.items)
        weight = next((child.weight for child in children if child.id == item), 0)
        self.unlink(item)
        self.link(item, bucket_id, weight)

    def add_bucket(self, name: str, type_name: str) -> int:
        """Return the id of the bucket with this name, which may exist already."""
        if name not in self._ids:
            bucket_id = min([0, *self._map.crush.bucket_by_id, *self._buckets]) - 1
            self._buckets[bucket_id] = CrushBucket(bucket_id, name, type_name=type_name)
            self._ids[name] = bucket_id
        return self._ids[name]

    def add_name(self, bucket_id: int, name: str) -> None:
        """Let `id_of` know a bucket's new name. The result keeps the old one, as its shadows do."""
        self._ids[name] = bucket_id

    def set_type(self, bucket_id: int, type_name: str) -> None:
        if bucket := self._bucket(bucket_id):
            self._buckets[bucket_id] = replace(bucket, type_name=type_name)

    def set_steps(self, rule_id: int, steps: list[dict[str, Any]]) -> None:
        """Replace the steps of a rule. They have the form of `osd crush dump`."""
        if rule := self._map.rule_by_id.get(rule_id):
            self._rules[rule_id] = replace(rule, steps=steps)

    def add_rule(self, name: str, steps: list[dict[str, Any]]) -> int:
        """Return the id of the new rule."""
        rule_id = max([-1, *self._map.rule_by_id, *self._rules]) + 1
        self._rules[rule_id] = CrushRule(rule_id, name, steps=steps)
        return rule_id

    def add_pool(self, pool: Pool) -> None:
        """Add a pool, which gets an id that no other has."""
        if self.pool(pool.name) is None:
            ids = [0, *self._map.pool_by_id, *(each.id for each in self._pools.values())]
            self._pools[pool.name] = replace(pool, id=max(ids) + 1)

    def pool(self, name: str) -> Pool | None:
        """Return the pool that had this name before any change, as it is now."""
        return self._pools.get(name) or self._map.pool_by_name.get(name)

    def change_pool(self, name: str, /, **fields: Any) -> None:
        if pool := self.pool(name):
            self._pools[name] = replace(pool, **fields)

    def _bucket(self, bucket_id: int) -> CrushBucket | None:
        return self._buckets.get(bucket_id) or self._map.crush.node_by_id.get(bucket_id)

    def _parents_of(self, item: int) -> list[CrushBucket]:
        return [*filter(None, map(self._bucket, self._parents.get(item, ())))]

    def _holds(self, item: int, below: int) -> bool:
        parents = self._parents.get(below, ())
        return item == below or any(self._holds(item, parent) for parent in parents)
