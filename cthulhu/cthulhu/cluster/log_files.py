"""Reads the cluster log from the mons' log files or journals, which reach back further than `log last`."""

from __future__ import annotations

import logging
import re

from calamari_api.resources.log_entry import LogEntryRow

from ..base.yielding import yielding
from ..errors import AgentFailed, GatewayUnavailable, NoReply
from .cluster_log import level_of, row_of, rows_of_reply
from .deployment_tool import CEPHADM, deployment_tool
from .view import ClusterView

log = logging.getLogger(__name__)

TIMEOUT = 5.0
MAX_HOSTS = 2
MAX_LINES = 10_000
"""The agent's limit. Most lines of a file are the mgr's reports at level debug."""
_LINE = re.compile(
    r"(?:\S+ \w+ )?"  # the journal's time and the channel, if a monitor logs to stderr
    r"(?P<stamp>\d{4}-\d\d-\d\d[T ]\S+) (?P<who>\S+) \([^)]*\) (?P<seq>\d+) : "
    r"(?P<channel>\S+) (?P<priority>\[\w+\]) (?P<message>.*)"
)


def read_files(view: ClusterView, channel: str) -> list[LogEntryRow]:
    """The end of a channel's file or a monitor's journal, oldest first; empty if none is readable."""
    name = view.conf_name if channel == "cluster" else f"{view.conf_name}.{channel}"
    paths = [f"ceph/{name}.log", f"ceph/{view.fsid}/{name}.log"]  # the latter is cephadm's
    has_journal = deployment_tool(view.servers, view.fsid) == CEPHADM
    for minion_id, mon in _hosts(view)[:MAX_HOSTS]:
        journal = [f"journal/{view.fsid}/mon.{mon}.log"] if has_journal else []
        try:
            for path in (*journal, *paths):
                found = view.call(
                    "log_tail.tail", path, MAX_LINES, timeout=TIMEOUT, minion_id=minion_id
                )
                if not isinstance(found, dict):
                    continue
                rows = rows_of_text(str(found.get("lines", "")))
                if path not in journal:
                    return rows
                if rows:  # of all channels; without any, the monitor logs to files
                    return [row for row in rows if row.channel == channel]
        except (NoReply, AgentFailed, GatewayUnavailable) as error:
            log.info("Cannot read the log file of %s on %s: %s", view.name, minion_id, error)
    return []


def read_store(view: ClusterView, channel: str) -> list[LogEntryRow]:
    """From Ceph 17 on, the monitors keep as many lines, but `log last` applies the level only to
    the last `num`, which are mostly the manager's reports. Raises what `view.ask` raises."""
    given = {"num": MAX_LINES, "channel": channel, "level": "info"}
    return rows_of_reply(view.ask([("log last", given)], TIMEOUT)[0])


def rows_of_text(text: str) -> list[LogEntryRow]:
    """Continuation lines of a message are skipped."""
    rows = []
    for line in yielding(text.splitlines()):
        found = _LINE.fullmatch(line)
        if found:
            fields = found["who"], found["channel"], level_of(found["priority"]), found["message"]
            rows.append(row_of(found["stamp"], int(found["seq"]), *fields))
    return rows


def _hosts(view: ClusterView) -> list[tuple[str, str]]:
    """Minion and monitor of the mon hosts in contact, those with a running mon first."""
    found = []
    for server in view.servers.servers(view.fsid):
        for key, service in server.services.items():
            if key[:2] == (view.fsid, "mon") and server.minion_id and not server.late:
                found.append((not service.running, server.minion_id, key.id))
    return [(minion_id, mon) for _, minion_id, mon in sorted(found)]
