"""Which kinds of storage a cluster has."""

from __future__ import annotations

from ...cluster.sync_objects import SyncType
from ...cluster.view import ClusterView

NO_FILESYSTEM = "The cluster has no file system"
NO_GATEWAY = "The cluster has no S3 gateway"
S3_NOT_IN_USE = (
    "Calamari has no RGW user in this cluster yet; it creates one when buckets or S3 users are "
    "first listed"
)


def has_filesystem(view: ClusterView) -> bool:
    """Raises NotReady."""
    return bool(view.object(SyncType.MDS_MAP).data.filesystems)
