"""The images, clients and users that cause the load."""

from __future__ import annotations

from calamari_api.resources.load import SOURCES, LoadRow
from cthulhu.manager import Manager
from cthulhu.resource import Query, ServiceResource
from cthulhu.storage.usage.owners import with_owners
from cthulhu.storage.usage.scopes import visible


class LoadResource(ServiceResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> LoadRow:
        wanted = [name for name in SOURCES if name in query.get("source", SOURCES)]
        view = manager.cluster(fsid or "").view
        load = manager.load.read(view, visible(wanted, query))
        return LoadRow(load.sources, with_owners(view, load.consumers))


RESOURCE = LoadResource()
