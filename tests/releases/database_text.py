"""A Calamari database as text that both SQLite and PostgreSQL load.

`tables.sqlite.sql` and `tables.postgresql.sql` are the tables as the release made them, `rows.jsonl`
what is in them: a line names a table and its columns, the lines below are its rows. Maps, which are
kept compressed, stand there as the JSON that they are, and other binary values as hexadecimal digits.
"""

from __future__ import annotations

import json
import re
import sqlite3
import zlib
from collections.abc import Iterable, Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

MOST_MEMBERS = 100
"""Of the map of Ceph's 1,800 options the first tell as much as all."""
_WAITS = re.compile(r'waits\\": \\"\{[^}]*\}')
"""The orchestrator's clocks are stored as epoch seconds, and shown as times."""
_TIME = re.compile(r'(?<!nonce\\": \\")20\d\d-\d\d-\d\d([T ])\d\d:\d\d:\d\d')
"""Not the time that serves as the nonce of the managers' token."""
_WITH_EPOCH_SECONDS = (
    *("cthulhu_maintenance", "cthulhu_movement"),
    *("cthulhu_mirror_copies", "cthulhu_notification_target"),
)
"""Tables whose JSON has epoch seconds, which the API shows as times. The first is that of work."""
_TABLES = "SELECT name, sql FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite_%'"
_REST = "SELECT sql FROM sqlite_master WHERE type != 'table' AND sql IS NOT NULL ORDER BY name"
_SUPERSEDED = (
    "DELETE FROM cthulhu_sync_object WHERE id NOT IN"
    " (SELECT max(id) FROM cthulhu_sync_object GROUP BY fsid, sync_type)"
)


def write(database: Path, directory: Path) -> None:
    """The SQLite file's tables and rows, without maps that newer ones have replaced."""
    with sqlite3.connect(database) as connection:
        connection.execute(_SUPERSEDED)
        tables = dict(connection.execute(f"{_TABLES} ORDER BY name").fetchall())
        made = [*tables.values(), *(sql for (sql,) in connection.execute(_REST))]
        (directory / "tables.sqlite.sql").write_text(";\n".join(made) + ";\n")
        lines = [line for table in tables for line in _lines(connection, table)]
    (directory / "rows.jsonl").write_text("".join(f"{line}\n" for line in lines))


def _lines(connection: sqlite3.Connection, table: str) -> Iterator[str]:
    columns = connection.execute(f"PRAGMA table_info({table})").fetchall()
    names = [column[1] for column in columns]
    truths = {number for number, column in enumerate(columns) if column[2] == "bool"}
    rows = connection.execute(f"SELECT * FROM {table} ORDER BY 1").fetchall()
    if rows:
        yield json.dumps({"table": table, "columns": names})
    for row in rows:
        values = [
            bool(value) if number in truths and value is not None else _shown(value)
            for number, value in enumerate(row)
        ]
        yield json.dumps(values, ensure_ascii=False)


def _shown(value: Any) -> Any:
    if not isinstance(value, bytes):
        return value
    try:
        text = zlib.decompress(value).decode()
        options = json.loads(text)
    except (zlib.error, ValueError):
        return {"hex": value.hex()}
    if isinstance(options, dict) and len(options) > MOST_MEMBERS:
        text = json.dumps(dict(list(options.items())[:MOST_MEMBERS]))
    return {"zlib": text}


def append_from_postgresql(url: str, tables: Iterable[str], directory: Path) -> None:
    """Adds these tables to `rows.jsonl`, with times as SQLite has them."""
    import psycopg

    def as_text(when: datetime) -> str:
        return str(when.astimezone(UTC).replace(tzinfo=None))

    with psycopg.connect(url) as connection, (directory / "rows.jsonl").open("a") as file:
        for table in tables:
            found = connection.execute(f"SELECT * FROM {table} ORDER BY 1")
            head = {"table": table, "columns": [each.name for each in found.description]}
            file.writelines(f"{json.dumps(line, default=as_text)}\n" for line in (head, *found))


