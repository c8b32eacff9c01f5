"""The reasons of 30,000 unclean PGs of 300,000, on 10,000 generated OSDs."""

from __future__ import annotations

import gc
import os
import statistics
import tempfile
import time
from collections.abc import Callable
from itertools import pairwise
from pathlib import Path
from typing import Any

import greenlet

from calamari_ctl.saved_report import _set_up_models

from .report import Report

RACKS, HOSTS, OSDS = 25, 20, 20
POOLS, PGS = 15, 20_000
LATER_LOOKS = 5
FIRST_SECONDS, LATER_SECONDS, BLOCKED_MS = 5.0, 0.5, 50


def run() -> Report:
    _set_up_models()
    from cthulhu.unclean.held import reasons_of
    from tests.checkup.generated import pool
    from tests.fleet import reports
    from tests.unclean import made_up

    report = Report("unclean_pgs", f"Why PGs are not clean, with {RACKS * HOSTS * OSDS:,} OSDs")
    pools = [pool(f"pool{number}", pg_num=PGS) for number in range(POOLS)]
    made: Any = made_up.report_of([(OSDS,) * HOSTS] * RACKS, pools)
    before = made_up.placements(made)
    # Most of the unclean PGs lack an OSD that is down, which is the case that needs CRUSH
    reports.stop_osds(made, [*range(0, 3000, 12), *range(5000, 5000 + OSDS)])
    made["osdmap"]["osd_xinfo"] = []
    made["osdmap"]["crush_node_flags"] = {"host250": ["noout"]}
    for osd in made["osdmap"]["osds"][9000:9080]:
        osd |= {"in": 0, "weight": 0.0}
    rows = made_up.rows_after(before, made)
    with tempfile.TemporaryDirectory() as directory:
        cluster = made_up.MadeUp(made, rows, Path(directory))
    gc.freeze()  # the generated rows are no part of a server
    first, blocked = _measure(cluster.watch.look)
    assert reasons_of(cluster.view), "the first look has skipped the analysis"
    later = []
    for _ in range(LATER_LOOKS):
        cluster.show(rows)  # all PGs are read again, as during a recovery
        seconds, longest = _measure(cluster.watch.look)
        later.append(seconds)
        blocked = max(blocked, longest)
    reasons = cluster.reasons()
    report.rows["unclean PGs"] = f"{len(reasons.by_pg):,} of {len(rows):,}"
    report.rows["reasons"] = {it.cause.key: it.pgs.total() for it in reasons}
    report.rows["first look, CPU s"] = round(first, 2)
    report.rows["later look, CPU s"] = round(statistics.median(later), 2)
    report.rows["longest block, CPU ms"] = round(blocked * 1000)
    report.aim(f"first look under {FIRST_SECONDS:g} s", first < FIRST_SECONDS)
    report.aim(f"later looks under {LATER_SECONDS:g} s", statistics.median(later) < LATER_SECONDS)
    report.aim(f"no block over {BLOCKED_MS} ms", blocked * 1000 < BLOCKED_MS)
    return report


def _measure(look: Callable[[], None]) -> tuple[float, float]:
    """Return the CPU seconds with the child's, and the most between two switches of greenlets."""
    switches = [time.thread_time()]
    former = greenlet.settrace(lambda *_: switches.append(time.thread_time()))
    began = sum(os.times()[:4])
    look()
    seconds = sum(os.times()[:4]) - began
    greenlet.settrace(former)
    switches.append(time.thread_time())
    return seconds, max(end - start for start, end in pairwise(switches))
