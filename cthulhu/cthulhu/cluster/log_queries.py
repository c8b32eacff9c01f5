"""Queries a mon for the last lines of the cluster log."""

from __future__ import annotations

from calamari_api.resources.log_entry import LogEntryRow

from ..errors import CalamariError, Invalid
from .cluster_log import LEVELS, ClusterLog, file_channels, merged, rows_of_reply
from .log_files import read_files, read_store
from .single_flight import is_unavailable
from .view import ClusterView

DEFAULT_LINES = 40
MAX_LINES = 1000
MAX_AGE = 3.0
TIMEOUT = 10.0
CHANNELS = ("cluster", "audit", "cephadm", "*")


def line_count(query: dict[str, list[str]]) -> int:
    """`?lines=`, of any log. Raises Invalid."""
    lines = query.get("lines", [str(DEFAULT_LINES)])[-1]
    if not (lines.isascii() and lines.isdigit() and len(lines) <= 9):
        raise Invalid("lines must be a number", field="lines")
    return int(lines)


def log_query(query: dict[str, list[str]]) -> tuple[int, str, str]:
    """Number of lines, channel and minimum level of a query. Raises Invalid."""
    lines = line_count(query)
    channel = query.get("channel", ["cluster"])[-1]
    if channel not in CHANNELS:
        raise Invalid(f"channel must be one of {', '.join(CHANNELS)}", field="channel")
    level = query.get("level", ["info"])[-1]
    if level not in LEVELS:
        raise Invalid(f"level must be one of {', '.join(LEVELS)}", field="level")
    return min(lines, MAX_LINES), channel, level


def last_lines(
    view: ClusterView, log: ClusterLog, count: int, channel: str, level: str
) -> tuple[list[LogEntryRow], bool]:
    """The last lines, oldest first, and whether a mon confirmed them. Raises what `view.ask` raises
    if there are none.

    Ceph 16 keeps only 50 lines per channel, and debug lines soon fill the audit channel. So `log
    last` is merged with the forwarded lines and, if those are too few, with a mon's log file or
    store. The result is cached for `MAX_AGE` seconds or until a new line arrives.
    """
    if count < 1:
        return [], True
    query = (count, channel, level)
    known = log.cached(query, MAX_AGE)
    if known is not None:
        return known, True
    generation = log.generation
    given = {"num": count, "channel": channel, "level": level}
    failure: CalamariError | None = None
    rows: list[LogEntryRow] = []
    try:
        (reply,) = view.ask([("log last", given)], timeout=TIMEOUT)
        rows = rows_of_reply(reply)
    except CalamariError as error:
        if not is_unavailable(error):
            raise
        failure = error
    lines = merged([*log.latest(count, channel, level), *rows], level)[-count:]
    if len(lines) < count:
        _cache_files(view, log, channel)
        failure = failure or _cache_store(view, log, channel)
        lines = merged([*log.latest(count, channel, level), *rows], level)[-count:]
    if failure is None:
        log.cache(query, generation, lines)
    elif not lines:
        raise failure
    return lines, failure is None


def _cache_files(view: ClusterView, log: ClusterLog, channel: str) -> None:
    for name in log.due_files(channel):
        rows = read_files(view, name)
        log.cache_file(name, rows)
        if not rows:
            log.without_file.add(name)


def _cache_store(view: ClusterView, log: ClusterLog, channel: str) -> CalamariError | None:
    """Returns the error, after which the next query tries again."""
    for name in log.without_file.intersection(file_channels(channel)):
        try:
            log.cache_file(name, read_store(view, name))
        except CalamariError as error:
            return error
        log.without_file.discard(name)
    return None
