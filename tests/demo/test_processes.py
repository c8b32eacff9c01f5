"""Processes of the demonstration are found and ended whatever happened meanwhile."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from calamari_demo import processes, reaper
from calamari_demo.errors import CommandFailed

pytestmark = pytest.mark.thorough


@pytest.fixture
def directory(tmp_path: Path) -> Iterator[Path]:
    yield tmp_path
    processes.sweep(tmp_path)


def sleeper(directory: Path, name: str = "sleeper", code: str = "") -> subprocess.Popen[bytes]:
    program = f"import os, signal, time\n{code}\nprint('up', flush=True)\ntime.sleep(600)"
    log = directory / "log"
    process = processes.spawn(directory, name, [sys.executable, "-c", program], log=log)
    assert processes.wait_until(lambda: "up" in log.read_text(), 10)
    return process


def test_a_started_process_is_found_by_its_name(directory: Path) -> None:
    process = sleeper(directory)
    assert processes.pid_of(directory, "sleeper") == process.pid
    assert [found.name for found in processes.find(directory.parent)] == ["sleeper"]


def test_a_process_is_found_while_wrappers_start_its_program(directory: Path) -> None:
    argv = [*["env"] * 300, "sleep", "600"]
    process = processes.spawn(directory, "wrapped", argv, log=directory / "log")
    assert {processes.pid_of(directory, "wrapped") for _ in range(2000)} == {process.pid}


def test_a_zombie_counts_as_dead(directory: Path) -> None:
    process = sleeper(directory)
    os.kill(process.pid, signal.SIGKILL)
    assert processes.wait_until(lambda: processes.pid_of(directory, "sleeper") is None, 5)
    # Its memory is gone a moment before it is a zombie.
    assert processes.wait_until(lambda: not processes.is_alive(process.pid), 5)
    assert Path(f"/proc/{process.pid}").exists(), "nobody has reaped it yet"
    process.wait()


def test_a_pid_file_that_names_a_foreign_process_is_not_believed(directory: Path) -> None:
    record = processes.pid_file(directory, "sleeper")
    record.parent.mkdir()
    record.write_text(f"{os.getppid()}\n")
    assert processes.pid_of(directory, "sleeper") is None
    processes.end(directory, ["sleeper"])
    assert processes.is_alive(os.getppid())
    assert not record.exists()


def test_children_that_left_the_session_end_with_their_parent(directory: Path) -> None:
    sleeper(directory, code="if os.fork() == 0: os.setsid()")
    assert len(list(processes.find(directory))) == 2
    processes.end(directory, ["sleeper"])
    assert not list(processes.find(directory))


def test_one_that_ignores_the_signal_is_killed(directory: Path) -> None:
    process = sleeper(directory, code="signal.signal(signal.SIGTERM, signal.SIG_IGN)")
    processes.end(directory, ["sleeper"], timeout=0.3)
    assert process.wait(5) == -signal.SIGKILL


def test_only_the_named_process_is_ended(directory: Path) -> None:
    sleeper(directory, "one")
    other = sleeper(directory, "two")
    processes.end(directory, ["one"])
    assert processes.pid_of(directory, "two") == other.pid


def test_a_neighbouring_directory_is_not_swept(directory: Path) -> None:
    mine, other = directory / "a", directory / "ab"
    mine.mkdir()
    other.mkdir()
    sleeper(mine)
    neighbour = sleeper(other)
    processes.sweep(mine)
    assert not list(processes.find(mine))
    assert processes.pid_of(other, "sleeper") == neighbour.pid


def test_the_guard_ends_everything_when_its_owner_is_killed(directory: Path) -> None:
    owned = directory / "owned"
    owned.mkdir()
    sleeper(owned)
    program = (
        "import os, pathlib, sys, time\nfrom calamari_demo import reaper\n"
        "guard = reaper.guard(pathlib.Path(sys.argv[1]))\nprint('guarded', flush=True)\n"
        "time.sleep(600)"
    )
    owner = subprocess.Popen([sys.executable, "-c", program, str(owned)], stdout=subprocess.PIPE)
    assert owner.stdout
    assert owner.stdout.readline() == b"guarded\n"
    owner.kill()
    owner.wait()
    assert processes.wait_until(lambda: not owned.exists(), 10)
    assert not list(processes.find(owned))


def test_a_closed_guard_ends_everything(directory: Path) -> None:
    owned = directory / "owned"
    owned.mkdir()
    sleeper(owned)
    reaper.guard(owned).communicate(timeout=20)
    assert not owned.exists()


def test_a_failing_program_is_an_error_with_its_words(directory: Path) -> None:
    with pytest.raises(CommandFailed, match=r"failed \(3\): no luck") as failed:
        processes.run(["sh", "-c", "echo no luck >&2; exit 3"])
    assert failed.value.code == 3


def test_a_missing_program_and_one_that_hangs_are_errors(directory: Path) -> None:
    with pytest.raises(CommandFailed, match="127"):
        processes.run([str(directory / "no-such-program")])
    with pytest.raises(CommandFailed, match="timed out after"):
        processes.run(["sleep", "20"], timeout=0.2)
