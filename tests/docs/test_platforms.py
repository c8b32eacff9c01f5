"""The manual calls a platform tested only if its tests passed in the last release's summary."""

from __future__ import annotations

import re

from tests.tiers import summary
from tests.tiers.git import SUMMARY, TREE
from tests.tiers.results import PASSED
from tests.tiers.units import INSTALLED, SMOKE

CITED = re.compile(r"`(\w+/test_\w+\.py)`(?: \((ceph\d+)\))?")


def test_each_tested_platform_names_tests_that_have_passed() -> None:
    passed = {
        (row.file, row.ceph)
        for row in summary.read(TREE / SUMMARY)
        if row.tier != SMOKE and row.result.startswith(PASSED)
    }
    lines = (TREE / "docs/reference/rules/platforms.md").read_text().splitlines()
    tested = [line for line in lines if "| tested" in line]
    assert tested
    for line in tested:
        cited = {(f"tests/{file}", ceph or INSTALLED) for file, ceph in CITED.findall(line)}
        assert cited, f"Name its tests: {line}"
        assert cited <= passed, f"Call it unconfirmed until a release has run its tests: {line}"
