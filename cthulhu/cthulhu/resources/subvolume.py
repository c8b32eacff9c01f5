"""CephFS subvolumes of all file systems and groups."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from calamari_api.resources.subvolume import MAX_MEASURED, SubvolumeRow
from cthulhu.base.yielding import yielding
from cthulhu.cluster import full_read
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import Invalid
from cthulhu.listing.rows import RowList
from cthulhu.resource import Fetched, FetchedResource, Query
from cthulhu.storage.refresh_budget import page_of
from cthulhu.storage.subvolumes import access, changes, deletion, inventory
from cthulhu.storage.subvolumes.names import parse_subvolume

_DETAILS: dict[str, Callable[[ClusterView, str], Any]] = {
    "deletion": deletion.deletion,
    "access": access.users,
    "mount": access.mounts,
}


class SubvolumeResource(FetchedResource):
    maps = ()  # the inventory announces its own changes
    factory = changes.SubvolumeRequestFactory
    factory_checks = True

    def parse_id(self, text: str) -> str:
        return str(parse_subvolume(text))

    def fetch(self, view: ClusterView, query: Query) -> Fetched:
        if full_read.is_asked_for(query):
            inventory.read_all(view)
        found = inventory.listed(view)
        rows = _searched(found.rows, query)
        page = page_of(rows, query, SubvolumeRow)
        if query.get("measure", [""])[-1] == "True":
            if len(page) > MAX_MEASURED:
                raise Invalid(f"Ask for a page of at most {MAX_MEASURED} rows", field="measure")
            inventory.measured(view, [row.id for row in page])
            found = inventory.listed(view)
            rows = _searched(found.rows, query)
        held = view.state(inventory.SubvolumeInventory)
        held.show(page)
        return Fetched(rows, found.age, SubvolumeRow, held.detailed())

    def fetch_one(self, view: ClusterView, identifier: str) -> Fetched:
        cache = view.cache("subvolume rows")
        cached = cache.get(identifier, lambda: inventory.one(view, identifier), max_age=1)
        return Fetched(cached.value, cached.age)

    def detail(self, view: ClusterView, identifier: str, name: str, query: Query) -> Any:
        if name not in _DETAILS:
            return super().detail(view, identifier, name, query)
        return _DETAILS[name](view, identifier)


def _searched(rows: RowList, query: Query) -> RowList:
    words = query.get("search", [""])[-1].casefold().split()
    return RowList(row for row in yielding(rows) if _matches(row, words)) if words else rows


def _matches(row: SubvolumeRow, words: list[str]) -> bool:
    owner = f"{row.owner.namespace or ''}/{row.owner.name}" if row.owner else ""
    text = f"{row.id} {owner}".casefold()
    return all(word in text for word in words)


RESOURCE = SubvolumeResource()
