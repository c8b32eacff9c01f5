"""Validation of pool attributes against the maps, before any command is sent."""

from __future__ import annotations

import math
from typing import Any, TypeGuard

from ...cluster.crush import CrushRule
from ...cluster.crush_rules import TYPE_NAMES
from ...cluster.osd_map import ERASURE, OsdMap, Pool
from ...cluster.pool_attributes import (
    CHANGEABLE,
    CHOICES,
    CREATABLE,
    NAMES,
    NUMBERS,
    PERMANENT,
    RATIOS,
    SWITCHES,
    current,
)
from ...cluster.view import ClusterView
from ...errors import Conflict, Invalid
from .erasure import why_not_optimized
from .settings import is_on
from .sizes import check_pg_num, check_size

Errors = dict[str, list[str]]

MAX_NUMBER = 2**63 - 1
MAX_APPLICATIONS = 64
LOCKS = {
    "nopgchange": ("pg_num", "pgp_num"),
    "nosizechange": ("size", "min_size"),
}
"""Flag of a pool to the attributes that it locks."""


def check_new(view: ClusterView, attributes: dict[str, Any]) -> None:
    """Raises Conflict for a name that is taken, Invalid for everything else that is wrong."""
    errors: Errors = {
        name: ["Not allowed during POST"] for name in sorted(set(attributes) - CREATABLE)
    }
    for name in ("name", "pg_num"):
        if attributes.get(name) is None:
            errors[name] = ["Required during POST"]
    _check_types(attributes, errors)
    erasure = attributes.get("type") == "erasure"
    _check_name(view.osd_map, attributes, None, errors)
    _check_rule(view.osd_map, attributes, erasure, errors)
    profile = attributes.get("erasure_code_profile") or None
    if erasure and attributes.get("size") is not None:
        errors["size"] = ["Not allowed for an erasure-coded pool: its profile decides"]
    if profile is not None and "erasure_code_profile" not in errors:
        if not erasure:
            errors["erasure_code_profile"] = ["Only an erasure-coded pool has a profile"]
        elif profile not in view.osd_map.erasure_code_profiles:
            errors["erasure_code_profile"] = [f"Erasure-code profile {profile} not found"]
    _check_erasure_only(attributes, erasure, errors)
    if not erasure:
        check_size(view, attributes, None, errors)
    elif "erasure_code_profile" not in errors:
        _check_optimizations(view.osd_map, attributes, profile or "default", errors)
        _check_optimized_anyway(view, attributes, profile or "default", errors)
    check_pg_num(view, attributes, None, errors)
    _raise(errors)


def check_change(view: ClusterView, attributes: dict[str, Any], pool: Pool) -> None:
    """As `check_new`, for a pool that is there; Conflict too when a flag of the pool forbids it."""
    errors: Errors = {
        name: ["Not allowed during PATCH"] for name in sorted(set(attributes) - CHANGEABLE)
    }
    _check_types(attributes, errors)
    erasure = pool.type == ERASURE
    _check_name(view.osd_map, attributes, pool, errors)
    _check_rule(view.osd_map, attributes, erasure, errors)
    size = attributes.get("size")
    if erasure and "size" not in errors and size is not None and size != pool.size:
        errors["size"] = ["Cannot be changed: the profile of the erasure-coded pool decides"]
    _check_erasure_only(attributes, erasure, errors)
    for name, flag in PERMANENT.items():
        if attributes.get(name) is False and flag in pool.flags:
            errors.setdefault(name, ["Cannot be disabled once it is enabled"])
    if erasure and "ec_optimizations" not in pool.flags:
        _check_optimizations(view.osd_map, attributes, pool.erasure_code_profile, errors)
    if not erasure:
        check_size(view, attributes, pool, errors)
    check_pg_num(view, attributes, pool, errors)
    _raise(errors)
    _check_locks(attributes, pool)


def _raise(errors: Errors) -> None:
    taken = [message for message in errors.get("name", ()) if message.endswith("already exists")]
    if taken:
        raise Conflict(taken[0], field="name", errors=errors)
    if errors:
        raise Invalid.fields(errors)


def _check_name(
    osd_map: OsdMap, attributes: dict[str, Any], pool: Pool | None, errors: Errors
) -> None:
    name = attributes.get("name")
    if "name" in errors or name is None:
        return
    other = osd_map.pool_by_name.get(name)
    if other is not None and (pool is None or other.id != pool.id):
        errors["name"] = [f"Pool with name {name} already exists"]


