"""Cache tiers: validation, and removal without data loss."""

from __future__ import annotations

from typing import Any

from ...cluster.osd_map import ERASURE, OsdMap, Pool
from ...errors import Conflict, Invalid
from ...requests.plan import Command

MODES = ("writeback", "readproxy", "proxy", "readonly", "none")
SETTINGS = (
    "hit_set_type",
    "hit_set_period",
    "hit_set_count",
    "target_max_bytes",
    "target_max_objects",
)
DEFAULTS = {"hit_set_type": "bloom", "hit_set_period": 1200, "hit_set_count": 4}
"""As in `osd tier add-cache`; without a hit set Ceph raises a health warning."""


def settings_of(cache: Pool) -> dict[str, Any]:
    return {
        "hit_set_type": str(cache.hit_set_params.get("type", "none")),
        "hit_set_period": cache.hit_set_period,
        "hit_set_count": cache.hit_set_count,
        "target_max_bytes": cache.target_max_bytes,
        "target_max_objects": cache.target_max_objects,
    }


def setting_commands(cache: Pool, requested: dict[str, Any]) -> list[Command]:
    """Commands for those settings that differ."""
    held = settings_of(cache)
    return [
        ("osd pool set", {"pool": cache.name, "var": name, "val": str(requested[name])})
        for name in SETTINGS
        if requested.get(name) is not None and requested[name] != held[name]
    ]


def mode_command(cache: Pool, mode: str) -> Command:
    arguments: dict[str, Any] = {"pool": cache.name, "mode": mode}
    if mode == "readonly":
        # Reads may be stale in this mode.
        arguments["yes_i_really_mean_it"] = True
    return ("osd tier cache-mode", arguments)


def overlay_command(base: Pool, cache: Pool, overlay: bool) -> Command:
    if overlay:
        return ("osd tier set-overlay", {"pool": base.name, "overlaypool": cache.name})
    return ("osd tier remove-overlay", {"pool": base.name})


def pool_named(osd_map: OsdMap, field: str, name: Any) -> Pool:
    """Raises Invalid."""
    pool = osd_map.pool_by_name.get(name) if isinstance(name, str) else None
    if pool is None:
        raise Invalid(f"Pool {name} not found", field=field)
    return pool


def check_pair(osd_map: OsdMap, base: Pool, cache: Pool) -> None:
    """Raises Invalid or Conflict when `cache` cannot become a cache of `base`."""
    if base.id == cache.id:
        raise Invalid("A pool cannot cache itself", field="cache_pool")
    if cache.type == ERASURE:
        raise Invalid("An erasure-coded pool cannot be a cache", field="cache_pool")
    names = {pool.id: pool.name for pool in osd_map.pools}
    if cache.tier_of >= 0:
        held = names.get(cache.tier_of, str(cache.tier_of))
        raise Conflict(f"Pool {cache.name} is a tier of pool {held} already", field="cache_pool")
    if cache.tiers:
        raise Conflict(f"Pool {cache.name} has a cache tier itself", field="cache_pool")
    if base.tier_of >= 0:
        raise Conflict(f"Pool {base.name} is a cache tier itself", field="pool")
    if base.read_tier >= 0:
        held = names.get(base.read_tier, str(base.read_tier))
        raise Conflict(f"Pool {base.name} has the cache tier {held} already", field="pool")
    if cache.pool_snaps or "selfmanaged_snaps" in cache.flags:
        raise Conflict(
            f"Pool {cache.name} has snapshots: as a tier it would be broken", field="cache_pool"
        )


def removal_commands(base: Pool, cache: Pool) -> list[Command]:
    """The safe order: stop caching new objects, flush and evict, then remove the overlay. A failure
    at any step loses nothing."""
    commands: list[Command] = []
    if cache.cache_mode == "readonly":
        # A read-only cache has nothing to flush.
        commands.append(mode_command(cache, "none"))
    else:
        if cache.cache_mode == "writeback":
            commands.append(mode_command(cache, "proxy"))
        commands.append(("calamari cache flush", {"pool": cache.name}))
    if cache.id in (base.read_tier, base.write_tier):
        commands.append(overlay_command(base, cache, False))
    commands.append(("osd tier remove", {"pool": base.name, "tierpool": cache.name}))
    return commands
