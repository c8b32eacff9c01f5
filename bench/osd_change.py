"""One OSD of 10,000 is marked out or in: the CPU time of the agent and cthulhu."""

from __future__ import annotations

import time

from calamari_demo.salt_cluster import minion_name

from . import usage
from .report import Report
from .stack import Stack

CHANGES = 10
PAUSE = 12.0
"""Seconds per change: a map is stored every ten."""
SETTLE_SECONDS = 120.0
"""The first checkup and the first reading of the PGs must not fall into the idle period."""
MAX_SECONDS = 0.5


def run(stack: Stack) -> Report:
    """The CPU time of an idle period of the same length is subtracted. Both periods are whole
    minutes, so that periodic work falls into them equally.

    The mgr requests the missing metadata of each simulated OSD after every new map, so the agent
    also reads 10,000 audit log lines per change that a real cluster does not write.
    """
    report = Report("osd_change", "one OSD of 10,000 changes: CPU seconds for it")
    host = stack.cluster.hosts[0]  # the monitor's
    salt = stack.server.directory / "salt"
    names = {
        "agent": (salt, minion_name(host)),
        "cthulhu": (stack.server.directory, "cthulhu"),
        "salt-gateway": (stack.server.directory, "salt-gateway"),
        "salt-master": (salt, "salt-master"),
    }

    def used() -> dict[str, float]:
        return {who: usage.cpu_seconds(*where) for who, where in names.items()}

    time.sleep(SETTLE_SECONDS)
    start = used()
    time.sleep(CHANGES / 2 * PAUSE)
    idle = used()
    for number in range(CHANGES):
        began = time.monotonic()
        verb, osd = ("out", number) if number % 2 == 0 else ("in", number - 1)
        stack.ceph("osd", verb, str(osd))
        _wait_until_shown(stack, osd, verb == "in")
        time.sleep(max(0.0, began + PAUSE - time.monotonic()))
    end = used()
    costs = {who: (end[who] - idle[who] - 2 * (idle[who] - start[who])) / CHANGES for who in names}
    if min(costs["agent"], costs["cthulhu"]) < 0:
        raise RuntimeError(f"Other work has fallen into the idle period: {costs}")
    for who, seconds in costs.items():
        report.rows[f"{who}, s"] = round(seconds, 3)
        report.rows[f"{who} idle, % of one core"] = round(
            (idle[who] - start[who]) / (CHANGES / 2 * PAUSE) * 100, 1
        )
    both = costs["agent"] + costs["cthulhu"]
    report.rows["agent and cthulhu together, s"] = round(both, 3)
    report.aim(f"agent and cthulhu together <= {MAX_SECONDS:g} s", both <= MAX_SECONDS)
    return report


def _wait_until_shown(stack: Stack, osd: int, in_: bool) -> None:
    deadline = time.monotonic() + PAUSE
    while stack.api.get(f"cluster/{stack.fsid}/osd/{osd}")["in"] is not in_:
        if time.monotonic() > deadline:
            raise RuntimeError(f"The API did not show the change of osd.{osd} within {PAUSE:g} s")
        time.sleep(0.2)
