"""The model of hosts with a CRUSH map. It moves buckets as real monitors do."""

from __future__ import annotations

from typing import Any

import msgspec

from cthulhu.cluster.crush import ONE, Crush, CrushBucket, CrushItem, CrushRule, CrushType
from cthulhu.cluster.crush_steps import NAMES
from cthulhu.cluster.osd_map import OsdMap, Tree, TreeNode
from tests.fixtures.orchestrator.model import Model, ModelHost

TYPES = {"osd": 0, "host": 1, "rack": 3, "datacenter": 8, "zone": 9, "root": 11}


class CrushModel(Model):
    def __init__(self, hosts: int = 4, disks: int = 1) -> None:
        super().__init__(hosts, disks)
        self.buckets: dict[str, tuple[str, str | None]] = {"default": ("root", None)}
        """Name to type and parent."""
        self.choose: dict[str, Any] = {"op": "chooseleaf_firstn", "num": 0, "type": "host"}
        self.pools: list[dict[str, Any]] = []

    def add_host(self, name: str, disks: int = 1) -> None:
        self.hosts[name] = ModelHost(name, len(self.hosts) + 1, disks)

    def path(self, name: str) -> list[str]:
        """The buckets above one, nearest first."""
        parent = self.buckets[name][1]
        return [parent, *self.path(parent)] if parent else []

    def move(self, name: str, **location: str) -> None:
        """`ceph osd crush move`: missing buckets are created, up to the first that is there."""
        for kind in sorted(location.keys() & TYPES.keys(), key=TYPES.__getitem__):
            is_there = location[kind] in self.buckets
            self.buckets.setdefault(location[kind], (kind, None))
            self.buckets[name] = (self.buckets[name][0], location[kind])
            if is_there:
                return
            name = location[kind]

    def osd_map(self) -> OsdMap:
        ids = {name: -number for number, name in enumerate(self.buckets, 1)}
        buckets, nodes = [], []
        for name, (kind, _) in self.buckets.items():
            below = [ids[each] for each, (_, parent) in self.buckets.items() if parent == name]
            below += [number for number, osd in self.osds.items() if osd["host"] == name]
            items = [CrushItem(each, ONE) for each in below]
            buckets.append(CrushBucket(ids[name], name, TYPES[kind], kind, items=items))
            nodes.append(TreeNode(ids[name], name, kind, TYPES[kind], below))
        steps = [{"op": "take", "item": -1, "item_name": "default"}, self.choose, {"op": "emit"}]
        crush = Crush(
            types=[CrushType(number, name) for name, number in TYPES.items()],
            buckets=buckets,
            rules=[CrushRule(0, "replicated_rule", steps=steps)],
        )
        pools = msgspec.convert({"epoch": 1, "pools": self.pools}, OsdMap).pools
        return msgspec.structs.replace(
            super().osd_map(), crush=crush, tree=Tree(nodes), pools=pools
        )

    def _create_osd(self, host: ModelHost, given: dict[str, Any]) -> None:
        super()._create_osd(host, given)
        if host.desired.name not in self.buckets:
            self.buckets[host.desired.name] = ("host", None)
            above = {kind: name for kind, name in given["location"].items() if kind != "host"}
            self.move(host.desired.name, **{"root": "default", **above})

    def _by_monitors(self, command: str, given: dict[str, Any]) -> None:
        if command == "osd crush move":
            self.move(given["name"], **dict(word.split("=") for word in given["args"]))
        elif command == "calamari crush edit":
            _, (opcode, number, kind), _ = given["rule"]["steps"]
            names = {number: name for name, number in TYPES.items()}
            self.choose = {"op": NAMES[opcode], "num": number, "type": names[kind]}
        else:
            super()._by_monitors(command, given)
