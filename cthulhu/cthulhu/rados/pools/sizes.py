"""Limits on a pool's placement groups and replicas."""

from __future__ import annotations

from calamari_api.inputs import UNSET
from calamari_api.resources.pool import PoolCreate, PoolUpdate

from ...cluster.crush import CrushRule
from ...cluster.osd_map import OsdMap, Pool
from ...cluster.view import ClusterView
from .settings import allows, number

MAX_PG_NUM = 65536
MAX_SIZE = 10
"""The monitors' limit for replicated pools."""
SIZE_ONE = "mon_allow_pool_size_one"
MIN_OSDS = 3
"""The monitors assume at least this many OSDs."""

Errors = dict[str, list[str]]


def can_merge(view: ClusterView, pool: Pool) -> bool:
    """Whether pg_num can be decreased: since Nautilus, placement groups can be merged."""
    return pool.pg_num_target is not None and view.osd_map.is_at_least("nautilus")


def check_size(view: ClusterView, body: PoolUpdate, pool: Pool | None, errors: Errors) -> None:
    """Adds why the monitors would refuse a replicated pool's `size`, or its rule for that size."""
    if errors.keys() & {"crush_rule", "crush_ruleset"}:
        return
    size, rule = size_of(view, body, pool), rule_of(view.osd_map, body, pool)
    if pool is not None and size == pool.size and (rule is None or rule.rule_id == pool.rule_id):
        return
    if size > MAX_SIZE:
        errors["size"] = [f"Must be between 1 and {MAX_SIZE}"]
    elif body.size == 1 and not allows(view, SIZE_ONE):  # allowed as the default
        errors["size"] = [
            f"Pools with one replica are disabled on this cluster ({SIZE_ONE} is false): one lost"
            f" OSD loses data. To allow them: `ceph config set mon {SIZE_ONE} true`"
        ]
    elif rule is not None and not (rule.min_size or 1) <= size <= (rule.max_size or MAX_SIZE):
        minimum, maximum = rule.min_size or 1, rule.max_size or MAX_SIZE
        errors["size"] = [
            f"The rule {rule.rule_name} is for {minimum} to {maximum} replicas, not {size}"
        ]


def rule_of(osd_map: OsdMap, body: PoolUpdate, pool: Pool | None) -> CrushRule | None:
    """The rule that the pool will have; None for a new one that takes the cluster's default."""
    if body.crush_rule:
        return osd_map.rule_by_name.get(body.crush_rule)
    if body.crush_ruleset is not UNSET:
        return osd_map.rule_by_id.get(body.crush_ruleset)
    return osd_map.rule_by_id.get(pool.rule_id) if pool else None


def default_rule(view: ClusterView) -> CrushRule | None:
    """The default rule for new replicated pools."""
    rules = view.osd_map.rule_by_id
    names = ("osd_pool_default_crush_rule", "osd_pool_default_crush_replicated_ruleset")
    chosen = (number(view, name, -1) for name in names)
    return rules.get(next((one for one in chosen if one in rules), min(rules, default=-1)))


def check_pg_num(view: ClusterView, body: PoolUpdate, pool: Pool | None, errors: Errors) -> None:
    """Adds what is wrong with `pg_num`, `pgp_num` and the autoscaler's bounds to `errors`."""
    if body.pg_num and body.pg_num > (limit := number(view, "mon_max_pool_pg_num", MAX_PG_NUM)):
        errors["pg_num"] = [f"Must be less than or equal to {limit}"]
    if pool is not None and not can_merge(view, pool):
        for name, value, held in (
            ("pg_num", body.pg_num, pool.pg_num_goal),
            ("pgp_num", body.pgp_num, pool.pgp_num_goal),
        ):
            if value and value < held:
                errors[name] = [f"Must be greater than or equal to {held}"]
    before = pool.pg_num_goal if pool else 1
    pg_num = body.pg_num or before
    if body.pgp_num and body.pgp_num > pg_num:
        errors.setdefault("pgp_num", ["Must be less than or equal to pg_num"])
    if body.pg_num_min and body.pg_num_min > pg_num:
        errors["pg_num_min"] = [f"Must be less than or equal to pg_num, {pg_num}"]
    if body.pg_num_max and body.pg_num_max < pg_num:
        errors["pg_num_max"] = [f"Must be greater than or equal to pg_num, {pg_num}"]
    if pg_num > before and (refusal := _too_many_per_osd(view, pg_num, body, pool)):
        errors.setdefault("pg_num", [refusal])


def _too_many_per_osd(
    view: ClusterView, pg_num: int, body: PoolUpdate, pool: Pool | None
) -> str | None:
    """The monitors' refusal of too many placement groups per OSD, in their words.

    This is the check of Nautilus to Pacific. Later releases count by CRUSH rule, so their check is
    left to the monitors.
    """
    osd_map = view.osd_map
    if osd_map.is_at_least("quincy") or not osd_map.is_at_least("nautilus"):
        return None
    size = size_of(view, body, pool)
    others = sum(
        other.pg_num_goal * other.size
        for other in osd_map.pools
        if pool is None or other.id != pool.id
    )
    osds = max(sum(1 for osd in osd_map.osds if osd.in_), MIN_OSDS)
    per_osd = number(view, "mon_max_pg_per_osd", 250)
    total, maximum = others + pg_num * size, per_osd * osds
    if total <= maximum:
        return None
    return (
        f"pg_num {pg_num} size {size} would mean {total} total pgs, which exceeds max {maximum} "
        f"(mon_max_pg_per_osd {per_osd} * num_in_osds {osds})"
    )


def size_of(view: ClusterView, body: PoolUpdate, pool: Pool | None) -> int:
    """Replicas or chunks; the lowest possible number if unknown."""
    if body.size:
        return body.size
    if pool is not None:
        return pool.size
    if not isinstance(body, PoolCreate) or body.type != "erasure":
        return number(view, "osd_pool_default_size", 3)
    profile = view.osd_map.erasure_code_profiles.get(body.erasure_code_profile or "default", {})
    try:
        return max(1, int(profile.get("k", 1)) + int(profile.get("m", 0)))
    except (TypeError, ValueError):
        return 1


def min_size(view: ClusterView, requested: int | None, size: int | None) -> int:
    """As requested, else the monitors' default, at most `size`. For 0, Ceph's formula applies."""
    if size is None:
        size = number(view, "osd_pool_default_size", 3)
    requested = requested or number(view, "osd_pool_default_min_size", 0)
    return min(requested, size) or size - size // 2
