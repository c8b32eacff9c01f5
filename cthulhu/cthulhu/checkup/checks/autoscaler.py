"""Whether the autoscaler can do its work."""

from __future__ import annotations

import shlex
from collections.abc import Iterator, Sequence

from calamari_api.scopes import Scope

from ...cluster.crush import SHADOW
from ...cluster.osd_map import OsdMap, Pool
from ...errors import listed
from ..check import DOCS, WARNING, Found, check

MOST_NAMES = 5


@check(
    WARNING,
    "Overlapping CRUSH roots have stopped the autoscaler",
    "These pools keep their number of PGs however they grow. Only the manager's log says so.",
    f"{DOCS}rados/operations/placement-groups/#viewing-pg-scaling-recommendations",
    Scope.POOL,
    guards=False,
)
def overlapping_roots(osd_map: OsdMap) -> Iterator[Found]:
    by_root = _overlapping(osd_map)
    pools = sorted((pool for each in by_root.values() for pool in each), key=lambda it: it.id)
    stopped = [pool for pool in pools if pool.pg_autoscale_mode == "on"]
    if not stopped or "noautoscale" in osd_map.flag_names:
        return
    buckets = osd_map.crush.bucket_by_id
    names = {root: buckets[root].name if root in buckets else f"osd.{root}" for root in by_root}
    uses = [f"{_described(names[root])} ({_names(each)})" for root, each in by_root.items()]
    classless = [pool for root in by_root if SHADOW not in names[root] for pool in by_root[root]]
    advice = "Give the pools CRUSH rules whose roots share no OSD."
    if classless and len(classless) < len(pools):
        command = f"ceph osd pool set {shlex.quote(classless[0].name)} crush_rule RULE"
        advice = f"Give {_names(classless)} a CRUSH rule with a device class too: `{command}`."
    yield Found(
        f"The autoscaler skips {_names(stopped)}, because the rules of the pools take roots that"
        f" share OSDs: {listed(uses, MOST_NAMES)}",
        f"{advice} That can move data. Pools whose autoscaler is off count too.",
    )


def _overlapping(osd_map: OsdMap) -> dict[int, list[Pool]]:
    """Return the pools of each root that shares OSDs with another root in use.

    Like the autoscaler, it takes the first `take` of a rule as its root.
    """
    by_root: dict[int, list[Pool]] = {}
    for pool in osd_map.pools:
        if (rule := osd_map.rule_by_id.get(pool.rule_id)) and rule.takes:
            by_root.setdefault(rule.takes[0], []).append(pool)
    first_root_of: dict[int, int] = {}
    shared: set[int] = set()
    for root in by_root if len(by_root) > 1 else ():
        others = {first_root_of.setdefault(osd, root) for osd in osd_map.crush.osds_below(root)}
        if others - {root}:
            shared |= {root, *others}
    return {root: pools for root, pools in by_root.items() if root in shared}


def _described(root: str) -> str:
    bucket, _, device_class = root.partition(SHADOW)
    return f"{bucket} with the class {device_class}" if device_class else f"all of {bucket}"


def _names(pools: Sequence[Pool]) -> str:
    return listed([pool.name for pool in pools], MOST_NAMES)
