"""The search for orphans: reads the lists and the cluster, and reports. It changes nothing."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from calamari_api.owners import PLATFORMS
from calamari_api.resources.orphan_search import (
    MAX_TEXT,
    ListFile,
    OrphanCandidate,
    OrphanReport,
    OrphanSearch,
)
from calamari_api.resources.subvolume import SubvolumeRow

from ...base.clock import optional_iso
from ...cluster.view import ClusterView
from ...errors import CalamariError, listed
from ..rbd import cache
from ..rbd.inventory import RbdInventory
from ..subvolumes import inventory as subvolumes
from .comparison import Comparison
from .documents import text_of
from .lists import PlatformList, lists_in
from .uses import MAX_SUBVOLUMES, Uses
from .volumes import Volume, of_images, of_subvolumes

STATES = "orphan", "uncertain", "needed"
SHARED = (
    "Check an orphan before you delete it. A second installation that shares its pool and has "
    "nothing open looks the same, and so does a disk that another guest uses under its old name"
)


def search(view: ClusterView, given: OrphanSearch, resources: Sequence[str]) -> OrphanReport:
    """Compare the volumes of these `resources`. Raises UnreadableList, and a 503."""
    lists = [*_lists(given.files)]
    notes = [
        f"Your role may not read {noun}, so they were not compared"
        for resource, noun in (("rbd_image", "images"), ("subvolume", "subvolumes"))
        if resource not in resources
    ]
    images = _images(view) if "rbd_image" in resources else RbdInventory({}, [], {})
    volumes = [*of_images(images)]
    if "subvolume" in resources and any(found.kind == "kubernetes" for found in lists):
        try:
            volumes += of_subvolumes(_subvolumes(view, lists))
        except CalamariError as error:
            notes.append(f"The subvolumes were not compared: {error.detail}")
    comparison = Comparison(volumes, lists, given.complete)
    candidates = [*_candidates(comparison, images, Uses(view, comparison.unlisted))]
    candidates.sort(key=lambda row: (STATES.index(row.state), -(row.size or 0), row.id))
    for kind, count in sorted(comparison.without_list.items()):
        notes.append(
            f"Volumes of {PLATFORMS[kind]} that were not compared for lack of a list: {count}"
        )
    if count := sum(not volume.owner and volume.resource != "rbd_trash" for volume in volumes):
        notes.append(f"Volumes that no platform of this site is known to own: {count}")
    if any(row.state == "orphan" for row in candidates):
        notes.append(SHARED)
    return OrphanReport(candidates, [*comparison.missing()], [*comparison.summaries()], notes)


def _lists(files: Sequence[ListFile]) -> Iterator[PlatformList]:
    left = MAX_TEXT
    for file in files:
        text = text_of(file, max(left, 0))
        left -= len(text)
        yield from lists_in(file.name, text)


def _images(view: ClusterView) -> RbdInventory:
    """An image that cannot be read may be the clone that needs a candidate."""
    view.changes += 1  # a volume that was just created must not be reported as missing
    found = cache.readable(view, in_background=False)
    if found.stale:
        raise cache.Unreadable(found.cause or "Not all images can be read now. Try again")
    return found.inventory


def _subvolumes(view: ClusterView, lists: Sequence[PlatformList]) -> Sequence[SubvolumeRow]:
    """Return all rows, with current details for the unlisted ones and for some of the others."""
    keys = {key for found in lists for entry in found.entries for key in entry.keys}
    volumes = [volume for volume in of_subvolumes(subvolumes.current(view)) if volume.owner]
    # Those that are listed only tell how old the list is at least
    volumes.sort(key=lambda volume: not keys.isdisjoint(volume.keys))
    subvolumes.measured(view, [volume.id for volume in volumes[:MAX_SUBVOLUMES]])
    return subvolumes.current(view)


def _candidates(
    comparison: Comparison, images: RbdInventory, uses: Uses
) -> Iterator[OrphanCandidate]:
    in_use = {(it.owner.kind, it.place): it for it in uses.open if it.owner}
    for volume in comparison.unlisted:
        assert volume.owner
        state, reason = "orphan", f"{PLATFORMS[volume.owner.kind]} does not list it"
        if need := _need(volume, images, uses):
            state, reason = "needed", need
        elif doubt := comparison.doubt(volume, in_use) or _doubt_of_use(volume, uses):
            state, reason = "uncertain", doubt
        yield OrphanCandidate(
            resource=volume.resource,
            id=volume.id,
            owner=volume.owner.label,
            state=state,
            reason=reason,
            size=volume.size,
            used_bytes=volume.used,
            last_write=optional_iso(volume.image.modified if volume.image else None),
        )


def _need(volume: Volume, images: RbdInventory, uses: Uses) -> str:
    if volume in uses.open:
        return f"It is in use by {uses.open[volume]}"
    if volume.image and (clones := images.clones_of(volume.image)):
        return f"It is the parent of {listed([clone.name for clone in clones], 3)}"
    return ""


def _doubt_of_use(volume: Volume, uses: Uses) -> str:
    if volume in uses.unknown:
        return f"Its clients are not known: {uses.unknown[volume]}"
    if volume in uses.doubts:
        return uses.doubts[volume]
    if volume.image and volume.image.locks:
        return f"{volume.image.locks[0].address} has it locked, and may only be paused"
    if volume.image and volume.image.migration:
        return "It is being migrated"
    return ""
