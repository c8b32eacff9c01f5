"""Plans for adding and changing cache tiers, and for removing them without losing data."""

from __future__ import annotations

from typing import Any

from calamari_api.inputs import UNSET
from calamari_api.resources.cache_tier import CacheTierCreate, CacheTierUpdate
from calamari_api.risks import CACHE_NOT_EMPTY, DATA_LOST, STALE_READS, Risk

from ...cluster.osd_map import ERASURE, OsdMap, Pool
from ...errors import Conflict, Invalid
from ...requests.factory import RequestFactory
from ...requests.plan import Command, Plan
from ...requests.pool_expectations import TierIs

DEFAULTS = {"hit_set_type": "bloom", "hit_set_period": 1200, "hit_set_count": 4}
"""As in `osd tier add-cache`; without a hit set Ceph raises a health warning."""


class CacheTierRequestFactory(RequestFactory):
    """All commands are idempotent, so a request that a crash interrupted is simply rerun."""

    def create(self, body: CacheTierCreate) -> Plan | None:
        osd_map, mode, overlay = self.view.osd_map, body.mode, body.overlay
        base = _pool_named(osd_map, "pool", body.pool)
        cache = _pool_named(osd_map, "cache_pool", body.cache_pool)
        _check_pair(osd_map, base, cache)
        _check_limit(cache, mode, body)
        adding: dict[str, Any] = {"pool": base.name, "tierpool": cache.name}
        if body.override.accepts_for(CACHE_NOT_EMPTY, cache.name):
            adding["force_nonempty"] = "--force-nonempty"
        settings = (DEFAULTS if mode != "none" else {}) | body.given()
        commands: list[Command] = [
            ("osd tier add", adding),
            *_setting_commands(cache, settings),
            _mode_command(cache, mode),
        ]
        if overlay:
            commands.append(_overlay_command(base, cache, True))
        return Plan(
            kind="osd_map",
            headline=f"Adding cache tier '{cache.name}' to pool '{base.name}' ({mode})",
            commands=commands,
            expect=[TierIs(base.id, cache.id, mode, overlay)],
            risks=_risks_of_mode(cache, mode),
        )

    def update(self, cache_id: int, body: CacheTierUpdate) -> Plan | None:
        base, cache = self._pair(cache_id)
        held_overlay = base.read_tier == cache.id
        mode = body.mode or cache.cache_mode
        overlay = held_overlay if body.overlay is UNSET else body.overlay
        commands = _setting_commands(cache, body.given())
        changes = [str(command[1]["var"]) for command in commands]
        if not _lacks_limit(cache.cache_mode, settings_of(cache)):
            _check_limit(cache, mode, body)
        risks = _risks_of_mode(cache, mode)
        if overlay != held_overlay and not overlay:
            risks += _risks_of_bypassing(cache)
            commands.append(_overlay_command(base, cache, False))
        if mode != cache.cache_mode:
            _check_mode_change(cache, mode)
            commands.append(_mode_command(cache, mode))
            changes.append(f"mode={mode}")
        if overlay != held_overlay:
            changes.append(f"overlay={overlay}")
            if overlay:
                commands.append(_overlay_command(base, cache, True))
        if not commands:
            return None
        return Plan(
            kind="osd_map",
            headline=f"Modifying cache tier '{cache.name}' of pool '{base.name}' "
            f"({', '.join(changes)})",
            commands=commands,
            expect=[TierIs(base.id, cache.id, mode, overlay)],
            risks=risks,
        )

    def delete(self, cache_id: int) -> Plan | None:
        """The flush may take hours: the request shows its progress and can be cancelled."""
        base, cache = self._pair(cache_id)
        return Plan(
            kind="cache_remove",
            headline=f"Removing cache tier '{cache.name}' from pool '{base.name}'",
            commands=_removal_commands(base, cache),
            expect=[TierIs(base.id, cache.id, None)],
            note={"cache": cache.id},
        )

    def _pair(self, cache_id: int) -> tuple[Pool, Pool]:
        pools = self.view.osd_map.pool_by_id
        cache = pools[cache_id]
        return pools[cache.tier_of], cache


def _risks_of_mode(cache: Pool, mode: str) -> list[Risk]:
    detail = "The mode readonly may serve outdated data"
    return [Risk.of(STALE_READS, detail, [cache.name])] * (cache.cache_mode != mode == "readonly")


def _risks_of_bypassing(cache: Pool) -> list[Risk]:
    """Return the risk of removing the overlay without a flush."""
    detail = (
        f"Clients would no longer see the writes that only {cache.name} has. Deleting the cache "
        "tier flushes them first"
    )
    may_be_dirty = cache.cache_mode not in ("none", "readonly")
    return [Risk.of(DATA_LOST, detail, [cache.name])] * may_be_dirty


