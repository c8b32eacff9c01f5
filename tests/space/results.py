"""Runs a seed and records what was found. As a program, it sums up the records in such files:

python -m tests.space.results FILE...
"""

from __future__ import annotations

import json
import os
import statistics
import sys
import time
from collections import defaultdict
from dataclasses import asdict
from pathlib import Path
from typing import Any

from calamari_demo.api_client import ApiClient
from calamari_demo.server import ADMIN
from tests.fixtures.connected import Bare, connected
from tests.fixtures.stack import Calamari

from .freeing import free_all
from .judging import Pools, by_pool, contents, judge, look, measure, mib, steady_look
from .lab import MIB, Lab
from .planting import Mix

VARIABLE = "CALAMARI_SPACE_RESULTS"
LOOKS = ("read-only key", "first look", "not measured", "measured")
ACCURACIES = ("exact", "at_most", "at_least", "estimate", "no row")
Record = dict[str, Any]


def run_seed(record: Record, lab: Lab, bare: Bare, frees: bool = True) -> None:
    """Fill in the record of a `seed`, also after an error, and append it to the results' file."""
    mix, begun = Mix(lab, record["seed"]), time.monotonic()
    record |= {"done": mix.done, "looks": {}, "freed": [], "error": None}
    looks = record["looks"]

    def look_at(when: str, calamari: Calamari) -> Pools:
        whole = steady_look(calamari, lab)
        looks[when] = asdict(judge(mix, whole, contents(calamari, lab) if frees else None))
        return by_pool(whole)

    try:
        mix.plant()
        with connected(bare, lab.ceph, "read_only") as calamari:
            look_at("read-only key", calamari)
        with connected(bare, lab.ceph, "storage") as calamari:
            calamari.admin = ApiClient(calamari.url, timeout=90)  # a change may take 70 s
            calamari.admin.login(ADMIN, calamari.server.password())
            looks["first look"] = asdict(judge(mix, look(calamari, lab)))
            look_at("not measured", calamari)
            failures = measure(calamari, lab)
            pools = look_at("measured", calamari)
            looks["measured"]["faults"] += failures
            if frees:
                record["freed"].extend(map(asdict, free_all(mix, calamari, pools)))
    except BaseException as error:  # pytest's failures are no Exception
        record["error"] = repr(error)
        raise
    finally:
        record["seconds"] = round(time.monotonic() - begun)
        if name := os.environ.get(VARIABLE):
            with Path(name).open("ab", buffering=0) as file:
                file.write(f"{json.dumps(record)}\n".encode())
        mix.clear()


def faults(record: Record) -> list[str]:
    found = [f"{when}: {it}" for when, one in record["looks"].items() for it in one["faults"]]
    found += [f"freeing: {it['fault']}" for it in record["freed"] if it["fault"]]
    return [*found, f"not finished: {record['error']}"] if record["error"] else found


def story(record: Record) -> str:
    """Return what was planted, what was said of it, and the faults."""
    lines = [f"seed {record['seed']}, {record['seconds']} s", *sorted(record["done"])]
    table = defaultdict(dict)
    for when, one in record["looks"].items():
        for row in one["rows"]:
            said = f"{row['said'] / MIB:7.2f} {row['accuracy']}"
            table[row["pool"], row["kind"], f"{row['planted'] / MIB:.2f}"][when] = said
    lines.append(_line(("MiB", "", "planted", *LOOKS), (25, 13, 8, 17, 17, 17, 17)))
    for key, said in sorted(table.items()):
        cells = (*key, *(said.get(when, "") for when in LOOKS))
        lines.append(_line(cells, (25, 13, 8, 17, 17, 17, 17)))
    for it in record["freed"]:
        amounts = f"said {mib(it['said'])}, fell by {mib(it['fell'])}"
        lines.append(f"freed {it['kind']} of {it['pool']} by {it['way']}: {amounts}")
    return "\n  ".join([*lines, *(f"FAULT {it}" for it in faults(record))])


def summary(records: list[Record]) -> str:
    """Return two tables. The shares are of the planted bytes in all pools with data."""
    widths = (14, 13, 12, 9, 9, 9, 9, 9, 0)
    heads = ("look", "seeds right", "right kind", *ACCURACIES, "error of inexact rows: p50, p90")
    lines = [_line(heads, widths)]
    for when in LOOKS:
        looks = [it["looks"][when] for it in records if when in it["looks"]]
        rows = [row for it in looks for row in it["rows"]]
        total = sum(row["planted"] for row in rows) or 1
        right = sum(min(row["said"], row["planted"]) for row in rows)
        shares = (sum(row["planted"] for row in rows if row["accuracy"] == it) for it in ACCURACIES)
        errors = [
            abs(row["said"] / row["planted"] - 1)
            for row in rows
            if row["planted"] >= MIB and row["accuracy"] not in ("exact", "no row")
        ]
        cells = (
            when,
            f"{sum(not it['faults'] for it in looks)} of {len(records)}",
            *(f"{size / total:.1%}" for size in (right, *shares)),
            _spread(errors),
        )
        lines.append(_line(cells, widths))
    lines += ["", _line(("freeing", "rows right", "not offered", "error: p50, p90"), widths)]
    by_kind = defaultdict(list)
    for freed in (it for record in records for it in record["freed"]):
        by_kind[freed["kind"]].append(freed)
    for kind, rows in by_kind.items():
        tried = [it for it in rows if it["way"]]
        errors = [abs(it["fell"] / it["said"] - 1) for it in tried if it["said"] >= MIB]
        right = f"{sum(not it['fault'] for it in tried)} of {len(tried)}"
        lines.append(_line((kind, right, len(rows) - len(tried), _spread(errors)), widths))
    clean = sum(not faults(it) for it in records)
    seconds = sum(it["seconds"] for it in records) // len(records)
    return "\n".join(
        [*lines, "", f"{clean} of {len(records)} seeds had no fault; {seconds} s a seed"]
    )


def _spread(errors: list[float]) -> str:
    if not errors:
        return "-"
    high = sorted(errors)[len(errors) * 9 // 10]
    return f"{statistics.median(errors):.0%}, {high:.0%} of {len(errors)} rows"


def _line(cells: tuple[object, ...], widths: tuple[int, ...]) -> str:
    return " ".join(f"{it!s:<{width}}" for it, width in zip(cells, widths, strict=False)).rstrip()


def main(*names: str) -> None:
    records = [json.loads(line) for name in names for line in Path(name).read_text().splitlines()]
    for record in records:
        for fault in faults(record):
            print(f"seed {record['seed']}, {fault}")
    print(summary(records))


if __name__ == "__main__":
    main(*sys.argv[1:])
