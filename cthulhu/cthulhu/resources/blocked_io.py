"""Why clients cannot read or write, and in which pools."""

from __future__ import annotations

from calamari_api.resources.blocked_io import BlockedIoRow
from cthulhu.manager import Manager
from cthulhu.resource import Query
from cthulhu.resources.shared.bases import ListedResource


class BlockedIoResource(ListedResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[BlockedIoRow]:
        return sorted(manager.cluster(fsid or "").client_io.blocked, key=self.id_of)


RESOURCE = BlockedIoResource()
