from __future__ import annotations

import errno
import json
import multiprocessing
import os
import time
from pathlib import Path
from typing import Any

import pytest

from calamari_agent import journal
from calamari_agent.journal import Journal
from calamari_agent.settings import Settings


def refused(code: int, words: str) -> dict[str, Any]:
    return {"error": True, "error_code": code, "error_status": words}


def forever() -> dict[str, Any]:
    raise AssertionError("it must not be executed")


def test_the_second_call_gets_the_result_of_the_first(agent_settings: Settings) -> None:
    first = Journal(agent_settings).execute("k", lambda: {"done": 1}, refused)
    assert Journal(agent_settings).execute("k", forever, refused) == first == {"done": 1}
    assert Journal(agent_settings).outcome("k", forbid=False) == {
        "state": "finished",
        "result": {"done": 1},
    }


def test_a_forbidden_request_is_refused_for_ever(agent_settings: Settings) -> None:
    assert Journal(agent_settings).outcome("k", forbid=False)["state"] == "absent"
    assert Journal(agent_settings).outcome("k", forbid=True)["state"] == "forbidden"
    answer = Journal(agent_settings).execute("k", forever, refused)
    assert answer["error_code"] == errno.ECANCELED == 125


def test_a_finished_request_cannot_be_forbidden_any_more(agent_settings: Settings) -> None:
    Journal(agent_settings).execute("k", lambda: {"done": 1}, refused)
    assert Journal(agent_settings).outcome("k", forbid=True)["state"] == "finished"


def _one_of_many(settings: Settings, gate: Any, role: str, ran: Path, answers: Any) -> None:
    def action() -> dict[str, Any]:
        with ran.open("a") as target:
            target.write("x")
        time.sleep(0.05)
        return {"by": os.getpid()}

    gate.wait()
    if role == "forbid":
        answers.put((role, Journal(settings).outcome("race", forbid=True)["state"]))
    else:
        answers.put((role, Journal(settings).execute("race", action, refused)))


@pytest.mark.parametrize("forbidders", [0, 3])
@pytest.mark.thorough
def test_racing_processes_execute_at_most_once_and_agree(
    agent_settings: Settings, tmp_path: Path, forbidders: int
) -> None:
    context = multiprocessing.get_context("fork")
    gate, answers, ran = context.Barrier(6 + forbidders), context.Queue(), tmp_path / "ran"
    ran.touch()
    roles = ["run"] * 6 + ["forbid"] * forbidders
    racers = [
        context.Process(target=_one_of_many, args=(agent_settings, gate, role, ran, answers))
        for role in roles
    ]
    for racer in racers:
        racer.start()
    told = [answers.get(timeout=30) for _ in racers]
    for racer in racers:
        racer.join()
    results = [answer for role, answer in told if role == "run"]
    times = len(ran.read_text())
    assert times <= 1
    assert all(result == results[0] for result in results)
    if times == 0:
        assert results[0]["error_code"] == errno.ECANCELED
    for role, answer in told:
        if role == "forbid":
            assert (answer == "forbidden") == (times == 0)


def test_a_request_whose_executor_died_is_not_executed_again(agent_settings: Settings) -> None:
    started = os.fork()
    if not started:
        Journal(agent_settings).execute("k", lambda: os._exit(0), refused)
    os.waitpid(started, 0)
    assert Journal(agent_settings).execute("k", forever, refused)["error_code"] == errno.EOWNERDEAD
    assert Journal(agent_settings).outcome("k", forbid=True) == {
        "state": "started",
        "result": None,
        "lost": True,
    }


def test_one_that_raised_is_lost_although_its_process_lives(agent_settings: Settings) -> None:
    with pytest.raises(ZeroDivisionError):
        Journal(agent_settings).execute("k", lambda: {"share": 1 / 0}, refused)
    assert Journal(agent_settings).outcome("k", forbid=False)["lost"]


def test_entries_are_forgotten_after_seven_days(agent_settings: Settings) -> None:
    Journal(agent_settings).execute("old", lambda: {}, refused)
    path = agent_settings.state_dir / "requests" / "old.json"
    long_ago = time.time() - journal.KEEP - 60
    os.utime(path, (long_ago, long_ago))
    Journal(agent_settings).execute("new", lambda: {}, refused)
    assert sorted(item.name for item in path.parent.iterdir()) == ["new.json"]


@pytest.mark.parametrize("key", ["../x", "", "a/b", ".hidden", "x" * 129])
def test_a_key_that_is_no_plain_name_is_refused(agent_settings: Settings, key: str) -> None:
    with pytest.raises(ValueError, match="not a request key"):
        Journal(agent_settings).outcome(key, forbid=True)


def test_the_journal_is_private(agent_settings: Settings) -> None:
    Journal(agent_settings).execute("k", lambda: {}, refused)
    path = agent_settings.state_dir / "requests" / "k.json"
    assert path.stat().st_mode & 0o077 == 0
    assert path.parent.stat().st_mode & 0o077 == 0
    assert json.loads(path.read_text())["state"] == "finished"


def test_a_call_that_comes_too_late_is_forbidden_for_ever(agent_settings: Settings) -> None:
    entries = Journal(agent_settings)
    late = entries.execute("k", forever, refused, time.time() - 1)
    again = entries.execute("k", forever, refused, time.time() + 60)
    assert late["error_code"] == again["error_code"] == errno.ECANCELED
    assert entries.outcome("k", forbid=False)["state"] == "forbidden"


def test_a_late_call_of_a_key_that_was_used_in_time_gets_the_first_result(
    agent_settings: Settings,
) -> None:
    entries = Journal(agent_settings)
    first = entries.execute("k", lambda: {"n": 1}, refused, time.time() + 60)
    assert entries.execute("k", forever, refused, time.time() - 60) == first == {"n": 1}
