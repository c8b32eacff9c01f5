"""Following clusters from the host of one of their monitors (docs/dev/agent.md).

A `ClusterWatch` is a thread with one librados connection. The cluster log wakes it; it waits for
the burst to end, polls (`Reporter`), and puts the changes into the outbox. The `Supervisor` owns
the watches, detects added and removed daemons, and is the only sender.
"""

from __future__ import annotations

import dataclasses
import logging
import queue
import threading
import time
from collections.abc import Callable
from typing import Any

from . import admin_socket, ceph_conf, daemons, heartbeat, mon_client
from .backoff import next_delay
from .log_forward import LogForwarder, LogLine
from .log_lines import LogReader
from .program_reports import ProgramReports
from .protocol.problems import AgentError, CommandError, Problem, UnusableReply, problem
from .reporter import Reporter
from .settings import Settings

log = logging.getLogger(__name__)

DEBOUNCE = 0.02  # seconds: one command makes several log lines
LONGEST_DEBOUNCE = 0.3  # ... growing to this while polls find no change
WATCH_TIMEOUT = 8  # seconds for a command; the heartbeat waits longer
SECOND_POLL = 0.1  # a command's audit line may precede the map it makes
FIRST_RETRY, LAST_RETRY = 0.5, 3.0
SCAN = 0.5  # how soon a daemon's coming or going is noticed
UNSETTLED_SCANS = 20  # how long a daemon that just started is queried again

Message = tuple[str, dict[str, Any]]


