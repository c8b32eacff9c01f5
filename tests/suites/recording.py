"""Turns what a pytest process reports into results and failures."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import UTC, datetime
from pathlib import Path

from . import declarations
from .declarations import LAST_RELEASE, SMOKE, Unit
from .inputs import Inputs, changed_since, git
from .outcomes import Outcome, Times
from .process import Process
from .results import Failure, Result, Results

SHORTEST_KEPT = 1.0
"""Seconds. The times of the thousands of quicker tests are only in the run's report."""


class Recording:
    """Create it before the process starts: a result is that of the inputs at that time."""

    def __init__(self, tree: Path, units: Sequence[Unit]) -> None:
        self._tree = tree
        self._results = Results(tree)
        self._suites = declarations.load(tree)
        inputs = Inputs(tree, self._suites)
        self._pending = {unit: inputs.hash_of(unit) for unit in units}
        self._commit = git(tree, "rev-parse", "--short=8", "HEAD")
        if changed_since(tree, "HEAD"):
            self._commit += "+"

    def is_pending(self, unit: Unit) -> bool:
        return unit in self._pending

    def save_ended(self, process: Process) -> None:
        """Saves each unit whose tests have all ended, so that an interruption does not lose it."""
        outcomes = process.outcomes()
        for unit in list(self._pending):
            own = _of_unit(unit, outcomes)
            if own and all(outcome.ended for outcome in own.values()):
                self._save(unit, own, process)

    def finish(self, process: Process) -> None:
        """A unit that was cut short has failed, unless the runner did that before any failure."""
        self.save_ended(process)
        outcomes = process.outcomes()
        for unit in list(self._pending):
            own = _of_unit(unit, outcomes)
            if not process.was_interrupted:
                how = "hung" if process.hung else f"exited with the status {process.poll()}"
                own[unit.file] = Outcome(Times(), failure=f"pytest {how} before its tests had run")
            if any(outcome.failure or outcome.first_failure for outcome in own.values()):
                self._save(unit, own, process)

    def save_repetition(self, process: Process) -> None:
        """Of the failing tests of its one unit."""
        ((unit, inputs),) = self._pending.items()
        suite = self._suites[unit.suite]
        with self._results.changing(suite) as record:
            result = record.results[unit.key]
            for test, outcome in _of_unit(unit, process.outcomes()).items():
                if not outcome.ended or test not in result.failing or result.inputs != inputs:
                    continue
                verdict = "failed" if outcome.problem(suite.allowed_skips) else "passed"
                if verdict == "passed":
                    result.failing.remove(test)
                for failure in record.failures:
                    if (failure.test, failure.ceph, failure.when) == (test, unit.ceph, result.when):
                        failure.repeated = verdict
                print(f"{verdict} alone: {unit.suite}/{test}", flush=True)

    def _save(self, unit: Unit, outcomes: dict[str, Outcome], process: Process) -> None:
        suite = self._suites[unit.suite]
        run = {
            "commit": self._commit,
            "after_release": LAST_RELEASE,
            "when": datetime.now(UTC).replace(microsecond=0),
            "seed": process.seed,
        }
        seconds = round(sum(outcome.times.elapsed for outcome in outcomes.values()))
        result = Result(inputs=self._pending.pop(unit), seconds=seconds, tests=len(outcomes), **run)
        failures = []
        for test, outcome in outcomes.items():
            problem = outcome.problem(suite.allowed_skips)
            if problem or not outcome.ended:
                result.failing.append(test)
            elif outcome.skip is not None:
                result.skipped[test] = outcome.skip
            if message := problem or outcome.first_failure:
                message = message.replace(f"{self._tree}/", "")
                failure = Failure(test=test, ceph=unit.ceph, message=message, **run)
                if outcome.first_failure and outcome.ended:
                    failure.repeated = "failed" if problem else "passed"
                failures.append(failure)
            if outcome.times.elapsed >= SHORTEST_KEPT:
                result.times[test] = outcome.times
        with self._results.changing(suite) as record:
            record.results[unit.key] = result
            record.failures += failures
        if failures:
            print(f"FAILED after {seconds} s: {unit}, see {process.log.relative_to(self._tree)}")
            for failure in failures:
                print(f"  {failure.test}: {failure.message}", flush=True)
        elif unit.tier != SMOKE:
            print(f"passed after {seconds} s: {unit}", flush=True)


def _of_unit(unit: Unit, outcomes: dict[str, Outcome]) -> dict[str, Outcome]:
    """By their names within the suite."""
    directory = f"tests/{unit.suite}/"
    return {
        test.removeprefix(directory): outcome
        for test, outcome in outcomes.items()
        if test.startswith(directory) and unit.contains(test)
    }
