"""CRUSH buckets, which the original calls nodes."""

from __future__ import annotations

import re
from collections.abc import Sequence

from calamari_api.resources.crush_node import CrushItemRow, CrushNodeRow
from cthulhu.cluster.crush import ONE, CrushBucket
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import NotFound
from cthulhu.rados.crush_buckets import CrushNodeRequestFactory
from cthulhu.resource import ClusterResource


class CrushNodeResource(ClusterResource):
    maps = (SyncType.OSD_MAP,)
    factory = CrushNodeRequestFactory

    def rows(self, view: ClusterView) -> Sequence[CrushNodeRow]:
        return [_row(bucket) for bucket in view.osd_map.crush.nodes]

    def parse_id(self, text: str) -> int:
        """Ids of buckets are negative."""
        if not re.fullmatch(r"-[0-9]{1,10}", text):
            raise NotFound.of(self.name, text)
        return int(text)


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
