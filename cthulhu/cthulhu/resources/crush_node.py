"""CRUSH buckets, which the original calls nodes."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

from calamari_api.resources.crush_node import CrushItemRow, CrushNodeRow
from cthulhu.cluster.crush import ONE, SHADOW, Crush, CrushBucket
from cthulhu.cluster.crush_moves import (
    bucket_named,
    checked_items,
    placing,
    raw,
    removal_command,
    same,
    staying,
)
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import Conflict, Invalid, NotFound
from cthulhu.requests.crush_expectations import CrushBucketGone, CrushBucketIs, CrushWeightsAre
from cthulhu.requests.expectations import Expectation
from cthulhu.requests.factory import RequestFactory
from cthulhu.requests.plan import Command, Plan
from cthulhu.requests.query_expectations import OptionIs, QueryExpectation
from cthulhu.resource import ClusterResource

COMMANDS = ("move", "rename", "reweight")


class CrushNodeRequestFactory(RequestFactory):
    """Every plan is idempotent. One that moves OSDs also sets their `crush_location`, so that they
    stay put on restart. No map shows that, so the configuration database is queried when the
    outcome is unknown."""

    def create(self, attributes: dict[str, Any]) -> Plan | None:
        osd_map = self.view.osd_map
        crush = osd_map.crush
        name, kind = attributes["name"], attributes["bucket_type"]
        _check_type(crush, kind)
        _check_name(crush, name)
        parent = _parent(crush, attributes.get("parent"))
        above = () if parent is None else (parent.id, *crush.ancestors(parent.id))
        items = checked_items(osd_map, attributes["items"], above)
        commands: list[Command] = [("osd crush add-bucket", {"name": name, "type": kind})]
        location = {kind: name}
        if parent is not None:
            commands[0][1]["args"] = [f"{parent.type_name}={parent.name}"]
            location |= {k: n for k, n in crush.location(parent.id).items() if k != kind}
        moved = []
        for item, weight in items.items():
            command = placing(crush, item, weight, f"{kind}={name}", None)
            if command is not None:
                commands.append(command)
                moved += [item] if item >= 0 else []
        pins = staying(osd_map, moved, location)
        commands += pins
        parents = [] if parent is None else [parent.id]
        expected = CrushBucketIs(name, kind, _expected(items), parents)
        return self._plan("Creating", commands, [expected], pins)

    def update(self, bucket_id: int, attributes: dict[str, Any]) -> Plan | None:
        osd_map = self.view.osd_map
        crush = osd_map.crush
        bucket = crush.node_by_id[bucket_id]
        if attributes.get("id", bucket_id) != bucket_id:
            raise Invalid("The id of a bucket cannot be changed", field="id")
        name = attributes.get("name", bucket.name)
        kind = attributes.get("bucket_type", bucket.type_name)
        # Name and type go first: later commands use the new ones, on a rerun too.
        commands: list[Command] = []
        if name != bucket.name:
            _check_name(crush, name)
            commands.append(("osd crush rename-bucket", {"srcname": bucket.name, "dstname": name}))
        if kind != bucket.type_name:
            edit = {"bucket_type": {"id": bucket_id, "type": _check_type(crush, kind)}}
            commands.append(("calamari crush edit", edit))
        present: dict[int, float | None] = {item.id: None for item in bucket.items}
        items = present
        if "items" in attributes:
            above = (bucket_id, *crush.ancestors(bucket_id))
            items = checked_items(osd_map, attributes["items"], above)
        commands += [removal_command(crush, item, name) for item in present if item not in items]
        for item, weight in items.items():
            command = placing(crush, item, weight, f"{kind}={name}", bucket)
            if command is not None:
                commands.append(command)
        renamed = (name, kind) != (bucket.name, bucket.type_name)
        moved = [item for item in items if item >= 0 and (renamed or item not in present)]
        if not commands:
            return None
        pins = staying(osd_map, moved, _location(crush, bucket, kind, name))
        expected = CrushBucketIs(name, kind, _expected(items))
        return self._plan("Updating", commands + pins, [expected], pins)

    def delete(self, bucket_id: int) -> Plan | None:
        crush = self.view.osd_map.crush
        bucket = crush.node_by_id[bucket_id]
        if bucket.items:
            raise BucketNotEmpty(
                f"The CRUSH bucket {bucket.name} is not empty: it holds {len(bucket.items)} items"
            )
        rules = [
            rule.rule_name
            for rule in crush.rules
            if bucket.name in {_plain_name(crush, item) for item in rule.takes}
        ]
        if rules:
            raise Conflict(f"The CRUSH bucket {bucket.name} is taken by: {', '.join(rules)}")
        command: Command = ("osd crush rm", {"name": bucket.name})
        return self._plan("Removing", [command], [CrushBucketGone(bucket_id)])

    def apply(self, bucket_id: int, command: str, arguments: dict[str, Any]) -> Plan | None:
        bucket = self.view.osd_map.crush.node_by_id[bucket_id]
        if command == "rename":
            return self.update(bucket_id, {"name": arguments["name"]})
        if command == "move":
            return self._move(bucket, arguments["to"])
        return self._reweight(bucket, arguments["weight"])

    def valid_commands(self, bucket_ids: Iterable[int]) -> dict[int, list[str]]:
        return {bucket_id: list(COMMANDS) for bucket_id in bucket_ids}

    def _move(self, bucket: CrushBucket, to: dict[str, str]) -> Plan | None:
        crush = self.view.osd_map.crush
        target = bucket_named(crush, to)
        if target.id == bucket.id or bucket.id in crush.ancestors(target.id):
            raise Invalid(f"{bucket.name} cannot be moved below itself", field="to.name")
        if crush.parents.get(bucket.id) == [target.id]:
            return None
        place = f"{target.type_name}={target.name}"
        command: Command = ("osd crush move", {"name": bucket.name, "args": [place]})
        expected = CrushBucketIs(bucket.name, parents=[target.id])
        return self._plan("Moving", [command], [expected])

    def _reweight(self, bucket: CrushBucket, weight: float) -> Plan | None:
        crush = self.view.osd_map.crush
        weights = list(_osd_weights(crush, bucket))
        if not weights:
            raise Invalid(f"There is no OSD below {bucket.name}", field="weight")
        if all(same(weight, held) for held in weights):
            return None
        command: Command = (
            "osd crush reweight-subtree",
            {"name": bucket.name, "weight": weight},
        )
        expected = CrushWeightsAre(bucket.id, raw(weight))
        return self._plan("Reweighting", [command], [expected])

    def _plan(
        self,
        verb: str,
        commands: list[Command],
        expect: list[Expectation],
        pins: Sequence[Command] = (),
    ) -> Plan:
        asks: list[QueryExpectation] = [
            OptionIs(to["who"], to["name"], to.get("value")) for _, to in pins
        ]
        headline = f"{verb} CRUSH node in {self.view.name}"
        return Plan(kind="osd_map", headline=headline, commands=commands, expect=expect, asks=asks)


class BucketNotEmpty(Conflict):
    code, title = "bucket_not_empty", "Bucket not empty"


def _check_type(crush: Crush, kind: str) -> int:
    type_id = crush.type_by_name.get(kind)
    if type_id is None:
        raise Invalid(f"There is no bucket type {kind}", field="bucket_type")
    if type_id == 0:
        raise Invalid(f"{kind} is the type of devices, not of buckets", field="bucket_type")
    return type_id


def _check_name(crush: Crush, name: str) -> None:
    if name in crush.id_by_name:
        raise Conflict(f"CRUSH node with name {name} already exists", field="name")


def _parent(crush: Crush, identifier: int | None) -> CrushBucket | None:
    if identifier is None:
        return None
    if identifier not in crush.node_by_id:
        raise NotFound.of("crush_node", identifier)
    return crush.node_by_id[identifier]


def _location(crush: Crush, bucket: CrushBucket, kind: str, name: str) -> dict[str, str]:
    """Where the bucket's items will be, once it has this type and name."""
    found = {kind: name}
    for above in crush.ancestors(bucket.id):
        parent = crush.node_by_id[above]
        found.setdefault(parent.type_name, parent.name)
    return found


