"""The advice for too many PGs, for full pools, and for a pool without an application."""

from __future__ import annotations

import heapq
import re
import shlex
from collections.abc import Sequence

from ...cluster.osd_map import OsdMap, Pool
from ...cluster.sync_objects import SyncType
from ...cluster.view import ClusterView
from ...errors import listed
from ...rados.holds.headroom import full_osds, percent
from ...unclean.words import counted
from .fitting import MOST_NAMES, Advice, is_current, messages_of

FEWEST_PGS = 32
"""The autoscaler's default minimum. No lower pg_num is advised."""
SEE_USAGE = "`calamari usage` shows what can be deleted, and how."
_PG_LIMIT = re.compile(r"too many PGs per OSD \(\d+ > max (\d{1,9})\)")
_WITHOUT_APPLICATION = re.compile(r"application not enabled on pool '(.+)'")


def for_too_many_pgs(view: ClusterView, code: str) -> Advice | None:
    """Return what gets the replicas of PGs below mon_max_pg_per_osd for each OSD that is in."""
    match = _PG_LIMIT.search(" ".join(messages_of(view, code)))
    if not match or not is_current(view, SyncType.OSD_MAP):
        return None
    osd_map, limit = view.osd_map, int(match[1])
    pools = sorted(osd_map.pools, key=lambda pool: (-pool.pg_num * pool.size, pool.id))
    total = sum(pool.pg_num * pool.size for pool in pools)
    inside = sum(osd.in_ for osd in osd_map.osds)
    if not inside or total <= limit * inside:
        return None
    largest = ", ".join(f"{pool.name} ({pool.pg_num})" for pool in pools[:3])
    cause = f"The pools with the most PGs are {largest}."
    if sum(pool.pg_num_goal * pool.size for pool in pools) <= limit * inside:
        return Advice("Wait: their pg_num has been lowered, and Ceph is merging the PGs.", cause)
    out = [f"osd.{osd.id}" for osd in osd_map.osds if not osd.in_]
    if total <= limit * (inside + len(out)):
        cause = f"The limit is passed only because of the OSDs that are out. {cause}"
        return Advice(f"Bring {listed(out, MOST_NAMES)} back in, or replace them.", cause)
    if lowered := lowered_pg_nums(pools, limit * inside):
        return Advice(_lowering([pool for pool in pools if pool.id in lowered], lowered), cause)
    needed = -(-total // inside)
    return Advice(
        "No pool has enough PGs to spare. Add OSDs, delete unused pools, or raise"
        f" mon_max_pg_per_osd to {needed} if the OSDs have the memory.",
        cause,
    )


def lowered_pg_nums(pools: Sequence[Pool], most_replicas: int) -> dict[int, int]:
    """Return a new pg_num by pool id, halving the largest pool until all fit; empty if they cannot."""
    excess = sum(pool.pg_num_goal * pool.size for pool in pools) - most_replicas
    queue = [(-pool.pg_num_goal * pool.size, pool.id, pool) for pool in pools]
    heapq.heapify(queue)
    lowered: dict[int, int] = {}
    while queue and excess > 0:
        pool = heapq.heappop(queue)[2]
        present = lowered.get(pool.id, pool.pg_num_goal)
        lower = (1 << (present - 1).bit_length()) // 2
        if lower >= max(FEWEST_PGS, float(pool.options.get("pg_num_min") or 0)):
            lowered[pool.id] = lower
            excess -= (present - lower) * pool.size
            heapq.heappush(queue, (-lower * pool.size, pool.id, pool))
    return lowered if excess <= 0 else {}


def _lowering(pools: Sequence[Pool], lowered: dict[int, int]) -> str:
    commands = [
        f"`ceph osd pool set {shlex.quote(pool.name)} pg_num {lowered[pool.id]}`" for pool in pools
    ]
    step = f"Lower pg_num, which moves data: {listed(commands, MOST_NAMES)}."
    if scaled := [pool.name for pool in pools if pool.pg_autoscale_mode == "on"]:
        names = listed(scaled, MOST_NAMES)
        step += f" Turn the autoscaler off for {names} first, or it may undo that."
    return step


def for_full_pools(view: ClusterView, code: str) -> Advice | None:
    """Return the advice for POOL_FULL, which Ceph raises for a quota and for a full OSD alike."""
    if not is_current(view, SyncType.OSD_MAP):
        return None
    at_quota = [pool for pool in view.osd_map.pools if "full_quota" in pool.flags]
    found = [it for it in (for_full_osds(view, code), about_quotas(at_quota)) if it]
    if not found:
        return None
    steps = [it.step.removesuffix(f" {SEE_USAGE}") for it in found]
    return Advice(" ".join([*steps, SEE_USAGE]), " ".join(it.cause for it in found))


def about_quotas(pools: Sequence[Pool]) -> Advice | None:
    if not (pools := [pool for pool in pools if _quotas(pool)]):
        return None
    causes = [
        f"The pool {pool.name} has reached its quota of {' or '.join(_quotas(pool).values())}."
        for pool in pools[:MOST_NAMES]
    ]
    name = shlex.quote(pools[0].name)
    commands = [f"`ceph osd pool set-quota {name} {field} N`" for field in _quotas(pools[0])]
    step = f"Raise the quota with {' or '.join(commands)}, or delete data. More OSDs do not help."
    return Advice(f"{step} {SEE_USAGE}", " ".join(causes))


def _quotas(pool: Pool) -> dict[str, str]:
    """Return the quotas that are set, by their names in `osd pool set-quota`."""
    quotas = {"byte": pool.quota_max_bytes, "object": pool.quota_max_objects}
    return {f"max_{unit}s": counted(it, unit) for unit, it in quotas.items() if it}


def for_full_osds(view: ClusterView, _: str) -> Advice | None:
    if not is_current(view, SyncType.OSD_MAP):
        return None
    osd_map = view.osd_map
    full = full_osds(osd_map)
    if not full:
        return None
    hosts = osd_map.hostname_by_osd
    names = [f"osd.{osd} on {hosts[osd]}" if osd in hosts else f"osd.{osd}" for osd in full]
    cause = (
        f"{listed(names, MOST_NAMES)} {'has' if len(full) == 1 else 'have'} passed the full ratio"
        f" of {percent(osd_map.full_ratio)}. One full OSD stops the writes to all its pools."
    )
    return Advice(step_for_full_osds(osd_map, full), cause)


def step_for_full_osds(osd_map: OsdMap, full: Sequence[int]) -> str:
    """It advises no higher ratio, because the maps do not show how much space the OSDs have left."""
    step = "Add OSDs or delete data."
    if _have_emptier_peers(osd_map, full):
        step = "Other OSDs are not nearfull, so lower the reweight of the full ones, or add OSDs."
    return f"{step} {SEE_USAGE}"


def _have_emptier_peers(osd_map: OsdMap, full: Sequence[int]) -> bool:
    """Return whether most OSDs of each rule that uses a full OSD are below the nearfull ratio."""
    marks = {"nearfull", "backfillfull", "full"}
    roomy = {osd.id for osd in osd_map.osds if osd.up and osd.in_ and marks.isdisjoint(osd.state)}
    sizes: dict[frozenset[int], int] = {}
    for pool in osd_map.pools:
        members = osd_map.osds_by_rule.get(pool.rule_id, frozenset())
        sizes[members] = max(pool.size, sizes.get(members, 0))
    # With no more OSDs than replicas, each OSD has all the data whatever its weight
    have_room = [
        len(members & roomy) >= max(size, len(members) / 2)
        for members, size in sizes.items()
        if not members.isdisjoint(full)
    ]
    return bool(have_room) and all(have_room)


def for_missing_application(view: ClusterView, code: str) -> Advice | None:
    matches = (_WITHOUT_APPLICATION.fullmatch(line) for line in messages_of(view, code))
    if not (pools := [match[1] for match in matches if match]):
        return None
    command = f"`ceph osd pool application enable {shlex.quote(pools[0])} APPLICATION`"
    others = f" Do the same for {listed(pools[1:], MOST_NAMES)}." if pools[1:] else ""
    return Advice(
        f"Say what uses the pool with {command}: rbd, cephfs, rgw, or a name of your own.{others}",
        f"No application was given for {listed(pools, MOST_NAMES)}. No data is at risk.",
    )
