"""RbdResource: the base of the resources whose rows come from the list of images."""

from __future__ import annotations

from abc import abstractmethod
from bisect import bisect_left
from collections.abc import Sequence
from operator import attrgetter
from typing import Any, ClassVar

import msgspec

from cthulhu.cluster.view import ClusterView
from cthulhu.errors import NotFound
from cthulhu.resource import Fetched, FetchedResource, Query
from cthulhu.storage.rbd import cache
from cthulhu.storage.rbd.inventory import RbdInventory


class RbdResource(FetchedResource):
    maps = ()  # the cache announces its own changes
    row_type: ClassVar[type[msgspec.Struct]]
    factory_checks = True

    @abstractmethod
    def rows_of(self, inventory: RbdInventory, query: Query) -> Sequence[Any]:
        """In the order of their ids."""

    def listed(self, view: ClusterView) -> cache.Listed:
        return cache.readable(view)

    def fetch(self, view: ClusterView, query: Query) -> Fetched:
        found = self.listed(view)
        return Fetched(self.rows_of(found.inventory, query), found.age, self.row_type)

    def fetch_one(self, view: ClusterView, identifier: str) -> Fetched:
        return self._find(self.listed(view), identifier)

    def current(self, view: ClusterView, identifier: str) -> Any:
        return self._find(cache.read_again(view, identifier.partition("@")[0]), identifier).value

    def _find(self, found: cache.Listed, identifier: str) -> Fetched:
        rows = self.rows_of(found.inventory, {})
        at = bisect_left(rows, identifier, key=attrgetter("id"))
        if at < len(rows) and rows[at].id == identifier:
            return Fetched(rows[at], found.age)
        if found.stale:
            unknown = f"It is not known if {identifier} exists: the list is stale"
            raise cache.Unreadable(f"{unknown}. {found.cause}" if found.cause else unknown)
        raise NotFound.of(self.name, identifier)
