"""Prints rows and objects. Whoever may create an object chooses much of this text."""

from __future__ import annotations

import json
import re
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from datetime import datetime
from typing import Any, TextIO, Union

from .. import sizes
from .arguments import SECONDS

Row = Mapping[str, Any]
Columns = Mapping[str, Union[str, Callable[[Row], object]]]
"""Each heading with its field, or a function of the row."""
DOCUMENTS = "json", "yaml"
CSV = "csv"
BYTES = re.compile("(size|bytes|bytes_used)$")
REPLICA_LIMITS = re.compile("(^|_)(min|max)_size$")
"""These fields count replicas, or the PGs that have too few."""
SMALLEST_SIZE_IN_BYTES = 512
UTC_TIME = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|\+00:?00)")


class Sparse(dict[str, Any]):
    """Columns whose empty cells get no dash, because scripts count the words of these tables."""


def printable(text: str) -> str:
    """With escapes in place of what a terminal would act on."""
    return "".join(each if each.isprintable() else ascii(each)[1:-1] for each in text)


def tell(text: str, file: TextIO | None = None) -> None:
    """Print lines of text."""
    for line in text.removesuffix("\n").split("\n") if text else ():
        print(printable(line.expandtabs()), file=file)


def table(rows: Iterable[Sequence[object]], head: Sequence[str]) -> None:
    """Columns are as wide as they need to be."""
    lines = [head, *(["" if it is None else printable(str(it)) for it in row] for row in rows)]
    widths = [max(len(line[column]) for line in lines) for column in range(len(head))]
    for line in lines:
        cells = (cell.ljust(width) for cell, width in zip(line, widths))
        print("  ".join(cells).rstrip())


def print_rows(rows: Sequence[Row], columns: Columns) -> None:
    """A field that the rows lack, as on a server of another version, gets no column."""
    shown = {k: it for k, it in columns.items() if callable(it) or not rows or it in rows[0]}
    cells = [
        [cell("", it(row)) if callable(it) else cell(it, row.get(it), row) for it in shown.values()]
        for row in rows
    ]
    blank = "-" if isinstance(columns, Sparse) else None
    table(([it if it != blank else "" for it in line] for line in cells), [*shown])


def print_value(value: Any) -> None:
    """Any reply."""
    tell(value if isinstance(value, str) else "\n".join(map(printable, _lines(value))))


def print_json(value: Any) -> None:
    print(json.dumps(value, indent=1))


def print_document(value: Any, form: str) -> None:
    """`form` is one of DOCUMENTS."""
    if form == "json":
        print_json(value)
        return
    import yaml  # it would slow every start

    # By way of JSON, so that a repeated object gets no anchor
    print(
        yaml.safe_dump(json.loads(json.dumps(value)), sort_keys=False, explicit_start=True), end=""
    )


def _lines(value: Any) -> Iterator[str]:
    if not isinstance(value, dict):
        for each in value if isinstance(value, list) else [value]:
            pairs = each.items() if isinstance(each, dict) else ()
            yield ", ".join(f"{key}: {cell(key, it, each)}" for key, it in pairs) or cell("", each)
        return
    for name, each in value.items():
        if is_verdict(each):
            yield f"{name}: {verdict_text(each)}"
        elif each and isinstance(each[0] if isinstance(each, list) else each, dict):
            yield from (f"{name}:", *(f"  {line}" for line in _lines(each)))
        else:
            yield f"{name}: {cell(name, each, value)}"


def is_verdict(value: Any) -> bool:
    return isinstance(value, dict) and value.keys() == {"state", "reason"}


def verdict_text(verdict: Row) -> str:
    """`ok`, or the state with its reason, such as `unknown: No manager answers`."""
    return ": ".join(filter(None, (verdict["state"], verdict["reason"])))


def cell(field: str, value: Any, row: Row | None = None) -> str:
    """Format a value. The name of its field, and the row that has it, tell the unit."""
    if value in (None, "", [], {}):
        return "-"
    if is_verdict(value):
        return verdict_text(value)
    if isinstance(value, bool):
        return "yes" if value else "no"
    if isinstance(value, int) and _is_in_bytes(field, value, row or {}):
        return sizes.rounded(value)
    if field == "interval" and isinstance(value, int):
        return next(f"{value // it}{unit}" for unit, it in SECONDS.items() if not value % it)
    if field and isinstance(value, str) and UTC_TIME.fullmatch(value):
        return f"{value[:19]}Z"
    if isinstance(value, list):
        return ",".join(cell("", each) for each in value)
    if isinstance(value, float):
        return f"{round(value, 4):.15g}"
    return json.dumps(value) if isinstance(value, dict) else str(value)


def _is_in_bytes(field: str, value: int, row: Row) -> bool:
    if not BYTES.search(field) or REPLICA_LIMITS.search(field):
        return False
    if "bytes" in field:
        return True
    counts_daemons = field == "size" and "running" in row
    counts_replicas = 0 < value < SMALLEST_SIZE_IN_BYTES
    return not (counts_daemons or counts_replicas)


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
    return str(row[field] or "") + (f" (for {age(since)})" if since and row[field] else "")


def fields(*names: str, **headings: str | Callable[[Row], object]) -> Columns:
    """`names` are their own headings."""
    columns = {name: name for name in names} | headings
    return {heading.upper().replace("_", " "): it for heading, it in columns.items()}


def sparse(*names: str, **headings: str | Callable[[Row], object]) -> Columns:
    return Sparse(fields(*names, **headings))
