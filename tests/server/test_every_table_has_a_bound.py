"""The manual's table for sizing is where the bound of each database table is declared."""

from __future__ import annotations

import re
from pathlib import Path

from django.apps import apps

MANUAL = Path(__file__).parents[2] / "docs/reference/rules/server.md"


def test_the_manual_gives_the_bound_of_each_table_and_of_no_other() -> None:
    section = MANUAL.read_text().partition("\n## Sizing\n")[2].partition("\n## ")[0]
    rows = [line.strip("|").split("|") for line in section.splitlines() if line.startswith("| ")]
    declared = {
        name
        for _, place, bound, _ in rows
        if bound.strip()
        for name in re.findall(r"`((?:cthulhu|calamari|auth|axes|django)_\w+)`", place)
    }
    assert declared == {it._meta.db_table for it in apps.get_models(include_auto_created=True)}
