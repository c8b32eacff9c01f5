"""The output of a request's program: from the minion, or else the tail in our journal."""

from __future__ import annotations

import msgspec

from ..errors import GatewayError, GatewayUnavailable, NoReply
from ..formats import Uuid
from ..persistence.models import UserRequestRecord
from ..remote.jobs import JobFailed, Jobs, NoAnswer
from .user_request import TRANSITIONS, State

MAX_BYTES = 256 * 1024
TIMEOUT = 15.0


class OutputRow(msgspec.Struct):
    """A part of a program's output. Offsets are in bytes."""

    id: Uuid
    offset: int
    """Where `text` starts: after the requested offset if the beginning was discarded"""
    text: str
    next: int
    """The offset of the next part"""
    total: int
    """Bytes of output so far"""
    finished: bool
    """No more output will follow"""
    exit_status: int | None
    """Negative: killed by that signal. null: still running, or unknown"""
    incomplete: bool
    """The host is not responding; this is from the last 64 KiB, which Calamari stored"""


def output_of(record: UserRequestRecord, jobs: Jobs, offset: int) -> OutputRow:
    """Raises NoReply if neither the minion nor the journal has it."""
    finished = not TRANSITIONS[State(record.state)]
    kept = record.progress.get("output") or {}
    row = OutputRow(record.id, 0, "", 0, 0, finished, kept.get("status"), False)
    if record.minion_id is None:
        return row
    try:
        reply = jobs.run(
            record.minion_id,
            "ceph.program_output",
            [f"{record.id}.{record.attempt}", offset, MAX_BYTES],
            timeout=TIMEOUT,
        )
        row.offset, row.text = int(reply["offset"]), str(reply["text"])
        row.next, row.total = int(reply["next"]), int(reply["total"])
        if row.total or not kept.get("total"):
            return row
    except (NoAnswer, JobFailed, GatewayError, GatewayUnavailable) as error:
        if "text" not in kept:
            raise NoReply(f"{record.minion_id} is not responding: {error}") from error
    begin = max(offset, int(kept["offset"]))
    text = str(kept["text"]).encode()[begin - int(kept["offset"]) :]
    row.offset, row.text, row.next = begin, text.decode("utf-8", "replace"), int(kept["next"])
    row.total, row.incomplete = int(kept["total"]), True
    return row
