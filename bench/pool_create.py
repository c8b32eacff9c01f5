"""Creating a pool through the API and with the `ceph` command, until its PGs are active."""

from __future__ import annotations

import statistics
import time

from calamari_demo.mon_commands import MonCommands

from .report import Report, Timing
from .stack import Stack

ROUNDS = 12
PG_NUM = 8
SETTLE = 2.0
"""Seconds after a deletion, so that its map updates do not delay the next creation."""
STATS_PERIOD = 1.0
"""The cluster's mgr_stats_period and mgr_tick_period."""
TIMEOUT = 120


def run(stack: Stack) -> Report:
    """Both clocks start when the call or the command is issued, and stop when the mgr reports all
    PGs active; ours not before the request is complete and the API lists the pool.

    PG states reach the mgr once a period, and each creation ends on that beat. So the two sides
    alternate, and the rounds start at offsets that are spread evenly over the period.
    """
    report = Report("pool_create", "create a pool of 8 PGs until it can be used")
    ours: list[float] = []
    theirs: list[float] = []
    agree = 0
    with stack.cluster.commands() as command:
        for number in range(ROUNDS):
            name, offset = f"bench-{number}", number / ROUNDS * STATS_PERIOD
            _sleep_until(offset)
            took, listed = _by_rest(stack, command, f"{name}-rest")
            ours.append(took)
            agree += listed
            _sleep_until(offset)
            theirs.append(_by_command(stack, command, f"{name}-cli"))
    # The times fall into two groups a period apart: a ratio of medians would jump between them.
    ratio = statistics.median(api / cli for api, cli in zip(ours, theirs, strict=True))
    report.rows["POST pool until complete, listed and PGs are active"] = Timing.of(ours)
    report.rows["ceph osd pool create until PGs are active"] = Timing.of(theirs)
    report.rows["median ratio of a round"] = round(ratio, 2)
    report.rows["GET right after completion agrees"] = f"{agree} of {ROUNDS}"
    report.aim("<= 1.5 x the command", ratio <= 1.5)
    report.aim("every GET agrees", agree == ROUNDS)
    return report


def _sleep_until(offset: float) -> None:
    time.sleep(SETTLE + (offset - time.monotonic() - SETTLE) % STATS_PERIOD)


def _by_rest(stack: Stack, command: MonCommands, name: str) -> tuple[float, bool]:
    path = f"cluster/{stack.fsid}/pool"
    start = time.perf_counter()
    reply = stack.api.call("POST", path, {"name": name, "pg_num": PG_NUM})
    row = stack.api.finish(reply.json()["request_id"])
    if row["error"]:
        raise RuntimeError(row["error_message"])
    listed = any(pool["name"] == name for pool in stack.api.get(path))
    return _finish(command, name, start), listed


def _by_command(stack: Stack, command: MonCommands, name: str) -> float:
    start = time.perf_counter()
    stack.ceph("osd", "pool", "create", name, str(PG_NUM))
    return _finish(command, name, start)


def _finish(command: MonCommands, name: str, start: float) -> float:
    """Seconds from `start` until the pool's PGs are active; then deletes the pool."""
    [pool] = (each["poolnum"] for each in command("osd lspools") if each["poolname"] == name)
    while _active_pgs(command, pool) < PG_NUM:
        if time.perf_counter() - start > TIMEOUT:
            raise RuntimeError(f"The PGs of pool {name} did not become active")
        time.sleep(0.02)
    took = time.perf_counter() - start
    command("osd pool delete", pool=name, pool2=name, yes_i_really_really_mean_it=True)
    return took


def _active_pgs(command: MonCommands, pool: int) -> int:
    brief = command.mgr("pg dump", dumpcontents=["pgs_brief"])
    stats = brief["pg_stats"] if isinstance(brief, dict) else brief
    return sum(
        pg["pgid"].startswith(f"{pool}.") and "active" in pg["state"].split("+") for pg in stats
    )