def rows_of(rows: str, table: str) -> list[dict[str, Any]]:
    return [
        dict(zip(columns, row, strict=True))
        for name, columns, values in _tables(rows)
        if name == table
        for row in values
    ]


def tables_of_postgresql(dump: str) -> str:
    """What `pg_dump --schema-only` says, without its comments and the settings of its session."""
    noise = ("--", "SET ", "SELECT pg_catalog.set_config", "\\")
    lines = [line for line in dump.splitlines() if line and not line.startswith(noise)]
    return "\n".join(lines) + "\n"


def moved(text: str, by: timedelta) -> str:
    """The same with every moment later by so much: retention and expiry go by the clock."""

    def later(found: re.Match[str]) -> str:
        return (datetime.fromisoformat(found[0]) + by).isoformat(found[1])

    def later_clocks(found: re.Match[str]) -> str:
        return re.sub(r"\b\d{10}(?=\.)", lambda it: str(int(it[0]) + seconds), found[0])

    seconds = int(by.total_seconds())
    return _WAITS.sub(later_clocks, _TIME.sub(later, text))


def with_moved_epochs(rows: str, made_at: datetime, seconds: int) -> str:
    """Add `seconds` to the times that are stored as numbers: those within a year of `made_at`."""

    def later(found: re.Match[str]) -> str:
        is_time = abs(int(found[0]) - made_at.timestamp()) < timedelta(days=365).total_seconds()
        return str(int(found[0]) + seconds) if is_time else found[0]

    table, lines = "", []
    for line in rows.splitlines(keepends=True):
        if line.startswith("{"):
            table = json.loads(line)["table"]
        has_epochs = table in _WITH_EPOCH_SECONDS
        lines.append(re.sub(r"(?<=[ :,\[])\d{10}\b", later, line) if has_epochs else line)
    return "".join(lines)


def filled_tables(rows: str) -> set[str]:
    return {json.loads(line)["table"] for line in rows.splitlines() if line.startswith("{")}


def _tables(rows: str) -> Iterator[tuple[str, list[str], list[list[Any]]]]:
    """Name, columns and rows of each table."""
    found: list[tuple[str, list[str], list[list[Any]]]] = []
    for line in rows.splitlines():
        value = json.loads(line)
        if isinstance(value, dict):
            found.append((value["table"], value["columns"], []))
        else:
            found[-1][2].append([_stored(each) for each in value])
    yield from found


def _stored(value: Any) -> Any:
    if not isinstance(value, dict):
        return value
    if "hex" in value:
        return bytes.fromhex(value["hex"])
    return zlib.compress(value["zlib"].encode(), 1)


def load_into_sqlite(directory: Path, rows: str, database: Path) -> None:
    with sqlite3.connect(database) as connection:
        connection.executescript((directory / "tables.sqlite.sql").read_text())
        for table, columns, values in _tables(rows):
            connection.executemany(_insertion(table, columns, "?"), values)


def load_into_postgresql(directory: Path, rows: str, url: str) -> None:
    import psycopg

    with psycopg.connect(url) as connection, connection.cursor() as cursor:
        cursor.execute("SET TIME ZONE 'UTC'")
        cursor.execute((directory / "tables.postgresql.sql").read_text())
        for table, columns, values in _tables(rows):
            cursor.executemany(_insertion(table, columns, "%s"), values)
            if "id" in columns and isinstance(values[0][columns.index("id")], int):
                cursor.execute(
                    f"SELECT setval(pg_get_serial_sequence('{table}', 'id'), max(id)) FROM {table}"
                )


def _insertion(table: str, columns: list[str], mark: str) -> str:
    names = ", ".join(f'"{name}"' for name in columns)
    return f"INSERT INTO {table} ({names}) VALUES ({', '.join([mark] * len(columns))})"
