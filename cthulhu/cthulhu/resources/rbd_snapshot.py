"""Snapshots of RBD images."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from calamari_api.resources.rbd_snapshot import RbdSnapshotRow
from cthulhu.errors import NotFound
from cthulhu.requests.factory import RequestFactory
from cthulhu.requests.plan import Plan
from cthulhu.resource import Query
from cthulhu.resources.shared.rbd import RbdResource
from cthulhu.storage.rbd import snapshots
from cthulhu.storage.rbd.inventory import Inventory
from cthulhu.storage.rbd.reports import Snapshot
from cthulhu.storage.rbd.specs import parse_image, parse_snapshot
from cthulhu.storage.rbd.targets import Target

COMMANDS = ("rollback",)


class RbdSnapshotRequestFactory(RequestFactory):
    commands = COMMANDS

    def create(self, attributes: dict[str, Any]) -> Plan | None:
        spec = parse_image(str(attributes.get("image")), "image")
        return snapshots.create(Target.find(self.view, spec, field="image"), attributes.get("name"))

    def update(self, identifier: str, attributes: dict[str, Any]) -> Plan | None:
        return snapshots.update(*self._find(identifier), attributes)

    def delete(self, identifier: str) -> Plan | None:
        return snapshots.remove(*self._find(identifier))

    def apply(self, identifier: str, command: str, arguments: dict[str, Any]) -> Plan | None:
        return snapshots.rollback(*self._find(identifier), bool(arguments.get("force")))

    def _find(self, identifier: str) -> tuple[Target, Snapshot]:
        spec = parse_snapshot(identifier)
        target = Target.find(self.view, spec)
        return target, target.snapshot(spec.snapshot)


class RbdSnapshotResource(RbdResource):
    name = "rbd_snapshot"
    row_type = RbdSnapshotRow
    factory = RbdSnapshotRequestFactory
    commands = COMMANDS

    def rows_of(self, inventory: Inventory, query: Query) -> Sequence[RbdSnapshotRow]:
        if "image" not in query:
            return inventory.snapshot_rows
        if (image := inventory.by_id.get(query["image"][-1])) is None:
            raise NotFound(f"There is no image {query['image'][-1]}", field="image")
        return inventory.snapshots_of(image)


RESOURCE = RbdSnapshotResource()
