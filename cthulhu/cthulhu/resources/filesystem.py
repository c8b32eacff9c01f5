"""CephFS file systems: the MDS map, with usage and clients as far as they are known."""

from __future__ import annotations

import time
from typing import Any

import gevent

from calamari_api.resources.filesystem import FilesystemDeletion
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import CalamariError
from cthulhu.resource import Fetched, FetchedResource, Query
from cthulhu.storage.cephfs import clients, filesystems, pools, ranks, removal
from cthulhu.storage.subvolumes.owned import FilesystemWithSubvolumes


class FilesystemResource(FetchedResource):
    maps = (SyncType.MDS_MAP, SyncType.OSD_MAP)
    also_follows = (SyncType.HEALTH,)
    factory = FilesystemWithSubvolumes

    def fetch(self, view: ClusterView, query: Query) -> Fetched:
        rows, systems = filesystems.current(view), ranks.by_name(ranks.mirrored(view))
        if not rows:
            return Fetched(rows, lambda: (time.time(), False))
        asking = gevent.spawn(clients.listed, view)
        try:
            cached = pools.recent_space(view)
            space, age = cached.value, cached.age()
        except CalamariError:
            space, age = None, (view.object(SyncType.MDS_MAP).when, True)
        mounts = asking.get()
        for row in rows:
            known, system = mounts.of(row.id), systems[row.id]
            row.clients = None if known is None else len(known)
            if space and (default := space.get(system.mdsmap.data_pools[0])):
                row.used_bytes = pools.stored(system, space)
                row.available_bytes = pools.available(view, system.mdsmap.data_pools[0], default)
        return Fetched(rows, lambda: age)

    def current(self, view: ClusterView, identifier: str) -> Any:
        """It uses only the maps: a change must not depend on a manager or MDS that is down."""
        return self.row_among(filesystems.current(view), identifier)

    def check(self, view: ClusterView, identifier: str) -> None:
        ranks.named(ranks.mirrored(view), identifier)

    def detail(
        self, view: ClusterView, identifier: str, name: str, query: Query
    ) -> FilesystemDeletion:
        self.check(view, identifier)
        return removal.examine(view, identifier).deletion


RESOURCE = FilesystemResource()
