"""Asking a monitor for the last lines of the cluster's log."""

from __future__ import annotations

from ..errors import CalamariError, Invalid
from .cluster_log import LEVELS, ClusterLog, LogEntryRow, is_at_least, rows_of_reply
from .log_files import read_files
from .single_flight import tells_nothing
from .view import ClusterView

DEFAULT_LINES = 40
MOST_LINES = 1000
MAX_AGE = 3.0
TIMEOUT = 10.0
CHANNELS = ("cluster", "audit", "*")


def line_count(query: dict[str, list[str]]) -> int:
    """`?lines=`, of any log. Raises Invalid."""
    lines = query.get("lines", [str(DEFAULT_LINES)])[-1]
    if not (lines.isascii() and lines.isdigit() and len(lines) <= 9):
        raise Invalid("lines must be a number", field="lines")
    return int(lines)


def log_query(query: dict[str, list[str]]) -> tuple[int, str, str]:
    """Number of lines, channel and least level that a query asks for. Raises Invalid."""
    lines = line_count(query)
    channel = query.get("channel", ["cluster"])[-1]
    if channel not in CHANNELS:
        raise Invalid(f"channel must be one of {', '.join(CHANNELS)}", field="channel")
    level = query.get("level", ["info"])[-1]
    if level not in LEVELS:
        raise Invalid(f"level must be one of {', '.join(LEVELS)}", field="level")
    return min(lines, MOST_LINES), channel, level


def last_lines(
    view: ClusterView, told: ClusterLog, count: int, channel: str, level: str
) -> tuple[list[LogEntryRow], bool]:
    """The last lines, oldest first (`log last`), and whether a monitor has confirmed that they are.
    Raises what `view.ask` raises when there are none.

    Ceph 16 keeps 50 lines of a channel, of which the audit channel's are soon lines of reading
    commands (level debug): what was passed on to us before is put to them, and when that is not
    enough, or no monitor answers, the end of the file that a monitor writes.

    An answer serves for `MAX_AGE` seconds, if no newer line was passed on meanwhile: several pages
    of one view of the log are one question.
    """
    if count < 1:
        return [], True
    question = (count, channel, level)
    known = told.answered(question, MAX_AGE)
    if known is not None:
        return known, True
    generation = told.generation
    given = {"num": count, "channel": channel, "level": level}
    silence: CalamariError | None = None
    rows: list[LogEntryRow] = []
    try:
        (reply,) = view.ask([("log last", given)], timeout=TIMEOUT)
        rows = [row for row in rows_of_reply(reply) if is_at_least(row.level, level)]
    except CalamariError as error:
        if not tells_nothing(error):
            raise
        silence = error
    merged = _merged(told.latest(count, channel, level), rows, count)
    unread = told.unread(channel) if len(merged) < count else []
    for name in unread:
        told.keep_written(name, read_files(view, name))
    if unread:
        merged = _merged(told.latest(count, channel, level), rows, count)
    if silence is None:
        told.keep_answer(question, generation, merged)
    elif not merged:
        raise silence
    return merged, silence is None


def _merged(former: list[LogEntryRow], rows: list[LogEntryRow], count: int) -> list[LogEntryRow]:
    by_id = {row.id: row for row in [*former, *rows]}
    return sorted(by_id.values(), key=lambda row: row.stamp or "")[-count:]
