"""What the recorded results say about the code as it is now."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from datetime import UTC, datetime
from enum import StrEnum
from itertools import groupby
from pathlib import Path

from . import declarations
from .declarations import LAST_RELEASE, ROTATING, SMOKE, TIERS, Unit
from .inputs import Inputs
from .results import Failure, Results


class State(StrEnum):
    """The most urgent comes first."""

    FAILED = "failed"
    NEVER_RUN = "never run"
    BEFORE_RELEASE = "passed before the last release"
    CHANGED = "passed on other inputs"
    PASSED = "passed"


class Status:
    def __init__(self, tree: Path) -> None:
        self.suites = declarations.load(tree)
        self.results = Results(tree)
        self._inputs = Inputs(tree, self.suites)

    def units(self, tiers: Sequence[str] = TIERS) -> list[Unit]:
        every = [unit for suite in self.suites.values() for unit in suite.units()]
        return [unit for unit in every if unit.tier in tiers]

    def state(self, unit: Unit) -> State:
        result = self.results.of(unit)
        if result is None:
            return State.NEVER_RUN
        if result.failing:
            return State.FAILED
        if result.inputs == self._inputs.hash_of(unit):
            return State.PASSED
        if unit.tier == ROTATING and result.after_release != LAST_RELEASE:
            return State.BEFORE_RELEASE
        return State.CHANGED

    def due(self, units: Sequence[Unit]) -> list[Unit]:
        """Those that have failed or never run, and then those with the oldest result."""

        def urgency(unit: Unit) -> tuple[int, float]:
            result = self.results.of(unit)
            return list(State).index(self.state(unit)), result.when.timestamp() if result else 0

        return sorted((unit for unit in units if self.state(unit) != State.PASSED), key=urgency)

    def tests_to_repeat(self, unit: Unit) -> list[str]:
        """Its failing tests, if the results of its other tests still hold."""
        result = self.results.of(unit)
        if result is None or not result.failing or result.inputs != self._inputs.hash_of(unit):
            return []
        return result.failing if all("::" in test for test in result.failing) else []

    def to_run_in_full(self, units: Sequence[Unit]) -> list[Unit]:
        """Of the others, only the failing tests need to be repeated."""
        return [unit for unit in units if not self.tests_to_repeat(unit)]

    def open_failures(self, units: Sequence[Unit]) -> list[tuple[str, Failure]]:
        """Those that block a release, with their node ids."""
        found = []
        for suite in dict.fromkeys(unit.suite for unit in units):
            for failure in self.results.of_suite(suite).failures:
                test = f"tests/{suite}/{failure.test}"
                if failure.blocks_release and any(unit.contains(test) for unit in units):
                    found.append((test, failure))
        return found

    def obstacles_to_release(self) -> list[str]:
        counts: Counter[tuple[str, State]] = Counter()
        for unit in self.units():
            state = self.state(unit)
            if state != State.PASSED and (unit.tier, state) != (ROTATING, State.CHANGED):
                counts[unit.tier, state] += 1
        obstacles = [f"{tier}: {count} {state}" for (tier, state), count in counts.items()]
        return obstacles + self.failure_lines(self.units())

    def failure_lines(self, units: Sequence[Unit]) -> list[str]:
        return [
            f"cause {failure.cause}: {test} on {failure.commit}: "
            f"{failure.explanation or failure.message}"
            for test, failure in self.open_failures(units)
        ]

    def table(self, units: Sequence[Unit], by_file: bool) -> str:
        """A row has the commit and the age of its oldest result."""

        def label(unit: Unit) -> tuple[str, str]:
            if by_file and unit.tier != SMOKE:
                return f"{unit.suite}/{unit.file}", f"{unit.tier}, {unit.ceph}"
            return unit.suite, unit.tier

        rows = [("suite", "tier", "commit", "age", "result")]
        for (name, tier), group in groupby(units, label):
            members = list(group)
            counts = Counter(self.state(unit) for unit in members)
            if len(counts) == 1:
                summary = str(*counts)
            else:
                summary = ", ".join(f"{counts[state]} {state}" for state in State if counts[state])
            known = [result for unit in members if (result := self.results.of(unit))]
            if known:
                oldest = min(known, key=lambda result: result.when)
                rows.append((name, tier, oldest.commit, _age(oldest.when), summary))
            else:
                rows.append((name, tier, "-", "-", summary))
        widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
        return "\n".join("  ".join(map(str.ljust, row, widths)).rstrip() for row in rows)


def _age(when: datetime) -> str:
    minutes = (datetime.now(UTC) - when).total_seconds() / 60
    if minutes < 120:
        return f"{minutes:.0f} min"
    if minutes < 48 * 60:
        return f"{minutes / 60:.0f} h"
    return f"{minutes / (24 * 60):.0f} d"
