"""The raw maps, as the monitors returned them; health also has its legacy fields."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.monitoring.health.legacy_report import with_legacy_fields
from cthulhu.resource import ClusterResource


class SyncObjectResource(ClusterResource):
    maps = tuple(SyncType)

    def rows(self, view: ClusterView) -> Sequence[Any]:
        """Each row is the name of a type; `one` turns it into the map."""
        return [str(sync_type) for sync_type in SyncType]

    def id_of(self, row: str) -> str:
        return row

    def maps_of(self, identifier: str | None) -> Sequence[SyncType]:
        """The monitors keep confirming the other maps while no manager answers."""
        return [kind for kind in self.maps if kind is not SyncType.PG_SUMMARY or kind == identifier]

    def one(self, view: ClusterView, row: str) -> bytes:
        held = view.sync_objects.peek(SyncType(row))
        if held is None:
            return b"null"
        if held.type is SyncType.HEALTH:
            return with_legacy_fields(view, held.raw, held.data)
        return held.raw


RESOURCE = SyncObjectResource()
