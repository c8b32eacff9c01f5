"""How much a copy or a flatten of an image writes."""

from __future__ import annotations

from . import cache
from .restrictions import lineage_of
from .targets import Target


def bytes_of(target: Target) -> int:
    """Return the size of the objects that the image has or inherits, as far as object maps tell."""
    image = target.image
    others = cache.listed(target.view).inventory.images if image.is_clone else {}
    return min(image.size or 0, sum(each.used or 0 for each in lineage_of(image, others)))
