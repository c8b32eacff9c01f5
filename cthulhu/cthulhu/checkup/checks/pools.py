"""The redundancy of pools, and their numbers of PGs."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator

from calamari_api.scopes import Scope

from ...cluster.crush_spread import data_shards, shape_of
from ...cluster.osd_map import ERASURE, OsdMap
from ..check import DOCS, ERROR, WARNING, Fix, Found, check
from ..facts import Options, PoolUsage

REPLICAS = f"{DOCS}rados/operations/pools/#setting-the-number-of-rados-object-replicas"
RECOVERY = f"{DOCS}rados/operations/erasure-code/#erasure-coded-pool-recovery"
PG_NUMBERS = f"{DOCS}rados/operations/placement-groups/#choosing-number-of-placement-groups"
TIB = 2**40
LARGEST_PG = 0.05
"""Of an average OSD. With the usual 100 PGs, an OSD that is 80 % full has PGs of 0.8 %."""
PG_LIMIT = 750
"""mon_max_pg_per_osd times osd_max_pg_per_osd_hard_ratio, by default and up to Ceph 20."""


@check(
    ERROR,
    "A pool has no redundancy",
    "The failure of one disk loses data.",
    REPLICAS,
    Scope.POOL,
)
def single_replica(osd_map: OsdMap) -> Iterator[Found]:
    for pool in osd_map.pools:
        if pool.size == 1:
            advice = "Give it three replicas, unless its data can be lost."
            yield Found(f"The pool {pool.name} has one replica", advice, f"pool-{pool.id}")


@check(
    ERROR,
    "A pool accepts writes without redundancy",
    "While OSDs are down, clients keep writing. If one more disk then fails, those writes are lost.",
    REPLICAS,
    Scope.POOL,
)
def min_size_too_low(osd_map: OsdMap) -> Iterator[Found]:
    # With an OSD down, a higher min_size could block clients at once
    all_up = all(osd.up for osd in osd_map.osds if osd.in_)
    for pool in osd_map.pools:
        safe, is_erasure = data_shards(osd_map, pool) + 1, pool.type == ERASURE
        if pool.size == 1 or pool.min_size >= safe:
            continue
        fix = Fix(f"Set min_size to {safe}", "PATCH", f"pool/{pool.id}", {"min_size": safe})
        advice = f"Set min_size to {safe} while all PGs are clean."
        if pool.size == safe:
            more = "Move its data to a pool with m=2" if is_erasure else "Give it three replicas"
            advice = f"{more}. A higher min_size alone would block I/O whenever an OSD restarts."
        yield Found(
            f"The pool {pool.name} has {shape_of(osd_map, pool)} and min_size {pool.min_size}",
            advice,
            f"pool-{pool.id}",
            fix if all_up and pool.size > safe else None,
            WARNING if is_erasure else ERROR,
            RECOVERY if is_erasure else "",
        )


@check(
    WARNING,
    "A pool needs all its OSDs",
    "Its clients are blocked whenever one OSD is down, even for a restart.",
    REPLICAS,
    Scope.POOL,
)
def min_size_equals_size(osd_map: OsdMap) -> Iterator[Found]:
    for pool in osd_map.pools:
        if 1 < pool.size <= pool.min_size:
            safe = data_shards(osd_map, pool) + 1
            fix = Fix(f"Set min_size to {safe}", "PATCH", f"pool/{pool.id}", {"min_size": safe})
            yield Found(
                f"The pool {pool.name} has {shape_of(osd_map, pool)} and min_size {pool.min_size}",
                f"{fix.summary}." if pool.size > safe else "Give it more replicas or shards.",
                f"pool-{pool.id}",
                fix if pool.size > safe else None,
            )


def _weights(osd_map: OsdMap) -> dict[int, list[float]]:
    """By rule: the CRUSH weights of its OSDs that are in. Rules with the same OSDs share a list."""
    nodes, osds = osd_map.osd_node_by_id, osd_map.osd_by_id
    shared = {
        members: [
            nodes[it].crush_weight
            for it in members
            if it in nodes and it in osds and osds[it].in_ and nodes[it].crush_weight > 0
        ]
        for members in set(osd_map.osds_by_rule.values())
    }
    return {rule: shared[members] for rule, members in osd_map.osds_by_rule.items()}


@check(
    WARNING,
    "A pool has too few PGs",
    "OSDs fill unevenly, so the cluster is full early, and few OSDs share the work of a recovery.",
    PG_NUMBERS,
    Scope.POOL,
    guards=False,
)
def too_few_pgs(osd_map: OsdMap, usage: PoolUsage) -> Iterator[Found]:
    weights = _weights(osd_map)
    for pool in osd_map.pools:
        if not (of_rule := weights.get(pool.rule_id)) or not pool.pg_num_goal:
            continue
        shard = usage.stored.get(pool.id, 0) / pool.pg_num_goal / data_shards(osd_map, pool)
        share = shard / (TIB * sum(of_rule) / len(of_rule))
        # More PGs do not help if each OSD already has many, or if the weights are not in TiB
        if share > LARGEST_PG and pool.pg_num_goal * pool.size < 30 * len(of_rule):
            yield Found(
                f"The pool {pool.name} has {pool.pg_num_goal} PGs for {len(of_rule)} OSDs, and "
                f"each takes {share:.0%} of an OSD",
                "Raise pg_num, or mark the pool as bulk for the autoscaler. That moves data.",
                f"pool-{pool.id}",
            )


@check(
    WARNING,
    "OSDs are near their limit of PGs",
    "An OSD at the limit activates no further PG. After a failure, those PGs block their clients.",
    PG_NUMBERS,
    Scope.POOL,
)
def too_many_pgs(osd_map: OsdMap, options: Options | None) -> Iterator[Found]:
    replicas: dict[frozenset[int], int] = defaultdict(int)
    for pool in osd_map.pools:
        replicas[osd_map.osds_by_rule.get(pool.rule_id, frozenset())] += pool.pg_num * pool.size
    counts: dict[int, float] = defaultdict(float)
    nodes, is_in = osd_map.osd_node_by_id, {it.id for it in osd_map.osds if it.in_}
    for members, count in replicas.items():
        weights = {it: nodes[it].crush_weight for it in members & is_in & nodes.keys()}
        per_weight = count / (sum(weights.values()) or 1)
        for osd, weight in weights.items():
            counts[osd] += weight * per_weight
    if not counts:
        return
    osd, limit = max(counts, key=counts.__getitem__), float(PG_LIMIT)
    names = "mon_max_pg_per_osd", "osd_max_pg_per_osd_hard_ratio"
    most, ratio = (options and options.of_osd(osd_map, osd, it) for it in names)
    if most and ratio:
        limit = float(most) * float(ratio)
    if counts[osd] > limit * 2 / 3:
        yield Found(
            f"By its weight, osd.{osd} gets about {counts[osd]:.0f} PGs, and its limit is "
            f"{limit:.0f}",
            "Lower pg_num of pools that hold little data, or add OSDs.",
        )
