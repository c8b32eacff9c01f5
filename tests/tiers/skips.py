"""A pytest plugin that ends a run with the list of what could not run, grouped by the reason."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator

import pytest

from .units import file_of


def reason_of(report: pytest.TestReport) -> str:
    """Return in one line why a test has failed or was skipped."""
    if isinstance(report.longrepr, tuple):
        return report.longrepr[2].removeprefix("Skipped: ")
    raised = getattr(report.longrepr, "reprcrash", None)
    return " ".join((raised.message if raised else report.longreprtext[-300:]).split())[:300]


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> Iterator[None]:
    """List the skipped files. pytest's own summary names only the line that called `skip`."""
    yield
    files_by_reason: dict[str, Counter[str]] = defaultdict(Counter)
    for report in terminalreporter.stats.get("skipped", []):
        files = files_by_reason[reason_of(report)]
        files[file_of(report.nodeid)] += 0 if report.when == "collect" else 1
    if files_by_reason:
        terminalreporter.section("not run on this machine", yellow=True)
    for reason, files in sorted(files_by_reason.items()):
        terminalreporter.write_line(reason)
        for file, count in sorted(files.items()):
            terminalreporter.write_line(f"  {file}: {count or 'all'} of its tests")
