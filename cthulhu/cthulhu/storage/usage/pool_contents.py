"""The images, file systems, buckets and exports that a pool holds."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from urllib.parse import quote, urlencode

import gevent

from calamari_api.resources.pool import KINDS, PoolContents, PoolPart

from ...base.yielding import yielding
from ...cluster.osd_map import Pool
from ...cluster.view import ClusterView
from ...errors import CalamariError
from ..cephfs import filesystems
from ..cephfs.pools import recent_space
from ..nfs import inventory as nfs
from ..rbd import cache as images
from ..rbd.specs import Spec
from ..s3 import buckets
from ..s3.gateways import has_gateway, is_in_use, zone_pools
from ..subvolumes import inventory as subvolumes
from .presence import S3_NOT_IN_USE
from .scopes import visible

TIMEOUT = 12.0
NO_ZONE = "The pool has the application rgw, but is not in the zone of any running gateway"
STALE = "The cluster does not answer; these are the last known figures"


def contents_of(view: ClusterView, pool: Pool, query: Mapping[str, Sequence[str]]) -> PoolContents:
    """A kind that is slow or fails is `unknown`, and holds up no other."""
    kinds = visible(KINDS, query)
    calls = {kind: gevent.spawn(_parts, kind, view, pool) for kind in kinds}
    gevent.joinall([*calls.values()], TIMEOUT)
    parts = [
        part
        for kind, call in calls.items()
        for part in (call.get() if call.ready() else _unknown(kind, f"No answer in {TIMEOUT:g} s"))
    ]
    return PoolContents(parts, [kind for kind in KINDS if kind not in kinds])


def _parts(kind: str, view: ClusterView, pool: Pool) -> list[PoolPart]:
    try:
        return _PARTS_OF[kind](view, pool)
    except CalamariError as error:
        return _unknown(kind, str(error))


def _unknown(kind: str, message: str) -> list[PoolPart]:
    return [PoolPart(kind, state="unknown", message=message)]


def _part(
    kind: str, name: str, role: str, sizes: Sequence[int | None], link: str, problem: str | None
) -> PoolPart:
    """`sizes` has the size of each object, which counts only for a role that holds data."""
    known = [size for size in sizes if size is not None]
    has_data = role in ("data", "trash")
    if has_data and len(known) < len(sizes):
        problem = problem or f"The usage of {len(sizes) - len(known)} of them is not known"
    used = sum(known) if has_data and (known or not sizes) else None
    state = "incomplete" if problem else "known"
    return PoolPart(kind, name, role, len(sizes), used, link, state, problem)


def _images(view: ClusterView, pool: Pool) -> list[PoolPart]:
    """A data pool need not have the application rbd."""
    applications = pool.application_metadata.keys()
    if "rbd" not in applications and applications & {"cephfs", "rgw", "nfs", "mgr"}:
        return []
    found = images.readable(view, in_background=False)
    inventory, parts = found.inventory, []
    sizes = defaultdict[tuple[str, str, str], list[int | None]](list)
    for place in inventory.namespace_rows:
        if place.pool == pool.name and place.problem and place.mirroring is None:
            parts += _unknown("rbd_image", f"{place.id}: {place.problem.message}")
    for in_trash, rows in enumerate((inventory.image_rows, inventory.trash_rows)):
        for row in yielding(rows):
            if (row.data_pool or row.pool) == pool.name:
                sizes[row.pool, row.namespace, "trash" if in_trash else "data"].append(
                    row.used_bytes
                )
            elif row.pool == pool.name:
                sizes[row.pool, row.namespace, "metadata"].append(None)
    problem = "Not all images can be read now" if found.stale else None
    for (own, namespace, role), each in sorted(sizes.items()):
        resource = "rbd_trash" if role == "trash" else "rbd_image"
        link = f"{resource}?{urlencode({'pool': own, 'namespace': namespace})}"
        parts.append(_part("rbd_image", str(Spec(own, namespace)), role, each, link, problem))
    return parts or (_unknown("rbd_image", problem) if problem else [])


def _stored(view: ClusterView, pool: Pool) -> int | None:
    try:
        cached = recent_space(view)
    except CalamariError:
        return None
    return None if cached.stale or pool.id not in cached.value else cached.value[pool.id].stored


def _filesystems(view: ClusterView, pool: Pool) -> list[PoolPart]:
    return [
        PoolPart(
            "filesystem", row.name, role, 1, _stored(view, pool), f"filesystem/{quote(row.id)}"
        )
        for row in filesystems.current(view)
        for role, pools in (("metadata", [row.metadata_pool]), ("data", row.data_pools))
        if pool.name in pools
    ]


def _subvolumes(view: ClusterView, pool: Pool) -> list[PoolPart]:
    parts = []
    for system in filesystems.current(view):
        if pool.name not in system.data_pools:
            continue
        found = subvolumes.listed(view)
        rows = [row for row in found.rows if row.filesystem == system.name]
        only = pool.name if len(system.data_pools) == 1 else None
        sizes = [row.used_bytes for row in rows if (row.data_pool or only) == pool.name]
        unplaced = sum(not (row.data_pool or only) for row in rows)
        problem = found.problem or (
            f"The pool of {unplaced} of them is unknown" if unplaced else None
        )
        link = f"subvolume?{urlencode({'filesystem': system.name})}"
        if sizes:
            parts.append(_part("subvolume", system.name, "data", sizes, link, problem))
        elif problem:
            parts += _unknown("subvolume", problem)
    return parts


def rgw_roles(view: ClusterView, pool: Pool) -> list[tuple[str, str]]:
    """Role and placement target, in the zone of the gateway that the agent uses."""
    if "rgw" not in pool.application_metadata or not has_gateway(view):
        return []
    if pool.name.endswith(".rgw.root"):
        return [("configuration", "")]
    return [(role, target) for name, role, target in zone_pools(view) if name == pool.name]


def _rgw(view: ClusterView, pool: Pool) -> list[PoolPart]:
    roles = rgw_roles(view, pool)
    if not roles and "rgw" in pool.application_metadata:
        return _unknown("rgw", NO_ZONE)
    stored = _stored(view, pool) if len(roles) == 1 else None
    return [PoolPart("rgw", target or None, role, None, stored, "bucket") for role, target in roles]


def _buckets(view: ClusterView, pool: Pool) -> list[PoolPart]:
    roles = [each for each in rgw_roles(view, pool) if each[0] in ("data", "index")]
    if not roles:
        return []
    if not is_in_use(view):
        return _unknown("bucket", S3_NOT_IN_USE)
    rows, parts = buckets.inventory(view).current(), []
    unplaced = sum(row.placement is None for row in rows)
    problem = f"The placement of {unplaced} buckets is not known yet" if unplaced else None
    for role, target in roles:
        if "/" in target:
            parts += _unknown("bucket", f"Ceph does not count by storage class ({target})")
            continue
        sizes = [row.used_bytes for row in rows if row.placement == target]
        link = f"bucket?{urlencode({'placement': target})}"
        parts.append(_part("bucket", target, role, sizes, link, problem))
    return parts


def _nfs(view: ClusterView, pool: Pool) -> list[PoolPart]:
    if pool.name != nfs.POOL:
        return []
    found = nfs.recent(view)
    return [
        _part(
            "nfs_export",
            name,
            "configuration",
            [None for export in found.value.exports if export.nfs_cluster == name],
            f"nfs_export?{urlencode({'nfs_cluster': name})}",
            STALE if found.stale else None,
        )
        for name in found.value.clusters
    ]


_PARTS_OF: Mapping[str, Callable[[ClusterView, Pool], list[PoolPart]]] = {
    "rbd_image": _images,
    "filesystem": _filesystems,
    "subvolume": _subvolumes,
    "rgw": _rgw,
    "bucket": _buckets,
    "nfs_export": _nfs,
}
