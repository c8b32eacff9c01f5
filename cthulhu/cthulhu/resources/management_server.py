"""The servers that run Calamari: the active one and its standby."""

from __future__ import annotations

from calamari_api.resources.management_server import ManagementServerRow
from cthulhu.manager import Manager
from cthulhu.resource import Query
from cthulhu.resources.shared.bases import ListedResource


class ManagementServerResource(ListedResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[ManagementServerRow]:
        return manager.management_servers.rows()


RESOURCE = ManagementServerResource()
