"""Cache tiers: one row per pool that is a tier of another."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from calamari_api.resources.cache_tier import CacheTierRow
from cthulhu.cluster.osd_map import Pool
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import Conflict, Invalid
from cthulhu.rados.pools.tiers import (
    DEFAULTS,
    MODES,
    SETTINGS,
    check_pair,
    mode_command,
    overlay_command,
    pool_named,
    removal_commands,
    setting_commands,
    settings_of,
)
from cthulhu.requests.factory import RequestFactory
from cthulhu.requests.plan import Command, Plan
from cthulhu.requests.pool_expectations import TierIs
from cthulhu.resource import ClusterResource

HIT_SETS = ("bloom", "explicit_hash", "explicit_object", "none")
CREATABLE = frozenset({"pool", "cache_pool", "mode", "overlay", "force", *SETTINGS})
CHANGEABLE = frozenset({"mode", "overlay", "force", *SETTINGS})


class CacheTierRequestFactory(RequestFactory):
    """All commands are idempotent, so a request that a crash interrupted is simply rerun."""

    def create(self, attributes: dict[str, Any]) -> Plan | None:
        osd_map = self.view.osd_map
        _check_types(attributes, CREATABLE, "POST")
        base = pool_named(osd_map, "pool", attributes.get("pool"))
        cache = pool_named(osd_map, "cache_pool", attributes.get("cache_pool"))
        check_pair(osd_map, base, cache)
        mode = attributes.get("mode") or "writeback"
        overlay = attributes.get("overlay") is not False
        force = bool(attributes.get("force"))
        _check_readonly(mode, force)
        adding: dict[str, Any] = {"pool": base.name, "tierpool": cache.name}
        if force:
            adding["force_nonempty"] = "--force-nonempty"
        settings = (DEFAULTS if mode != "none" else {}) | {
            name: attributes[name] for name in SETTINGS if attributes.get(name) is not None
        }
        commands: list[Command] = [
            ("osd tier add", adding),
            *setting_commands(cache, settings),
            mode_command(cache, mode),
        ]
        if overlay:
            commands.append(overlay_command(base, cache, True))
        return Plan(
            kind="osd_map",
            headline=f"Adding cache tier '{cache.name}' to pool '{base.name}' ({mode})",
            commands=commands,
            expect=[TierIs(base.id, cache.id, mode, overlay)],
        )

    def update(self, cache_id: int, attributes: dict[str, Any]) -> Plan | None:
        _check_types(attributes, CHANGEABLE, "PATCH")
        base, cache = self._pair(cache_id)
        held_overlay = base.read_tier == cache.id
        mode = attributes.get("mode") or cache.cache_mode
        overlay = attributes.get("overlay")
        overlay = held_overlay if overlay is None else overlay
        commands = setting_commands(cache, attributes)
        changes = [str(command[1]["var"]) for command in commands]
        if overlay != held_overlay and not overlay:
            commands.append(overlay_command(base, cache, False))
        if mode != cache.cache_mode:
            _check_mode_change(cache, mode, bool(attributes.get("force")))
            commands.append(mode_command(cache, mode))
            changes.append(f"mode={mode}")
        if overlay != held_overlay:
            changes.append(f"overlay={overlay}")
            if overlay:
                commands.append(overlay_command(base, cache, True))
        if not commands:
            return None
        return Plan(
            kind="osd_map",
            headline=f"Modifying cache tier '{cache.name}' of pool '{base.name}' "
            f"({', '.join(changes)})",
            commands=commands,
            expect=[TierIs(base.id, cache.id, mode, overlay)],
        )

    def delete(self, cache_id: int) -> Plan | None:
        """The flush may take hours: the request shows its progress and can be cancelled."""
        base, cache = self._pair(cache_id)
        return Plan(
            kind="cache_remove",
            headline=f"Removing cache tier '{cache.name}' from pool '{base.name}'",
            commands=removal_commands(base, cache),
            expect=[TierIs(base.id, cache.id, None)],
            note={"cache": cache.id},
        )

    def _pair(self, cache_id: int) -> tuple[Pool, Pool]:
        pools = self.view.osd_map.pool_by_id
        cache = pools[cache_id]
        return pools[cache.tier_of], cache


def _check_types(attributes: dict[str, Any], allowed: frozenset[str], verb: str) -> None:
    errors = {name: [f"Not allowed during {verb}"] for name in sorted(set(attributes) - allowed)}
    for name, value in attributes.items():
        if name in errors or value is None:
            continue
        if name == "mode" and value not in MODES:
            errors[name] = [f"Must be one of {', '.join(MODES)}"]
        elif name in ("overlay", "force") and not isinstance(value, bool):
            errors[name] = ["Must be true or false"]
        elif name in SETTINGS and name != "hit_set_type":
            if isinstance(value, bool) or not isinstance(value, int) or not 0 <= value < 2**63:
                errors[name] = ["A valid integer is required"]
        elif name == "hit_set_type" and value not in HIT_SETS:
            errors[name] = [f"Must be one of {', '.join(HIT_SETS)}"]
    if errors:
        raise Invalid.fields(errors)


def _check_readonly(mode: str, force: bool) -> None:
    if mode == "readonly" and not force:
        raise Invalid(
            "The mode readonly may serve outdated data: set `force` if that does not matter",
            field="mode",
        )


def _check_mode_change(cache: Pool, mode: str, force: bool) -> None:
    _check_readonly(mode, force)
    if cache.cache_mode == "writeback" and mode not in ("proxy", "readproxy"):
        raise Conflict(
            f"unable to set cache-mode '{mode}' on a 'writeback' pool; only 'proxy','readproxy' "
            "allowed",
            field="mode",
        )


class CacheTierResource(ClusterResource):
    name = "cache_tier"
    maps = (SyncType.OSD_MAP,)
    factory = CacheTierRequestFactory

    def rows(self, view: ClusterView) -> Sequence[CacheTierRow]:
        pools = view.osd_map.pool_by_id
        tiers = (pool for _, pool in sorted(pools.items()) if pool.tier_of in pools)
        return [_row(pools[cache.tier_of], cache) for cache in tiers]


def _row(base: Pool, cache: Pool) -> CacheTierRow:
    return CacheTierRow(
        id=cache.id,
        pool=base.name,
        pool_id=base.id,
        cache_pool=cache.name,
        cache_pool_id=cache.id,
        mode=cache.cache_mode,
        overlay=base.read_tier == cache.id,
        **settings_of(cache),
    )


RESOURCE = CacheTierResource()
