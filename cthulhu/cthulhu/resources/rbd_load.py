"""The busiest RBD images."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_agent.rbd_load import RATES
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.formats import one_of
from cthulhu.resource import ClusterResource
from cthulhu.storage.rbd.load import latency, measure


class RbdImageLoad(msgspec.Struct):
    """What the OSDs did for one image in the last few seconds."""

    id: str
    """pool/name or pool/namespace/name; in each part %, / and @ are percent-encoded"""
    pool: str
    """The image's own pool, not its data pool"""
    namespace: str
    """Empty: the default one"""
    name: str
    """Name of the image"""
    read_ops: float
    """Reads per second"""
    write_ops: float
    """Writes per second"""
    read_bytes: float
    """Bytes read per second"""
    write_bytes: float
    """Bytes written per second"""
    read_latency: float | None
    """Mean seconds of a read; null without reads"""
    write_latency: float | None
    """Mean seconds of a write; null without writes"""


class RbdLoadRow(msgspec.Struct):
    """The images that have I/O now."""

    state: Annotated[str, one_of("busy", "idle", "measuring", "no_pools", "no_manager")]
    """busy; idle: no image has I/O; measuring: not known yet, ask again; no_pools: no pool has the
    application rbd; no_manager: no manager is active"""
    images: list[RbdImageLoad]
    """The top 64 by each of the four rates, most operations first; empty unless busy"""


class RbdLoadResource(ClusterResource):
    name = "rbd_load"
    maps = (SyncType.OSD_MAP,)
    max_age = 4.0  # the manager has new figures every 5 s
    singleton = True

    def rows(self, view: ClusterView) -> RbdLoadRow:
        state, images = measure(view)
        rows = [
            RbdImageLoad(
                id=str(image),
                pool=image.pool,
                namespace=image.namespace,
                name=image.name,
                **{name: figures[name] for name in RATES},
                read_latency=latency(figures["read_latency"], figures["read_ops"]),
                write_latency=latency(figures["write_latency"], figures["write_ops"]),
            )
            for image, figures in images.items()
        ]
        rows.sort(key=lambda row: (-row.read_ops - row.write_ops, row.id))
        return RbdLoadRow(state, rows)


RESOURCE = RbdLoadResource()
