"""The rows of RBD: live images, their snapshots, and the trash."""

from __future__ import annotations

import heapq
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from math import inf
from urllib.parse import quote

import gevent

from calamari_agent.protocol import space as agent
from calamari_api.breakdown import LARGEST, BreakdownRow, LargeObject
from calamari_api.unclean_pgs import StepFix

from ...base.clock import from_epoch, iso
from ...base.yielding import yielding
from ...cluster.osd_map import Pool
from ...errors import listed
from ...unclean.words import counted
from ..rbd import cache, tasks
from ..rbd.inventory import RbdInventory
from ..rbd.owners import owner_of
from ..rbd.reports import Image
from . import image_snapshots, listing
from .claims import Claim
from .image_snapshots import object_size
from .listing import Listing, Prefix
from .subject import Subject

PAUSE = 2.0
HEADER_BYTES = 256
"""The data of an image's small objects, without its object maps."""
FREE_LIVE = (
    "Remove the images that nobody needs, and purge them from the trash. What a guest has deleted "
    "inside an image stays until the guest discards it, for example with `fstrim`."
)
FREE_TRASH = "Purge the images from the trash. They cannot be restored after that."
FREE_SNAPSHOTS = (
    "Delete the snapshots that nobody needs, the oldest first. Data is freed with the last snapshot "
    "that holds it."
)


def may_have_images(pool: Pool) -> bool:
    """A data pool need not have the application rbd."""
    applications = pool.application_metadata.keys()
    return "rbd" in applications or not applications & {"cephfs", "rgw", "nfs", "mgr"}


def stored_in(inventory: RbdInventory, pool: Pool) -> list[Image]:
    """Return the images whose data is in this pool, also those in the trash."""
    return [
        image
        for image in yielding(inventory.images.values())
        if pool.id == (image.pool if image.data_pool is None else image.data_pool)
    ]


def prefix_of(image: Image) -> Prefix:
    """Return how the names of its data objects begin."""
    own_pool = "" if image.data_pool is None else f"{image.pool}."
    return Prefix(image.namespace, f"{agent.IMAGE_DATA}{own_pool}{image.id}")


def recognised(subject: Subject, prefixes: Sequence[Prefix]) -> set[Prefix]:
    """Return those that belong to RBD. Raises a CalamariError if the images cannot be listed."""
    has_metadata = "rbd" in subject.pool.application_metadata
    found = {each for each in prefixes if has_metadata and each.text == agent.IMAGE_METADATA}
    data = {each for each in prefixes if each.text.startswith(agent.IMAGE_DATA)}
    if not data:
        return found
    images = cache.readable(subject.view, in_background=False)
    while images.stale:  # the data of an image that was not read would seem to have no owner
        if images.cause:
            raise cache.Unreadable(images.cause)
        gevent.sleep(PAUSE)  # the list is only late, and the measurement's budget ends the wait
        images = cache.readable(subject.view, in_background=False)
    return found | (
        data & {prefix_of(image) for image in stored_in(images.inventory, subject.pool)}
    )


@dataclass(frozen=True)
class _Usage:
    """What the objects of an image hold, without the clones for its snapshots."""

    image: Image
    guess: int | None
    high: float


def claims(subject: Subject) -> list[Claim]:
    """Return the claims of the images in this pool. Raises a CalamariError."""
    if not may_have_images(subject.pool):
        return []
    found = cache.readable(subject.view, in_background=False)
    images = stored_in(found.inventory, subject.pool)
    if not images and "rbd" not in subject.pool.application_metadata:
        return []
    return _Rows(subject, found, images).claims()


