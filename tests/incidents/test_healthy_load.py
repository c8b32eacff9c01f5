"""Backfill and scrubs on fast and slow disks make latency rise, and nothing is accused of it."""

from __future__ import annotations

import random
import time
from collections import Counter

import pytest

from .conftest import keep
from .lab import OSDS

pytestmark = [pytest.mark.slow, pytest.mark.timeout(2700)]

SLOW = [osd for osd in OSDS if osd % 3 == 2]
IOPS = 100


@pytest.fixture
def mixed(lab):
    """One disk of each host is as slow as an HDD, and has that class. Short logs force backfill."""
    ids = [*map(str, SLOW)]
    lab.ceph.ceph("osd", "crush", "rm-device-class", *ids)
    lab.ceph.ceph("osd", "crush", "set-device-class", "hdd", *ids)
    for name in ("osd_min_pg_log_entries", "osd_max_pg_log_entries", "osd_pg_log_trim_min"):
        lab.ceph.command("config set", who="osd", name=name, value="10")
    for osd in SLOW:
        lab.throttle.limit(lab.data_disk[osd], IOPS)
    return lab


@pytest.mark.parametrize("minutes", [4, pytest.param(30, marks=pytest.mark.soak)])
def test_nothing_is_accused(mixed, servers, minutes):
    chance, states, highest, out = random.Random(45), Counter(), 0, None
    with mixed.ceph.commands() as command:
        for second in range(0, minutes * 60, 2):
            if second % 40 == 0 and second:
                command(
                    "osd in" if out else "osd out", ids=(osds := out or [str(chance.choice(OSDS))])
                )
                out = None if out else osds
            if second % 60 == 20:
                command.mgr("osd pool deep-scrub", who=["load"])
            seen = " ".join(it["state_name"] for it in command("status")["pgmap"]["pgs_by_state"])
            states.update(it for it in ("backfilling", "scrubbing") if it in seen)
            infos = command("osd perf")["osdstats"]["osd_perf_infos"]
            highest = max(highest, *(it["perf_stats"]["commit_latency_ms"] for it in infos))
            time.sleep(2)
    found = {name: it.admin.get(it.cluster_path("incident")).json() for name, it in servers.items()}
    accused = {
        name: [each for it in rows for each in it["suspects"]] for name, rows in found.items()
    }
    result = {"samples": minutes * 30, "samples_with": states, "highest_commit_ms": highest}
    result["incidents"] = {name: [it["signs"] for it in rows] for name, rows in found.items()}
    print(result)
    if minutes == 30:
        keep("healthy_load", result | {"accused": accused})
    assert states["backfilling"]
    assert states["scrubbing"]
    assert not any(accused.values()), accused
