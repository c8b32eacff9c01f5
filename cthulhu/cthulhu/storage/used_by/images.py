"""Images and their clients as dependents."""

from __future__ import annotations

import time
from collections.abc import Iterable, Sequence

import msgspec

from calamari_agent.protocol import rbd as agent
from calamari_api.resources.used_by import Dependent, UnknownDependents

from ...cluster.command_output import typed
from ...cluster.dependents import Findings, Subject
from ...cluster.osd_map import Pool
from ...cluster.view import ClusterView
from ...errors import CalamariError
from ..rbd import cache
from ..rbd.inventory import RbdInventory
from ..rbd.owners import owner_of
from ..rbd.reports import Image
from ..rbd.targets import Watcher
from .owners import snapshot_of
from .subjects import pool_of

WATCHERS_PER_JOB = 20
WATCHERS_TIME = 20.0
"""Seconds for all images, because Ceph lists the clients of only one at a time."""


def of_pool(subject: Subject) -> Findings:
    """A pool that shows no sign of RBD can be deleted while the images of others are unreadable."""
    pool = pool_of(subject)
    try:
        listed = _listed(subject)
    except CalamariError:
        if _is_for_images(pool):
            raise
        return
    inventory = listed.inventory
    inside = [it for it in inventory.images.values() if it.pool == pool.id]
    with_data = [it for it in inventory.images.values() if it.data_pool == pool.id != it.pool]
    for image in inside:
        # The other end of a migration may be in any pool
        yield _dependent(inventory, image, "migration" if image.migration else "inside")
    yield from (_dependent(inventory, image, "data") for image in with_data)
    yield from _clones(inventory, inside + with_data)
    if subject.fresh:  # the disk of a stopped VM has no client
        owners = (owner_of(image) for image in inside + with_data if not image.trash)
        yield from (Dependent("owner", owner.label, "owned") for owner in owners if owner)
    if _is_for_images(pool) or inside:
        yield from _gaps(listed)
    yield from _clients(subject, inventory, inside, exactly=subject.fresh)


def of_image(subject: Subject) -> Findings:
    listed = _listed(subject)
    if image := listed.inventory.by_id.get(subject.id):
        yield from _clones(listed.inventory, [image])
        yield from _clients(subject, listed.inventory, [image], exactly=True)
    yield from _gaps(listed)


def of_snapshot(subject: Subject) -> Findings:
    listed = _listed(subject)
    if found := snapshot_of(subject):
        for clone in listed.inventory.clones_of(found[0], found[1].id):
            yield _dependent(listed.inventory, clone, "clone")
    yield from _gaps(listed)


def _is_for_images(pool: Pool) -> bool:
    """Images need no application on their pools, but librbd leaves the flag on a data pool."""
    return "rbd" in pool.application_metadata or "selfmanaged_snaps" in pool.flags


def _listed(subject: Subject) -> cache.Listed:
    view = subject.view
    return _read_all(view) if subject.fresh else cache.listed(view, in_background=False)


def _read_all(view: ClusterView) -> cache.Listed:
    """Reads every header, even in pools without the application rbd, which the list skips."""
    pools = {
        pool.id: pool.name
        for pool in view.osd_map.pools
        if pool.can_hold_images and _is_for_images(pool)
    }
    names = {pool.id: pool.name for pool in view.osd_map.pools}
    if not pools:
        return cache.Listed(RbdInventory({}, [], names))
    changes, images = cache.ask_agent(view, pools, since=None, full=True, touched=[])
    inventory = RbdInventory({it.key: it for it in images}, changes.namespaces, names)
    return cache.Listed(inventory, stale=bool(changes.unread))


def _gaps(listed: cache.Listed) -> Findings:
    """Only its header names an image's parent and data pool."""
    if listed.stale:
        yield UnknownDependents("rbd_image", listed.cause or "Not all images can be read now")
        return
    for image in listed.inventory.images.values():
        if image.size is None and _has_header(image):
            yield UnknownDependents("rbd_image", f"{listed.inventory.id_of(image)}: {image.error}")
            return


def _has_header(image: Image) -> bool:
    """An image of format 2 has one, unless an interrupted deletion has left only its name."""
    return bool(image.id) and "(ENOENT)" not in (image.error or "")


def _clones(inventory: RbdInventory, parents: Iterable[Image]) -> Findings:
    """The clones of all generations, except those that are among `parents`."""
    waiting = list(parents)
    seen = {image.key for image in waiting}
    while waiting:
        for clone in inventory.clones_of(waiting.pop()):
            if clone.key not in seen:
                seen.add(clone.key)
                waiting.append(clone)
                yield _dependent(inventory, clone, "clone")


def _dependent(inventory: RbdInventory, image: Image, relation: str) -> Dependent:
    name = "/".join(filter(None, (inventory.pools[image.pool], image.namespace, image.name)))
    resource = "rbd_trash" if image.trash else "rbd_image"
    is_outside = relation != "inside"
    return Dependent("rbd_image", name, relation, resource, inventory.id_of(image), is_outside)


def _clients(
    subject: Subject, inventory: RbdInventory, images: Sequence[Image], exactly: bool
) -> Findings:
    """Without `exactly`, only the clients that hold a lock, which the list of images has."""

    def client(image: Image, instance: str, address: str) -> Dependent:
        opened = _dependent(inventory, image, "open")
        name = f"{instance} at {address} ({opened.name})"
        return msgspec.structs.replace(opened, kind="rbd_client", name=name)

    if not exactly:
        yield from (client(it, lock.client, lock.address) for it in images for lock in it.locks)
        return
    waiting = sorted(filter(_has_header, images), key=lambda it: (not it.locks, -it.opened))
    end = time.monotonic() + WATCHERS_TIME
    while waiting and time.monotonic() < end:
        batch, waiting = waiting[:WATCHERS_PER_JOB], waiting[WATCHERS_PER_JOB:]
        places = [
            {"pool": inventory.pools[it.pool], "namespace": it.namespace, "id": it.id}
            for it in batch
        ]
        answers = subject.view.asker.ask([(agent.WATCHERS, it) for it in places], resume=False)
        for image, watchers in zip(batch, typed(answers, list[list[Watcher]]), strict=True):
            yield from (client(image, each.client, each.address) for each in watchers)
    if waiting:
        why = f"There was no time to ask who has {len(waiting)} more images open"
        yield UnknownDependents("rbd_client", why)
