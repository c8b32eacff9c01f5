"""Reads the file that measuring.py writes."""

from __future__ import annotations

import json
from collections.abc import Collection
from dataclasses import dataclass
from pathlib import Path

import msgspec


class Times(msgspec.Struct, array_like=True):
    """In seconds. The first test that needs a shared fixture pays for it."""

    setup: float = 0
    call: float = 0
    teardown: float = 0
    cpu: float = 0

    @property
    def elapsed(self) -> float:
        return self.setup + self.call + self.teardown


@dataclass
class Outcome:
    times: Times
    shares: str | None = None
    ended: bool = False
    failure: str | None = None
    first_failure: str | None = None
    """Why pytest itself has repeated the test, as it does in `make test`."""
    skip: str | None = None

    def problem(self, allowed_skips: Collection[str]) -> str | None:
        if self.skip is not None and self.skip not in allowed_skips:
            return self.failure or f"It was skipped, and the suite does not allow that: {self.skip}"
        return self.failure


def read(report: Path) -> dict[str, Outcome]:
    """By node id, in the order of the run. A file that cannot be collected stands for its tests."""
    outcomes: dict[str, Outcome] = {}
    text = report.read_text() if report.exists() else ""
    for line in text.split("\n")[:-1]:  # a kill can leave half a line at the end
        event = json.loads(line)
        outcome = outcomes.setdefault(event["test"], Outcome(Times()))
        when = event["when"]
        if when == "selected":
            outcome.shares = event["shares"]
            continue
        if when in ("setup", "call", "teardown"):
            setattr(outcome.times, when, round(event["seconds"], 2))
            outcome.times.cpu = round(outcome.times.cpu + event["cpu"], 2)
        outcome.ended = when not in ("setup", "call")
        if event["outcome"] == "failed":
            outcome.failure = outcome.failure or event["reason"] or "It failed"
        elif event["outcome"] == "rerun":
            outcome.first_failure = event["reason"] or "It failed"
        elif event["outcome"] == "skipped":
            outcome.skip = event["reason"]
    return outcomes
