"""The last result of each unit, as one file in a directory that git ignores."""

from __future__ import annotations

import os
from collections.abc import Collection
from pathlib import Path

import msgspec

from .git import UNCOMMITTED, last_release
from .summary import Row
from .units import Unit

PASSED = "passed"
FAILED = "failed"
SKIPPED = "skipped"
MISSING = "missing"


class Result(msgspec.Struct, kw_only=True):
    outcome: str
    commit: str
    last_release: str
    ended_at: float
    seconds: int
    seed: str
    problem: str = ""
    """The first test that has failed or was skipped, and why."""
    earlier_failure: str = ""
    """The same of an earlier try on this commit."""

    @property
    def text(self) -> str:
        if self.outcome == PASSED and self.earlier_failure:
            return f"{PASSED} after a failure"
        return self.outcome


class Results:
    """A result counts if it is of one of the given `commits`, or else since the last release.

    One with uncommitted changes never counts, because nobody can tell which code it is of.
    """

    def __init__(self, tree: Path) -> None:
        self.directory = tree / (os.environ.get("CALAMARI_RESULTS") or "build/tests/results")
        self._last_release = last_release(tree)

    def path(self, unit: Unit, suffix: str = ".json") -> Path:
        return self.directory / unit.tier / unit.ceph / Path(unit.file).with_suffix(suffix)

    def read(self, unit: Unit) -> Result | None:
        """Return None if the unit has no result, or none that can be read."""
        try:
            return msgspec.json.decode(self.path(unit).read_bytes(), type=Result)
        except (FileNotFoundError, msgspec.DecodeError):
            return None

    def write(self, unit: Unit, result: Result) -> None:
        """Replace the unit's result, but keep a failure of the same commit as an earlier one."""
        earlier = self.read(unit)
        if earlier and earlier.commit == result.commit and not result.earlier_failure:
            has_failed = earlier.outcome == FAILED
            result.earlier_failure = earlier.problem if has_failed else earlier.earlier_failure
        path = self.path(unit)
        path.parent.mkdir(parents=True, exist_ok=True)
        new = self.path(unit, f".{os.getpid()}")
        new.write_bytes(msgspec.json.encode(result))
        new.replace(path)

    def has_passed(self, unit: Unit, commits: Collection[str] | None = None) -> bool:
        result = self._counting(unit, commits)
        return result is not None and result.outcome == PASSED

    def row(self, unit: Unit, commits: Collection[str] | None = None) -> Row:
        result = self._counting(unit, commits)
        if result is None:
            return Row(unit.file, unit.tier, unit.ceph, MISSING)
        return Row(unit.file, unit.tier, unit.ceph, result.text, result.commit, str(result.seconds))

    def print_problem(self, unit: Unit) -> None:
        """Print why the unit's last result is no pass at the first try, if that is so."""
        result = self.read(unit)
        if result is None or result.text == PASSED:
            return
        print(f"{result.text}: {unit} on {result.commit}")
        print(f"    {result.problem or result.earlier_failure}")
        if result.outcome != SKIPPED:
            pytest = f".venv/bin/python -m pytest --tier={unit.tier} --ceph={unit.ceph}"
            print(f"    Repeat it: CALAMARI_SEED={result.seed} {pytest} {unit.file}")
            if self.path(unit, ".log").exists():
                print(f"    Traceback: {self.path(unit, '.log')}")

    def _counting(self, unit: Unit, commits: Collection[str] | None) -> Result | None:
        result = self.read(unit)
        if result is None or result.commit.endswith(UNCOMMITTED):
            return None
        if commits is None:
            return result if result.last_release == self._last_release else None
        return result if result.commit in commits else None
