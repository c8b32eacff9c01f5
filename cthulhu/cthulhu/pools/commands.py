"""From what is wanted of a pool to what changes, and to the monitors' commands in their order."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ..cluster.osd_map import Pool
from ..cluster.pool_attributes import FLAGS, OPTIONS, QUOTAS, RATIOS, current
from ..cluster.view import ClusterView
from ..requests.plan import Command
from .sizes import min_size

BOUNDS: tuple[str, ...] = ("pg_num_min", "pg_num_max")
"""Of the autoscaler."""
AT_BIRTH: dict[str, Any] = {
    "hashpspool": True,
    "bulk": False,
    "allow_ec_overwrites": False,
    "fast_read": False,
    "applications": [],
    **dict.fromkeys(QUOTAS, 0),
    **OPTIONS,
}
"""What a new pool has anyway. The other flags, and the autoscaler's mode, have defaults of the
cluster's own: they are set when they are asked for."""


def changes_for_new(view: ClusterView, attributes: dict[str, Any]) -> dict[str, Any]:
    """What is to be set once the pool is created; without what the creation itself brings."""
    wanted = _normal(view, attributes)
    for name in ("name", "pg_num", "pgp_num", "type", "erasure_code_profile", "crush_ruleset"):
        wanted.pop(name, None)
    wanted.pop("crash_replay_interval", None)
    if attributes.get("type") != "erasure" and ("size" in wanted or "min_size" in wanted):
        wanted["min_size"] = min_size(view, wanted.get("min_size"), wanted.get("size"))
    return {name: value for name, value in wanted.items() if AT_BIRTH.get(name) != value}


def changes_of(view: ClusterView, attributes: dict[str, Any], pool: Pool) -> dict[str, Any]:
    """What differs from what the pool is."""
    held = current(pool)
    wanted = _normal(view, attributes)
    # Ceph no longer has the interval: there is nothing to change.
    wanted.pop("crash_replay_interval", None)
    if "min_size" in wanted:
        wanted["min_size"] = min_size(view, wanted["min_size"], wanted.get("size", pool.size))
    changes = {name: value for name, value in wanted.items() if value != held[name]}
    if "size" in changes:
        # Since Octopus a new size brings its default min_size with it.
        kept = wanted.get("min_size", pool.min_size)
        changes["min_size"] = min_size(view, kept, changes["size"])
    autoscaled = pool.pg_autoscale_mode == "on" and "pg_autoscale_mode" not in wanted
    if "pg_num" in changes and autoscaled:
        # The autoscaler would undo what somebody has just decided; with `warn` it gives advice.
        changes["pg_autoscale_mode"] = "warn"
    return changes


def _normal(view: ClusterView, attributes: dict[str, Any]) -> dict[str, Any]:
    """Without nulls; the CRUSH rule by its id, numbers and lists as the map has them."""
    wanted = {name: value for name, value in attributes.items() if value is not None}
    rule = wanted.pop("crush_rule", None)
    if rule is not None:
        wanted["crush_ruleset"] = view.osd_map.rule_by_name[rule].rule_id
    if "applications" in wanted:
        wanted["applications"] = sorted(set(wanted["applications"]))
    for name in RATIOS.keys() & wanted.keys():
        wanted[name] = float(wanted[name])
    return wanted


def commands_for(
    view: ClusterView, name: str, changes: dict[str, Any], held: dict[str, Any]
) -> list[Command]:
    """Locks that are opened first, then settings, quotas, placement groups, locks that are
    closed, the new name last. `held` is what the pool is now."""
    opened = [flag for flag in FLAGS if changes.get(flag) is False]
    closed = [flag for flag in FLAGS if changes.get(flag) is True]
    plain = ["allow_ec_overwrites", "fast_read", *OPTIONS]
    bounds = [bound for bound in BOUNDS if bound in changes]
    plain = [key for key in plain if key not in BOUNDS]
    commands = [_set(name, flag, "0", _is_risky(flag, False)) for flag in opened]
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
    # A rule may take small pools only: one that shrinks does so before it gets its rule.
    grows = changes.get("size", 0) > held.get("size", 0)
    commands += [*rule, *sizes] if grows else [*sizes, *rule]
    commands += [_set(name, key, _text(changes[key])) for key in plain if key in changes]
    commands += _applications(name, changes, held)
    for key, field in QUOTAS.items():
        if key in changes:
            arguments = {"pool": name, "field": field, "val": str(changes[key])}
            commands.append(("osd pool set-quota", arguments))
    commands += _placement_groups(name, changes, held, bounds)
    commands += [_set(name, flag, "1", _is_risky(flag, True)) for flag in closed]
    if "name" in changes:
        commands.append(("osd pool rename", {"srcpool": name, "destpool": changes["name"]}))
    return commands


def _placement_groups(
    name: str, changes: dict[str, Any], held: dict[str, Any], bounds: Sequence[str]
) -> list[Command]:
    """Bounds that give way come before pg_num, those that close in after it; an autoscaler that
    is to keep off is told before, one that is to take over last."""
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
    wanted, had = set(changes["applications"]), set(held.get("applications", ()))
    steps = [("disable", app) for app in sorted(had - wanted)]
    steps += [("enable", app) for app in sorted(wanted - had)]
    return [
        (f"osd pool application {verb}", {"pool": name, "app": app, "yes_i_really_mean_it": True})
        for verb, app in steps
    ]


def _set(pool: str, key: str, value: str, risky: bool = False) -> Command:
    arguments: dict[str, Any] = {"pool": pool, "var": key, "val": value}
    return ("osd pool set", arguments | ({"yes_i_really_mean_it": True} if risky else {}))


def _is_risky(key: str, value: Any) -> bool:
    """Would the monitors want to be told twice?"""
    return key == "hashpspool" or (key == "size" and value == 1)


def _text(value: Any) -> str:
    if isinstance(value, bool):
        return "true" if value else "false"
    return str(value)
