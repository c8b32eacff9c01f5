"""The last result of each unit, and the failures with their causes: tests/results/<suite>.json."""

from __future__ import annotations

import fcntl
import re
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime
from pathlib import Path
from typing import Literal

import msgspec

from .declarations import LAST_RELEASE, Suite, SuiteError, Unit
from .outcomes import Times

Cause = Literal["product", "test", "ceph", "unknown"]


class Result(msgspec.Struct, omit_defaults=True, kw_only=True):
    inputs: str
    commit: str
    """Ends with `+` if there were uncommitted changes."""
    after_release: str
    when: datetime
    seed: int
    seconds: int
    tests: int
    failing: list[str] = []
    """The tests that have failed, and have not passed when they were repeated."""
    skipped: dict[str, str] = {}
    times: dict[str, Times] = {}


class Failure(msgspec.Struct, kw_only=True):
    """It stays when the test passes later, because an intermittent failure may be a real fault."""

    test: str
    ceph: str
    commit: str
    after_release: str
    when: datetime
    seed: int
    message: str
    repeated: Literal["passed", "failed"] | None = None
    cause: Cause = "unknown"
    explanation: str = ""
    fixed_by: str | None = None

    @property
    def blocks_release(self) -> bool:
        return self.cause == "unknown" or (self.cause == "product" and not self.fixed_by)


class Record(msgspec.Struct):
    results: dict[str, Result] = {}
    failures: list[Failure] = []


class Results:
    """Several runs may write at the same time."""

    def __init__(self, tree: Path) -> None:
        self._directory = tree / "tests/results"
        self._scratch = tree / "build/tests"

    def of_suite(self, name: str) -> Record:
        file = self._directory / f"{name}.json"
        try:
            return msgspec.json.decode(file.read_bytes(), type=Record)
        except FileNotFoundError:
            return Record()
        except msgspec.DecodeError as error:
            raise SuiteError(f"tests/results/{file.name} cannot be read: {error}") from error

    def of(self, unit: Unit) -> Result | None:
        return self.of_suite(unit.suite).results.get(unit.key)

    @contextmanager
    def changing(self, suite: Suite) -> Iterator[Record]:
        """Also drops the results of removed units, and the settled failures of earlier releases."""
        self._scratch.mkdir(parents=True, exist_ok=True)
        self._directory.mkdir(exist_ok=True)
        with (self._scratch / "results.lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            record = self.of_suite(suite.name)
            yield record
            keys = [unit.key for unit in suite.units()]
            record.results = {key: record.results[key] for key in keys if key in record.results}
            record.failures = [
                failure
                for failure in record.failures
                if failure.blocks_release or failure.after_release == LAST_RELEASE
            ]
            new = self._scratch / "results.new"
            new.write_text(_as_text(record))
            new.replace(self._directory / f"{suite.name}.json")


def _as_text(record: Record) -> str:
    """With one line for the times of each test."""
    text = msgspec.json.format(msgspec.json.encode(record), indent=1).decode()
    return (
        re.sub(r"\[\n([\d\s.,]+)\]", lambda found: f"[{' '.join(found[1].split())}]", text) + "\n"
    )
