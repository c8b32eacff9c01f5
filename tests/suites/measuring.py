"""A pytest plugin that writes the outcome, the duration and the CPU time of each test to a file.

Each event is a line of JSON, so a run that is killed leaves what it had found.
"""

from __future__ import annotations

import json
import os
import threading
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

import psutil
import pytest

SAMPLE_SECONDS = 4
SHARED_FIXTURES = ("rack", "ceph")


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--report", type=Path, help="write the outcome and times of each test here")


def pytest_configure(config: pytest.Config) -> None:
    file = config.getoption("report")
    if file and not hasattr(config, "workerinput"):  # xdist passes the workers' reports on
        config.pluginmanager.register(Writer(file))


class CpuMeter:
    """The CPU time of this process and its ended children, and optionally of all running descendants.

    A process that ends takes its time with it unless its parent waits for it, so descendants are
    sampled, and only increases count. A daemon that has detached itself is not counted.
    """

    def __init__(self, with_descendants: bool) -> None:
        self._stopping = threading.Event()
        self._sampler = None
        if with_descendants:
            self._sampler = threading.Thread(target=self._keep_sampling, daemon=True)
        self._seconds = 0.0
        self._last = self._total()
        if self._sampler:
            self._sampler.start()

    def stop(self) -> float:
        self._stopping.set()
        if self._sampler:
            self._sampler.join()
        self._sample()
        return self._seconds

    def _keep_sampling(self) -> None:
        while not self._stopping.wait(SAMPLE_SECONDS):
            self._sample()

    def _sample(self) -> None:
        total = self._total()
        self._seconds += max(0.0, total - self._last)
        self._last = total

    def _total(self) -> float:
        total = sum(os.times()[:4])
        if self._sampler:
            for child in psutil.Process().children(recursive=True):
                with suppress(psutil.Error):
                    total += sum(child.cpu_times()[:4])
        return total


METER = pytest.StashKey[CpuMeter]()


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> Iterator[None]:
    if item.config.getoption("report"):
        item.stash[METER] = CpuMeter(with_descendants=bool(item.get_closest_marker("slow")))
    return (yield)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Iterator[None]:
    report = yield
    if report.when == "teardown" and METER in item.stash:
        report.cpu = item.stash[METER].stop()
        del item.stash[METER]
    return report


def shared_fixture(item: pytest.Item) -> str | None:
    """The costly fixture that this test can share with other files."""
    for name in SHARED_FIXTURES:
        definitions = item._fixtureinfo.name2fixturedefs.get(name)
        if definitions and definitions[-1].scope == "session":
            return name
    return None


class Writer:
    def __init__(self, file: Path) -> None:
        file.parent.mkdir(parents=True, exist_ok=True)
        self._file = file.open("w", buffering=1)

    def pytest_unconfigure(self) -> None:
        self._file.close()

    def pytest_collection_finish(self, session: pytest.Session) -> None:
        for item in session.items:
            self._write(test=item.nodeid, when="selected", shares=shared_fixture(item))

    @pytest.hookimpl(optionalhook=True)
    def pytest_xdist_node_collection_finished(self, ids: list[str]) -> None:
        for test in ids:
            self._write(test=test, when="selected", shares=None)

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        self._write(
            test=report.nodeid,
            when=report.when,
            outcome=report.outcome,
            seconds=getattr(report, "duration", 0),
            cpu=getattr(report, "cpu", 0),
            reason=reason_of(report),
        )

    def pytest_collectreport(self, report: pytest.CollectReport) -> None:
        if not report.passed:
            self.pytest_runtest_logreport(report)

    def _write(self, **fields: object) -> None:
        self._file.write(json.dumps(fields) + "\n")


def reason_of(report: pytest.TestReport) -> str:
    if report.passed:
        return ""
    if isinstance(report.longrepr, tuple):
        return report.longrepr[2].removeprefix("Skipped: ")
    raised = getattr(report.longrepr, "reprcrash", None)
    return " ".join((raised.message if raised else report.longreprtext[-200:]).split())[:200]
