"""The space and the load of each VM and Kubernetes namespace."""

from __future__ import annotations

from calamari_api.resources.owner_usage import OwnerUsageRow
from cthulhu.manager import Manager
from cthulhu.resource import Query
from cthulhu.resources.shared.bases import ListedResource
from cthulhu.storage.rbd import cache
from cthulhu.storage.subvolumes import inventory as subvolumes
from cthulhu.storage.usage import owners
from cthulhu.storage.usage.scopes import visible

_KNOWN = "measured", "incomplete", "not_used", "needs_setting", "not_available"


class OwnerUsageResource(ListedResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[OwnerUsageRow]:
        view = manager.cluster(fsid or "").view
        kinds = visible(["rbd_image", "subvolume"], query)
        images = []
        if "rbd_image" in kinds:
            found = cache.readable(view)
            if found.stale:
                raise cache.Unreadable(found.cause or "Not all images can be read now")
            images = [*found.inventory.by_id.values()]
        volumes = subvolumes.listed(view).rows if "subvolume" in kinds else []
        consumers = None
        if query.get("load", [""])[-1] == "True":
            load = manager.load.read(view, visible(["rbd_image", "fs_client"], query))
            if all(source.state in _KNOWN for source in load.sources):
                consumers = load.consumers
        return owners.sums(view, images, volumes, consumers)


RESOURCE = OwnerUsageResource()
