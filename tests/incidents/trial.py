"""One fault, from its injection until the cluster is healthy again."""

from __future__ import annotations

import os
import random
import time
from collections import Counter
from collections.abc import Iterable
from typing import Any

from calamari_demo import processes

from ..fixtures.stack import Calamari
from .faults import KINDS, Fault
from .lab import OSDS, Lab

SEED = int(os.environ.get("CALAMARI_SEED", "0"))
LEARNING = 75
"""Seconds in which the servers see what is usual."""
LIMIT = 120
STABLE = 25
"""Seconds for which the right suspect must lead, for the trial to end before the limit."""


def open_incident(calamari: Calamari) -> dict[str, Any] | None:
    rows = calamari.admin.get(calamari.cluster_path("incident")).json()
    return next((it for it in rows if it["ended_at"] is None), None)


def first_suspect(calamari: Calamari) -> dict[str, Any]:
    return next(iter((open_incident(calamari) or {}).get("suspects", [])), {})


def trials(lab: Lab, servers: dict[str, Calamari], numbers: Iterable[int]) -> list[dict[str, Any]]:
    """A number gives the kind of fault, and with the seed its place and severity."""
    time.sleep(LEARNING)
    results = []
    for number in numbers:
        lab.options_tried = number // len(KINDS)
        chance = random.Random(f"{SEED} {number}")
        results.append(trial(lab, servers, KINDS[number % len(KINDS)], chance))
        print(results[-1], flush=True)
    return results


def trial(
    lab: Lab, servers: dict[str, Calamari], fault: Fault, chance: random.Random
) -> dict[str, Any]:
    """A server is right if the faulty object leads at the end. The peer is the OSD with the highest
    commit latency in `ceph osd perf` in most samples, and is right if it depends on that object."""
    since: dict[str, float | None] = dict.fromkeys(servers)
    firsts, slowest = {}, Counter()
    with fault(lab, chance) as injected:
        began = time.monotonic()
        while (elapsed := time.monotonic() - began) < LIMIT:
            for name, calamari in servers.items():
                firsts[name] = first_suspect(calamari)
                is_right = firsts[name].get("id") in injected.suspects
                since[name] = (since[name] or elapsed) if is_right else None
            infos = lab.ceph.command("osd perf")["osdstats"]["osd_perf_infos"]
            if elapsed > 10:
                slowest[max(infos, key=lambda it: it["perf_stats"]["commit_latency_ms"])["id"]] += 1
            if (lead := next(iter(since.values()))) and elapsed - lead >= STABLE:
                break
            time.sleep(3)
    recover(lab, servers)
    return {
        "fault": fault.__name__,
        "what": injected.what,
        "highest_latency_is_right": slowest.most_common(1)[0][0] in injected.osds,
        **{
            name: {
                "is_right": seconds is not None,
                "seconds": seconds and round(seconds),
                "first": firsts[name].get("id"),
                "confidence": firsts[name].get("confidence"),
            }
            for name, seconds in since.items()
        },
    }


def recover(lab: Lab, servers: dict[str, Calamari]) -> None:
    """Until all PGs are clean and latency is usual again. Then the operator closes the incident."""

    def is_well() -> bool:
        for osd in OSDS:
            lab.start_osd(osd)
        status = lab.ceph.command("status")
        states = {it["state_name"] for it in status["pgmap"]["pgs_by_state"]}
        lasting = {"OSD_DOWN", "PG_DAMAGED", "SLOW_OPS"} & status["health"]["checks"].keys()
        return not lasting and states == {"active+clean"}

    assert processes.wait_until(is_well, 300, 2), lab.ceph.ceph("health", "detail")
    time.sleep(60)
    for calamari in servers.values():
        if incident := open_incident(calamari):
            path = calamari.cluster_path(f"incident/{incident['id']}/close")
            assert calamari.admin.post(path).status_code == 204
