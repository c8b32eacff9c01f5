"""Plans for creating, changing, moving and deleting CRUSH buckets."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from calamari_api.inputs import UNSET
from calamari_api.resources import crush_node as api

from ..cluster import crush_moves as moves
from ..cluster.crush import SHADOW, Crush, CrushBucket
from ..errors import Conflict, Invalid, NotFound
from ..requests.crush_expectations import CrushBucketGone, CrushBucketIs, CrushWeightsAre
from ..requests.expectations import Expectation
from ..requests.factory import RequestFactory
from ..requests.plan import Command, Plan
from ..requests.query_expectations import OptionIs, QueryExpectation


class CrushNodeRequestFactory(RequestFactory):
    """Every plan is idempotent. One that moves OSDs also sets their `crush_location`, so that they
    stay there when they restart. No map shows that option, so the configuration database is
    queried when the outcome is unknown."""

    commands = api.RESOURCE.commands

    def create(self, body: api.CrushNodeCreate) -> Plan | None:
        osd_map = self.view.osd_map
        crush = osd_map.crush
        name, kind = body.name, body.bucket_type
        _check_type(crush, kind)
        _check_name(crush, name)
        parent = crush.node_by_id.get(body.parent) if body.parent else None
        if body.parent and parent is None:
            raise NotFound.of("crush_node", body.parent)
        above = () if parent is None else (parent.id, *crush.ancestors(parent.id))
        items = moves.checked_items(osd_map, body.items, above)
        commands: list[Command] = [("osd crush add-bucket", {"name": name, "type": kind})]
        location = {kind: name}
        if parent is not None:
            commands[0][1]["args"] = [f"{parent.type_name}={parent.name}"]
            location |= {k: n for k, n in crush.location(parent.id).items() if k != kind}
        moved = []
        for item, weight in items.items():
            command = moves.placing(crush, item, weight, f"{kind}={name}", None)
            if command is not None:
                commands.append(command)
                moved += [item] if item >= 0 else []
        pins = moves.staying(osd_map, moved, location)
        commands += pins
        parents = [] if parent is None else [parent.id]
        expected = CrushBucketIs(name, kind, _expected(items), parents)
        return self._plan("Creating", commands, [expected], pins)

    def update(self, bucket_id: int, body: api.CrushNodeUpdate) -> Plan | None:
        osd_map = self.view.osd_map
        crush = osd_map.crush
        bucket = crush.node_by_id[bucket_id]
        if body.id not in (UNSET, bucket_id):
            raise Invalid("The id of a bucket cannot be changed", field="id")
        name, kind = body.name or bucket.name, body.bucket_type or bucket.type_name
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
        if body.items is not UNSET:
            above = (bucket_id, *crush.ancestors(bucket_id))
            items = moves.checked_items(osd_map, body.items, above)
        commands += [
            moves.removal_command(crush, item, name) for item in present if item not in items
        ]
        for item, weight in items.items():
            command = moves.placing(crush, item, weight, f"{kind}={name}", bucket)
            if command is not None:
                commands.append(command)
        renamed = (name, kind) != (bucket.name, bucket.type_name)
        moved = [item for item in items if item >= 0 and (renamed or item not in present)]
        if not commands:
            return None
        pins = moves.staying(osd_map, moved, _location(crush, bucket, kind, name))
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
            raise Conflict(
                f"The CRUSH bucket {bucket.name} is used by the rules: {', '.join(rules)}"
            )
        command: Command = ("osd crush rm", {"name": bucket.name})
        return self._plan("Removing", [command], [CrushBucketGone(bucket_id)])

    def rename(self, bucket_id: int, body: api.CrushNodeRename) -> Plan | None:
        return self.update(bucket_id, api.CrushNodeUpdate(name=body.name))

    def move(self, bucket_id: int, body: api.CrushNodeMove) -> Plan | None:
        crush = self.view.osd_map.crush
        bucket, target = crush.node_by_id[bucket_id], moves.bucket_named(crush, body.to)
        if target.id == bucket.id or bucket.id in crush.ancestors(target.id):
            raise Invalid(f"{bucket.name} cannot be moved below itself", field="to.name")
        if crush.parents.get(bucket.id) == [target.id]:
            return None
        place = f"{target.type_name}={target.name}"
        command: Command = ("osd crush move", {"name": bucket.name, "args": [place]})
        expected = CrushBucketIs(bucket.name, parents=[target.id])
        return self._plan("Moving", [command], [expected])

    def reweight(self, bucket_id: int, body: api.CrushNodeReweight) -> Plan | None:
        crush = self.view.osd_map.crush
        bucket, weight = crush.node_by_id[bucket_id], body.weight
        weights = list(_osd_weights(crush, bucket))
        if not weights:
            raise Invalid(f"There is no OSD below {bucket.name}", field="weight")
        if all(moves.same(weight, held) for held in weights):
            return None
        command: Command = ("osd crush reweight-subtree", {"name": bucket.name, "weight": weight})
        expected = CrushWeightsAre(bucket.id, moves.raw(weight))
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


def _location(crush: Crush, bucket: CrushBucket, kind: str, name: str) -> dict[str, str]:
    """Where the bucket's items will be, once it has this type and name."""
    found = {kind: name}
    for above in crush.ancestors(bucket.id):
        parent = crush.node_by_id[above]
        found.setdefault(parent.type_name, parent.name)
    return found


def _expected(items: dict[int, float | None]) -> list[tuple[int, int]]:
    return [(item, -1 if weight is None else moves.raw(weight)) for item, weight in items.items()]


def _plain_name(crush: Crush, item: int) -> str:
    bucket = crush.bucket_by_id.get(item)
    return bucket.name.partition(SHADOW)[0] if bucket is not None else ""


def _osd_weights(crush: Crush, bucket: CrushBucket) -> Iterable[int]:
    for item in bucket.items:
        if item.id >= 0:
            yield item.weight
        else:
            yield from _osd_weights(crush, crush.node_by_id[item.id])
