"""The owners of images and subvolumes: for messages, for Prometheus, and as sums of space and load."""

from __future__ import annotations

import logging
from collections.abc import Iterator, Sequence
from contextlib import suppress

import gevent
from msgspec.structs import replace

from calamari_api.owners import PLATFORMS, Owner
from calamari_api.resources.load import LoadConsumer
from calamari_api.resources.owner_usage import OwnerUsageRow
from calamari_api.resources.subvolume import SubvolumeRow

from ...base.yielding import yielding
from ...cluster.owners import LOOKUPS
from ...cluster.view import ClusterView
from ...errors import CalamariError, NotFound
from ..rbd import cache
from ..rbd.owners import owner_of
from ..rbd.reports import Image
from ..rbd.specs import parse_image
from ..subvolumes import inventory as subvolumes
from ..subvolumes.rows import named

log = logging.getLogger(__name__)

LISTING_WAIT_SECONDS = 3.0


def register() -> None:
    LOOKUPS.update(rbd_image=of_image, subvolume=of_subvolume)


def of_image(view: ClusterView, identifier: str) -> Owner | None:
    """Return the owner from the last list of images, or else as far as the name tells it."""
    if image := cache.last_known(view).by_id.get(identifier):
        return owner_of(image)
    with suppress(NotFound):
        return owner_of(Image(0, "", "", parse_image(identifier).name))
    return None


def of_subvolume(view: ClusterView, identifier: str) -> Owner | None:
    known = view.state(subvolumes.SubvolumeInventory).by_id
    return (known.get(identifier) or named(identifier)).owner


def list_images(view: ClusterView, wait: float = LISTING_WAIT_SECONDS) -> None:
    """Bring the list of images up to date, but wait for that at most `wait` seconds."""

    def read() -> None:
        try:
            cache.listed(view, in_background=False)
        except CalamariError as error:
            log.info("Listing the owners of images in %s: %s", view.name, error)

    gevent.spawn(read).join(wait)


def of_consumer(view: ClusterView, consumer: LoadConsumer) -> Owner | None:
    if consumer.source == "rbd_image":
        return of_image(view, consumer.object)
    _, top, *names = f"{consumer.path or ''}///".split("/")
    if consumer.source != "fs_client" or top != "volumes" or not names[1]:
        return None
    filesystem = consumer.object.partition("/")[0]
    return of_subvolume(view, f"{filesystem}/{names[0]}/{names[1]}")


def with_owners(view: ClusterView, consumers: Sequence[LoadConsumer]) -> list[LoadConsumer]:
    def labelled(consumer: LoadConsumer) -> LoadConsumer:
        owner = of_consumer(view, consumer)
        return replace(consumer, owner=owner.label) if owner else consumer

    if any(consumer.source == "rbd_image" for consumer in consumers):
        list_images(view, wait=0)
    return [*map(labelled, consumers)]


def sums(
    view: ClusterView,
    images: Sequence[Image],
    volumes: Sequence[SubvolumeRow],
    consumers: Sequence[LoadConsumer] | None,
) -> list[OwnerUsageRow]:
    """Return a row for each VM and Kubernetes namespace, and for each other platform."""
    rows: dict[str, OwnerUsageRow] = {}

    def row_of(owner: Owner) -> OwnerUsageRow:
        key, label = _group(owner)
        load = None if consumers is None else 0.0
        if key not in rows:
            rows[key] = OwnerUsageRow(id=key, kind=owner.kind, label=label, ops=load, bytes=load)
        return rows[key]

    for owner, is_image, size, used in yielding(_volumes(images, volumes)):
        row = row_of(owner)
        row.images += is_image
        row.subvolumes += not is_image
        row.size += size or 0
        row.used_bytes += used or 0
        row.unmeasured += used is None
    for consumer in consumers or ():
        if owner_ := of_consumer(view, consumer):
            row = row_of(owner_)
            row.ops = round((row.ops or 0) + consumer.ops, 2)
            row.bytes = round((row.bytes or 0) + (consumer.bytes or 0), 2)
    return sorted(rows.values(), key=lambda row: row.id)


def _volumes(
    images: Sequence[Image], volumes: Sequence[SubvolumeRow]
) -> Iterator[tuple[Owner, bool, int | None, int | None]]:
    for image in images:
        if owner := owner_of(image):
            yield owner, True, image.size, image.used
    for row in volumes:
        if row.owner:
            yield row.owner, False, row.quota_bytes, row.used_bytes


def _group(owner: Owner) -> tuple[str, str]:
    """Return the id and the label of the row that the owner counts for."""
    if owner.type in ("vm", "instance"):
        return f"{owner.kind}:{owner.name}", owner.label
    if owner.namespace:
        return f"{owner.kind}:{owner.namespace}", f"the Kubernetes namespace {owner.namespace}"
    if owner.kind == "kubernetes":
        return owner.kind, "Kubernetes, in unknown namespaces"
    return owner.kind, PLATFORMS[owner.kind]