def _check_rule(osd_map: OsdMap, attributes: dict[str, Any], erasure: bool, errors: Errors) -> None:
    number, name = attributes.get("crush_ruleset"), attributes.get("crush_rule")
    found: list[CrushRule] = []
    if "crush_ruleset" not in errors and number is not None:
        if number in osd_map.rule_by_id:
            found.append(osd_map.rule_by_id[number])
        else:
            errors["crush_ruleset"] = [f"CRUSH ruleset {number} not found"]
    if "crush_rule" not in errors and name is not None:
        if name in osd_map.rule_by_name:
            found.append(osd_map.rule_by_name[name])
        else:
            errors["crush_rule"] = [f"CRUSH rule {name} not found"]
    field = "crush_rule" if name is not None else "crush_ruleset"
    if len({rule.rule_id for rule in found}) > 1:
        errors[field] = [f"crush_ruleset {number} and crush_rule {name} are different rules"]
    rule_type, kind = ("erasure", "erasure-coded") if erasure else ("replicated", "replicated")
    if any(TYPE_NAMES.get(rule.type) != rule_type for rule in found):
        errors.setdefault(field, [f"The rule is not for {kind} pools"])


def _check_erasure_only(attributes: dict[str, Any], erasure: bool, errors: Errors) -> None:
    for name in (*PERMANENT, "fast_read"):
        if attributes.get(name) is True and not erasure:
            errors.setdefault(name, ["Only for an erasure-coded pool"])


def _check_optimizations(
    osd_map: OsdMap, attributes: dict[str, Any], profile: str, errors: Errors
) -> None:
    name = "allow_ec_optimizations"
    if attributes.get(name) is True and (why := why_not_optimized(osd_map, profile)):
        errors.setdefault(name, [why])


def _check_optimized_anyway(
    view: ClusterView, attributes: dict[str, Any], profile: str, errors: Errors
) -> None:
    name, option = "allow_ec_optimizations", "osd_pool_default_flag_ec_optimizations"
    if (
        attributes.get(name) is False
        and not why_not_optimized(view.osd_map, profile)
        and is_on(view.config.get(option))
    ):
        errors[name] = [f"Ceph enables it for every new pool while {option} is true"]


def _check_locks(attributes: dict[str, Any], pool: Pool) -> None:
    held = current(pool)
    for flag, locked in LOCKS.items():
        if flag not in pool.flags or attributes.get(flag) is False:
            continue
        for name in locked:
            if attributes.get(name) is not None and attributes[name] != held[name]:
                raise Conflict(
                    f"The flag {flag} of the pool forbids it: unset {flag} first, or in the same"
                    " request",
                    field=name,
                )


def _check_types(attributes: dict[str, Any], errors: Errors) -> None:
    for name, value in attributes.items():
        if name in errors or value is None:
            continue
        message = _type_error(name, value)
        if message is not None:
            errors[name] = [message]
    for name in ("pg_num", "pgp_num", "size"):
        if name not in errors and attributes.get(name) == 0:
            errors[name] = ["Must be at least 1"]


def _type_error(name: str, value: Any) -> str | None:
    """The checks that do not depend on the cluster."""
    if name in NUMBERS:
        if isinstance(value, bool) or not isinstance(value, int):
            return "A valid integer is required"
        return None if 0 <= value <= MAX_NUMBER else f"Must be between 0 and {MAX_NUMBER}"
    if name in SWITCHES:
        return None if isinstance(value, bool) else "Must be true or false"
    if name in CHOICES:
        return None if value in CHOICES[name] else f"Must be one of {', '.join(CHOICES[name])}"
    if name in RATIOS:
        if isinstance(value, bool) or not isinstance(value, int | float):
            return "A valid number is required"
        maximum = RATIOS[name]
        if not math.isfinite(value) or value < 0 or (maximum is not None and value > maximum):
            return f"Must be between 0 and {maximum}" if maximum else "Must not be negative"
        return None
    if name == "applications":
        if not isinstance(value, list) or not all(is_name(item) for item in value):
            return "Must be a list of names"
        return None if len(value) <= MAX_APPLICATIONS else f"At most {MAX_APPLICATIONS} names"
    if name in NAMES and name == "erasure_code_profile" and value == "":
        return None
    if name in NAMES and not is_name(value):
        return "Must be a non-empty string without control characters"
    return None


def is_name(value: object) -> TypeGuard[str]:
    return isinstance(value, str) and 0 < len(value) <= 255 and value.isprintable()
