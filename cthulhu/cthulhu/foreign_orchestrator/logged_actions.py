"""What cephadm is doing to daemons and hosts right now, by the cluster log.

No list of cephadm tells that. It logs when it begins to act on a daemon, but not when it has finished.
"""

from __future__ import annotations

import re
import time
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime
from math import inf

from calamari_api.resources.log_entry import LogEntryRow

from ..cluster.cluster_log import RING_SIZE, merged, rows_of_reply
from ..cluster.monitor import ClusterMonitor
from ..cluster.sync_objects import SyncType, Version
from .state import State

CHANNEL = "cephadm"
LONGEST_ACTION_SECONDS = 60.0
LONGEST_ENTRY_SECONDS = 150.0
"""Of entering maintenance. systemd waits up to two minutes for a daemon to stop."""
SHORTEST_SECONDS = 15.0
"""An action is listed for so long even if it has ended, because its line may arrive late."""
LONGEST_QUEUE_SECONDS = 600.0
"""For so long, a stop that cephadm has scheduled is expected to follow."""
LOST_LINES_SECONDS = 90.0
"""After a change of the monitor map, Ceph itself may have lost the lines of this time."""
LAST_LINES = (
    {"num": 30, "level": "info", "channel": CHANNEL},
    {"num": 300, "level": "debug", "channel": "audit"},
)
RECONFIGURED_WITHOUT_RESTART = frozenset(
    ("mon", "mgr", "mds", "rgw", "crash", "rbd-mirror", "cephfs-mirror", "ceph-exporter")
)
"""OSDs are not among them: cephadm 20.2.4 restarts one if the text of its keyring changes."""

_DAEMON_ACTION = re.compile(r"(Deploying|Reconfiguring|Removing) daemon (\S+) (?:on|from) \S+")
_SCHEDULED = (
    re.compile(r"Schedule (start|stop|restart|redeploy) daemon (\S+)$"),
    re.compile(r"(Start|Stop|Restart|Redeploy) service (\S+)$"),
)
_MAINTENANCE_COMMAND = re.compile(r'"prefix": ?"orch host maintenance enter"')
_HOSTNAME = re.compile(r'"hostname": ?"([^"]+)"')
_MAINTENANCE_ENTERED = re.compile(r"maintenance mode request for (\S+) has SET")
_ORDERLY_STOP = re.compile(r"(osd\.\d+) marked itself down")


@dataclass
class Action:
    """Its times are monotonic seconds."""

    verb: str
    began_at: float
    ends_at: float
    logged_at: float = 0.0
    """The stamp of its line, in seconds since the epoch."""

    def finish(self, moment: float) -> None:
        self.ends_at = min(self.ends_at, max(moment, self.began_at + SHORTEST_SECONDS))