class ClusterWatch(threading.Thread):
    """Watches one cluster until `stop`. `problem` says why it cannot, None while it can."""

    last_retry = LAST_RETRY

    def __init__(
        self, settings: Settings, monitor: daemons.Reporting, outbox: queue.Queue[Message]
    ) -> None:
        super().__init__(name=f"watch-{monitor.fsid}", daemon=True)
        self.fsid = monitor.fsid
        self.problem: Problem | None = problem(
            "watch_starting", f"The watch of cluster {monitor.fsid} is starting", "Wait a moment"
        )
        self._settings = settings
        self._socket = monitor.socket
        self._outbox = outbox
        self._ending = threading.Event()
        self._wake = threading.Condition()
        self._reasons: set[str] = set()
        self._log_reader = LogReader()
        self._last_line_at = 0.0
        self._forwarder: LogForwarder | None = None

    def stop(self) -> None:
        """Ask the thread to end; it does so within a time-out of its connection."""
        self._ending.set()
        self._woken_by("stop")

    def run(self) -> None:
        delay = FIRST_RETRY
        while not self._ending.is_set():
            began = time.monotonic()
            try:
                self._watch()
            except AgentError as error:
                self.problem = error.problem
            except CommandError as error:
                self.problem = self._why(error)
            except Exception as error:  # the thread must survive any error
                log.exception("The watch of cluster %s failed", self.fsid)
                self.problem = problem(
                    "watch_failed",
                    f"The watch of cluster {self.fsid} failed: {type(error).__name__}: {error}",
                    "See the minion's log; the heartbeat keeps reporting this cluster",
                )
            if time.monotonic() - began > self.last_retry:
                delay = FIRST_RETRY
            self._ending.wait(delay)
            delay = next_delay(delay, self.last_retry)

    def _why(self, error: CommandError) -> Problem:
        """The problem behind a failed command: a lost quorum shows as a time-out."""
        try:
            self._monitor()
        except AgentError as lost:
            return lost.problem
        return heartbeat.command_problem(self._settings, self.fsid, error)

    # -- one connection ------------------------------------------------------------------------

    def _watch(self) -> None:
        """Connect and report until the connection or the quorum is lost, which raises."""
        self._monitor()
        conf = ceph_conf.of_monitor(self._settings, self.fsid)
        bounded = dataclasses.replace(
            self._settings, command_timeout=min(WATCH_TIMEOUT, self._settings.command_timeout)
        )
        with mon_client.RadosClient(bounded, conf) as client:
            self._forwarder = LogForwarder(client.credentials.client)
            client.follow_log(self._on_line)
            reporter = self._reporter(conf, client)
            self._report(reporter, keepalive=True, reasons={"config"})
            self.problem = None
            next_keepalive = self._keepalive_after(time.monotonic())
            second_poll: float | None = None
            debounce = DEBOUNCE
            while not self._ending.is_set():
                times = [moment for moment in (next_keepalive, second_poll, reporter.due) if moment]
                reasons = self._wait_until(min(times), debounce)
                if self._ending.is_set():
                    return
                self._forward(reporter)
                now = time.monotonic()
                keepalive = now >= next_keepalive
                if keepalive:
                    next_keepalive = self._keepalive_after(now)
                    if now - self._last_line_at > self._settings.pulse_period:
                        self._monitor()  # the managers log every 1-2 s: is there still a quorum?
                second_poll = now + SECOND_POLL if "command" in reasons else None
                if self._report(reporter, keepalive, reasons):
                    second_poll, debounce = None, DEBOUNCE
                else:
                    debounce = next_delay(debounce, LONGEST_DEBOUNCE)

    def _keepalive_after(self, now: float) -> float:
        return now + self._settings.pulse_period

    def _reporter(self, conf: ceph_conf.ClusterConf, client: mon_client.MonClient) -> Reporter:
        return Reporter(self._settings, conf.name, client, self._monitor)

    def _report(self, reporter: Reporter, keepalive: bool, reasons: set[str]) -> bool:
        payload = reporter.poll(keepalive, reasons)
        if payload is None:
            return False
        self._outbox.put((f"ceph/cluster/{self.fsid}", payload))
        return True

    def _forward(self, reporter: Reporter) -> None:
        if self._forwarder is None:
            return
        if not reporter.forwards_log:
            self._forwarder.clear()
            return
        payload = self._forwarder.payload(self.fsid)
        if payload is not None:
            self._outbox.put((f"ceph/log/{self.fsid}", payload))

    def _monitor(self) -> daemons.Reporting:
        """This host's monitor as it is now. Raises AgentError when it is not in quorum."""
        assert self._socket is not None
        try:
            monitor = daemons.Monitor(self._socket, daemons.status_of(self._socket))
        except UnusableReply as error:
            raise AgentError(error.as_problem()) from error
        except admin_socket.AdminSocketError as error:
            raise AgentError(daemons.silent(self._socket, error)) from error
        if not monitor.in_quorum:
            raise AgentError(heartbeat.not_in_quorum(monitor))
        return monitor

    # -- waking up -----------------------------------------------------------------------------

    def _on_line(self, line: LogLine) -> None:
        """Called by librados' own thread: no exception may leave it, and nothing may block."""
        self._last_line_at = time.monotonic()
        if self._forwarder is not None:
            self._forwarder.add(line)
        reason = self._log_reader.read(line.message)
        if reason is not None:
            self._woken_by(reason)

    def _woken_by(self, reason: str) -> None:
        with self._wake:
            self._reasons.add(reason)
            self._wake.notify_all()

    def _wait_until(self, moment: float, debounce: float) -> set[str]:
        """Sleep until `moment` or until the log wakes us, then let the burst end."""
        with self._wake:
            while not self._reasons and time.monotonic() < moment:
                self._wake.wait(moment - time.monotonic())
        if self._reasons:
            self._ending.wait(debounce)
        with self._wake:
            reasons, self._reasons = self._reasons, set()
        return reasons


