"""The separate data pools of a plan's images.

rbd-mirror gives a new copy the data pool of the same name. If there is none, it silently stores the
data in the image's own pool, and a later failback does the same in the first cluster.
"""

from __future__ import annotations

from collections import defaultdict

from ..cluster.sync_objects import SyncType
from ..errors import listed
from ..storage.rbd.mirror_copies import Listed
from ..storage.rbd.mirror_pairs import has_own_writes
from ..storage.rbd.mirror_sites import Site
from .reading import Reading

NAMED = 3


def note(reading: Reading) -> None:
    """Bring the plan's `data_pools` up to date for each cluster whose images were all read."""
    plan = reading.plan
    ours = [image for image in reading.mirrored.values() if not image.left_out]
    for fsid, site in reading.sites.items():
        if not site.why_unread:
            names = {name_in(site, image.copies[fsid]) for image in ours if fsid in image.copies}
            plan.data_pools = plan.data_pools | {fsid: sorted(names - {""})}


def name_in(site: Site, image: Listed) -> str:
    """Return the name of the image's data pool; empty if it has none."""
    pool = None if image.data_pool is None else site.view.osd_map.pool_by_id.get(image.data_pool)
    return pool.name if pool else ""


def lacking_for(reading: Reading, site: Site, image: Listed) -> str:
    """Return the name of the image's data pool if the other cluster has no such pool; else empty."""
    name = name_in(site, image)
    held = reading.other(site).view.sync_objects.peek(SyncType.OSD_MAP)
    return name if held and name not in held.data.pool_by_name else ""


def faults(reading: Reading) -> list[str]:
    """Return a sentence for each data pool that a copy lacks, or would lack."""
    missing = defaultdict[tuple[str, str], list[str]](list)
    unused = defaultdict[tuple[str, str], list[str]](list)
    for site in reading.sites.values():
        other = reading.other(site)
        if other.error or not site.pools:
            continue
        sides: list[tuple[Listed, Listed | None]] = [
            (image, None) for image in reading.not_mirrored(site)
        ]
        for image in reading.mirrored.values():
            own = image.copies.get(site.fsid)
            if own and not image.left_out and has_own_writes(own):
                sides.append((own, image.copies.get(other.fsid)))
        for original, copy in sides:
            # With `rbd_default_data_pool`, a copy has a data pool of another name
            if not name_in(site, original) or (copy and copy.data_pool is not None):
                continue
            if name := lacking_for(reading, site, original):
                missing[other.name, name].append(site.spec_of(original))
            elif copy and not site.error:  # a resync needs the primary
                unused[other.name, name_in(site, original)].append(site.spec_of(original))
    return [
        f"{cluster} lacks the data pool {pool} of {listed(sorted(specs), NAMED)}: create it there"
        for (cluster, pool), specs in missing.items()
    ] + [
        f"{cluster} stores {listed(sorted(specs), NAMED)} outside the data pool {pool}: resync it there"
        for (cluster, pool), specs in unused.items()
    ]
