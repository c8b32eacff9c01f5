"""Reads the `suite.toml` of each directory below tests/."""

from __future__ import annotations

import re
import tomllib
from dataclasses import dataclass
from pathlib import Path

import msgspec

SMOKE, BLOCKING, ROTATING = "smoke", "blocking", "rotating"
TIERS = (SMOKE, BLOCKING, ROTATING)
INSTALLED = "installed"
DEBIAN_OF_CEPH = {"ceph18": "trixie", "ceph20": "forky"}
CEPHS = (INSTALLED, *DEBIAN_OF_CEPH)
ALL = "*"
RACK_PREFIX = "test_rack_"
"""The files that use the shared rack begin with it."""
LAST_RELEASE = (Path(__file__).resolve().parents[1] / "results/last-release").read_text().strip()
"""The packages are upgraded from this commit, and each rotating test must have passed after it.
It is kept with the results, which are no input of any test."""


class SuiteError(Exception):
    """A declaration or a command is wrong. The message says how to correct it."""


@dataclass(frozen=True, order=True)
class Unit:
    """What has one result: the tests that one file has in one tier, on one Ceph. All that
    `make test` runs of a suite is also one unit, whose file is `*`."""

    suite: str
    tier: str
    ceph: str
    file: str

    @property
    def path(self) -> str:
        return f"tests/{self.suite}/{self.file}"

    @property
    def key(self) -> str:
        return f"{self.tier} {self.ceph} {self.file}"

    def contains(self, test: str) -> bool:
        return matches(self.path, test)

    def __str__(self) -> str:
        return f"{self.suite}/{self.file} ({self.tier}, {self.ceph})"


class Suite(msgspec.Struct, forbid_unknown_fields=True, frozen=True):
    """tests/README.md describes the fields."""

    name: str
    inputs: list[str] = []
    uses: list[str] = []
    smoke: list[str] = []
    blocking: dict[str, list[str]] = {}
    rotating: dict[str, list[str]] = {}
    alone: list[str] = []
    in_order: list[str] = []
    allowed_skips: list[str] = []

    def entries(self) -> list[tuple[str, str, str]]:
        """Each pattern as (tier, Ceph, pattern)."""
        found = [(SMOKE, INSTALLED, pattern) for pattern in self.smoke]
        for tier, by_ceph in ((BLOCKING, self.blocking), (ROTATING, self.rotating)):
            for ceph, patterns in by_ceph.items():
                found += [(tier, ceph, pattern) for pattern in patterns]
        return found

    def tiers_of(self, test: str, ceph: str) -> set[str]:
        """If blocking and rotating both name a test, the longer pattern decides. A smoke test also
        runs with the rest of its file, which may depend on it."""
        tiers = set()
        if any(matches(pattern, test) for pattern in self.smoke):
            tiers.add(SMOKE)
        candidates = [
            (len(pattern), tier == BLOCKING, tier)
            for tier, its_ceph, pattern in self.entries()
            if tier != SMOKE and its_ceph == ceph and matches(pattern, test)
        ]
        if candidates:
            tiers.add(max(candidates)[-1])
        return tiers

    def units(self) -> list[Unit]:
        longer = {
            Unit(self.name, tier, ceph, file_of(pattern))
            for tier, ceph, pattern in self.entries()
            if tier != SMOKE
        }
        return [Unit(self.name, SMOKE, INSTALLED, ALL), *sorted(longer)]


def file_of(test: str) -> str:
    return test.partition("::")[0]


def matches(pattern: str, test: str) -> bool:
    """A pattern is a file, a test function, or one of its cases. `*` stands for any text."""
    expression = ".*".join(re.escape(piece) for piece in pattern.split("*"))
    return re.match(expression + r"($|::|\[)", test) is not None


def load(tree: Path) -> dict[str, Suite]:
    """SuiteError if a declaration is not valid."""
    files = sorted(tree.glob("tests/*/suite.toml"))
    names = {file.parent.name for file in files}
    suites = {}
    for file in files:
        try:
            fields = tomllib.loads(file.read_text(encoding="utf-8-sig"))
            suite = msgspec.convert(fields | {"name": file.parent.name}, Suite)
            _validate(suite, tree, names)
        except (ValueError, msgspec.ValidationError) as error:
            raise SuiteError(f"{file.relative_to(tree)}: {error}") from error
        suites[suite.name] = suite
    return suites


def _validate(suite: Suite, tree: Path, names: set[str]) -> None:
    for ceph in (*suite.blocking, *suite.rotating):
        if ceph not in CEPHS:
            raise ValueError(f"{ceph} is not one of {', '.join(CEPHS)}")
    for name in suite.uses:
        if name != ALL and name not in names:
            raise ValueError(f"there is no suite {name}")
    for pattern in suite.inputs:
        if pattern.startswith("/") or not any(tree.glob(pattern)):
            raise ValueError(f"the input {pattern} does not exist in the repository")
    named = [file_of(pattern) for _, _, pattern in suite.entries()]
    for file in (*named, *suite.alone, *suite.in_order):
        if not (tree / "tests" / suite.name / file).is_file():
            raise ValueError(f"there is no file {file}")
