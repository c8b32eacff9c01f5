"""What Ceph takes of a pool without a word, and operators regret."""

from __future__ import annotations

from typing import Any

from ..cluster.osd_map import ERASURE, Pool
from ..cluster.view import ClusterView
from ..requests.plan import Warned
from .places import places_of
from .sizes import default_rule, min_size, rule_of, size_of


def regrets(view: ClusterView, changes: dict[str, Any], pool: Pool | None) -> list[Warned]:
    """Of the attributes of a new pool, or of what changes of `pool`."""
    found = []
    erasure = changes.get("type") == "erasure" or (pool is not None and pool.type == ERASURE)
    if not erasure and (pool is None or changes.keys() & {"size", "min_size"}):
        found += _of_copies(view, changes, pool)
    if pool is None or changes.keys() & {"size", "crush_rule", "crush_ruleset"}:
        found += _of_places(view, changes, pool)
    if pool is None and not changes.get("applications") and view.osd_map.is_at_least("reef"):
        said = "The cluster's health warns of a pool until its application is named: rbd, cephfs, rgw or your own"
        found.append(Warned("applications", said))
    pg_num = changes.get("pg_num") or 1
    if pg_num & (pg_num - 1):
        lower = 1 << (pg_num.bit_length() - 1)
        said = (
            f"{pg_num} is no power of two: some placement groups get twice as much data as others, and "
            f"the cluster's health warns of it. {lower} and {2 * lower} are"
        )
        found.append(Warned("pg_num", said))
    return found


def _of_copies(view: ClusterView, changes: dict[str, Any], pool: Pool | None) -> list[Warned]:
    size = size_of(view, changes, pool)
    if size == 1:
        return [Warned("size", "One copy: the first disk that fails takes its data with it")]
    held = pool.min_size if pool is not None else None
    if min_size(view, changes.get("min_size", held), size) > 1:
        return []
    said = (
        "With min_size 1 clients go on writing when a single copy is left: if its disk fails then, what "
        "they wrote is lost. 3 copies with min_size 2 are safe"
    )
    return [Warned("min_size", said)]


def _of_places(view: ClusterView, changes: dict[str, Any], pool: Pool | None) -> list[Warned]:
    rule = rule_of(view.osd_map, changes, pool)
    if rule is None and changes.get("type") != "erasure":
        rule = default_rule(view)
    size, places = size_of(view, changes, pool), places_of(view.osd_map, rule)
    if places is None or places.count >= size:
        return []
    return [Warned("size", f"Copies will be missing: {places.too_few(size)}")]
