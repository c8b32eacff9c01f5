"""Whether a cluster has room for further copies. A full one blocks the writes of all its clients."""

from __future__ import annotations

from collections import Counter
from contextlib import suppress

from ..cluster.confirmation import rounded_size
from ..cluster.pg_reports import why_figures_are_missing
from ..cluster.space import available
from ..errors import CalamariError
from ..storage.cephfs.pools import Space, space
from ..storage.rbd.mirror_copies import Listed
from ..storage.rbd.mirror_pairs import is_whole
from ..storage.rbd.mirror_sites import Site
from . import data_pools
from .reading import Reading

MAX_AGE_SECONDS = 45.0


def usage_of(site: Site, pool_id: int) -> Space | None:
    """Return a pool's recent figures; None if they are not known. Raises as `view.ask`."""
    cached = site.view.cache("recovery space").get(None, lambda: space(site.view), MAX_AGE_SECONDS)
    usage: Space | None = cached.value.get(pool_id)
    return None if cached.stale else usage


def bytes_at_most(image: Listed) -> int:
    """Return what its copy can take. Without an object map, only the size is known."""
    return image.size if image.used is None else image.used


def being_copied(reading: Reading, source: Site) -> list[Listed]:
    """Return this cluster's primaries of which the other one has no complete copy."""
    found: list[Listed] = []
    for image in reading.mirrored.values():
        original = image.copies.get(source.fsid)
        copy = image.copies.get(reading.plan.other(source.fsid))
        if original and original.primary and not (copy and (copy.primary or is_whole(copy))):
            found.append(original)
    return found


class Room:
    """Shares the other cluster's free space among the images of `source`, in the order of asking.

    `versions` is how many times each image would be written there.
    """

    def __init__(self, reading: Reading, source: Site, versions: int = 1) -> None:
        self._versions = versions
        self._source, self._target = source, reading.other(source)
        self._taken = Counter[str]()
        for image in being_copied(reading, source):
            self._taken[self._pool_of(image)] += bytes_at_most(image)
        self._limits: dict[str, int | None] = {}

    def take(self, image: Listed) -> str:
        """Reserve room for the image's copy. Return why there is none; empty if there is."""
        pool, needed = self._pool_of(image), self._versions * bytes_at_most(image)
        if not needed:
            return ""
        if pool not in self._limits:
            self._limits[pool] = self._limit_of(pool)
        limit = self._limits[pool]
        if limit is not None and self._taken[pool] + needed > limit:
            left = rounded_size(max(0, limit - self._taken[pool]))
            return (
                f"It needs up to {rounded_size(needed)}, and the pool {pool} of "
                f"{self._target.name} has room for {left} more"
            )
        self._taken[pool] += needed
        return ""

    def _pool_of(self, image: Listed) -> str:
        return data_pools.name_in(self._source, image) or self._source.pools[image.pool]

    def _limit_of(self, name: str) -> int | None:
        """Return the free bytes; None if all of the source's pool fits, or nothing is known."""
        target = self._target
        ours, theirs = (site.view.osd_map.pool_by_name.get(name) for site in (self._source, target))
        if ours is None or theirs is None or why_figures_are_missing(target.view, str(theirs.id)):
            return None
        with suppress(CalamariError):  # the check `space` then says that it is not known
            if usage := usage_of(target, theirs.id):
                free = available(theirs, usage.max_avail, usage.stored, usage.objects)
                # Thin images without an object map are much smaller than their sizes
                source = usage_of(self._source, ours.id)
                return None if source and self._versions * source.stored <= free else free
        return None
