"""A switch and a failover of 200 images by a recovery plan, beside `rbd mirror pool demote` and `promote`.

Each tool has a namespace of its own in the same two clusters of Ceph 20, which are connected by keys.
"""

from __future__ import annotations

import os
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from unittest.mock import patch

from tests.fixtures.mirrored_images import mirrored_images, once, wait_for_copies
from tests.fixtures.two_sites import POOL, Site, peer, two_sites
from tests.recovery.plans import Plan

from .report import Report
from .stack import scratch

IMAGES = 200
MAX_RATIO = 1.5
CEPH_20 = Path("/var/cache/calamari/forky")
OURS, THEIRS = f"{POOL}/calamari", f"{POOL}/rbd"
SETTLE_SECONDS = 15


def specs_in(namespace: str) -> list[str]:
    return [f"{namespace}/disk-{number}" for number in range(IMAGES)]


def run() -> Report:
    report = Report("recovery", f"a switch and a failover of {IMAGES} images")
    script = Path(__file__).parents[1] / "tools" / "newer-ceph.sh"
    subprocess.run([script, "forky", CEPH_20], check=True)
    path = f"{CEPH_20 / 'bin'}:{os.environ['PATH']}"
    with (
        patch.dict(os.environ, PATH=path),
        scratch() as (directory, _),
        two_sites(directory) as sites,
    ):
        berlin, munich = sites
        peer(berlin, munich, namespaces=("calamari", "rbd"))
        mirrored_images(berlin, munich, [*specs_in(OURS), *specs_in(THEIRS)])
        for site in sites:
            site.rbd("mirror", "snapshot", "schedule", "add", "-p", POOL, "1d")
        plan = Plan.create(berlin, munich, namespaces=[OURS])
        ours = theirs = 0.0
        for source, target in ((berlin, munich), (munich, berlin)):
            theirs += _timed(THEIRS, source, target, _switch_with_rbd)
            ours += _timed(OURS, source, target, lambda *_: plan.run("switch", 900))
        _compare(report, "switch", ours / 2, theirs / 2)

        time.sleep(SETTLE_SECONDS)  # in the middle of a copy, `rbd` would never end
        berlin.lose()
        berlin.server.wait_for(lambda: plan.check()["contact"]["state"] != "ok", 120, 2)
        began = time.monotonic()
        plan.run("failover", 900, accept_risks=["writes_lost"])
        ours = time.monotonic() - began
        began = time.monotonic()
        munich.rbd("mirror", "pool", "promote", "--force", THEIRS)
        _compare(report, "failover", ours, time.monotonic() - began)
        assert all(once(munich, "is_primary", [*specs_in(OURS), *specs_in(THEIRS)]).values())
    return report


def _switch_with_rbd(source: Site, target: Site) -> None:
    """Repeat the promotion until the demotions have arrived. It skips the images that are primary."""
    source.rbd("mirror", "pool", "demote", THEIRS)
    promoted = 0
    while promoted < IMAGES:
        promoted += int(target.rbd("mirror", "pool", "promote", THEIRS, check=False).split()[1])


def _timed(
    namespace: str, source: Site, target: Site, switch: Callable[[Site, Site], object]
) -> float:
    """Return the seconds of one switch, and wait until mirroring works in the new direction."""
    specs = specs_in(namespace)
    once(source, "write", specs, int(time.time()))
    wanted = once(source, "checksum", specs)
    time.sleep(SETTLE_SECONDS)
    began = time.monotonic()
    switch(source, target)
    seconds = time.monotonic() - began
    print(f"{namespace} to {target.name}: {seconds:.1f} s", flush=True)
    assert once(target, "checksum", specs) == wanted
    once(target, "write", specs, 1)
    wait_for_copies(target, source, specs)
    return seconds


def _compare(report: Report, what: str, ours: float, theirs: float) -> None:
    report.rows[f"{what} by a plan, s"] = round(ours, 1)
    report.rows[f"{what} by rbd, s"] = round(theirs, 1)
    report.aim(f"{what}: at most {MAX_RATIO} times as long as rbd", ours <= MAX_RATIO * theirs)
