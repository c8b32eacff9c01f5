"""Volume: an image or a subvolume, with the keys by which a platform's list can name it."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from calamari_agent.protocol.rbd import DISCARDED
from calamari_api.owners import Owner
from calamari_api.resources.subvolume import SubvolumeRow

from ...base.yielding import yielding
from ..rbd.inventory import RbdInventory
from ..rbd.owners import UUID, name_in_kubernetes, owner_of
from ..rbd.reports import Image
from . import patterns

_LAST_UUID = re.compile(rf"({UUID})(?:-temp)?$")
_CLUSTER_NAME = "csi.ceph.com/cluster/name"


@dataclass(eq=False, kw_only=True)
class Volume:
    resource: str
    id: str
    owner: Owner | None
    """None if it is not to be judged."""
    keys: tuple[str, ...]
    """`name:<its name>`, `uuid:<UUID>`, `pv:<name in Kubernetes>` and `vm:<id in Proxmox>`."""
    place: str
    """Installations that share a cluster mostly differ in this, such as `the pool vms`."""
    size: int | None
    used: int | None
    created: int | str | None
    """It can be compared only with that of the same resource."""
    why_not_covered: str
    """Why even a complete list may lack it; empty if it fits one of the `patterns`."""
    image: Image | None = None

    @property
    def is_snapshot(self) -> bool:
        return self.image is not None and patterns.is_csi_snapshot(self.image)

    def key(self, prefix: str) -> str:
        return next((key for key in self.keys if key.startswith(prefix)), "").removeprefix(prefix)


def of_images(inventory: RbdInventory) -> Iterator[Volume]:
    for image in yielding(inventory.images.values()):
        owner = owner_of(image)
        keys = [f"name:{image.name}"]
        if owner and owner.kind == "kubernetes":
            keys += [f"uuid:{uuid}" for uuid in _LAST_UUID.findall(image.name)]
            keys += [f"pv:{name}" for name in [name_in_kubernetes(image)] if name]
        elif made_by_csi := patterns.PROXMOX_CSI_NAME.fullmatch(image.name):
            keys.append(f"pv:{made_by_csi['pv']}")
        elif owner:
            keys.append(f"{'vm' if owner.kind == 'proxmox' else 'uuid'}:{owner.name}")
        place = f"the pool {inventory.pools[image.pool]}"
        if image.namespace:
            place += f", namespace {image.namespace}"
        if cluster := image.metadata.get(_CLUSTER_NAME):
            place += f", for the Kubernetes cluster {cluster}"
        yield Volume(
            resource="rbd_trash" if image.trash else "rbd_image",
            id=inventory.id_of(image),
            owner=owner if owner and _is_judged(image, owner) else None,
            keys=(*keys,),
            place=place,
            size=image.size,
            used=image.used,
            created=image.created or None,
            why_not_covered=patterns.why_image_is_not_covered(image, owner.kind) if owner else "",
            image=image,
        )


def _is_judged(image: Image, owner: Owner) -> bool:
    """Return whether this site's platform would list it. A copy inherits the metadata of a claim."""
    if image.trash or DISCARDED in image.metadata or ".backup." in image.name:
        return False
    if image.mirroring and not image.mirroring.primary:
        return False
    return owner.kind != "kubernetes" or bool(image.csi) or image.name.startswith("csi-")


def of_subvolumes(rows: Iterable[SubvolumeRow]) -> Iterator[Volume]:
    """Manila's lists do not have the ids of its subvolumes, so only Kubernetes' are judged."""
    for row in yielding(rows):
        is_judged = row.owner is not None and row.owner.kind == "kubernetes"
        uuids = _LAST_UUID.findall(row.name)
        yield Volume(
            resource="subvolume",
            id=row.id,
            owner=row.owner if is_judged else None,
            keys=(f"name:{row.name}", *(f"uuid:{uuid}" for uuid in uuids)),
            place=f"the subvolume group {row.filesystem}/{row.group}",
            size=row.quota_bytes,
            used=row.used_bytes,
            created=row.created,
            why_not_covered=patterns.why_subvolume_is_not_covered(row),
        )
