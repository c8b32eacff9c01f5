"""When is a cluster really healthy? The monitors' word alone may be an old one right after a start."""

from __future__ import annotations

import time
from pathlib import Path
from typing import Any

from calamari_demo import mon_commands
from calamari_demo.errors import CommandFailed, DemoError
from calamari_demo.patience import Stillness


def wait_for_health(conf: Path, osds: set[int], timeout: float) -> None:
    """Wait for HEALTH_OK, `osds` up, and all placement groups active+clean in the mgr's own eyes.

    DemoError, saying what is still wrong, when nothing of that has changed for `timeout` seconds.
    """
    stillness = Stillness()
    while True:
        wrong = _what_is_wrong(conf, osds, timeout, stillness)
        if wrong is None:
            return
        if stillness.reaches(timeout, wrong):
            raise DemoError(f"The cluster gets no healthier, for {timeout:g} s now: {wrong}")


def _what_is_wrong(conf: Path, osds: set[int], timeout: float, stillness: Stillness) -> str | None:
    """Look, over one connection, until all is well (None), the connection fails, or nothing moves."""
    try:
        with mon_commands.connect(conf) as command:
            while True:
                wrong = first_problem(command, osds)
                if wrong is None or stillness.reaches(timeout, wrong):
                    return wrong
                time.sleep(0.2)
    except CommandFailed as error:
        time.sleep(0.2)
        return str(error)


def first_problem(command: mon_commands.MonCommands, osds: set[int]) -> str | None:
    """What first stands between this cluster and health, or None."""
    osd_dump = command("osd dump")
    up = {osd["osd"] for osd in osd_dump["osds"] if osd["up"]}
    if missing := sorted(osds - up):
        return f"OSDs not up: {missing}"
    if not command("mgr stat")["available"]:
        return "no active mgr"
    wanted = sum(pool["pg_num"] for pool in osd_dump["pools"])
    # asked of the mgr itself: the monitors would repeat the last report of its predecessor
    summary: dict[str, Any] = command.mgr("pg stat")["pg_summary"]
    states = {row["name"]: row["num"] for row in summary["num_pg_by_state"]}
    if states != ({"active+clean": wanted} if wanted else {}):
        return f"placement groups: {states}, wanted {wanted} active+clean"
    health: dict[str, Any] = command("health")
    # That somebody has paused Calamari, say, is no fault of the cluster
    if any(
        not (code.startswith("CALAMARI_") or check.get("muted"))
        for code, check in health["checks"].items()
    ):
        return f"{health['status']}: {', '.join(health['checks'])}"
    return None