def _expected(items: dict[int, float | None]) -> list[tuple[int, int]]:
    return [(item, -1 if weight is None else raw(weight)) for item, weight in items.items()]


def _plain_name(crush: Crush, item: int) -> str:
    bucket = crush.bucket_by_id.get(item)
    return bucket.name.partition(SHADOW)[0] if bucket is not None else ""


def _osd_weights(crush: Crush, bucket: CrushBucket) -> Iterable[int]:
    for item in bucket.items:
        if item.id >= 0:
            yield item.weight
        else:
            yield from _osd_weights(crush, crush.node_by_id[item.id])


class CrushNodeResource(ClusterResource):
    name = "crush_node"
    maps = (SyncType.OSD_MAP,)
    factory = CrushNodeRequestFactory
    commands = COMMANDS

    def rows(self, view: ClusterView) -> Sequence[CrushNodeRow]:
        return [_row(bucket) for bucket in view.osd_map.crush.nodes]

    def parse_id(self, text: str) -> int:
        """Ids of buckets are negative."""
        if not text.startswith("-"):
            raise NotFound.of(self.name, text)
        return -int(super().parse_id(text[1:]))


def _row(bucket: CrushBucket) -> CrushNodeRow:
    return CrushNodeRow(
        bucket_type=bucket.type_name,
        hash=bucket.hash,
        name=bucket.name,
        weight=bucket.weight / ONE,
        alg=bucket.alg,
        items=[CrushItemRow(item.id, item.weight / ONE, item.pos) for item in bucket.items],
        id=bucket.id,
    )


RESOURCE = CrushNodeResource()
