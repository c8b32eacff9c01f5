"""`work`: what is running in all clusters, and the pause of one (docs/work.md)."""

from __future__ import annotations

import argparse
from typing import Any

from ..errors import NotFound, PermissionDenied
from .calls import Calls
from .command import command
from .fleet import LABEL
from .output import Row, printable
from .subjects import Subject

PAUSE = "work_pause"


def _list(options: argparse.Namespace, calls: Calls) -> Any:
    rows = calls.read("work", label=getattr(options, "label", None))
    pauses = _pauses(calls)
    if calls.given is not None:
        rows = [row for row in rows if row["fsid"] == calls.cluster()]
        pauses = [pause for pause in pauses if pause["id"] == calls.cluster()]
    for row in rows:
        for line in _lines(row):
            print(printable(line))
    if not rows:
        print("There is no unfinished work")
    _warn_of(pauses, calls)
    return rows


def warn_if_paused(calls: Calls) -> None:
    """Say that resuming one piece of work has no effect while its whole cluster is paused."""
    _warn_of([pause for pause in _pauses(calls) if pause["id"] == calls.cluster()], calls)


def _warn_of(pauses: list[Row], calls: Calls) -> None:
    for pause in pauses:
        why = "a backup was restored" if pause["after_restore"] else pause["reason"]
        sentence = f"All work in {pause['cluster']} is paused until `{calls.program} work resume`"
        calls.warn(f"{sentence}: {why}" if why else sentence)


def _lines(row: Row) -> list[str]:
    by_user = f", by {row['user']}" if row["user"] else ""
    state = row["state"].replace("needs_person", "needs a person")
    lines = [
        f"{row['cluster']}: {row['headline']}{by_user} ({row['kind']} {row['object']})",
        f"  {state}: {row['status']}" if row["status"] else f"  {state}",
    ]
    return [*lines, f"  holds: {', '.join(row['claims'])}"] if row["claims"] else lines


def _pauses(calls: Calls) -> list[Row]:
    try:
        return [row for row in calls.read(PAUSE) if row["paused"]]
    except (PermissionDenied, NotFound):  # an older server has no such list
        return []


def _switch(options: argparse.Namespace, calls: Calls) -> Row:
    before = calls.read(PAUSE, calls.cluster())
    row: Row = calls.send(PAUSE, "update", before["id"], options.fields).data
    calls.changed = row != before
    print(printable(f"The work in {row['cluster']} {'is paused' if row['paused'] else 'goes on'}"))
    return row


# fmt: off
SUBJECTS = (
    Subject("work", "work", id=False, commands=[
        command("", "list", LABEL, only=True, run=_list,
                help="List unfinished work, such as upgrades and reboots, and what each waits for"),
        command("pause", "update", resource=PAUSE, fixed={"paused": True}, run=_switch,
                help="Pause all automatic changes of a cluster"),
        command("resume", "update", resource=PAUSE, fixed={"paused": False}, without="reason", run=_switch,
                help="Resume the automatic changes of a cluster")]),
)
# fmt: on
