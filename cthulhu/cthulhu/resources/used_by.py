"""Who uses an object of any kind of storage."""

from __future__ import annotations

from collections.abc import Sequence

from calamari_api.resources.used_by import UsedBy
from cthulhu.cluster.view import ClusterView
from cthulhu.resource import ClusterResource, Query
from cthulhu.storage.used_by.reply import used_by


class UsedByResource(ClusterResource):
    maps = ()

    def rows(self, view: ClusterView) -> Sequence[UsedBy]:
        """It has no list."""
        return []

    def detail(self, view: ClusterView, identifier: str, name: str, query: Query) -> UsedBy:
        return used_by(view, name, identifier, query)


RESOURCE = UsedByResource()
