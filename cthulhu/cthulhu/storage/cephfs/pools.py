"""The pools of file systems: which a new one may use, and which are deleted with one."""

from __future__ import annotations

from collections.abc import Mapping

import msgspec

from calamari_agent.protocol.cephfs import is_only_for
from calamari_api.resources.filesystem import FilesystemCreate

from ...cluster import replies
from ...cluster import space as cluster_space
from ...cluster.maps import FileSystem, MdsMap
from ...cluster.osd_map import ERASURE, Pool
from ...cluster.queries import QUERY_TIMEOUT, Command
from ...cluster.query_cache import Cached
from ...cluster.reply_types import Always
from ...cluster.view import ClusterView
from ...errors import Conflict, Invalid, NotReady


class Space(msgspec.Struct):
    stored: Always[int] = 0
    objects: Always[int] = 0
    max_avail: Always[int] = 0


class _Pool(msgspec.Struct):
    id: int
    stats: Space


class _Df(msgspec.Struct):
    pools: list[_Pool]


def space(view: ClusterView, timeout: float = QUERY_TIMEOUT) -> dict[int, Space]:
    """The usage by pool id. A new pool is missing for some seconds. Raises NotReady while the
    manager lacks the OSDs' reports, because it then counts too little."""
    contact = view.manager_contact
    if contact.lacks_reports and contact.doubt:
        raise NotReady(contact.doubt.sentence)
    pools = replies.read(view.ask([("df", {})], timeout)[0], _Df, "df").pools
    return {pool.id: pool.stats for pool in pools}


def recent_space(view: ClusterView) -> Cached[dict[int, Space]]:
    """For lists, which must not wait long for a manager that is down."""
    return view.cache("pool space").get(None, lambda: space(view, timeout=6.0), max_age=5.0)


def stored(system: FileSystem, by_pool: Mapping[int, Space]) -> int:
    return sum(by_pool[pool].stored for pool in system.mdsmap.data_pools if pool in by_pool)


def available(view: ClusterView, pool_id: int, usage: Space) -> int:
    """Return what can still be written to a pool, within its quota."""
    pool = view.osd_map.pool_by_id.get(pool_id)
    if pool is None:
        return usage.max_avail
    return cluster_space.available(pool, usage.max_avail, usage.stored, usage.objects)


def name_of(view: ClusterView, pool_id: int) -> str:
    """Returns the id while the OSD map is behind the MDS map."""
    pool = view.osd_map.pool_by_id.get(pool_id)
    return pool.name if pool else str(pool_id)


def ids_of(system: FileSystem) -> list[int]:
    return [system.mdsmap.metadata_pool, *system.mdsmap.data_pools]


def divided(
    view: ClusterView, mds_map: MdsMap, system: FileSystem
) -> tuple[list[Pool], list[Pool]]:
    """Its pools that were made for it and serve nothing else, and its other pools."""
    shared = {pool for each in mds_map.filesystems if each.id != system.id for pool in ids_of(each)}
    own: list[Pool] = []
    others: list[Pool] = []
    for number in ids_of(system):
        if not (pool := view.osd_map.pool_by_id.get(number)):
            raise NotReady(f"The OSD map with pool {number} has not been received yet")
        alone = is_only_for(system.mdsmap.fs_name, pool.name, pool.application_metadata)
        (own if alone and number not in shared else others).append(pool)
    return own, others


def for_new(
    view: ClusterView, mds_map: MdsMap, new: FilesystemCreate
) -> tuple[list[str], list[Command]]:
    """The names of its metadata and data pool, and the commands that create them.

    Empty pools with the default names are reused: an interrupted creation leaves them.
    """
    names: list[str] = []
    creations: list[Command] = []
    for field, given, suffix in (
        ("metadata_pool", new.metadata_pool, "meta"),
        ("data_pool", new.data_pool, "data"),
    ):
        wanted = given or f"cephfs.{new.name}.{suffix}"
        if wanted in names:
            raise Invalid("The data pool and the metadata pool must differ", field=field)
        names.append(wanted)
        if pool := view.osd_map.pool_by_name.get(wanted):
            _require_free(view, mds_map, pool, field if given else "name")
        elif given:
            raise Invalid(f"There is no pool {given}", field=field)
        else:
            creations.append(("osd pool create", {"pool": wanted}))
    return names, creations


def _require_free(view: ClusterView, mds_map: MdsMap, pool: Pool, field: str) -> None:
    if pool.type == ERASURE:
        raise Invalid(
            f"Pool {pool.name} is erasure-coded: the metadata pool and the default data pool "
            "must be replicated",
            field=field,
        )
    users = [
        f"file system {it.mdsmap.fs_name}" for it in mds_map.filesystems if pool.id in ids_of(it)
    ]
    for user in (*users, *sorted(pool.application_metadata.keys() - {"cephfs"})):
        raise Conflict(f"Pool {pool.name} is used by {user}", field=field)
    if objects := space(view).get(pool.id, Space()).objects:
        raise Conflict(f"Pool {pool.name} is not empty: it has {objects} objects", field=field)
