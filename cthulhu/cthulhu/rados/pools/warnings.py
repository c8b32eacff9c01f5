"""Warnings about risky pool settings that Ceph accepts silently."""

from __future__ import annotations

from typing import Any

from calamari_api.resources.preview import Warned

from ...cluster.osd_map import ERASURE, Pool
from ...cluster.view import ClusterView
from .failure_domains import failure_domains
from .sizes import default_rule, min_size, rule_of, size_of


def pool_warnings(view: ClusterView, changes: dict[str, Any], pool: Pool | None) -> list[Warned]:
    """For the attributes of a new pool, or the changes to `pool`."""
    found = []
    erasure = changes.get("type") == "erasure" or (pool is not None and pool.type == ERASURE)
    if not erasure and (pool is None or changes.keys() & {"size", "min_size"}):
        found += _replica_warnings(view, changes, pool)
    if pool is None or changes.keys() & {"size", "crush_rule", "crush_ruleset"}:
        found += _placement_warnings(view, changes, pool)
    if pool is None and not changes.get("applications") and view.osd_map.is_at_least("reef"):
        message = (
            "Ceph raises a health warning until the pool has an application: rbd, cephfs, rgw or"
            " your own"
        )
        found.append(Warned("applications", message))
    pg_num = changes.get("pg_num") or 1
    if pg_num & (pg_num - 1):
        lower = 1 << (pg_num.bit_length() - 1)
        message = (
            f"{pg_num} is not a power of two: some placement groups get twice as much data as"
            f" others, and Ceph raises a health warning. Use {lower} or {2 * lower}"
        )
        found.append(Warned("pg_num", message))
    return found


def _replica_warnings(
    view: ClusterView, changes: dict[str, Any], pool: Pool | None
) -> list[Warned]:
    size = size_of(view, changes, pool)
    if size == 1:
        return [Warned("size", "One replica: a single disk failure loses data")]
    held = pool.min_size if pool is not None else None
    if min_size(view, changes.get("min_size", held), size) > 1:
        return []
    message = (
        "With min_size 1 clients keep writing when a single replica is left: if its disk then"
        " fails, those writes are lost. Size 3 with min_size 2 is safe"
    )
    return [Warned("min_size", message)]


def _placement_warnings(
    view: ClusterView, changes: dict[str, Any], pool: Pool | None
) -> list[Warned]:
    rule = rule_of(view.osd_map, changes, pool)
    if rule is None and changes.get("type") != "erasure":
        rule = default_rule(view)
    size, domains = size_of(view, changes, pool), failure_domains(view.osd_map, rule)
    if domains is None or domains.count >= size:
        return []
    return [Warned("size", f"Replicas will be missing: {domains.too_few(size)}")]
