"""Types of CRUSH buckets: host, rack, root, ..."""

from __future__ import annotations

from collections.abc import Sequence

from calamari_api.resources.crush_type import CrushTypeRow
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.resource import ClusterResource


class CrushTypeResource(ClusterResource):
    maps = (SyncType.OSD_MAP,)

    def rows(self, view: ClusterView) -> Sequence[CrushTypeRow]:
        kinds = sorted(view.osd_map.crush.types, key=lambda kind: kind.type_id)
        return [CrushTypeRow(kind.type_id, kind.name) for kind in kinds]


RESOURCE = CrushTypeResource()