def _lacks_limit(mode: str, settings: dict[str, Any]) -> bool:
    is_filled = mode in ("writeback", "readonly")
    return is_filled and not (settings["target_max_bytes"] or settings["target_max_objects"])


def _check_limit(cache: Pool, mode: str, body: CacheTierUpdate) -> None:
    if _lacks_limit(mode, settings_of(cache) | body.given()):
        raise Invalid(
            "Give `target_max_bytes` or `target_max_objects`. Without a limit, Ceph never flushes "
            "or evicts, and the cache fills its OSDs",
            field="target_max_bytes",
        )


def _check_mode_change(cache: Pool, mode: str) -> None:
    if cache.cache_mode == "writeback" and mode not in ("proxy", "readproxy"):
        raise Conflict(
            f"unable to set cache-mode '{mode}' on a 'writeback' pool; only 'proxy','readproxy' "
            "allowed",
            field="mode",
        )


def settings_of(cache: Pool) -> dict[str, Any]:
    return {
        "hit_set_type": str(cache.hit_set_params.get("type", "none")),
        "hit_set_period": cache.hit_set_period,
        "hit_set_count": cache.hit_set_count,
        "target_max_bytes": cache.target_max_bytes,
        "target_max_objects": cache.target_max_objects,
    }


def _setting_commands(cache: Pool, requested: dict[str, Any]) -> list[Command]:
    """Commands for those settings that differ."""
    return [
        ("osd pool set", {"pool": cache.name, "var": name, "val": str(requested[name])})
        for name, held in settings_of(cache).items()
        if requested.get(name, held) != held
    ]


def _mode_command(cache: Pool, mode: str) -> Command:
    arguments: dict[str, Any] = {"pool": cache.name, "mode": mode}
    if mode == "readonly":
        # Reads may be stale in this mode.
        arguments["yes_i_really_mean_it"] = True
    return ("osd tier cache-mode", arguments)


def _overlay_command(base: Pool, cache: Pool, overlay: bool) -> Command:
    if overlay:
        return ("osd tier set-overlay", {"pool": base.name, "overlaypool": cache.name})
    return ("osd tier remove-overlay", {"pool": base.name})


def _pool_named(osd_map: OsdMap, field: str, name: str) -> Pool:
    """Raises Invalid."""
    pool = osd_map.pool_by_name.get(name)
    if pool is None:
        raise Invalid(f"Pool {name} not found", field=field)
    return pool


def _check_pair(osd_map: OsdMap, base: Pool, cache: Pool) -> None:
    """Raises Invalid or Conflict when `cache` cannot become a cache of `base`."""
    if base.id == cache.id:
        raise Invalid("A pool cannot cache itself", field="cache_pool")
    if cache.type == ERASURE:
        raise Invalid("An erasure-coded pool cannot be a cache", field="cache_pool")
    names = {pool.id: pool.name for pool in osd_map.pools}
    if cache.tier_of >= 0:
        held = names.get(cache.tier_of, str(cache.tier_of))
        raise Conflict(f"Pool {cache.name} is already a tier of pool {held}", field="cache_pool")
    if cache.tiers:
        raise Conflict(f"Pool {cache.name} has a cache tier itself", field="cache_pool")
    if base.tier_of >= 0:
        raise Conflict(f"Pool {base.name} is a cache tier itself", field="pool")
    if base.read_tier >= 0:
        held = names.get(base.read_tier, str(base.read_tier))
        raise Conflict(f"Pool {base.name} already has the cache tier {held}", field="pool")
    if cache.pool_snaps or "selfmanaged_snaps" in cache.flags:
        raise Conflict(
            f"Pool {cache.name} has snapshots, so it cannot be a tier", field="cache_pool"
        )


def _removal_commands(base: Pool, cache: Pool) -> list[Command]:
    """The safe order: stop caching new objects, flush and evict, then remove the overlay. A failure
    at any step loses nothing."""
    commands: list[Command] = []
    if cache.cache_mode == "readonly":
        # A read-only cache has nothing to flush.
        commands.append(_mode_command(cache, "none"))
    else:
        if cache.cache_mode == "writeback":
            commands.append(_mode_command(cache, "proxy"))
        commands.append(("calamari cache flush", {"pool": cache.name}))
    if cache.id in (base.read_tier, base.write_tier):
        commands.append(_overlay_command(base, cache, False))
    commands.append(("osd tier remove", {"pool": base.name, "tierpool": cache.name}))
    return commands
