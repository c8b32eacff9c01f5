"""Cache tiers: one row per pool that is a tier of another."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import CREATE, DELETE, UPDATE, WITH_KEY, Operation, Resource
from calamari_api.formats import one_of
from calamari_api.inputs import MAX_INT32, UNSET, Bytes, Int32, Name, Seconds, Unset, at_most
from calamari_api.risks import CACHE_NOT_EMPTY, AcceptsRisks
from calamari_api.scopes import Scope

HIT_SETS = ("bloom", "explicit_hash", "explicit_object", "none")
MODES = ("writeback", "readproxy", "proxy", "readonly", "none")


class CacheTierRow(msgspec.Struct):
    """A pool that caches another one."""

    id: int
    """Id of the cache pool"""
    pool: str
    """Name of the base pool"""
    pool_id: int
    cache_pool: str
    """Name of the cache pool"""
    cache_pool_id: int
    mode: str
    """With writeback, the cache serves reads and writes. With proxy, the base pool does, and cached
    objects stay cached. With readproxy, the cache also serves the objects that it has. With
    readonly, it may serve stale data. With none, it is off"""
    overlay: bool
    """Redirect the clients of the base pool to the cache"""
    hit_set_type: str
    """How recent accesses are tracked; with none, they are not tracked"""
    hit_set_period: int
    """Seconds that one hit set covers"""
    hit_set_count: int
    """Number of hit sets kept"""
    target_max_bytes: int
    """Size at which the cache evicts objects; 0 means no limit"""
    target_max_objects: int
    """Number of objects at which the cache evicts some; 0 means no limit"""


class CacheTierUpdate(AcceptsRisks):
    mode: Annotated[str, one_of(*MODES)] | Unset = UNSET
    overlay: bool | Unset = UNSET
    hit_set_type: Annotated[str, one_of(*HIT_SETS)] | Unset = UNSET
    hit_set_period: Annotated[Seconds, at_most(MAX_INT32)] | Unset = UNSET
    hit_set_count: Int32 | Unset = UNSET
    target_max_bytes: Bytes | Unset = UNSET
    target_max_objects: int | Unset = UNSET


class CacheTierCreate(CacheTierUpdate, kw_only=True):
    pool: Name
    cache_pool: Name
    mode: Annotated[str, one_of(*MODES)] = "writeback"
    overlay: bool = True
    force: bool = False
    """Add a cache pool that is not empty"""
    forces = (CACHE_NOT_EMPTY,)


RESOURCE = Resource(
    name="cache_tier",
    scope=Scope.POOL,
    help="Cache tiers. POST adds the tier and sets its hit set (by default bloom, 4 of 1200 s), "
    "its mode (writeback) and the overlay. DELETE sets the mode to proxy, flushes and evicts "
    "the cache (which may take long), and only then removes the overlay and the tier.",
    row=CacheTierRow,
    in_cluster=True,
    identity="pool_id cache_pool_id",
    unmeasured=True,
    create=Operation("Add a cache tier to a pool", CREATE, WITH_KEY, CacheTierCreate),
    update=Operation("Change the cache tier", UPDATE, WITH_KEY, CacheTierUpdate),
    delete=Operation(
        "Flush the cache tier and remove it",
        DELETE,
        WITH_KEY,
        harmless="It flushes all objects first, and stops if that fails.",
    ),
)