class _Rows:
    def __init__(self, subject: Subject, found: cache.Listed, images: list[Image]) -> None:
        self._subject = subject
        self._found = found
        self._inventory = found.inventory
        self._listing = listing.last(subject.view, subject.pool.id)
        if self._listing:  # an image may have been created while the pool was listed
            self._listing.known.update(map(prefix_of, images))
        self._held = image_snapshots.held_by(subject, images)
        usages = [_usage_of(image, self._listing) for image in yielding(images)]
        self._live = [usage for usage in usages if not usage.image.trash]
        self._trash = [usage for usage in usages if usage.image.trash]
        self._with_snapshots = [usage for usage in usages if usage.image.snapshots]
        when = min(found.when or inf, subject.statistics.when, self._listed_at())
        self._measured_at = iso(from_epoch(when))

    def claims(self) -> list[Claim]:
        found = [self._of_live()]
        if self._trash:
            found.append(self._of_trash())
        if self._subject.figures.clones and self._with_snapshots:
            found.append(self._of_snapshots())
        return found

    def _listed_at(self) -> float:
        return self._listing.when if self._listing else inf

    def _row(self, kind: str, size: int, step: str, notes: Sequence[str]) -> BreakdownRow:
        return BreakdownRow(
            kind=kind,
            bytes=size,
            accuracy="estimate",
            measured_at=self._measured_at,
            message=" ".join(notes) or None,
            step=step,
        )

    def _of_heads(self, usages: Sequence[_Usage]) -> tuple[int, float, float, list[str]]:
        """Return the guess, the upper bound, the spare bytes and the reasons."""
        guess = sum(usage.guess or 0 for usage in usages)
        high = sum(usage.high for usage in usages)
        unknown = [usage for usage in usages if usage.guess is None]
        spare = sum(usage.high for usage in unknown)
        notes = []
        if unknown:
            notes.append(
                f"No object map tells the usage of {counted(len(unknown), 'image')}, so this "
                "includes what no other row explains. A measurement finds their sizes."
            )
        elif usages and not self._listing:
            notes.append("Each object of an image counts in full, even if little of it is written.")
        return guess, high, spare, notes

    def _of_live(self) -> Claim:
        subject = self._subject
        guess, high, spare, notes = self._of_heads(self._live)
        metadata = subject.figures.stored_omap + self._metadata_bytes()
        if self._listing and any(usage.image.used is None for usage in self._live):
            spare += self._listing.growth(subject)
        if self._listing:
            high += self._listing.growth(subject)
        if self._found.stale:
            notes.insert(0, f"Not all images can be read now. {self._found.cause}".strip())
            high = spare = inf
        row = self._row("rbd", guess + metadata, FREE_LIVE, notes)
        row.largest = [self._large("rbd_image", *each) for each in _largest(self._live)]
        low = subject.figures.stored_omap
        return Claim(row, low, high + metadata, spare, is_mixed=self._found.stale)

    def _metadata_bytes(self) -> int:
        if self._listing:
            own = (each for each in self._listing.known if each.text == agent.IMAGE_METADATA)
            return sum(map(self._listing.bytes_of, own))
        pool_id = self._subject.pool.id
        images = yielding(self._inventory.images.values())
        return sum(_metadata_of(image) for image in images if image.pool == pool_id)

    def _of_trash(self) -> Claim:
        most, high, spare, notes = self._of_heads(self._trash)
        with_snapshots = [usage for usage in self._trash if usage.image.snapshots]
        sizes = [(usage.image, self._bytes_in_trash(usage)) for usage in self._trash]
        guess = sum(size or 0 for _, size in sizes)
        spare += max(most - guess, 0)  # written zeros were taken for holes
        if with_snapshots and self._is_all_in_trash():
            guess += round(self._unnamed_clones() * self._clone_size(with_snapshots))
        high += self._most_held_by(with_snapshots)
        is_mixed = self._subject.figures.clones and not self._is_all_in_trash()
        if is_mixed and any(map(self._is_unmeasured, with_snapshots)):
            notes.append("Until a measurement, what their snapshots hold counts as `snapshots`.")
        row = self._row("trash", guess, FREE_TRASH, notes)
        errors = tasks.failing(self._subject.view)
        row.largest = [self._in_trash(image, size, errors) for image, size in _top(sizes)]
        firm = sum(size or 0 for image, size in sizes if self._is_sampled(image))
        return Claim(row, 0, high, spare, firm)

    def _is_all_in_trash(self) -> bool:
        """Return whether only images in the trash have snapshots."""
        return all(usage.image.trash for usage in self._with_snapshots)

    def _bytes_in_trash(self, usage: _Usage) -> int | None:
        if usage.guess is None:
            return None
        held = self._held.get(usage.image.key)
        own = usage.guess if held is None or held.own_bytes is None else held.own_bytes
        return min(own, usage.guess) + (self._held_bytes(usage) or 0)

    def _is_sampled(self, image: Image) -> bool:
        held = self._held.get(image.key)
        return held is not None and (held.bytes, held.own_bytes) != (None, None)

    def _of_snapshots(self) -> Claim:
        figures = self._subject.figures
        live = [usage for usage in self._with_snapshots if not usage.image.trash]
        guess = sum(self._held_bytes(usage) or 0 for usage in live)
        if live:
            guess += round(self._unnamed_clones() * self._clone_size(self._with_snapshots))
        high = max(self._most_held_by(live), guess)
        in_trash = [usage.image.key for usage in self._trash if usage.image.key in self._held]
        clones = max(figures.clones - sum(self._held[key].objects for key in in_trash), 0)
        note = f"Ceph keeps {counted(clones, 'object')} only for snapshots."
        if any(map(self._is_unmeasured, live)):
            note += " A measurement finds the part of each image."
        row = self._row("snapshots", guess, FREE_SNAPSHOTS, [note])
        sizes = [(usage.image, self._held_bytes(usage)) for usage in live]
        held = [(image, size) for image, size in sizes if size != 0]
        row.largest = [self._with_its_snapshots(image, size) for image, size in _top(held)]
        firm = sum(size or 0 for image, size in sizes if self._is_sampled(image))
        # An outdated listing no longer claims the objects of other programs, which are no snapshots
        is_outdated = self._listing and self._listing.has_shrunk(self._subject)
        is_sampled = all(self._is_sampled(usage.image) for usage in live)
        return Claim(row, 0, high, 0 if is_outdated and is_sampled else high - guess, firm)

    def _is_unmeasured(self, usage: _Usage) -> bool:
        return usage.image.key not in self._held

    def _held_bytes(self, usage: _Usage) -> int | None:
        """Return what only the image's snapshots hold; None before a measurement."""
        held = self._held.get(usage.image.key)
        if held is None:
            return None
        return round(held.objects * self._clone_size([usage])) if held.bytes is None else held.bytes

    def _unnamed_clones(self) -> int:
        return max(self._subject.figures.clones - sum(it.objects for it in self._held.values()), 0)

    def _most_held_by(self, usages: Sequence[_Usage]) -> int:
        images = [usage.image for usage in usages]
        measured = [image for image in images if image.key in self._held]
        named = sum(self._held[image.key].objects * object_size(image) for image in measured)
        return named + self._unnamed_clones() * max(map(object_size, images), default=0)

    def _clone_size(self, usages: Sequence[_Usage]) -> float:
        """Return the likely size of a clone: the mean of these images' own objects."""
        if self._listing:
            prefixes = [prefix_of(usage.image) for usage in usages]
            if objects := sum(self._listing.objects.get(prefix, 0) for prefix in prefixes):
                return sum(self._listing.sizes.get(prefix, 0) for prefix in prefixes) / objects
        return min(object_size(usage.image) for usage in usages)

    def _large(self, resource: str, image: Image, size: int | None) -> LargeObject:
        owner = owner_of(image)
        return LargeObject(
            resource=resource,
            id=self._inventory.id_of(image),
            name=image.name,
            bytes=size,
            owner=owner.label if owner else None,
        )

    def _in_trash(self, image: Image, size: int | None, errors: Mapping[str, str]) -> LargeObject:
        large = self._large("rbd_trash", image, size)
        kept_until = image.trash.kept_until if image.trash else 0
        if clones := self._inventory.clones_of(image):
            names = listed([clone.name for clone in clones], 3)
            large.message = f"These clones need it: {names}. Flatten or purge them first."
        elif kept_until > time.time():
            large.message = f"It must be kept until {from_epoch(kept_until):%Y-%m-%d %H:%M} UTC."
        else:
            has_snapshots = any(snapshot.kind == "user" for snapshot in image.snapshots)
            what = f"{image.name} and its snapshots" if has_snapshots else image.name
            path = f"rbd_trash/{quote(large.id)}/command/purge"
            large.fix = StepFix(f"Purge {what}", "POST", path, {"snapshots": has_snapshots})
            if large.id in errors:
                large.message = f"The manager fails to remove it: {errors[large.id]}"
        return large

    def _with_its_snapshots(self, image: Image, size: int | None) -> LargeObject:
        large = self._large("rbd_image", image, size)
        oldest = min(image.snapshots, key=lambda snapshot: snapshot.id)
        name = oldest.original_name or oldest.name
        large.message = f"It has {len(image.snapshots)} snapshots, and the oldest is {name}."
        if len(image.snapshots) == 1:
            large.message = f"Its only snapshot is {name}."
        if clones := self._inventory.clones_of(image):
            large.message += f" Clones need some of them: {listed([it.name for it in clones], 3)}."
        elif len(image.snapshots) == 1 and oldest.kind == "user" and not oldest.protected:
            path = f"rbd_snapshot/{quote(f'{large.id}@{name}')}/command/remove"
            large.fix = StepFix(f"Delete the snapshot {image.name}@{name}", "POST", path, {})
        return large


