"""Programs on a minion: started once, followed by offset, ended with all that they started."""

from __future__ import annotations

import os
import signal
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from calamari_agent import async_programs
from calamari_agent.journal import Journal
from calamari_agent.program_reports import ProgramReports
from calamari_agent.settings import Settings

pytestmark = pytest.mark.thorough

KEY = "0b8d6d1e-1111-4a4a-8888-000000000001.1"


def start(
    settings: Settings, script: str, limit: float = 60, not_after: float | None = None
) -> dict[str, Any]:
    return async_programs.start(settings, "fsid", ["sh", "-c", script], limit, KEY, not_after)


def wait_for(what: Callable[[], Any], timeout: float = 20) -> Any:
    deadline = time.monotonic() + timeout
    while not (value := what()):
        assert time.monotonic() < deadline, "not in time"
        time.sleep(0.05)
    return value


def finished(settings: Settings) -> dict[str, Any]:
    def result() -> dict[str, Any] | None:
        outcome = Journal(settings).outcome(KEY, forbid=False)
        return outcome["result"] if outcome["state"] == "finished" else None

    found: dict[str, Any] = wait_for(result)
    return found


def text(settings: Settings, offset: int = 0) -> str:
    return str(async_programs.output(settings, KEY, offset, 2**20)["text"])


def test_a_program_is_started_and_its_result_is_journalled(agent_settings: Settings) -> None:
    assert start(agent_settings, "echo one; echo two >&2; sleep 0.2")["state"] == "started"
    result = finished(agent_settings)
    assert (result["error"], result["results"]) == (
        False,
        [{"status": 0, "ended": None, "total": 8}],
    )
    assert text(agent_settings) == "one\ntwo\n"
    assert text(agent_settings, 4) == "two\n"


def test_a_program_that_fails_says_why_with_its_last_line(agent_settings: Settings) -> None:
    start(agent_settings, "echo trying; echo it is broken; exit 7")
    result = finished(agent_settings)
    assert (result["error"], result["error_status"]) == (True, "Exit status 7: it is broken")


def test_a_key_starts_a_program_once(agent_settings: Settings, tmp_path: Path) -> None:
    for _ in range(3):
        start(agent_settings, f"echo x >> {tmp_path}/count")
    finished(agent_settings)
    assert (tmp_path / "count").read_text() == "x\n"


def test_a_program_that_comes_too_late_is_never_started(
    agent_settings: Settings, tmp_path: Path
) -> None:
    outcome = start(agent_settings, f"touch {tmp_path}/ran", not_after=time.time() - 1)
    assert outcome["state"] == "forbidden"
    assert start(agent_settings, f"touch {tmp_path}/ran")["state"] == "forbidden"
    assert not (tmp_path / "ran").exists()


def test_ending_a_program_ends_what_it_started_too(
    agent_settings: Settings, tmp_path: Path
) -> None:
    start(agent_settings, f"sleep 300 & echo $! > {tmp_path}/child; wait")
    child = int(wait_for(lambda: _read(tmp_path / "child")))
    outcome = async_programs.end(agent_settings, KEY)
    assert outcome["state"] == "finished"
    assert outcome["result"]["results"][0]["ended"] == "cancelled"
    wait_for(lambda: not _alive(child))


def test_a_program_that_ignores_the_polite_signal_is_killed(
    agent_settings: Settings, monkeypatch: pytest.MonkeyPatch
) -> None:
    start(agent_settings, "trap '' TERM; echo ready; while :; do sleep 0.1; done")
    wait_for(lambda: text(agent_settings))
    outcome = async_programs.end(agent_settings, KEY)
    assert outcome["result"]["results"][0] == {"status": -9, "ended": "cancelled", "total": 6}


def test_a_program_is_ended_when_its_time_is_over(agent_settings: Settings) -> None:
    start(agent_settings, "sleep 300", limit=0.5)
    result = finished(agent_settings)
    assert result["error_status"] == "Timed out after 0.5 s"
    assert result["results"][0]["ended"] == "time limit"


def test_a_program_that_was_not_started_never_will_be_after_its_end(
    agent_settings: Settings,
) -> None:
    assert async_programs.end(agent_settings, KEY)["state"] == "forbidden"
    assert start(agent_settings, "true")["state"] == "forbidden"


def test_a_program_dies_with_its_runner_and_is_said_to_be_lost(
    agent_settings: Settings, tmp_path: Path
) -> None:
    start(agent_settings, f"echo $$ > {tmp_path}/pid; exec sleep 300")
    program = int(wait_for(lambda: _read(tmp_path / "pid")))
    keeper = Journal(agent_settings).executor(KEY)
    assert keeper is not None
    os.kill(keeper, signal.SIGKILL)
    wait_for(lambda: not _alive(program))
    assert Journal(agent_settings).outcome(KEY, forbid=False) == {
        "state": "started",
        "result": None,
        "lost": True,
    }


def test_the_last_mebibyte_is_kept_and_offsets_stay_true(agent_settings: Settings) -> None:
    start(agent_settings, "yes 0123456789abcde | head -c 4000000")
    assert finished(agent_settings)["results"][0]["total"] == 4_000_000
    told = async_programs.output(agent_settings, KEY, 0, 100)
    assert told["total"] == 4_000_000
    assert 0 < told["offset"] <= 4_000_000 - 2**20
    assert told["text"][: 16 - told["offset"] % 16] == "0123456789abcde\n"[told["offset"] % 16 :]
    last = async_programs.output(agent_settings, KEY, 3_999_984, 100)
    assert (last["offset"], last["text"], last["next"]) == (
        3_999_984,
        "0123456789abcde\n",
        4_000_000,
    )


def test_a_character_is_never_cut_in_two(agent_settings: Settings) -> None:
    start(agent_settings, r"printf 'ab\303\251c'")
    finished(agent_settings)
    told = async_programs.output(agent_settings, KEY, 0, 3)
    assert (told["text"], told["next"]) == ("ab", 2)
    assert text(agent_settings, 2) == "éc"


def test_the_output_is_reported_as_it_comes_and_the_end_last(
    agent_settings: Settings, tmp_path: Path
) -> None:
    told: list[tuple[str, dict[str, Any]]] = []
    reports = ProgramReports(agent_settings, lambda tag, payload: told.append((tag, payload)))
    start(
        agent_settings,
        f"echo first; while [ ! -e {tmp_path}/go ]; do sleep 0.05; done; echo second",
    )
    reports.start()
    try:
        wait_for(lambda: told)
        (tmp_path / "go").touch()
        wait_for(lambda: told[-1][1]["finished"])
    finally:
        reports.stop()
    assert {tag for tag, _ in told} == {f"ceph/async/{KEY.rpartition('.')[0]}"}
    assert "".join(payload["text"] for _, payload in told) == "first\nsecond\n"
    assert not list(agent_settings.state_dir.glob("programs/*/active"))


def _read(path: Path) -> str:
    return path.read_text().strip() if path.exists() else ""


def _alive(pid: int) -> bool:
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0] != "Z"
    except OSError:
        return False
