"""Which image a RADOS object belongs to."""

from __future__ import annotations

import re

from .inventory import RbdInventory
from .reports import Image
from .specs import Spec

_OF_AN_IMAGE = re.compile(
    r"(?:(?P<namespace>.*)/)?"
    r"(?:rbd_data\.(?:(?P<pool>\d+)\.)?(?P<data>[0-9a-f]+)\.[0-9a-f]{16}"
    r"|(?:rbd_header|rbd_object_map|journal)\.(?P<own>[0-9a-f]+)(?:\.[0-9a-f]{16})?)"
    r"(?:@.*)?"
)
"""In a separate data pool, the name also has the id of the image's own pool."""
_BY_NAME = re.compile(r"(?:(?P<namespace>[^/]*)/)?rbd_id\.(?P<name>[^@]+)(?:@.*)?")


def image_of_object(inventory: RbdInventory, pool: int, name: str) -> Image | None:
    """Take the object as `[namespace/]name[@snapshot]`."""
    if named := _BY_NAME.fullmatch(name):
        spec = Spec(inventory.pools.get(pool, ""), named["namespace"] or "", named["name"])
        return inventory.by_id.get(str(spec))
    found = _OF_AN_IMAGE.fullmatch(name)
    if found is None:
        return None
    place = f"{found['pool'] or pool}/{found['namespace'] or ''}"
    return inventory.images.get(f"{place}/{found['data'] or found['own']}")


def is_of_an_image(name: str) -> bool:
    return bool(_OF_AN_IMAGE.fullmatch(name) or _BY_NAME.fullmatch(name))
