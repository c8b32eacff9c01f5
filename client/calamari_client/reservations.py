"""Waiting for the reservation of a host."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping
from typing import Any

from .errors import CommandError, OutcomeUnknown, Unavailable, Unreachable

GRANTED, COMPLETE = "granted", "complete"
BEFORE_RELEASE = "queued", "preparing", GRANTED
POLL_INTERVAL = 1.0


def may_go_down(row: Mapping[str, Any]) -> bool:
    verdict = row.get("verdict", {"state": "ok"})
    return row["state"] == GRANTED and verdict["state"] in ("ok", "warning")


def wait_for(
    state: str,
    read: Callable[[], dict[str, Any]],
    timeout: float | None,
    say: Callable[[str], None] = lambda line: None,
    check: Callable[[], dict[str, Any]] | None = None,
) -> dict[str, Any]:
    """Return the reservation once it is COMPLETE, or is GRANTED and its host may go down.

    The server may restart meanwhile. Raises CommandError if it will not get there or has expired,
    and OutcomeUnknown after `timeout`.
    """
    began, said = time.monotonic(), ""
    while True:
        try:
            row = read()
            # An older server has neither the verdict nor the check
            if check and "verdict" in row and may_go_down(row):
                row = check()
        except (Unreachable, Unavailable) as error:
            status = str(error)
        else:
            status, about = row["status"], f"The reservation of {row['host']}"
            if row["is_overdue"]:
                raise CommandError(f"{about} has expired. {status}", code="conflict")
            if may_go_down(row) if state == GRANTED else row["state"] == state:
                return row
            if row["ended_at"] or (state == GRANTED and row["state"] not in BEFORE_RELEASE):
                raise CommandError(f"{about} is {row['state']}. {status}", code="conflict")
        if status != said:
            say(said := status)
        if timeout is not None and time.monotonic() - began > timeout:
            goal = "granted and safe" if state == GRANTED else state
            detail = f"The reservation is not {goal} after {timeout:g} s. {status}"
            raise OutcomeUnknown(detail, code="still_running")
        time.sleep(POLL_INTERVAL)
