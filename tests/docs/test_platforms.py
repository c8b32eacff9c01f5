"""docs/platforms.md calls only that tested which `make test-status` shows as passed."""

from __future__ import annotations

import re
from pathlib import Path

from tests.suites import declarations
from tests.suites.results import Results

ROOT = Path(__file__).resolve().parents[2]
CITED = re.compile(r"`(\w+)/(test_\w+\.py)`(?: \((ceph\d+)\))?")


def has_passed(suite: declarations.Suite, file: str, ceph: str) -> bool:
    units = [unit for unit in suite.units() if (unit.file, unit.ceph) == (file, ceph)]
    assert units, f"{suite.name} does not run {file} on {ceph}"
    results = [Results(ROOT).of(unit) for unit in units]
    return all(result and not result.failing for result in results)


def test_each_tested_platform_names_tests_that_have_passed() -> None:
    suites = declarations.load(ROOT)
    rows = (ROOT / "docs/platforms.md").read_text().splitlines()
    assert any("| tested" in row for row in rows)
    for row in rows:
        verdicts = [
            has_passed(suites[name], file, ceph or declarations.INSTALLED)
            for name, file, ceph in CITED.findall(row)
        ]
        if "| tested" in row:
            assert set(verdicts) == {True}, f"Call it unconfirmed until its tests pass: {row}"
