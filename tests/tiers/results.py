"""The last result of each unit, as one file in a directory that git ignores."""

from __future__ import annotations

import os
from pathlib import Path

import msgspec

from .units import Unit

PASSED = "passed"
FAILED = "failed"
SKIPPED = "skipped"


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


class Results:
    def __init__(self, tree: Path) -> None:
        self.directory = Path(os.environ.get("CALAMARI_RESULTS") or tree / "build/tests/results")

    def path(self, unit: Unit, suffix: str = ".json") -> Path:
        return self.directory / unit.tier / unit.ceph / Path(unit.file).with_suffix(suffix)

    def read(self, unit: Unit) -> Result | None:
        """Return None if the unit has no result, or none that can be read."""
        try:
            return msgspec.json.decode(self.path(unit).read_bytes(), type=Result)
        except (FileNotFoundError, msgspec.DecodeError):
            return None

    def write(self, unit: Unit, result: Result) -> None:
        path = self.path(unit)
        path.parent.mkdir(parents=True, exist_ok=True)
        new = self.path(unit, f".{os.getpid()}")
        new.write_bytes(msgspec.json.encode(result))
        new.replace(path)
