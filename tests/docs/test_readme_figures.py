"""The figures of the README's section "Performance" are those of bench/results/."""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

ROOT = Path(__file__).parents[2]


def result(benchmark: str, row: str) -> Any:
    """Of the one row whose name is `row`, apart from the size of a reply."""
    rows = json.loads((ROOT / "bench" / "results" / f"{benchmark}.json").read_text())["rows"]
    (value,) = (it for name, it in rows.items() if re.sub(r", \d+ bytes$", "", name) == row)
    return value


def median(benchmark: str, row: str) -> str:
    ms = result(benchmark, row)["p50"]
    if ms < 1000:
        return f"{ms:.0f} ms"
    return f"{ms / 1000:.{1 if ms < 10_000 else 0}f} s"


def beside_dashboard(benchmark: str, row: str) -> str:
    assert result(benchmark, "peer") == "Ceph Dashboard 20.2.4"
    return median(benchmark, row)


def overview(who: str) -> str:
    return f"{result('ui_pages', f'{who}: overview, usable cold, ms') / 1000:.2g} s"


def test_each_figure_of_the_readme_is_a_recorded_result() -> None:
    section = (ROOT / "README.md").read_text().split("\n## Performance\n")[1].split("\n## ")[0]
    lines = [line for line in section.splitlines() if line.startswith("|")][2:]
    assert [[cell.strip() for cell in line.split("|")[2:-1]] for line in lines] == [
        [overview("calamari"), overview("dashboard")],
        [
            median("rbd_images", "2,000: Calamari, whole list, cold"),
            beside_dashboard("rbd_images", "2,000: Ceph Dashboard, whole list"),
        ],
        [
            median("big_lists", "Calamari osd") + " for all",
            beside_dashboard("big_lists", "Ceph Dashboard /api/osd") + " for the first page",
        ],
    ]
