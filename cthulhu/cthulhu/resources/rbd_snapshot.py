"""Snapshots of RBD images."""

from __future__ import annotations

from collections.abc import Sequence

from calamari_api.resources import rbd_snapshot as api
from cthulhu.errors import NotFound
from cthulhu.requests.factory import RequestFactory
from cthulhu.requests.plan import Plan
from cthulhu.resource import Query
from cthulhu.resources.shared.rbd import RbdResource
from cthulhu.storage.rbd import snapshots
from cthulhu.storage.rbd.inventory import RbdInventory
from cthulhu.storage.rbd.reports import Snapshot
from cthulhu.storage.rbd.specs import parse_image, parse_snapshot
from cthulhu.storage.rbd.targets import Target


class RbdSnapshotRequestFactory(RequestFactory):
    commands = api.RESOURCE.commands

    def create(self, new: api.RbdSnapshotCreate) -> Plan | None:
        spec = parse_image(new.image, "image")
        return snapshots.create(Target.find(self.view, spec, field="image"), new.name)

    def update(self, identifier: str, change: api.RbdSnapshotUpdate) -> Plan | None:
        return snapshots.update(*self._find(identifier), change)

    def delete(self, identifier: str) -> Plan | None:
        return self.remove(identifier, api.RbdSnapshotRemove())

    def remove(self, identifier: str, arguments: api.RbdSnapshotRemove) -> Plan | None:
        return snapshots.remove(*self._find(identifier))

    def rollback(self, identifier: str, arguments: api.RbdRollback) -> Plan | None:
        return snapshots.rollback(*self._find(identifier), arguments.override)

    def _find(self, identifier: str) -> tuple[Target, Snapshot]:
        spec = parse_snapshot(identifier)
        target = Target.find(self.view, spec)
        return target, target.snapshot(spec.snapshot)


class RbdSnapshotResource(RbdResource):
    row_type = api.RbdSnapshotRow
    factory = RbdSnapshotRequestFactory

    def rows_of(self, inventory: RbdInventory, query: Query) -> Sequence[api.RbdSnapshotRow]:
        if "image" not in query:
            return inventory.snapshot_rows
        if (image := inventory.by_id.get(query["image"][-1])) is None:
            raise NotFound(f"There is no image {query['image'][-1]}", field="image")
        return inventory.snapshots_of(image)


RESOURCE = RbdSnapshotResource()
