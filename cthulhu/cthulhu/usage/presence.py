"""Which kinds of storage a cluster has, from its maps alone. Each raises NotReady."""

from __future__ import annotations

from ..cluster.sync_objects import SyncType
from ..cluster.view import ClusterView


def has_filesystem(view: ClusterView) -> bool:
    return bool(view.object(SyncType.MDS_MAP).data.filesystems)


def has_rgw_pools(view: ClusterView) -> bool:
    return any("rgw" in pool.application_metadata for pool in view.osd_map.pools)
