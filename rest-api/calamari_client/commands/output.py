"""Prints rows and objects. Whoever may create an object chooses much of this text."""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from datetime import datetime
from typing import Any, Union

from .. import sizes
from .arguments import SECONDS

Row = Mapping[str, Any]
Columns = Mapping[str, Union[str, Callable[[Row], object]]]
"""Each heading with its field, or a function of the row."""


def printable(text: str) -> str:
    """With escapes in place of what a terminal would act on."""
    return "".join(each if each.isprintable() else ascii(each)[1:-1] for each in text)


def table(rows: Iterable[Sequence[object]], head: Sequence[str]) -> None:
    """Columns as wide as they need to be."""
    lines = [
        tuple(head),
        *(tuple("" if cell is None else str(cell) for cell in row) for row in rows),
    ]
    widths = [max(len(line[column]) for line in lines) for column in range(len(head))]
    for line in lines:
        cells = (cell.ljust(width) for cell, width in zip(line, widths))
        print("  ".join(cells).rstrip())


def print_rows(rows: Sequence[Row], columns: Columns) -> None:
    cells = [
        [
            printable(cell(it, row[it]) if isinstance(it, str) else cell("", it(row)))
            for it in columns.values()
        ]
        for row in rows
    ]
    table(cells, list(columns))


def print_object(row: Row) -> None:
    for name, value in row.items():
        for line in _lines(name, value):
            print(printable(line))


def print_json(value: Any) -> None:
    print(json.dumps(value, indent=1))


def _lines(name: str, value: Any) -> Iterator[str]:
    if value and isinstance(value, dict):
        yield f"{name}:"
        yield from (f"  {key}: {cell('', each)}" for key, each in value.items())
    elif value and isinstance(value, list) and isinstance(value[0], dict):
        yield f"{name}:"
        for each in value:
            yield "  " + ", ".join(f"{key}: {cell('', it)}" for key, it in each.items())
    else:
        yield f"{name}: {cell(name, value)}"


def cell(field: str, value: Any) -> str:
    """The end of the field's name tells sizes and times."""
    if value in (None, "", [], {}):
        return "-"
    if isinstance(value, bool):
        return "yes" if value else "no"
    if field.endswith(("size", "_bytes")) and isinstance(value, int):
        return sizes.rounded(value)
    if field == "interval" and isinstance(value, int):
        return next(f"{value // it}{unit}" for unit, it in SECONDS.items() if not value % it)
    if field.endswith(("_at", "_run", "_opened", "start")):
        return f"{value[:19]}Z"
    return ",".join(map(str, value)) if isinstance(value, list) else str(value)


def age(since: str) -> str:
    """`40 s`, `12 min`, `5 h` or `3 d` since a time of the API."""
    seconds = max(0, int(time.time() - datetime.fromisoformat(since).timestamp()))
    for unit, length in (("d", 86400), ("h", 3600), ("min", 60)):
        if seconds >= 2 * length:
            return f"{seconds // length} {unit}"
    return f"{seconds} s"


def waited(row: Row, field: str = "why") -> str:
    """The reason of a wait with its age, which an older server does not tell."""
    since = row.get("waiting_since")
    return printable(row[field]) + (f" (for {age(since)})" if since and row[field] else "")


def fields(*names: str, **headings: str | Callable[[Row], object]) -> Columns:
    """`names` are their own headings."""
    columns = {name: name for name in names} | headings
    return {heading.upper().replace("_", " "): it for heading, it in columns.items()}
