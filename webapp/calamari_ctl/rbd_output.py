"""What `calamari-ctl rbd` prints. Whoever may create an image chooses much of this text."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from .common import table
from .rbd_arguments import SECONDS, SIZE_UNITS

Row = Mapping[str, Any]
Columns = Mapping[str, str | Callable[[Row], object]]
"""Each heading with its field, or a function of the row."""


def printable(text: str) -> str:
    """With escapes in place of what a terminal would act on."""
    return "".join(each if each.isprintable() else ascii(each)[1:-1] for each in text)


def print_rows(rows: Sequence[Row], columns: Columns) -> None:
    cells = [
        [
            printable(_text(it, row[it]) if isinstance(it, str) else _text("", it(row)))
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
        yield from (f"  {key}: {_text('', each)}" for key, each in value.items())
    elif value and isinstance(value, list) and isinstance(value[0], dict):
        yield f"{name}:"
        for each in value:
            yield "  " + ", ".join(f"{key}: {_text('', it)}" for key, it in each.items())
    else:
        yield f"{name}: {_text(name, value)}"


def _text(field: str, value: Any) -> str:
    if value in (None, "", [], {}):
        return "-"
    if isinstance(value, bool):
        return "yes" if value else "no"
    if field.endswith(("size", "_bytes")):
        power = min(max(value.bit_length() - 1, 0) // 10, len(SIZE_UNITS) - 1)
        return f"{round(value / 1024**power, 1):g}{SIZE_UNITS[power]}"
    if field == "interval":
        return next(f"{value // it}{unit}" for unit, it in SECONDS.items() if not value % it)
    if field.endswith(("_at", "_run", "_opened", "start")):
        return f"{value[:19]}Z"
    return ",".join(value) if isinstance(value, list) else str(value)


def _owner(row: Row) -> str | None:
    owner = row["owner"]
    return (
        owner and f"{owner['kind']} {'/'.join(filter(None, (owner['namespace'], owner['name'])))}"
    )


def _notes(row: Row) -> str:
    mirroring, parent = row["mirroring"], row["parent"]
    notes = (
        row["error"],
        row["unfinished"] and f"unfinished {row['unfinished']}",
        row["migration"] and f"migration {row['migration']}",
        row["locked"] and "locked",
        mirroring and ("mirrored, not primary" if mirroring["primary"] is False else "mirrored"),
        parent and (f"clone of {parent['id']}@{parent['snapshot']}" if parent["id"] else "clone"),
    )
    return "; ".join(filter(None, notes))


def _problem(row: Row) -> str | None:
    problem = row["problem"]
    return problem and problem["message"] + (f" (fix: {problem['fix']})" if problem["fix"] else "")


def _covered(row: Row) -> str:
    place = {None: " (all namespaces)", "": ""}.get(row["namespace"], f"/{row['namespace']}")
    return str(row["image"] or row["pool"] + place)


def _fields(*names: str, **headings: str | Callable[[Row], object]) -> Columns:
    """`names` are their own headings."""
    columns = {name: name for name in names} | headings
    return {heading.upper().replace("_", " "): it for heading, it in columns.items()}


IMAGES = _fields(
    image="id",
    size="size",
    used="used_bytes",
    snapshots="snapshots",
    last_opened="last_opened",
    owner=_owner,
    notes=_notes,
)
TRASH = _fields(
    "id", "name", "size", "deleted_at", "expires_at", "source", "clones", used="used_bytes"
)
SNAPSHOTS = _fields("id", "size", "created_at", "kind", "protected", "clones")
NAMESPACES = _fields(
    "id", "images", "size", "used_bytes", "trash_images", "mirroring", problem=_problem
)
SCHEDULES = _fields(
    "id",
    images=_covered,
    every="interval",
    keep="keep",
    next_run=lambda row: _text("next_run", row["next_run"]) if row["enabled"] else "paused",
    last_run="last_run",
    state="state",
    problems="problem_count",
    error="error",
)
CLIENTS = _fields("address", "client", "user", "watching", "locked")
USAGE = _fields("snapshot", provisioned="provisioned_size", used="used_size")
SITES = _fields("site_name", "state", "last_update", "description")
TREE = _fields(
    image=lambda node: "  " * node["depth"] + node["id"],
    in_trash=lambda node: node["in_trash"] and f"yes, was {node['name']}",
    from_snapshot=lambda node: f"{node['snapshot'] or ''}{' (deleted)' * node['snapshot_deleted']}",
    used="used_bytes",
    owner=_owner,
)
