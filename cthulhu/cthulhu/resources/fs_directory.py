"""Directories of CephFS file systems: the roots, or the subdirectories of one `parent`."""

from __future__ import annotations

import time

from cthulhu.cluster.view import ClusterView
from cthulhu.resource import Fetched, FetchedResource, Query
from cthulhu.storage.cephfs import directories, ranks
from cthulhu.storage.subvolumes.owned import DirectoryOfSubvolume


class FsDirectoryResource(FetchedResource):
    factory = DirectoryOfSubvolume
    factory_checks = True

    def fetch(self, view: ClusterView, query: Query) -> Fetched:
        if "parent" in query:
            cached = directories.recent(view, query["parent"][-1])
            return Fetched(cached.value.children, cached.age)
        roots = [directories.recent(view, name) for name in ranks.by_name(ranks.mirrored(view))]
        when = min((root.when for root in roots), default=time.time())
        stale = any(root.stale for root in roots)
        return Fetched([root.value.directory for root in roots], lambda: (when, stale))

    def fetch_one(self, view: ClusterView, identifier: str) -> Fetched:
        cached = directories.recent(view, identifier)
        return Fetched(cached.value.directory, cached.age)


RESOURCE = FsDirectoryResource()
