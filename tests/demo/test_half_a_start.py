"""A part of the tests' stack that does not start costs those who need it, and nobody else."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from calamari_demo import processes
from tests.fixtures.sandbox import CannotStart, Sandbox

SLEEPER = [sys.executable, "-I", "-S", "-c", "import time; time.sleep(600)"]


@pytest.fixture
def sandbox(tmp_path: Path) -> Iterator[Sandbox]:
    yield Sandbox(tmp_path, base_port=0)
    processes.sweep(tmp_path)


def daemon(home: Path) -> int:
    pid = processes.spawn(home, "master", SLEEPER, log=home / "master.log").pid
    assert processes.wait_until(lambda: processes.mark_of(pid), 60)
    return pid


def never_answers(home: Path) -> None:
    daemon(home)
    # What a time limit raises, too: it is no Exception
    pytest.fail("no answer")


def test_it_leaves_nothing_in_the_way_of_the_next_try(sandbox: Sandbox) -> None:
    other = sandbox.start("ceph", daemon)
    with pytest.raises(pytest.fail.Exception):
        sandbox.start("salt", never_answers)
    assert [process.pid for process in processes.find(sandbox.directory)] == [other]
    assert not (sandbox.directory / "salt").exists()
    assert processes.is_alive(sandbox.start("salt", daemon))


def test_after_two_nobody_waits_for_a_third(sandbox: Sandbox) -> None:
    for _ in range(2):
        with pytest.raises(pytest.fail.Exception):
            sandbox.start("salt", never_answers)
    with pytest.raises(CannotStart, match="salt did not start: no answer; then: no answer"):
        sandbox.start("salt", daemon)
    assert processes.is_alive(sandbox.start("ceph", daemon))
