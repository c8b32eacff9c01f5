"""The desired state and the last report of each managed host."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Iterable
from typing import Any

import gevent
import msgspec
from gevent.event import Event

from ..base.hooks import Listeners
from ..cluster.servers import ServerMonitor
from ..errors import GatewayError, GatewayUnavailable, NotFound
from ..persistence import orchestrator as table
from ..persistence.orchestrator import DesiredHost, HostReportRow
from ..persistence.store import Store
from ..remote.gateway import Gateway
from ..remote.jobs import JobFailed, Jobs, NoAnswer
from .reports import HostReport, parse
from .snapshot import HostState

log = logging.getLogger(__name__)

OVERDUE = 5.0
"""Seconds after which an announced report that has not arrived is fetched."""
REPORT_TIMEOUT = 60.0


class HostInventory:
    """Keeps the report of every managed host, added or not.

    A report is current when the host has sent it, or confirmed its digest, since our start.
    """

    def __init__(self, store: Store, servers: ServerMonitor, jobs: Jobs, gateway: Gateway) -> None:
        self.on_change = Listeners[[set[str]]]()
        """Called with the fsids of the affected clusters. Must not block."""
        self.argument_sources: dict[str, Callable[[str, str], Any]] = {}
        """What supplies each argument that is not journalled, from fsid and minion id."""
        self.gateway = gateway
        self._store = store
        self.servers = servers
        self._jobs = jobs
        self._desired: dict[str, DesiredHost] = {}
        self._reports: dict[str, HostReport] = {}
        self._current: set[str] = set()
        self._asked: set[str] = set()
        self._changed = Event()

    def restore(self) -> None:
        for host in self._store.run(table.load, DesiredHost):
            self._desired[host.name] = host
        for row in self._store.run(table.load, HostReportRow):
            try:
                self._reports[row.minion_id] = parse(row.report)
            except msgspec.ValidationError as error:
                log.warning("The kept report of %s cannot be read: %s", row.minion_id, error)

    # Desired state

    def all(self, fsid: str | None = None) -> list[DesiredHost]:
        """Every host, or those of one cluster, by name."""
        hosts = (self._desired[name] for name in sorted(self._desired))
        return [host for host in hosts if fsid is None or fsid in host.clusters]

    def get(self, name: str) -> DesiredHost:
        """Raises NotFound."""
        try:
            return self._desired[name]
        except KeyError:
            raise NotFound.of("host", name) from None

    def peek(self, name: str) -> DesiredHost | None:
        return self._desired.get(name)

    def save(self, host: DesiredHost) -> None:
        """On disk when this returns."""
        self._store.run(table.save, host)
        self._desired[host.name] = host
        self._notify(host.clusters)

    def drop(self, host: DesiredHost) -> None:
        self._store.run(table.drop, host)
        self._desired.pop(host.name, None)
        self._notify(host.clusters)

    # Reports

    def report(self, minion_id: str) -> HostReport | None:
        return self._reports.get(minion_id)

    def reports(self) -> dict[str, HostReport]:
        """Minion id to the last report of each host that may be managed."""
        return self._reports

    def prune(self) -> None:
        """Drop the reports of hosts that are neither added nor listed as servers any longer."""
        added = {host.minion_id for host in self._desired.values()}
        listed = {server.minion_id for server in self.servers.servers()}
        for minion_id in self._reports.keys() - added - listed:
            del self._reports[minion_id]
            self._current.discard(minion_id)
            self._store.later(table.drop, HostReportRow(minion_id, {}))

    def state_of(self, host: DesiredHost) -> HostState:
        online = self.is_in_contact(host.minion_id) and host.minion_id in self._current
        return HostState(host, self.report(host.minion_id), online)

    def on_server(self, minion_id: str, payload: dict[str, Any]) -> None:
        """A `ceph/server` event: whether the host is managed, and the digest of its report."""
        if "manage" not in payload:
            return  # an agent that is about to be replaced
        digest = payload.get("host_digest")
        if not payload["manage"]:
            if self._reports.pop(minion_id, None) is not None:
                self._store.later(table.drop, HostReportRow(minion_id, {}))
                self._notify_about(minion_id)
            return
        held = self._reports.get(minion_id)
        if held is not None and held.digest == digest:
            if minion_id not in self._current:
                self._current.add(minion_id)
                self._notify_about(minion_id)
        elif minion_id not in self._asked:
            self._asked.add(minion_id)
            gevent.spawn_later(OVERDUE, self._ask, minion_id, digest)

    def take_report(self, minion_id: str, report: Any) -> None:
        """From a `ceph/host` event or a job's result."""
        try:
            taken = parse(report)
        except msgspec.ValidationError as error:
            log.warning("The report of %s cannot be read: %s", minion_id, error)
            return
        held = self._reports.get(minion_id)
        if held is not None and minion_id in self._current and taken.sent_at < held.sent_at:
            return
        self._reports[minion_id] = taken
        is_new = held is None or held.digest != taken.digest
        if is_new:
            self._store.later(table.save, HostReportRow(minion_id, dict(report)))
        if is_new or minion_id not in self._current:
            self._current.add(minion_id)
            self._notify_about(minion_id)

    def ask(
        self, minion_id: str, timeout: float = REPORT_TIMEOUT, *, refresh_disks: bool = False
    ) -> HostReport | None:
        """Fetch a report. Raises NoAnswer, JobFailed, GatewayError, GatewayUnavailable."""
        arguments = [True] if refresh_disks else []
        answer = self._jobs.run(
            minion_id, "ceph_daemon.report", arguments, timeout=timeout, resume=True
        )
        self.take_report(minion_id, answer)
        return self._reports.get(minion_id)

    def _ask(self, minion_id: str, digest: Any) -> None:
        try:
            held = self._reports.get(minion_id)
            if held is None or held.digest != digest:
                self.ask(minion_id)
        except (NoAnswer, JobFailed, GatewayError, GatewayUnavailable) as error:
            log.info("%s does not report: %s", minion_id, error)
        finally:
            self._asked.discard(minion_id)

    # Contact

    def is_in_contact(self, minion_id: str) -> bool:
        server = self.servers.of_minion(minion_id)
        return server is not None and server.agent_state in ("ok", "error")

    def clock_of(self, minion_id: str) -> float:
        """The host's current time in epoch seconds, by its last known clock offset."""
        server = self.servers.of_minion(minion_id)
        return time.time() + ((server.clock.ahead or 0.0) if server else 0.0)

    def wait_for_change(self, timeout: float) -> None:
        """Sleep until any host reports something new, at most `timeout` seconds."""
        self._changed.wait(timeout)

    def _notify_about(self, minion_id: str) -> None:
        self._notify(
            fsid
            for host in self._desired.values()
            if host.minion_id == minion_id
            for fsid in host.clusters
        )

    def _notify(self, fsids: Iterable[str]) -> None:
        self._changed.set()
        self._changed.clear()
        self.on_change(set(fsids))
