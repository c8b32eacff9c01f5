"""Inconsistent and unfound objects, with their images and owners."""

from __future__ import annotations

from calamari_api.resources.damaged_object import DamagedObjectRow
from cthulhu.incidents import damaged_objects
from cthulhu.manager import Manager
from cthulhu.resource import Query, ServiceResource
from cthulhu.storage.usage.scopes import visible


class DamagedObjectResource(ServiceResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> DamagedObjectRow:
        view = manager.cluster(fsid or "").view
        return damaged_objects.read(view, with_images=bool(visible(["rbd_image"], query)))


RESOURCE = DamagedObjectResource()
