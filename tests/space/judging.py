"""Compares Calamari's breakdown with `ceph df` and with what was planted."""

from __future__ import annotations

import re
import time
from collections import Counter
from dataclasses import dataclass, field
from typing import Any

from tests.fixtures.stack import Calamari

from .lab import KIB, MIB, Lab
from .planting import POOLS, Mix

SUM, EXACT = 0.02, 0.05
SLACK = 256 * KIB
"""What a row may be off in any case, in each pool. The planted bytes include metadata objects, such
as headers and object maps, and Ceph only estimates the size of omap data."""
LATE = re.compile("no answer|not answer|not respond")
Pools = dict[str, Any]
"""What Calamari says of each pool, by its name"""


@dataclass
class Verdict:
    """What was found in one look at all pools."""

    faults: list[str] = field(default_factory=list)
    rows: list[dict[str, Any]] = field(default_factory=list)
    """Pool, kind, accuracy, planted and said bytes, of the pools with planted data"""


def mib(size: float) -> str:
    return f"{size / MIB:.2f} MiB"


def look(calamari: Calamari, lab: Lab) -> Any:
    """Return the cluster's breakdown, once Calamari has Ceph's figures."""

    def has_caught_up() -> Any:
        reply = calamari.admin.get(calamari.cluster_path("breakdown"))
        if reply.status_code != 200:
            return None
        said, stats = {it["name"]: it["stored_bytes"] for it in reply.json()["pools"]}, lab.df()
        is_current = all(abs(said.get(it, -MIB) - stats[it]["stored"]) < SLACK for it in POOLS)
        return is_current and reply.json()

    return calamari.wait_for(has_caught_up, 120, 1, "the stored bytes of `ceph df`")


def steady_look(calamari: Calamari, lab: Lab) -> Any:
    """Look as an open page does, until two looks agree and no service is late."""
    before = None
    for _ in range(8):
        whole = look(calamari, lab)
        now = [
            (pool["name"], row["kind"], row["accuracy"], row["bytes"] // SLACK)
            for pool in whole["pools"]
            for row in pool["breakdown"]
            if pool["name"] in POOLS
        ]
        if now == before and not LATE.search(str(whole)):
            break
        before = now
        time.sleep(1.5)
    return whole


def by_pool(whole: Any) -> Pools:
    return {it["name"]: it for it in whole["pools"]}


def contents(calamari: Calamari, lab: Lab) -> Pools:
    """Return `pool/<id>/contents` of the pools with data."""
    paths = {name: f"pool/{it['id']}/contents" for name, it in lab.df().items() if name in POOLS}
    return {
        name: calamari.admin.get(calamari.cluster_path(it)).json() for name, it in paths.items()
    }


def measure(calamari: Calamari, lab: Lab, pools: tuple[str, ...] = POOLS) -> list[str]:
    """Measure the pools one after the other, and return what went wrong."""
    faults, stats, path = [], lab.df(), calamari.cluster_path("measurement")
    for pool in pools:
        reply = calamari.admin.post(path, {"pool": pool, "seconds": 300})
        if reply.status_code != 201:
            faults.append(f"{pool}: the measurement is refused: {reply.text}")
            continue
        while (it := calamari.admin.get(f"{path}/{stats[pool]['id']}").json())[
            "state"
        ] == "running":
            time.sleep(0.5)
        if it["state"] != "complete":
            faults.append(f"{pool}: the measurement is {it['state']}: {it['message']}")
    return faults


def judge(mix: Mix, whole: Any, pools: Pools | None = None) -> Verdict:
    """Judge the cluster's breakdown with its pools, and the contents of `pools`."""
    verdict, stats, everything = Verdict(), mix.lab.df(), Counter()
    in_whole = by_pool(whole)
    for name, stat in stats.items():
        truth = mix.truth(name, stat["stored"])
        everything.update(truth)
        told = in_whole.get(name, {"breakdown": [], "raw": []})
        faults = _pool_faults(told, stat, truth)
        if pools and name in pools:
            faults += _pool_faults(pools[name], stat, truth)
        verdict.faults += [f"{name}: {it}" for it in dict.fromkeys(faults)]
        if name in POOLS:
            said = {row["kind"]: row for row in told["breakdown"]}
            for kind in sorted({*said, *+truth}):
                row = said.get(kind, {"bytes": 0, "accuracy": "no row"})
                sizes = {"accuracy": row["accuracy"], "said": row["bytes"], "planted": truth[kind]}
                verdict.rows.append({"pool": name, "kind": kind, **sizes})
    # Each pool with a row of that kind adds its slack, which few do for any kind
    faults = _row_faults(whole["breakdown"], everything, 4 * SLACK)
    faults += _sum_fault("rows", whole["breakdown"], everything.total())
    faults += _raw_faults(whole, mix.lab.run("df")["stats"])
    verdict.faults += [f"the cluster: {it}" for it in faults]
    return verdict


def _pool_faults(said: Any, stat: dict[str, int], truth: Counter[str]) -> list[str]:
    return [
        *_row_faults(said["breakdown"], truth, SLACK),
        *_sum_fault("rows", said["breakdown"], stat["stored"]),
        *_sum_fault("raw rows", said["raw"], stat["bytes_used"], 3 * SLACK),
        *(
            f"the raw row {row['kind']} is {mib(row['bytes'])}"
            for row in said["raw"]
            if (row["bytes"] > 0 if row["kind"] == "saved" else row["bytes"] < 0)
        ),
    ]


def _raw_faults(whole: Any, stats: dict[str, int]) -> list[str]:
    used = [row for row in whole["raw"] if row["kind"] != "free"]
    return [
        *_sum_fault("raw rows", whole["raw"], stats["total_bytes"]),
        *_sum_fault("used raw rows", used, stats["total_used_raw_bytes"]),
    ]


def _sum_fault(what: str, rows: list[Any], expected: int, slack: int = SLACK) -> list[str]:
    found = sum(row["bytes"] for row in rows)
    if abs(found - expected) <= max(SUM * expected, slack):
        return []
    return [f"the {what} add up to {mib(found)}, and `ceph df` has {mib(expected)}"]


def _row_faults(rows: list[Any], truth: Counter[str], slack: int) -> list[str]:
    kinds = Counter(row["kind"] for row in rows)
    faults = [f"{kind} has {count} rows" for kind, count in kinds.items() if count > 1]
    for row in rows:
        said, planted = row["bytes"], truth[row["kind"]]
        holds = {
            "exact": abs(said - planted) <= max(EXACT * planted, slack),
            "at_most": planted <= said + slack,
            "at_least": planted >= said - slack,
            "estimate": True,
        }
        if said < 0 or not holds[row["accuracy"]]:
            faults.append(f"{row['kind']} is {row['accuracy']} {mib(said)}, planted {mib(planted)}")
    return faults
