"""Compares the cluster's volumes with the lists of their platforms."""

from __future__ import annotations

from calamari_api.resources.orphan_search import OrphanSearch
from cthulhu.manager import Manager
from cthulhu.resource import Caller, Result
from cthulhu.resources.shared.bases import PostOnlyResource
from cthulhu.storage.orphans.search import search
from cthulhu.storage.usage.scopes import visible
from cthulhu.wire import HIDDEN_SCOPES


class OrphanSearchResource(PostOnlyResource):
    def create(
        self, manager: Manager, fsid: str | None, given: OrphanSearch, caller: Caller
    ) -> Result:
        resources = visible(["rbd_image", "subvolume"], {HIDDEN_SCOPES: given.hidden_scopes})
        return Result(200, search(manager.cluster(fsid or "").view, given, resources))


RESOURCE = OrphanSearchResource()