class Supervisor:
    """Keeps one watch for each cluster that has a monitor on this host.

    `send(tag, payload)` hands an event to Salt; it is only called from `run`'s thread.
    """

    def __init__(self, settings: Settings, send: Callable[[str, dict[str, Any]], None]) -> None:
        self._settings = settings
        self._send = send
        self._outbox: queue.Queue[Message] = queue.Queue()
        self._watches: dict[str, ClusterWatch] = {}
        self._found = daemons.Found({}, [], [])
        self._sockets = daemons.Sockets(settings.run_dir)
        self._unsettled = 0
        self._alive_at = self._server_sent_at = 0.0
        self._sent_problems: Any = None
        self._host = None
        if settings.manage:  # other hosts do not spend memory on these modules
            from .managing.host_watch import HostWatch

            self._host = HostWatch(settings, send)
        self._programs = ProgramReports(
            settings, lambda tag, payload: self._outbox.put((tag, payload))
        )

    def run(self, should_run: Callable[[], bool]) -> None:
        """Work while `should_run()`; called every half second."""
        next_scan = 0.0
        self._programs.start()
        if self._settings.manage:
            from .managing import agent_upgrade

            threading.Thread(target=agent_upgrade.run, args=[self._settings], daemon=True).start()
        try:
            while should_run():
                if time.monotonic() >= next_scan:
                    self._scan()
                    next_scan = time.monotonic() + SCAN
                try:
                    message = self._outbox.get(timeout=max(0.0, next_scan - time.monotonic()))
                except queue.Empty:
                    continue
                self._send(*message)
        finally:
            self._programs.stop()
            for watch in self._watches.values():
                watch.stop()
            for watch in self._watches.values():
                watch.join(timeout=1.0)

    def _scan(self) -> None:
        """Detect added and removed daemons, and report them at once."""
        dead = any(not daemons.alive(item["pid"]) for item in self._found.services.values())
        changed = self._sockets.changed() or dead
        if changed:
            self._unsettled = UNSETTLED_SCANS
        if changed or (self._found.problems and self._unsettled > 0 and self._unsettled % 2):
            before = (self._found.services.keys(), self._found.problems)
            self._found = daemons.discover(self._settings)
            changed = changed or before != (self._found.services.keys(), self._found.problems)
            self._follow()
        self._unsettled = max(0, self._unsettled - 1)
        if self._host is not None:
            self._host.poll(self._found, changed)
        problems = {fsid: watch.problem for fsid, watch in self._watches.items()}
        due = time.monotonic() - self._server_sent_at >= self._settings.heartbeat_period
        if changed or due or problems != self._sent_problems:
            self._write_state(problems)
            if changed or due or _reportable(problems) != _reportable(self._sent_problems or {}):
                self._server_sent_at = time.monotonic()
                self._send("ceph/server", self._server(problems))
            self._sent_problems = problems
        elif time.monotonic() - self._alive_at > self._settings.pulse_period:
            self._write_state(problems)

    def _follow(self) -> None:
        """Start and stop watches so that they are those of this host's monitors."""
        desired = {
            fsid: monitor
            for fsid, monitor in self._found.by_fsid().items()
            if mon_client.has_bindings(monitor.pid)
        }
        for fsid in set(self._watches) - set(desired):
            self._watches.pop(fsid).stop()
        for fsid, monitor in desired.items():
            watch = self._watches.get(fsid)
            if watch is None or not watch.is_alive():
                self._watches[fsid] = ClusterWatch(self._settings, monitor, self._outbox)
                self._watches[fsid].start()

    def _server(self, problems: dict[str, Problem | None]) -> dict[str, Any]:
        self._found = daemons.discover(self._settings)
        return heartbeat.server(
            self._settings,
            self._found,
            [found for found in _reportable(problems).values() if found],
        )

    def _write_state(self, problems: dict[str, Problem | None]) -> None:
        heartbeat.write_watch_state(self._settings, problems)
        self._alive_at = time.monotonic()


def _reportable(problems: dict[str, Problem | None]) -> dict[str, Problem | None]:
    """The problems worth reporting: all but `watch_starting`."""
    return {
        fsid: None if found and found["code"] == "watch_starting" else found
        for fsid, found in problems.items()
    }
