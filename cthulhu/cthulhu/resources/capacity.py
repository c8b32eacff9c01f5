"""Usable and safe capacity."""

from __future__ import annotations

from calamari_api.resources.capacity import CapacityRow
from cthulhu.manager import Manager
from cthulhu.resource import LastKnown, Query, ServiceResource


class CapacityResource(ServiceResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> CapacityRow | LastKnown:
        found, is_stale = manager.surveys.current(manager.cluster(fsid or "").view)
        return LastKnown(found.capacity) if is_stale else found.capacity


RESOURCE = CapacityResource()
