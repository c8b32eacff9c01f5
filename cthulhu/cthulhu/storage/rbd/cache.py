"""The images of a cluster: fetched while somebody reads them, and only what has changed."""

from __future__ import annotations

import time
import zlib
from dataclasses import dataclass, replace

import msgspec

from ...cluster.command_output import typed
from ...cluster.query_cache import Cached, QueryCache
from ...cluster.view import ClusterView
from ...errors import AgentFailed, CalamariError, StateUnknown
from . import mirror_verdicts
from .inventory import RbdInventory
from .reports import Changes, Image
from .specs import Spec

RESOURCES = ("rbd_image", "rbd_snapshot", "rbd_trash", "rbd_namespace", "rbd_clone_tree")
REFRESH_EVERY = 5.0
"""Seconds between two looks at the directories, which show new, renamed and removed images."""
MAX_AGE = 8.0
FULL_EVERY = 45.0
"""Seconds between two readings of all headers, which show every other change."""
TIMEOUT = 25.0

_decode = msgspec.json.Decoder(list[Image]).decode


class Unreadable(CalamariError):
    """No RBD pool can be read, and no earlier list is known."""

    status, code, title = 503, "rbd_unreadable", "Images cannot be listed"


@dataclass(frozen=True)
class Listed:
    inventory: RbdInventory
    when: float = 0.0
    """Epoch seconds at which all of it was last read."""
    stale: bool = False
    """Some of it could not be read."""
    token: str | None = None
    full_at: float = 0.0
    """Of the last attempt to read all of it."""
    unread: tuple[str, ...] = ()
    """Beginnings of the keys of the images that could not be read."""

    def age(self) -> tuple[float, bool]:
        """For `Fetched`."""
        return self.when, self.stale

    @property
    def cause(self) -> str:
        """Why the first pool or namespace that could not be read was not; else empty."""
        for place in self.inventory.namespaces:
            if place.mirroring is None and (problem := place.problem):
                return problem.message + (f" (fix: {problem.fix})" if problem.fix else "")
        return ""


class _Touched(set[str]):
    """The ids of the images that requests have changed since the last fetch."""


def touch(view: ClusterView, image_ids: list[str]) -> None:
    """A request has changed these images: the next fetch reads their headers."""
    view.state(_Touched).update(image_ids)


def rbd_pools(view: ClusterView) -> dict[int, str]:
    """Return the names of the pools whose images are listed, by id."""
    return {
        pool.id: pool.name
        for pool in view.osd_map.pools
        if "rbd" in pool.application_metadata and pool.can_hold_images
    }


def listed(view: ClusterView, *, in_background: bool = True) -> Listed:
    """With `in_background` False, it is not kept fresh after this call. Raises as `view.call`."""
    if not rbd_pools(view):
        return Listed(RbdInventory({}, [], {}), time.time())
    cache = _cache(view)
    cached: Cached[Listed] = cache.get(
        None,
        lambda: _fetch(view, cache.peek(None)),
        MAX_AGE,
        REFRESH_EVERY if in_background else None,
    )
    return replace(cached.value, stale=True, unread=("",)) if cached.stale else cached.value


def last_known(view: ClusterView) -> RbdInventory:
    """Without asking the cluster; empty if nothing was listed."""
    found = _cache(view).peek(None)
    return found.inventory if found else RbdInventory({}, [], {})


def readable(view: ClusterView, *, in_background: bool = True) -> Listed:
    """The same, but raises Unreadable in place of a list that is empty for lack of access."""
    found = listed(view, in_background=in_background)
    places = found.inventory.namespaces
    if places and not found.inventory.images and all(each.mirroring is None for each in places):
        raise Unreadable(found.cause)
    return found


def read_again(view: ClusterView, identifier: str) -> Listed:
    """The list, in which this image or namespace is as it is now. Raises StateUnknown if it cannot
    be read; others that cannot do not matter."""

    def images_in(found: Listed) -> list[Image]:
        inventory = found.inventory
        if image := inventory.by_id.get(identifier):
            return [image]
        trash = (each for each in inventory.images.values() if each.trash)
        return [each for each in trash if inventory.id_of(each) == identifier]

    if last := _cache(view).peek(None):
        touch(view, [image.id for image in images_in(last)])
    view.changes += 1
    found = listed(view)
    keys = [image.key for image in images_in(found)] or [
        f"{place.pool}/{place.name}/"
        for place in found.inventory.namespaces
        if str(Spec(found.inventory.pools[place.pool], place.name)) == identifier
    ]
    if any(key.startswith(found.unread) for key in keys):
        raise StateUnknown.of(identifier, found.cause)
    return found


def ask_agent(
    view: ClusterView, pools: dict[int, str], since: str | None, full: bool, touched: list[str]
) -> tuple[Changes, list[Image]]:
    """The reply of `ceph.rbd_images`, and the images that have changed. Raises as `view.call`."""
    arguments = view.fsid, view.conf_name, [*map(list, pools.items())], since, full, touched
    reply = typed(view.call("ceph.rbd_images", *arguments, timeout=TIMEOUT, resume=False), Changes)
    try:
        return reply, _decode(zlib.decompress(reply.changed))
    except (zlib.error, msgspec.DecodeError) as error:
        raise AgentFailed(f"The agent sent an invalid list of images: {error}") from error


def _cache(view: ClusterView) -> QueryCache[None, Listed]:
    return view.cache("rbd images", lambda: rbd_pools(view))


def _fetch(view: ClusterView, old: Listed | None) -> Listed:
    pools, began = rbd_pools(view), time.time()
    if not pools:
        return Listed(RbdInventory({}, [], {}), began)
    names = {pool.id: pool.name for pool in view.osd_map.pools}
    last = old or Listed(RbdInventory({}, [], {}), began)
    full = last.token is None or last.stale or not 0 <= began - last.full_at < FULL_EVERY
    touched = set(view.state(_Touched))
    view.state(_Touched).clear()
    try:
        changes, changed = ask_agent(view, pools, last.token, full, sorted(touched))
    except CalamariError:
        touch(view, list(touched))
        raise
    inventory = last.inventory
    images = mirror_verdicts.added_to(_merged(inventory.images, changes, changed), view, pools)
    before = inventory.images, inventory.namespaces, inventory.pools
    if (images, changes.namespaces, names) != before:
        inventory = RbdInventory(images, changes.namespaces, names)
        _ = inventory.image_rows  # now, so that no reader waits for them
    if old and (inventory is not old.inventory or bool(changes.unread) != old.stale):
        view.announce(RESOURCES)
    is_whole = changes.since is None
    return Listed(
        inventory,
        when=began if (full or is_whole) and not changes.unread else last.when,
        stale=bool(changes.unread),
        unread=tuple(changes.unread),
        # The agent does not know the rows that were kept, so it would never report their removal
        token=None if is_whole and changes.unread and old else changes.token,
        full_at=began if full or is_whole else last.full_at,
    )


def _merged(old: dict[str, Image], changes: Changes, changed: list[Image]) -> dict[str, Image]:
    new = {image.key: image for image in changed}
    if changes.since is None:
        unread = tuple(changes.unread)
        return new | {key: image for key, image in old.items() if key.startswith(unread)}
    removed = set(changes.removed)
    return {key: image for key, image in old.items() if key not in removed} | new
