"""Plugins: found by their files, run on each host, and never able to stop anything else."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import gevent
import pytest

from cthulhu.monitoring.plugins.discovery import find, function_of
from cthulhu.monitoring.plugins.monitor import PluginMonitor
from cthulhu.remote.jobs import NoAnswer

GOOD = """
class StatusProcessor:
    period = 5
    def run(self, check_data):
        return {fqdn: {"double": 2 * value} for fqdn, value in check_data.items()}
"""


class ScriptedJobs:
    """Stands for Jobs: minion id to what it returns, or the exception that it raises."""

    def __init__(self, answers: dict[str, Any]) -> None:
        self.answers = answers
        self.asked: list[tuple[str, str, float]] = []

    def run(
        self, minion_id: str, function: str, _: list[Any], __: Any, timeout: float, **___: Any
    ) -> Any:
        self.asked.append((minion_id, function, timeout))
        answer = self.answers[minion_id]
        if isinstance(answer, Exception):
            raise answer
        return answer


def plugin(directory: Path, name: str, text: str) -> None:
    (directory / name).mkdir(parents=True)
    (directory / name / "status_processor.py").write_text(text)


def monitor(path: Path, answers: dict[str, Any]) -> tuple[PluginMonitor, ScriptedJobs]:
    jobs = ScriptedJobs(answers)
    hosts = {f"{minion}.example.com": minion for minion in answers}
    made = PluginMonitor((path,), jobs, lambda: hosts)  # type: ignore[arg-type]
    made.start()
    with gevent.Timeout(10):
        while not any(each.last_run or each.error for each in made.plugins):
            gevent.sleep(0.01)
    return made, jobs


def test_a_plugin_is_a_directory_with_a_processor(tmp_path: Path) -> None:
    plugin(tmp_path, "good", GOOD)
    plugin(tmp_path, "Bad-Name", GOOD)
    (tmp_path / "empty").mkdir()
    assert list(find([tmp_path, tmp_path / "nothing"])) == ["good"]
    assert function_of("good") == "good.status_check"


def test_each_host_is_asked_and_what_is_made_of_it_is_kept(tmp_path: Path) -> None:
    plugin(tmp_path, "good", GOOD)
    made, jobs = monitor(tmp_path, {"a": 1, "b": 2})
    (row,) = made.of_host("b.example.com")
    assert (row.id, row.value, row.result, row.error) == ("good", 2, {"double": 4}, None)
    assert row.when is not None
    assert sorted(jobs.asked) == [
        ("a", "good.status_check", 3.75),
        ("b", "good.status_check", 3.75),
    ]
    assert made.of_host("nobody.example.com") == []


def test_a_host_that_does_not_answer_has_an_error_and_the_others_do_not(tmp_path: Path) -> None:
    plugin(tmp_path, "good", GOOD)
    made, _ = monitor(tmp_path, {"a": NoAnswer("silent"), "b": 2})
    (silent,), (well,) = made.of_host("a.example.com"), made.of_host("b.example.com")
    assert (silent.value, silent.when) == (None, None)
    assert "did not respond" in (silent.error or "")
    assert well.error is None


@pytest.mark.parametrize(
    "text",
    [
        "raise OSError('cannot')",
        "x = 1",
        "class StatusProcessor:\n    period = 'often'",
        "class StatusProcessor:\n    period = 5\n    def run(self, data): raise KeyError('no')",
        "class StatusProcessor:\n    period = 5\n    def run(self, data): return 7",
    ],
)
def test_a_plugin_that_is_broken_says_why(tmp_path: Path, text: str) -> None:
    plugin(tmp_path, "broken", text)
    made, _ = monitor(tmp_path, {"a": 1})
    assert made.plugins[0].error
