"""Expectations about pools, cache tiers, snapshots and erasure-code profiles."""

from __future__ import annotations

import math
from typing import Any

import msgspec

from ..cluster.osd_map import OsdMap, Pool
from ..cluster.pool_attributes import current


class PoolExists(msgspec.Struct, frozen=True, tag="pool_exists"):
    name: str

    def holds(self, osd_map: OsdMap) -> bool:
        return self.name in osd_map.pool_by_name


class PoolGone(msgspec.Struct, frozen=True, tag="pool_gone"):
    id: int

    def holds(self, osd_map: OsdMap) -> bool:
        return self.id not in osd_map.pool_by_id


class PoolIs(msgspec.Struct, frozen=True, tag="pool"):
    """The pool, found by `id` or (a pool just created) by `name`, has these values."""

    values: dict[str, Any]
    id: int | None = None
    name: str | None = None

    def found(self, osd_map: OsdMap) -> Pool | None:
        if self.id is not None:
            return osd_map.pool_by_id.get(self.id)
        return osd_map.pool_by_name.get(self.name or "")

    def holds(self, osd_map: OsdMap) -> bool:
        pool = self.found(osd_map)
        if pool is None:
            return False
        actual = current(pool)
        return all(_same(actual.get(name, value), value) for name, value in self.values.items())


class ProfileIs(msgspec.Struct, frozen=True, tag="erasure_profile"):
    """The erasure-code profile has at least these parameters; `values` None: it is absent."""

    name: str
    values: dict[str, str] | None

    def holds(self, osd_map: OsdMap) -> bool:
        profile = osd_map.erasure_code_profiles.get(self.name)
        if profile is None or self.values is None:
            return profile is None and self.values is None
        return all(str(profile.get(key)) == value for key, value in self.values.items())


class TierIs(msgspec.Struct, frozen=True, tag="cache_tier"):
    """Pool `cache` is a tier of pool `base` in this mode; `mode` None: it is not a tier of it."""

    base: int
    cache: int
    mode: str | None
    overlay: bool = False

    def holds(self, osd_map: OsdMap) -> bool:
        base, cache = osd_map.pool_by_id.get(self.base), osd_map.pool_by_id.get(self.cache)
        tiered = cache is not None and base is not None and cache.tier_of == self.base
        if self.mode is None or cache is None or base is None:
            return not tiered and self.mode is None
        overlaid = base.read_tier == self.cache
        return tiered and cache.cache_mode == self.mode and overlaid == self.overlay


class SnapshotIs(msgspec.Struct, frozen=True, tag="pool_snapshot"):
    pool: int
    name: str
    exists: bool

    def holds(self, osd_map: OsdMap) -> bool:
        pool = osd_map.pool_by_id.get(self.pool)
        snaps = pool.pool_snaps if pool is not None else []
        return any(snap.name == self.name for snap in snaps) == self.exists


def _same(actual: Any, wanted: Any) -> bool:
    if isinstance(wanted, float) and isinstance(actual, int | float):
        return math.isclose(actual, wanted, rel_tol=1e-9, abs_tol=1e-9)
    return bool(actual == wanted)
