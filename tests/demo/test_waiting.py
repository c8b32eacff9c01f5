"""Waiting continues while there is progress, and then reports what has stalled."""

from __future__ import annotations

import sys

import pytest

from calamari_demo import processes
from calamari_demo.errors import CommandFailed
from calamari_demo.waiting import StallDetector, wait_while_progressing
from tests.fixtures.service.world import Clock

pytestmark = pytest.mark.thorough

LIMIT = 60.0


def test_a_new_status_is_progress_and_a_repeated_one_is_not() -> None:
    clock = Clock()
    detector = StallDetector(monotonic=clock)
    for seen in ("3 are missing", "2 are missing", "1 is missing"):
        assert not detector.stalled(LIMIT, seen)
        clock.advance(LIMIT - 1)
        assert not detector.stalled(LIMIT, seen)
    for seen in ("2 are missing", "1 is missing"):
        clock.advance(1)
        assert detector.stalled(LIMIT, seen)


def test_cpu_use_is_progress_even_on_a_busy_machine() -> None:
    clock = Clock()
    used = [0.0]
    detector = StallDetector(lambda: used[0], clock)
    for _ in range(20):
        assert not detector.stalled(LIMIT, "it starts")
        clock.advance(LIMIT)
        used[0] += 0.1 * LIMIT
    assert not detector.stalled(LIMIT, "it starts")
    clock.advance(LIMIT)
    used[0] += 0.01 * LIMIT  # only waiting costs something, too
    assert detector.stalled(LIMIT, "it starts")


def test_a_stall_returns_what_is_missing() -> None:
    answers = ["node1, node2", "node2"]
    assert wait_while_progressing(lambda: answers.pop(0) if answers else None, 5, 0) is None
    assert wait_while_progressing(lambda: "node2", 0.01, 0) == "node2"


def test_a_program_that_works_may_take_longer_than_one_that_waits() -> None:
    works = "import time\nwhile time.process_time() < 0.5: pass"
    with pytest.raises(CommandFailed, match="timed out"):
        processes.run([sys.executable, "-c", "import time; time.sleep(60)"], timeout=0.5)
    assert processes.run([sys.executable, "-c", works], timeout=0.2).returncode == 0
