"""The lines of the cluster log within a time range."""

from __future__ import annotations

from datetime import datetime

from calamari_api.resources.log_entry import LogEntryRow

from ..errors import CalamariError, Invalid
from ..persistence.listing import moment
from .cluster_log import ClusterLog, file_channels, merged
from .log_files import read_files, read_store
from .log_queries import MAX_LINES, last_lines, log_query
from .view import ClusterView


def query_lines(
    view: ClusterView, log: ClusterLog, query: dict[str, list[str]]
) -> tuple[list[LogEntryRow], bool]:
    """The last lines that match a query, and whether a mon confirmed them.

    `since` is inclusive, `until` exclusive. If the last lines do not reach back far enough, a mon's
    log file or store is read. Raises Invalid, and what `last_lines` raises.
    """
    count, channel, level = log_query(query)
    since, until = _moment(query, "since"), _moment(query, "until")
    if since is None and until is None:
        return last_lines(view, log, count, channel, level)
    rows, confirmed = last_lines(view, log, MAX_LINES, channel, level)
    if len(rows) >= MAX_LINES and _begins_after(rows, since):
        for name in file_channels(channel):
            try:
                rows = merged([*(read_files(view, name) or read_store(view, name)), *rows], level)
            except CalamariError:
                confirmed = False
    found = [row for row in rows if _within(row, since, until)]
    return found[-count:] if count else [], confirmed


def _begins_after(rows: list[LogEntryRow], since: datetime | None) -> bool:
    first = _when(rows[0])
    return since is None or first is None or first > since


def _within(row: LogEntryRow, since: datetime | None, until: datetime | None) -> bool:
    when = _when(row)
    if when is None:
        return False
    return (since is None or when >= since) and (until is None or when < until)


def _when(row: LogEntryRow) -> datetime | None:
    return datetime.fromisoformat(row.stamp) if row.stamp else None


def _moment(query: dict[str, list[str]], name: str) -> datetime | None:
    if name not in query:
        return None
    try:
        return moment(query[name][-1])
    except (ValueError, OverflowError):
        raise Invalid(f"{name} must be a time (ISO 8601)", field=name) from None
