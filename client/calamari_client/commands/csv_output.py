"""`-o csv`: the rows of a command's JSON document, for a spreadsheet."""

from __future__ import annotations

import csv
import io
import json
import re
import sys
from collections.abc import Iterator, Sequence
from typing import Any

from .output import Row, printable

LISTS_IN_DOCUMENTS = {
    "api": ("results",),
    "cephx sessions": ("sessions",),
    "checkup": ("findings",),
    "cluster waits": ("waiting", "working"),
    "df": ("pools",),
    "fleet": ("clusters",),
    "health": ("checks",),
    "orphans": ("candidates", "missing"),
    "osd tree": ("nodes", "osds"),
    "pg damaged-objects": ("objects",),
    "rbd top": ("images",),
    "reboot show": ("hosts",),
    "search": ("hits",),
    "upgrade ls": ("versions",),
    "usage": ("breakdown",),
    "usage load": ("consumers",),
    "usage pool": ("parts",),
    "used-by": ("dependents",),
}
"""The members that have the rows, by the first words of commands whose document is an object."""
FORMULA_START = re.compile(r"""(^|[;\n])(?=[ "]*[-=+@\uff0d\uff1d\uff0b\uff20])""")
"""A spreadsheet that splits at semicolons ignores our quotes, and begins cells within a text."""
ALTERED_NUMBER = re.compile(r"0\d+|\d+\.\d*0|\d+(\.\d*)?[eE][-+]?\d+|\d{16,}")
"""Texts that would lose digits as numbers, such as the PG 1.10."""


def rows_of(document: Any, command: str) -> list[Row]:
    """Return the rows of a command's document. A single object is one row."""
    if not isinstance(document, dict):
        items = document if isinstance(document, list) else [document]
        return [item if isinstance(item, dict) else {"value": item} for item in items]
    names = LISTS_IN_DOCUMENTS.get(command) or LISTS_IN_DOCUMENTS.get(command.split()[0], ())
    if not any(name in document for name in names):
        return [document]
    return [
        {"list": name, **row} if len(names) > 1 else row
        for name in names
        for row in rows_of(document.get(name) or [], command)
    ]


def print_csv(rows: Sequence[Row], chosen: Sequence[str] = ()) -> None:
    """Print a header and the rows, with the `chosen` fields or else with all."""
    flat = [dict(_flattened(row)) for row in rows]
    head = _head(flat, chosen)
    if not head:
        return
    output = io.StringIO()
    writer = csv.writer(output, quoting=csv.QUOTE_NONNUMERIC)
    writer.writerow(map(_text, head))
    writer.writerows([_cell(row.get(name)) for name in head] for row in flat)
    text = output.getvalue()
    if isinstance(sys.stdout, io.TextIOWrapper):
        sys.stdout.reconfigure(encoding="utf-8", newline="")
    # Without a byte order mark, Excel reads a file in the system's code page
    print(text if text.isascii() else f"\ufeff{text}", end="")


def _flattened(row: Row, prefix: str = "") -> Iterator[tuple[str, Any]]:
    for name, value in row.items():
        if isinstance(value, dict) and value:
            yield from _flattened(value, f"{prefix}{name}.")
        else:
            yield f"{prefix}{name}", None if value == {} else value


def _head(rows: Sequence[Row], chosen: Sequence[str]) -> list[str]:
    """Return the columns. An object has one for each member that any row has."""
    names = dict.fromkeys(name for row in rows for name in row)
    filled = {name for row in rows for name, value in row.items() if value is not None}
    head = []
    for field in chosen or names:
        members = [name for name in names if name.startswith(f"{field}.")]
        head += [field, *members] if field in filled or not members else members
    return [*dict.fromkeys(head)]


def _cell(value: Any) -> object:
    if isinstance(value, bool):
        return json.dumps(value)
    if isinstance(value, (list, tuple)):
        return _text(json.dumps(value, ensure_ascii=False))
    return _text(value) if isinstance(value, str) else value


def _text(text: str) -> str:
    """Return the text with an apostrophe wherever a spreadsheet would begin to calculate."""
    text = "\n".join(map(printable, re.split(r"\r?\n", text)))
    return f"'{text}" if ALTERED_NUMBER.fullmatch(text) else FORMULA_START.sub(r"\1'", text)
