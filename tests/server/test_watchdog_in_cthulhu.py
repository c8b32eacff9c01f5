"""When the watchdog sends keepalives. tests/server/test_hangs.py has the real processes."""

from __future__ import annotations

import os
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from calamari_ctl.serve.supervisor import Keepalives

START = """
import os, time
from cthulhu.watchdog import Watchdog
watchdog = Watchdog()
watchdog.start()
watchdog.progress("work")
"""


@contextmanager
def running(script: str, environment: dict[str, str]) -> Iterator[subprocess.Popen[str]]:
    with subprocess.Popen(
        [sys.executable, "-c", script], env=environment, stderr=subprocess.PIPE, text=True
    ) as process:
        try:
            yield process
        finally:
            process.kill()


def test_with_a_unit_of_an_earlier_release_a_hang_is_only_logged() -> None:
    script = (
        f"import cthulhu.base.watchdog; cthulhu.base.watchdog.TIMEOUT = 0.1{START}time.sleep(60)"
    )
    with running(script, {}) as process:
        assert process.stderr
        assert process.stderr.readline().endswith(" s: work\n")
        time.sleep(0.2)
        assert process.poll() is None


def test_children_do_not_inherit_the_socket(tmp_path: Path) -> None:
    script = f"{START}raise SystemExit(os.system('env | grep -e NOTIFY_ -e WATCHDOG_') == 0)"
    with running(script, Keepalives(tmp_path / "nobody").environment) as process:
        assert process.wait(30) == 0


@pytest.mark.slow
@pytest.mark.rotating
def test_a_process_that_hardly_gets_a_cpu_does_not_count_as_hung(tmp_path: Path) -> None:
    pinned = f"import os; os.sched_setaffinity(0, [{min(os.sched_getaffinity(0))}])\n"
    work = """
os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
os.write(2, b"working\\n")
while True: pass
"""
    keepalives = Keepalives(tmp_path / "wd", 8)
    keepalives.arrived()
    with (
        running(pinned + START + work, keepalives.environment) as starved,
        running(pinned + "while True: pass", {}),
    ):
        assert starved.stderr
        starved.stderr.readline()
        for _ in range(3):
            time.sleep(keepalives.timeout)
            assert keepalives.arrived()
