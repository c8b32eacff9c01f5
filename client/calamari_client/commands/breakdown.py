"""Prints where the space has gone, from the raw bytes down, and follows a measurement."""

from __future__ import annotations

import argparse
import shutil
import textwrap
import time
from collections.abc import Callable, Sequence
from functools import cache
from typing import Any

from ..connection import Reply
from ..errors import CommandError, NotFound, OutcomeUnknown
from .calls import Calls
from .command import Command
from .fix_lines import fix_line
from .output import Row, age, cell, fields, print_rows, printable, tell

PAUSE = 1.0
"""Seconds between two looks at a measurement."""
PATIENCE = 60.0
"""Seconds to wait for current figures."""
WIDEST = 100
"""Columns of a sentence."""
KINDS_OF_A_POOL = 3
INTERRUPTED = 130
ENDINGS = {
    "complete": "The measurement is complete",
    "out_of_time": "The measurement has used up its time; --seconds gives it more",
    "cancelled": "The measurement was cancelled",
    "failed": "The measurement has failed",
}


def print_cluster(_options: argparse.Namespace, calls: Calls) -> Any:
    reply = _once_current(lambda: calls.send("breakdown", "list"))
    calls.warn_if_stale(reply)
    found = reply.data
    _print_raw("Raw space", found["raw"])
    _print_stored(calls, found["breakdown"])
    print()
    pools = fields(
        pool="name",
        stored="stored_bytes",
        share=_share(found["stored_bytes"], "stored_bytes"),
        raw_used=lambda pool: _size(_total(pool["raw"])),
        largest_kinds=_largest_kinds,
    )
    print_rows(found["pools"], pools)
    print(f"\n`{calls.program} usage pool NAME` shows the largest objects of a pool.")
    return found


def print_pool(calls: Calls, contents: Row) -> None:
    """Print nothing if the server has no breakdown, as one of release 2.4 has not."""
    if contents.get("message"):
        calls.warn(contents["message"])
    if not contents.get("breakdown"):
        return
    _print_raw("Raw space used", contents["raw"])
    _print_stored(calls, contents["breakdown"], with_objects=True)
    print()


def measure(options: argparse.Namespace, calls: Calls) -> Any:
    """Start a measurement and follow it. What it has found until Ctrl-C is printed too."""
    row = calls.send("measurement", "create", fields=options.fields).data
    # It only reads, so `--detailed-exitcode` must not report a change
    calls.changed = False
    pool, said, began = str(row["id"]), None, time.monotonic()
    try:
        while row["state"] == "running":
            if said != (line := f"{row['progress']:4.0%}  {row['message'] or 'Starting'}"):
                calls.say(line)
            said = line
            if calls.timeout and time.monotonic() - began >= calls.timeout:
                raise OutcomeUnknown(
                    "The measurement goes on in the background", code="still_running"
                )
            time.sleep(PAUSE)
            row = _read_measurement(calls, pool)
    except KeyboardInterrupt:
        calls.send("measurement", "delete", pool)
        row, calls.status = {"state": "cancelled", "message": None}, INTERRUPTED
    ending = ". ".join(filter(None, (ENDINGS.get(row["state"], row["state"]), row["message"])))
    if row["state"] == "failed":
        raise CommandError(ending)
    calls.say(f"{ending.rstrip('.')}.")
    print()
    contents = current_contents(calls, pool)
    print_pool(calls, contents)
    return contents


def _read_measurement(calls: Calls, pool: str) -> Any:
    try:
        return calls.read("measurement", pool)
    except NotFound:
        raise CommandError(
            "The measurement is lost, because the server has restarted or the pool is gone"
        ) from None


def current_contents(calls: Calls, pool: str) -> Any:
    return _once_current(lambda: calls.send("pool", "get contents", pool)).data


def _once_current(read: Callable[[], Reply]) -> Reply:
    """Repeat a call while the server answers with old figures, and is reading newer ones."""
    deadline = time.monotonic() + PATIENCE
    while True:
        reply = read()
        if not reply.data.get("is_reading") or time.monotonic() > deadline:
            return reply
        time.sleep(PAUSE)


def _print_raw(title: str, rows: Sequence[Row]) -> None:
    print(f"{title}: {_size(_total(rows))}")
    print_rows(rows, fields("kind", size="bytes", share=_share(_total(rows))))
    for row in rows:
        if row["message"]:
            _print_sentences(f"{row['kind']}: {row['message']}", 0)


def _print_stored(calls: Calls, rows: Sequence[Row], with_objects: bool = False) -> None:
    print(f"\nStored, before replication: {_size(_total(rows))}")
    columns = fields(
        "kind",
        size=lambda row: "unknown" if _is_unknown(row) else _size(row["bytes"]),
        share=_share(_total(rows)),
        accuracy=_accuracy,
        age=lambda row: age(row["measured_at"].replace("Z", "+00:00")),
    )
    print_rows(rows, columns)
    for row in rows:
        _print_details(calls, row, row["largest"] if with_objects else [])


def _print_details(calls: Calls, row: Row, objects: Sequence[Row]) -> None:
    due = row["due_at"] and f"The last of it is due at {cell('due_at', row['due_at'])}."
    texts = [text for text in (row["message"], due, row["step"]) if text]
    if not (texts or objects or row["fix"]):
        return
    tell(f"\n{row['kind']}: {_amount(row)}")
    for text in texts:
        _print_sentences(text, 2)
    if row["fix"] and all(each["fix"] != row["fix"] for each in objects):
        print(printable(f"  $ {_line(calls, row['fix'])}"))
    for each in objects:
        size = "unknown" if each["bytes"] is None else _size(each["bytes"])
        owner = f" ({each['owner']})" if each["owner"] else ""
        print(printable(f"  {size:>9}  {each['name']}{owner}"))
        if each["message"]:
            _print_sentences(each["message"], 13)
        if each["fix"]:
            print(printable(f"{'':13}$ {_line(calls, each['fix'])}"))


def _print_sentences(text: str, indent: int) -> None:
    width = min(shutil.get_terminal_size((WIDEST, 0)).columns, WIDEST) - indent
    for line in textwrap.wrap(text, max(width, 20), break_long_words=False, break_on_hyphens=False):
        print(printable(" " * indent + line))


def _line(calls: Calls, fix: Row) -> str:
    return fix_line(fix, _commands(), calls.program, calls.given)


@cache
def _commands() -> list[Command]:
    from .running import SUBJECTS  # that module imports this one
    from .subjects import all_commands

    return all_commands(SUBJECTS)


def _largest_kinds(pool: Row) -> str:
    rows = sorted((row for row in pool["breakdown"] if row["bytes"]), key=lambda it: -it["bytes"])
    return ", ".join(f"{row['kind']} {_amount(row)}" for row in rows[:KINDS_OF_A_POOL])


def _amount(row: Row) -> str:
    words = {"at_most": "at most ", "at_least": "at least ", "estimate": "about "}
    if _is_unknown(row):
        return "the size is unknown"
    return words.get(row["accuracy"], "") + _size(row["bytes"])


def _is_unknown(row: Row) -> bool:
    return bool(row["accuracy"] == "at_least" and not row["bytes"])


def _accuracy(row: Row) -> str | None:
    return None if _is_unknown(row) else str(row["accuracy"]).replace("_", " ")


def _share(total: int, field: str = "bytes") -> Callable[[Row], object]:
    return lambda row: f"{row[field] / total:.1%}" if total > 0 else None


def _total(rows: Sequence[Row]) -> int:
    return sum(row["bytes"] for row in rows)


def _size(size: int) -> str:
    return cell("bytes", size)
