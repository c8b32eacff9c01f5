"""Validation of pool attributes against the maps, before any command is sent."""

from __future__ import annotations

from calamari_api.inputs import UNSET
from calamari_api.resources.pool import PoolCreate, PoolUpdate

from ...cluster.crush import CrushRule
from ...cluster.crush_rules import TYPE_NAMES
from ...cluster.osd_map import ERASURE, OsdMap, Pool
from ...cluster.pool_attributes import PERMANENT, current
from ...cluster.view import ClusterView
from ...errors import Conflict, Invalid
from .erasure import why_not_optimized
from .settings import is_on
from .sizes import Errors, check_pg_num, check_size

LOCKS = {
    "nopgchange": ("pg_num", "pgp_num"),
    "nosizechange": ("size", "min_size"),
}
"""Flag of a pool to the attributes that it locks."""


def check_new(view: ClusterView, body: PoolCreate) -> None:
    """Raises Conflict for a name that is taken, Invalid for everything else that is wrong."""
    erasure, profile = body.type == "erasure", body.erasure_code_profile
    errors = _rule_errors(view.osd_map, body, erasure)
    if profile and not erasure:
        errors["erasure_code_profile"] = ["Only an erasure-coded pool has a profile"]
    elif profile and profile not in view.osd_map.erasure_code_profiles:
        errors["erasure_code_profile"] = [f"Erasure-code profile {profile} not found"]
    if not erasure:
        _check_replicated(view, body, None, errors)
    elif "erasure_code_profile" not in errors:
        _check_optimizations(view, body, profile or "default", errors)
    check_pg_num(view, body, None, errors)
    _raise(view.osd_map, body, None, errors)


def check_change(view: ClusterView, body: PoolUpdate, pool: Pool) -> None:
    """Like `check_new`, for an existing pool. Also raises Conflict if a flag locks a setting."""
    erasure = pool.type == ERASURE
    errors = _rule_errors(view.osd_map, body, erasure)
    if erasure and body.size and body.size != pool.size:
        errors["size"] = ["Cannot be changed: the erasure-code profile determines the size"]
    for name, flag in PERMANENT.items():
        if getattr(body, name) is False and flag in pool.flags:
            errors[name] = ["Cannot be disabled once it is enabled"]
    if not erasure:
        _check_replicated(view, body, pool, errors)
    elif body.allow_ec_optimizations and "ec_optimizations" not in pool.flags:
        _check_optimizations(view, body, pool.erasure_code_profile, errors)
    check_pg_num(view, body, pool, errors)
    _raise(view.osd_map, body, pool, errors)
    _check_locks(body, pool)


def _raise(osd_map: OsdMap, body: PoolUpdate, pool: Pool | None, errors: Errors) -> None:
    other = osd_map.pool_by_name.get(body.name or "")
    if other is not None and (pool is None or other.id != pool.id):
        message = f"Pool with name {body.name} already exists"
        raise Conflict(message, field="name", errors={"name": [message], **errors})
    if errors:
        raise Invalid.fields(errors)


def _rule_errors(osd_map: OsdMap, body: PoolUpdate, erasure: bool) -> Errors:
    number, name = body.crush_ruleset, body.crush_rule
    errors: Errors = {}
    found: list[CrushRule] = []
    if number is not UNSET:
        if number in osd_map.rule_by_id:
            found.append(osd_map.rule_by_id[number])
        else:
            errors["crush_ruleset"] = [f"CRUSH ruleset {number} not found"]
    if name:
        if name in osd_map.rule_by_name:
            found.append(osd_map.rule_by_name[name])
        else:
            errors["crush_rule"] = [f"CRUSH rule {name} not found"]
    field = "crush_rule" if name else "crush_ruleset"
    if len({rule.rule_id for rule in found}) > 1:
        errors[field] = [f"crush_ruleset {number} and crush_rule {name} are different rules"]
    rule_type, kind = ("erasure", "erasure-coded") if erasure else ("replicated", "replicated")
    if any(TYPE_NAMES.get(rule.type) != rule_type for rule in found):
        errors.setdefault(field, [f"The rule is not for {kind} pools"])
    return errors


def _check_replicated(
    view: ClusterView, body: PoolUpdate, pool: Pool | None, errors: Errors
) -> None:
    for name in (*PERMANENT, "fast_read"):
        if getattr(body, name):
            errors[name] = ["Only an erasure-coded pool has this setting"]
    check_size(view, body, pool, errors)


def _check_optimizations(view: ClusterView, body: PoolUpdate, profile: str, errors: Errors) -> None:
    name, option = "allow_ec_optimizations", "osd_pool_default_flag_ec_optimizations"
    why_not = why_not_optimized(view.osd_map, profile)
    if body.allow_ec_optimizations and why_not:
        errors[name] = [why_not]
    elif body.allow_ec_optimizations is False and not why_not and is_on(view.config.get(option)):
        errors[name] = [f"Ceph enables it for every new pool while {option} is true"]


def _check_locks(body: PoolUpdate, pool: Pool) -> None:
    held = current(pool)
    for flag, locked in LOCKS.items():
        if flag not in pool.flags or getattr(body, flag) is False:
            continue
        for name in locked:
            if getattr(body, name) not in (UNSET, held[name]):
                raise Conflict(
                    f"The pool's flag {flag} forbids this change: unset {flag} first, or in the"
                    " same request",
                    field=name,
                )
