"""The busiest RBD images."""

from __future__ import annotations

from calamari_agent.protocol.rbd_load import RATES
from calamari_api.resources.rbd_load import RbdImageLoad, RbdLoadRow
from cthulhu.cluster.owners import owner_label
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.resource import ClusterResource
from cthulhu.storage.rbd.load import latency, measure
from cthulhu.storage.usage.owners import list_images


class RbdLoadResource(ClusterResource):
    maps = (SyncType.OSD_MAP,)
    max_age = 4.0  # the manager has new figures every 5 s

    def rows(self, view: ClusterView) -> RbdLoadRow:
        state, images = measure(view)
        if images:
            list_images(view)
        rows = [
            RbdImageLoad(
                id=str(image),
                pool=image.pool,
                namespace=image.namespace,
                name=image.name,
                **{name: figures[name] for name in RATES},
                read_latency=latency(figures["read_latency"], figures["read_ops"]),
                write_latency=latency(figures["write_latency"], figures["write_ops"]),
                owner=owner_label(view, "rbd_image", str(image)),
            )
            for image, figures in images.items()
        ]
        rows.sort(key=lambda row: (-row.read_ops - row.write_ops, row.id))
        return RbdLoadRow(state, rows)


RESOURCE = RbdLoadResource()
