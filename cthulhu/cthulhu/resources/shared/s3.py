"""The base class of the resources `s3_user` and `bucket`."""

from __future__ import annotations

from typing import Any, ClassVar

from cthulhu.cluster.view import ClusterView
from cthulhu.resource import Fetched, FetchedResource, Query
from cthulhu.storage.s3.inventory import S3Inventory


class S3Resource(FetchedResource):
    maps = ()  # the inventory announces its own changes
    inventory: ClassVar[type[S3Inventory[Any]]]
    factory_checks = True

    def fetch(self, view: ClusterView, query: Query) -> Fetched:
        held = self.inventory.of(view)
        return Fetched(*held.listed(query), detailed=held.detailed())

    def fetch_one(self, view: ClusterView, identifier: str) -> Fetched:
        return Fetched(*self.inventory.of(view).one(identifier))
