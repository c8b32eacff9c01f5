"""OwnerSeries: the info series from which Prometheus learns the owners of images and subvolumes."""

from __future__ import annotations

import time
from collections.abc import Iterator
from math import inf

from calamari_api.owners import Owner
from calamari_api.scopes import Scope

from ...cluster.view import ClusterView
from ...metrics.exposition import Family
from ...monitoring.prometheus.families import Families
from ..rbd import cache
from ..subvolumes.inventory import SubvolumeInventory
from .owners import list_images

LIST_EVERY_SECONDS = 300.0


class OwnerSeries:
    """The state of a ClusterView. A scrape gets what was last listed, and never waits."""

    def __init__(self) -> None:
        self._listed_at = -inf
        self._sources: tuple[object, object] = None, None
        self._families: list[Family] = []

    def families(self, view: ClusterView) -> list[Family]:
        if time.monotonic() - self._listed_at > LIST_EVERY_SECONDS:
            self._listed_at = time.monotonic()
            list_images(view, wait=0)
        images, subvolumes = cache.last_known(view), view.state(SubvolumeInventory).rows
        if self._sources[0] is images and self._sources[1] is subvolumes:
            return self._families
        out = Families(view.fsid)

        def of_images() -> Iterator[str]:
            for row in images.image_rows:
                if row.owner:
                    place = {"pool": row.pool, "namespace": row.namespace, "image": row.name}
                    yield out.labels(**place, **_labels(row.owner))

        def of_subvolumes() -> Iterator[str]:
            for row in subvolumes:
                if row.owner:
                    place = {"filesystem": row.filesystem, "group": row.group}
                    yield out.labels(**place, subvolume=row.name, **_labels(row.owner))

        out.describe("rbd_image_owner_info", "The owner of an image", Scope.RBD, of_images())
        out.describe(
            "subvolume_owner_info", "The owner of a subvolume", Scope.CEPHFS, of_subvolumes()
        )
        self._sources = images, subvolumes
        self._families = [family for family in out if family.lines]
        return self._families


def _labels(owner: Owner) -> dict[str, str]:
    return {
        "platform": owner.kind,
        "owner_type": owner.type,
        "owner": owner.name,
        "owner_namespace": owner.namespace or "",
    }
