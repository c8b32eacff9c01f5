from __future__ import annotations

from calamari_rest.faces import HOST, ResourceFace, Scope
from cthulhu.resources.mon_metadata import MonMetadataRow

FACE = ResourceFace(
    name="mon_metadata",
    scope=Scope.CLUSTER,
    help="Monitor metadata and clock skew (`ceph mon metadata`, `ceph time-sync-status`).",
    row=MonMetadataRow,
    in_cluster=True,
    id_pattern=HOST,
)
