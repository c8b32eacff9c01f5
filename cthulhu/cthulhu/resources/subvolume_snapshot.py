"""Snapshots of CephFS subvolumes."""

from __future__ import annotations

from cthulhu.cluster.view import ClusterView
from cthulhu.errors import Invalid
from cthulhu.resource import Fetched, FetchedResource, Query
from cthulhu.storage.subvolumes import inventory, snapshots

MAX_AGE = 3.0
MAX_SUBVOLUMES = 20
"""Ceph lists the snapshots of one subvolume at a time."""


class SubvolumeSnapshotResource(FetchedResource):
    factory = snapshots.SubvolumeSnapshotRequestFactory
    factory_checks = True

    def fetch(self, view: ClusterView, query: Query) -> Fetched:
        ids = tuple(query.get("subvolume", [])[-1:] or (it.id for it in inventory.current(view)))
        if len(ids) > MAX_SUBVOLUMES:
            message = f"Required in a cluster with more than {MAX_SUBVOLUMES} subvolumes"
            raise Invalid(message, field="subvolume")
        cached = view.cache(self.name).get(ids, lambda: snapshots.of(view, ids), MAX_AGE)
        return Fetched(cached.value, cached.age)

    def fetch_one(self, view: ClusterView, identifier: str) -> Fetched:
        cache = view.cache(self.name)
        cached = cache.get(identifier, lambda: snapshots.one(view, identifier), MAX_AGE)
        return Fetched(cached.value, cached.age)


RESOURCE = SubvolumeSnapshotResource()
