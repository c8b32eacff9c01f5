"""Finds the separate data pools of a plan's images, which a reading does not include."""

from __future__ import annotations

from contextlib import suppress

from ..errors import CalamariError
from ..storage.rbd import cache
from ..storage.rbd.mirror_sites import Site
from .reading import Reading


def note(reading: Reading) -> None:
    """Bring the plan's `data_pools` up to date for each cluster whose images were all read."""
    for site in reading.sites.values():
        if not site.why_unread:
            with suppress(CalamariError):  # the last known ones stay
                _note_site(reading, site)


def _note_site(reading: Reading, site: Site) -> None:
    ours = [image for image in reading.mirrored.values() if not image.left_out]
    keys = {image.copies[site.fsid].key for image in ours if site.fsid in image.copies}
    inventory = cache.last_known(site.view)
    # An image never changes its data pool, so only a new one needs a query
    if not keys <= inventory.images.keys():
        inventory = cache.listed(site.view, in_background=False).inventory
    numbers = {inventory.images[key].data_pool for key in keys & inventory.images.keys()}
    names = {pool.name for pool in site.view.osd_map.pools if pool.id in numbers}
    plan = reading.plan
    if not keys <= inventory.images.keys():
        names.update(plan.data_pools.get(site.fsid, ()))
    plan.data_pools = plan.data_pools | {site.fsid: sorted(names)}