def _usage_of(image: Image, listed_objects: Listing | None) -> _Usage:
    by_map = image.used
    most = by_map if by_map is not None else inf if image.size is None else image.size
    is_newer = listed_objects is None or image.created >= listed_objects.when or not image.id
    if listed_objects is None or is_newer:
        return _Usage(image, by_map, most)
    measured = int(min(listed_objects.bytes_of(prefix_of(image)), most))
    if not listed_objects.is_complete:
        # A sample may have missed a small image, so its object map is the better figure
        return _Usage(image, measured if by_map is None else by_map, most)
    if by_map is None:
        return _Usage(image, measured, measured)
    added = max(by_map - listed_objects.objects.get(prefix_of(image), 0) * object_size(image), 0)
    return _Usage(image, measured + added, measured + added)


def _metadata_of(image: Image) -> int:
    """An object map has two bits for each object, and each snapshot has a map of its own."""
    if "object-map" not in image.features:
        return HEADER_BYTES
    objects = (image.size or 0) // object_size(image)
    return HEADER_BYTES + objects // 4 * (1 + len(image.snapshots))


def _largest(usages: Sequence[_Usage]) -> list[tuple[Image, int | None]]:
    return _top([(usage.image, usage.guess) for usage in usages if usage.guess != 0])


def _top(sizes: Sequence[tuple[Image, int | None]]) -> list[tuple[Image, int | None]]:
    """Those of unknown size follow the others, by what they can hold."""

    def order(entry: tuple[Image, int | None]) -> tuple[int, int]:
        image, size = entry
        return size or 0, image.used or image.size or 0

    return heapq.nlargest(LARGEST, sizes, key=order)
