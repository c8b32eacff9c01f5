"""Groups of CephFS subvolumes."""

from __future__ import annotations

from cthulhu.cluster.view import ClusterView
from cthulhu.errors import NotFound
from cthulhu.resource import Fetched, FetchedResource, Query
from cthulhu.storage.subvolumes import groups, inventory


class SubvolumeGroupResource(FetchedResource):
    maps = ()  # the inventory announces its own changes
    factory = groups.SubvolumeGroupRequestFactory
    factory_checks = True

    def fetch(self, view: ClusterView, query: Query) -> Fetched:
        found = inventory.listed(view)
        return Fetched(groups.rows_of(found), found.age)

    def fetch_one(self, view: ClusterView, identifier: str) -> Fetched:
        found = inventory.listed(view, inventory.CURRENT_AGE)
        for row in groups.rows_of(found):
            if row.id == identifier:
                return Fetched(row, found.age)
        if found.problem:
            raise inventory.Unreadable(found.problem)
        raise NotFound.of(self.name, identifier)


RESOURCE = SubvolumeGroupResource()
