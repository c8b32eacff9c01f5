"""Waiting for a cluster's health. Right after a start the monitors may report an outdated one."""

from __future__ import annotations

import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from calamari_demo import mon_commands
from calamari_demo.errors import CommandFailed, DemoError
from calamari_demo.waiting import StallDetector, wait_while_progressing

SETTLING = frozenset({"unknown", "stale", "creating", "peering", "activating"})
"""The states through which PGs pass after a start."""


def wait_for_health(conf: Path, osds: set[int], timeout: float) -> None:
    """Wait for HEALTH_OK, `osds` up, and all PGs active+clean according to the mgr.

    DemoError, naming the problem, after `timeout` seconds without progress.
    """
    detector = StallDetector()
    while True:
        problem = _poll(conf, osds, timeout, detector)
        if problem is None:
            return
        if detector.stalled(timeout, problem):
            raise DemoError(f"The cluster's health has not improved for {timeout:g} s: {problem}")


def _poll(conf: Path, osds: set[int], timeout: float, detector: StallDetector) -> str | None:
    """Poll over one connection until healthy (None), the connection fails, or progress stalls."""
    try:
        with mon_commands.connect(conf) as command:
            while True:
                problem = first_problem(command, osds)
                if problem is None or detector.stalled(timeout, problem):
                    return problem
                time.sleep(0.2)
    except CommandFailed as error:
        time.sleep(0.2)
        return str(error)


def first_problem(command: mon_commands.MonCommands, osds: set[int]) -> str | None:
    osd_dump = command("osd dump")
    up = {osd["osd"] for osd in osd_dump["osds"] if osd["up"]}
    if missing := sorted(osds - up):
        return f"OSDs not up: {missing}"
    if not command("mgr stat")["available"]:
        return "no active mgr"
    expected = sum(pool["pg_num"] for pool in osd_dump["pools"])
    states = _pg_states(command)
    if states != ({"active+clean": expected} if expected else {}):
        return f"placement groups: {states}, expected {expected} active+clean"
    health: dict[str, Any] = command("health")
    # Calamari's own checks (paused, for instance) do not count
    if any(
        not (code.startswith("CALAMARI_") or check.get("muted"))
        for code, check in health["checks"].items()
    ):
        return f"{health['status']}: {', '.join(health['checks'])}"
    return None


def settle(conf: Path, running: Callable[[], set[int]], timeout: float) -> str | None:
    """Wait until the `running` OSDs are up and their PGs have peered, but not for health: the user
    may have left an OSD out or a flag set. Gives up after `timeout` seconds without progress.

    Returns what is wrong with the cluster, if anything is.
    """

    def unsettled() -> str | None:
        osd_dump = command("osd dump")
        if "noup" in osd_dump["flags"].split(","):
            return None
        barred = {"up", "noup", "destroyed"}
        down = {osd["osd"] for osd in osd_dump["osds"] if barred.isdisjoint(osd["state"])}
        if booting := down & running():
            return f"OSDs not up: {sorted(booting)}"
        states = _pg_states(command)
        return str(states) if any(SETTLING & set(name.split("+")) for name in states) else None

    try:
        with mon_commands.connect(conf) as command:
            wait_while_progressing(unsettled, timeout, 0.2)
            return first_problem(command, {osd["osd"] for osd in command("osd dump")["osds"]})
    except CommandFailed as error:
        return str(error)


def _pg_states(command: mon_commands.MonCommands) -> dict[str, int]:
    # From the mgr itself: the monitors would repeat its predecessor's last report
    summary: dict[str, Any] = command.mgr("pg stat")["pg_summary"]
    return {row["name"]: row["num"] for row in summary["num_pg_by_state"]}