class LoggedActions:
    def __init__(self) -> None:
        self.on_daemons: dict[str, Action] = {}
        self.maintenance_commands: dict[str, Action] = {}
        """By host. cephadm may have refused them, which it does not log."""
        self._scheduled: dict[str, Action] = {}
        """The stops and restarts, by the name of the daemon or the service."""
        self.line_count = 0
        """The lines that cephadm has logged so far."""
        self._generation = 0
        self._known_lines: dict[str, LogEntryRow] = {}
        self._mon_map_epoch: Version | None = None
        self._monitors_changed_at = -inf

    def update(self, monitor: ClusterMonitor) -> None:
        """Take in the new lines of the log, and drop the actions that have ended."""
        epoch = monitor.view.version(SyncType.MON_MAP)
        if self._mon_map_epoch not in (None, epoch):
            self._monitors_changed_at = time.monotonic()
        self._mon_map_epoch = epoch
        if self._generation != monitor.log.generation:
            self._generation = monitor.log.generation
            self._take_in_new(monitor.log.latest(RING_SIZE, "*", "debug"))
        self.on_daemons = _unfinished(self.on_daemons)
        self.maintenance_commands = _unfinished(self.maintenance_commands)
        self._scheduled = _unfinished(self._scheduled)

    def scheduled_stops(self, state: State) -> set[str]:
        """Return the daemons that cephadm is yet to stop or restart, whoever has asked for that."""
        found = set()
        for name, action in self._scheduled.items():
            daemons = [state.daemon(name)] if name in state.daemon_by_name else state.of(name)
            for daemon in daemons:
                # Both times are by the cluster's clocks
                if daemon.started and daemon.started.timestamp() < action.logged_at:
                    found.add(daemon.name)
        return found

    def catch_up(self, monitor: ClusterMonitor) -> None:
        """Ask the monitors for the last lines, because the agent loses some during an election.

        Raises as `ClusterView.ask`."""
        commands = [("log last", arguments) for arguments in LAST_LINES]
        replies = monitor.view.asker.ask(commands, resume=False)
        lines = [line for reply in replies for line in rows_of_reply(reply)]
        self._take_in_new(merged(lines, "debug"))

    def finish_deployed(self, state: State) -> None:
        """End the action on each daemon that cephadm lists as running since the action began."""
        moment = time.monotonic()
        for name, action in self.on_daemons.items():
            daemon = state.daemon_by_name.get(name)
            if daemon and daemon.started and state.state_of(daemon) == "running":
                uptime = time.time() - daemon.started.timestamp()
                if uptime < moment - action.began_at:
                    action.finish(moment)

    def _take_in_new(self, lines: Iterable[LogEntryRow]) -> None:
        known = {line.id: line for line in self._known_lines.values() if _is_recent(line)}
        for line in lines:
            if line.id not in known and _is_recent(line):
                known[line.id] = line
                self._take_in(line, time.monotonic() - _age(line))
        self._known_lines = known

    def _take_in(self, line: LogEntryRow, moment: float) -> None:
        if line.channel == CHANNEL:
            self.line_count += 1
            self._take_in_cephadm_line(line.message, moment)
            self._take_in_scheduled(line, moment)
        elif line.channel == "audit" and _MAINTENANCE_COMMAND.search(line.message):
            for host in _HOSTNAME.findall(line.message):
                command = Action("Entering", moment, moment + LONGEST_ENTRY_SECONDS)
                self.maintenance_commands[host] = command
        elif stop := _ORDERLY_STOP.match(line.message):
            self._take_in_orderly_stop(stop[1], moment)

    def _take_in_cephadm_line(self, message: str, moment: float) -> None:
        if found := _DAEMON_ACTION.match(message):
            verb, daemon = found.groups()
            # cephadm acts on existing daemons one after the other
            for action in self.on_daemons.values():
                if action.began_at <= moment:
                    action.finish(moment)
            daemon_type = daemon.partition(".")[0]
            if verb != "Reconfiguring" or daemon_type not in RECONFIGURED_WITHOUT_RESTART:
                self.on_daemons[daemon] = Action(verb, moment, moment + LONGEST_ACTION_SECONDS)
        elif entered := _MAINTENANCE_ENTERED.match(message):
            command = self.maintenance_commands.get(entered[1])
            if command:
                # The health check follows this line
                command.finish(moment + SHORTEST_SECONDS)

    def _take_in_scheduled(self, line: LogEntryRow, moment: float) -> None:
        for found in filter(None, (pattern.match(line.message) for pattern in _SCHEDULED)):
            verb, name = found.groups()
            if verb.lower() == "start":  # cephadm keeps one action for each daemon
                self._scheduled.pop(name, None)
            else:
                stamp = datetime.fromisoformat(line.stamp or "").timestamp()
                self._scheduled[name] = Action(verb, moment, moment + LONGEST_QUEUE_SECONDS, stamp)

    def _take_in_orderly_stop(self, osd: str, moment: float) -> None:
        """Take a stop right after a change of monitors for cephadm's, whose own line may be lost."""
        if self.line_count and moment - self._monitors_changed_at < LOST_LINES_SECONDS:
            action = Action("Reconfiguring", moment, moment + SHORTEST_SECONDS)
            self.on_daemons[osd] = action


def logged_actions(monitor: ClusterMonitor) -> LoggedActions:
    """Return the actions that are under way. It never blocks."""
    actions = monitor.view.state(LoggedActions)
    actions.update(monitor)
    return actions


def _age(line: LogEntryRow) -> float:
    """Return the seconds since a line was written; 0 if the cluster's clock is ahead by more."""
    if line.stamp is None:
        return inf
    return max(0.0, time.time() - datetime.fromisoformat(line.stamp).timestamp())


def _is_recent(line: LogEntryRow) -> bool:
    return _age(line) < LONGEST_ENTRY_SECONDS


def _unfinished(actions: dict[str, Action]) -> dict[str, Action]:
    moment = time.monotonic()
    return {name: action for name, action in actions.items() if moment < action.ends_at}
