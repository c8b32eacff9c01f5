"""A pytest plugin that repeats a slow test that has failed, and reports its first failure."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from .skips import reason_of


def pytest_addoption(parser: pytest.Parser) -> None:
    text = "repeat a slow test that fails, and report its first failure without failing the run"
    parser.addoption("--second-try", action="store_true", help=text)


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    if config.getoption("second_try"):
        for item in items:
            if item.get_closest_marker("slow"):
                item.add_marker(pytest.mark.flaky(reruns=1))


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> Iterator[None]:
    """Print each failed first try in full, and again as one of the last lines of the run."""
    first_tries = terminalreporter.stats.get("rerun", [])
    for report in first_tries:
        terminalreporter.section(f"failed at first: {report.nodeid}")
        terminalreporter.write_line(report.longreprtext)
    yield
    for report in first_tries:
        why = reason_of(report)
        terminalreporter.write_line(f"FIRST TRY {report.nodeid} ({report.when}) - {why}")
