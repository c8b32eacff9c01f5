"""Skewed bursts, backfill, scrubs and a planned reboot make latency rise, and no hardware is accused."""

from __future__ import annotations

import random
import sys
import time
from pathlib import Path

import pytest

from .faults.hard import planned_reboot
from .lab import OSDS
from .recording import Recording

pytestmark = [
    pytest.mark.slow,
    pytest.mark.rotating("ceph20"),
    pytest.mark.alone,
    pytest.mark.timeout(2700),
]


@pytest.mark.parametrize("minutes", [6, pytest.param(30, marks=pytest.mark.soak)])
def test_no_osd_disk_host_or_link_is_accused(lab, server, minutes):
    """Rounds slow down in a long incident, so it is closed now and then."""
    chance, accused = random.Random(45), {}
    recording = Recording("healthy load", [], [], time.time())

    def watch(seconds):
        until = time.monotonic() + seconds
        while time.monotonic() < until:
            row = recording.follow(server)
            accused.update({it["id"]: it for it in row["suspects"]} if row else {})
            time.sleep(2)
        return row

    bursts = sys.executable, str(Path(__file__).with_name("bursts.py")), str(lab.ceph.conf)
    with lab.program("bursts", *bursts):
        for minute in range(minutes):
            if minute == minutes // 2:
                with planned_reboot(lab, chance):
                    watch(60)
                continue
            if minute % 10 == 1:
                lab.ceph.command("osd out", ids=(out := [str(chance.choice(OSDS))]))
            elif minute % 10 == 2:
                lab.ceph.command("osd in", ids=out)
            elif minute % 10 == 8:
                lab.ceph.ceph("osd", "pool", "deep-scrub", "archive")
            if (row := watch(60)) and minute % 5 == 4:
                server.admin.post(server.cluster_path(f"incident/{row['id']}/close"))
    recording.repaired_at = time.time()
    if minutes == 30:
        recording.save("healthy/30_minutes")
    print({name: it["confidence"] for name, it in accused.items()})
    assert recording.moments
    assert not [it for it in accused.values() if it["osds"]]
