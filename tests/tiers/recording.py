"""A pytest plugin that saves the result of each file at once, so that a killed run can continue."""

from __future__ import annotations

import os
import time
from collections import defaultdict
from dataclasses import dataclass, field

import pytest

from .git import UNCOMMITTED, current_commit, last_release
from .results import FAILED, PASSED, SKIPPED, Result, Results
from .skips import reason_of
from .units import SMOKE, Unit, file_of


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--record", action="store_true", help="save the result of each file")


@pytest.hookimpl(trylast=True)  # after `--tier` has replaced the default marks
def pytest_configure(config: pytest.Config) -> None:
    if not config.getoption("record") or hasattr(config, "workerinput"):
        return
    has_test_names = any("::" in argument for argument in config.args)
    has_filters = any(config.getoption(name) for name in ("keyword", "markexpr", "deselect"))
    if has_test_names or has_filters or not config.getoption("tier"):
        raise pytest.UsageError("--record needs --tier, and whole files.")
    config.pluginmanager.register(Recorder(config))


@dataclass
class Progress:
    """What the tests of one file have reported so far."""

    waiting: set[str] = field(default_factory=set)
    seconds: float = 0
    problems: dict[str, str] = field(default_factory=dict)
    """The first problem of each of the outcomes `failed`, `skipped` and `rerun`."""


class Recorder:
    def __init__(self, config: pytest.Config) -> None:
        self._config = config
        self._results = Results(config.rootpath)
        self._commit = current_commit(config.rootpath)
        self._files: dict[str, Progress] = defaultdict(Progress)

    def pytest_collection_finish(self, session: pytest.Session) -> None:
        self._expect([item.nodeid for item in session.items])

    @pytest.hookimpl(optionalhook=True)
    def pytest_xdist_node_collection_finished(self, ids: list[str]) -> None:
        if not self._files:  # a worker that replaces a crashed one collects them all again
            self._expect(ids)

    def _expect(self, tests: list[str]) -> None:
        for test in tests:
            self._files[file_of(test)].waiting.add(test)

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        file = file_of(report.nodeid)
        progress = self._files[file]
        progress.seconds += report.duration
        is_expected_failure = report.skipped and hasattr(report, "wasxfail")
        if not report.passed and not is_expected_failure:
            name = report.nodeid.partition("::")[2]
            progress.problems.setdefault(report.outcome, f"{name}: {reason_of(report)}")
        if report.when == "teardown" and report.outcome != "rerun":
            progress.waiting.discard(report.nodeid)
        if report.failed or report.outcome == "rerun":
            self._save_output(file, report)
        # A failure is saved at once, because a kill must not leave an earlier pass in place
        if report.failed or not progress.waiting:
            self._save(file, progress)

    def _unit(self, file: str) -> Unit:
        return Unit(file, self._config.getoption("tier"), self._config.getoption("ceph"))

    def _save_output(self, file: str, report: pytest.TestReport) -> None:
        """Keep the traceback, which pytest prints only at the end of a run."""
        path = self._results.path(self._unit(file), ".log")
        path.parent.mkdir(parents=True, exist_ok=True)
        with path.open("a") as log:
            print(f"=== {report.nodeid} on {self._commit}\n{report.longreprtext}\n", file=log)

    def _save(self, file: str, progress: Progress) -> None:
        tree = self._config.rootpath
        if current_commit(tree) != self._commit:
            self._commit = self._commit.removesuffix(UNCOMMITTED) + UNCOMMITTED
        unit = self._unit(file)
        outcome = next((bad for bad in (FAILED, SKIPPED) if bad in progress.problems), PASSED)
        result = Result(
            outcome=outcome,
            commit=self._commit,
            last_release=last_release(tree),
            ended_at=time.time(),
            seconds=round(progress.seconds),
            seed=os.environ.get("CALAMARI_SEED", "0"),
            problem=progress.problems.get(outcome, ""),
            earlier_failure=progress.problems.get("rerun", ""),
        )
        self._results.write(unit, result)
        if unit.tier != SMOKE and not progress.waiting:
            terminal = self._config.pluginmanager.get_plugin("terminalreporter")
            terminal.write_line(f" {outcome} in {result.seconds} s: {file}")
