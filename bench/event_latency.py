"""`ceph osd out` in a shell: when does a browser have it, and when does `ceph -w` print it?"""

from __future__ import annotations

import json
import subprocess
import time

from .client import Listener, sse_lines
from .report import Report, Timing
from .stack import Stack

TRIES = 30


def run(stack: Stack) -> Report:
    """Each try: `ceph osd out 0` (or `in 0`), timed from the moment the command is started."""
    report = Report("event_latency", "`ceph osd out 0` in a shell until the event arrives")
    watch = subprocess.Popen(
        ["ceph", "-c", str(stack.ceph_conf), "-w", "--watch-debug"],
        stdout=subprocess.PIPE,
        stderr=subprocess.DEVNULL,
        text=True,
    )
    browser = Listener(lambda: sse_lines(stack.api))
    shell = Listener(lambda: watch.stdout)
    time.sleep(3)
    command: list[float] = []
    ours: list[float] = []
    theirs: list[float] = []
    lost = 0
    try:
        for attempt in range(TRIES):
            verb, in_ = ("out", False) if attempt % 2 == 0 else ("in", True)
            browser.drain()
            shell.drain()
            start = time.perf_counter()
            stack.ceph("osd", verb, "0")
            command.append(time.perf_counter() - start)
            got = browser.wait_for(lambda line, in_=in_: shows(line, in_), 15)
            printed = shell.wait_for(lambda line: "osdmap e" in line, 15)
            if got is None or printed is None:
                lost += 1
                continue
            ours.append(got - start)
            theirs.append(printed - start)
            time.sleep(0.5)
    finally:
        stack.ceph("osd", "in", "0")
        watch.terminate()
        watch.wait(10)
    report.rows["the ceph command returns"] = Timing.of(command)
    report.rows["event at an SSE client"] = Timing.of(ours)
    report.rows["line of ceph -w"] = Timing.of(theirs)
    report.rows["lost"] = lost
    report.aim("SSE p50 <= 700 ms", Timing.of(ours).p50 <= 700)
    report.aim("SSE p95 <= 1500 ms", Timing.of(ours).p95 <= 1500)
    report.aim("none lost", lost == 0)
    return report


def shows(line: str, in_: bool) -> bool:
    message = json.loads(line)
    if message["type"] != "map" or message["data"]["map"] != "osd_map":
        return False
    changed = message["data"]["summary"]["changed"]
    return any(osd["id"] == 0 and osd["in"] is in_ for osd in changed)
