"""Finds which settings of a pool change, and puts their commands in a safe order."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from calamari_api.inputs import PADDED
from calamari_api.resources.pool import PoolCreate, PoolUpdate

from ...cluster.osd_map import Pool
from ...cluster.pool_attributes import FLAGS, OPTIONS, PERMANENT, QUOTAS, current
from ...cluster.view import ClusterView
from ...errors import Invalid
from ...requests.plan import Command
from .sizes import min_size

BOUNDS: tuple[str, ...] = ("pg_num_min", "pg_num_max")
NEW_POOL_DEFAULTS: dict[str, Any] = {
    "hashpspool": True,
    "bulk": False,
    **dict.fromkeys(PERMANENT, False),
    "fast_read": False,
    "applications": [],
    **dict.fromkeys(QUOTAS, 0),
    **OPTIONS,
}
"""What every new pool has. The other flags and the autoscale mode have per-cluster defaults, so
they are always set when requested."""


def changes_for_new(view: ClusterView, body: PoolCreate) -> dict[str, Any]:
    """What to set after `osd pool create`."""
    requested = _normalized(view, body)
    for name in ("name", "pg_num", "pgp_num", "type", "erasure_code_profile", "crush_ruleset"):
        requested.pop(name, None)
    if body.type != "erasure" and ("size" in requested or "min_size" in requested):
        requested["min_size"] = min_size(view, requested.get("min_size"), requested.get("size"))
    return {
        name: value for name, value in requested.items() if NEW_POOL_DEFAULTS.get(name) != value
    }


def changes_of(view: ClusterView, body: PoolUpdate, pool: Pool) -> dict[str, Any]:
    """The attributes that differ from the pool's."""
    held = current(pool)
    requested = _normalized(view, body)
    if "min_size" in requested:
        requested["min_size"] = min_size(
            view, requested["min_size"], requested.get("size", pool.size)
        )
    changes = {name: value for name, value in requested.items() if value != held[name]}
    if (new_name := changes.get("name", "")) != new_name.strip():
        raise Invalid(PADDED, field="name")
    if "size" in changes:
        # Since Octopus, setting size resets min_size to its default.
        kept = requested.get("min_size", pool.min_size)
        changes["min_size"] = min_size(view, kept, changes["size"])
    autoscaled = pool.pg_autoscale_mode == "on" and not body.pg_autoscale_mode
    if "pg_num" in changes and autoscaled:
        # The autoscaler would undo the new pg_num; in `warn` mode it only advises.
        changes["pg_autoscale_mode"] = "warn"
    return changes


def _normalized(view: ClusterView, body: PoolUpdate) -> dict[str, Any]:
    """The settings in the form of `pool_attributes.current`, which has the rule's id."""
    requested = body.given()
    requested.pop("crash_replay_interval", None)  # Ceph no longer has it
    if rule := requested.pop("crush_rule", None):
        requested["crush_ruleset"] = view.osd_map.rule_by_name[rule].rule_id
    if body.applications:
        requested["applications"] = sorted(set(body.applications))
    return requested


def commands_for(
    view: ClusterView, name: str, changes: dict[str, Any], held: dict[str, Any]
) -> list[Command]:
    """In order: flags to clear, settings, quotas, PG counts, flags to set, the rename. `held` are
    the pool's current attributes."""
    cleared = [flag for flag in FLAGS if changes.get(flag) is False]
    raised = [flag for flag in FLAGS if changes.get(flag) is True]
    bounds = [bound for bound in BOUNDS if bound in changes]
    plain = [key for key in (*PERMANENT, "fast_read", *OPTIONS) if key not in BOUNDS]
    commands = [_set(name, flag, "0", _is_risky(flag, False)) for flag in cleared]
    sizes = [
        _set(name, key, str(changes[key]), _is_risky(key, changes[key]))
        for key in ("size", "min_size")
        if key in changes
    ]
    rule = []
    if "crush_ruleset" in changes:
        # Since Luminous a rule is set by its name.
        rule_name = view.osd_map.rule_by_id[changes["crush_ruleset"]].rule_name
        rule = [_set(name, "crush_rule", rule_name)]
    # A rule may allow only small sizes, so a shrinking pool gets its size first.
    grows = changes.get("size", 0) > held.get("size", 0)
    commands += [*rule, *sizes] if grows else [*sizes, *rule]
    commands += [_set(name, key, _text(changes[key])) for key in plain if key in changes]
    commands += _applications(name, changes, held)
    for key, field in QUOTAS.items():
        if key in changes:
            arguments = {"pool": name, "field": field, "val": str(changes[key])}
            commands.append(("osd pool set-quota", arguments))
    commands += _placement_groups(name, changes, held, bounds)
    commands += [_set(name, flag, "1", _is_risky(flag, True)) for flag in raised]
    if "name" in changes:
        commands.append(("osd pool rename", {"srcpool": name, "destpool": changes["name"]}))
    return commands


def _placement_groups(
    name: str, changes: dict[str, Any], held: dict[str, Any], bounds: Sequence[str]
) -> list[Command]:
    """Bounds that widen go before pg_num, those that narrow after it. The autoscaler is turned off
    first, or on last."""
    goal, before = changes.get("pg_num", 0), held.get("pg_num", 0)
    first = "pg_num_max" if goal > before else "pg_num_min"
    mode = changes.get("pg_autoscale_mode")
    order = ["pg_autoscale_mode"] if mode in ("off", "warn") else []
    order += [bound for bound in bounds if bound == first]
    order += [key for key in ("pg_num", "pgp_num") if key in changes]
    order += [bound for bound in bounds if bound != first]
    order += ["pg_autoscale_mode"] if mode == "on" else []
    return [_set(name, key, str(changes[key])) for key in order]


def _applications(name: str, changes: dict[str, Any], held: dict[str, Any]) -> list[Command]:
    if "applications" not in changes:
        return []
    requested, had = set(changes["applications"]), set(held.get("applications", ()))
    steps = [("disable", app) for app in sorted(had - requested)]
    steps += [("enable", app) for app in sorted(requested - had)]
    return [
        (f"osd pool application {verb}", {"pool": name, "app": app, "yes_i_really_mean_it": True})
        for verb, app in steps
    ]


def _set(pool: str, key: str, value: str, risky: bool = False) -> Command:
    arguments: dict[str, Any] = {"pool": pool, "var": key, "val": value}
    return ("osd pool set", arguments | ({"yes_i_really_mean_it": True} if risky else {}))


def _is_risky(key: str, value: Any) -> bool:
    """Whether the monitors require `yes_i_really_mean_it`."""
    return key == "hashpspool" or (key == "size" and value == 1)


def _text(value: Any) -> str:
    if isinstance(value, bool):
        return "true" if value else "false"
    return str(value)
