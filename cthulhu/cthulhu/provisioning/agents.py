"""AgentKeeper: syncs this server's version of the agent to the minions."""

from __future__ import annotations

import importlib.util
import logging
import time
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import gevent
from gevent.lock import Semaphore

from calamari_agent.protocol.connections import is_servers_minion

from ..base.backoff import backoff
from ..base.hooks import Hooks
from ..cluster.server_state import ServerState
from ..errors import GatewayError, GatewayUnavailable
from ..events.eventer import Eventer, Severity
from ..remote.jobs import FunctionMissing, JobFailed, Jobs, NoAnswer

log = logging.getLogger(__name__)

SOURCE = Path(__file__).resolve().parents[3] / "salt"
"""What the master's `file_roots` must hold."""
MAX_CONCURRENT = 10
PING_TIMEOUT = 10.0
SYNC_TIMEOUT = 120.0
RENEW_TIMEOUT = 20.0
FIRST_BACKOFF = 5.0
MAX_BACKOFF = 3600.0
REFRESH, REFRESHES = 3.0, 4
"""A minion loads newly synced modules only some seconds later."""
RESTART_GRACE = 90.0
"""Seconds for which a restarting minion may still report the old agent version."""
REPORT_WAIT = 25.0
"""Seconds in which a minion that had the current agent before its start may show that it still
has: two heartbeats."""


def shipped_version(source: Path = SOURCE) -> str:
    """The version of the agent in `source`: its number and a digest of its code."""
    place = source / "_utils" / "calamari_agent" / "__init__.py"
    spec = importlib.util.spec_from_file_location("calamari_agent_version", place)
    assert spec is not None
    assert spec.loader is not None
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return str(module.__version__)


class SyncFailed(Exception):
    """The sync ran, but the minion still does not have this server's agent."""


@dataclass
class _Sync:
    """The sync of one minion."""

    work: gevent.Greenlet[..., None] | None = None
    reported: str | None = None
    """The agent version that it has reported since it started."""
    deferred: bool = False
    """It waits for a report that would make the sync unnecessary."""
    begun: bool = False
    failures: int = 0
    silent: bool = False
    """It did not respond: retry as soon as it reports."""
    error: str | None = None
    quiet_until: float = 0.0


class AgentKeeper:
    """Syncs a minion when it starts, and when it reports another agent version than the server's.
    A report of the server's version cancels a sync that has not begun: all minions announce a start
    when salt-master is restarted, and each job is sent to every one of them.
    The watch engine loads new code only at start, so an updated agent restarts its minion.

    Failures are retried with backoff and emit one event; an unresponsive minion emits none.
    """

    def __init__(
        self,
        jobs: Jobs,
        eventer: Eventer,
        shipped: Callable[[], str] = shipped_version,
        monotonic: Callable[[], float] = time.monotonic,
        server_of: Callable[[str], ServerState | None] = lambda _: None,
    ) -> None:
        self.version = shipped()
        self._server_of = server_of
        self._shipped = shipped
        self._jobs = jobs
        self._eventer = eventer
        self._monotonic = monotonic
        self._syncs: dict[str, _Sync] = {}
        self._slots = Semaphore(MAX_CONCURRENT)

    def register(self, hooks: Hooks) -> None:
        hooks.subscribe("salt/minion/*/*", lambda minion_id, *_: self.on_start(minion_id))
        hooks.subscribe(
            "ceph/server",
            lambda minion_id, data: self.on_report(minion_id, data.get("agent_version")),
        )
        hooks.on_unseen_minions.append(self.on_accepted)

    def sync_error(self, minion_id: str) -> str | None:
        """Why the last sync failed, or None."""
        sync = self._syncs.get(minion_id)
        return sync.error if sync else None

    def on_start(self, minion_id: str) -> None:
        """The minion has started or reconnected. A server's own minion needs no copy."""
        if is_servers_minion(minion_id):
            return
        sync = self._syncs.setdefault(minion_id, _Sync())
        sync.reported = None
        server = self._server_of(minion_id)
        was_current = server is not None and server.agent_version == self.version
        self._start_sync(minion_id, sync, REPORT_WAIT if was_current else 0.0)

    def on_accepted(self, minion_ids: Iterable[str]) -> None:
        """Minions that have never reported: their start may have been missed."""
        for minion_id in minion_ids:
            if minion_id not in self._syncs:
                self.on_start(minion_id)

    def on_report(self, minion_id: str, version: str | None) -> None:
        if version != self.version:
            self.version = self._shipped()  # an upgrade may be in progress
        sync = self._syncs.get(minion_id)
        if version == self.version:
            if sync is not None:
                self._on_current(minion_id, sync)
            return
        sync = sync or self._syncs.setdefault(minion_id, _Sync())
        sync.reported = version or "unknown"
        is_due = sync.work is None and self._monotonic() >= sync.quiet_until
        if sync.silent or sync.deferred or is_due:
            self._start_sync(minion_id, sync)

    def _on_current(self, minion_id: str, sync: _Sync) -> None:
        sync.reported = self.version
        if sync.work is not None and sync.begun and sync.error is None:
            return  # the sync after its start is still running
        if sync.work is not None:
            sync.work.kill(block=False)
        if sync.error is not None:
            self._eventer.emit(
                Severity.RECOVERY,
                f"Minion {minion_id} now runs this server's agent version",
                matter=f"agent.{minion_id}",
            )
        del self._syncs[minion_id]

    def _start_sync(self, minion_id: str, sync: _Sync, after: float = 0.0) -> None:
        if sync.work is not None:
            sync.work.kill(block=False)
        sync.silent, sync.deferred, sync.begun = False, after > 0, False
        sync.work = gevent.spawn_later(after, self._attempt, minion_id, sync)

    def _attempt(self, minion_id: str, sync: _Sync) -> None:
        sync.deferred = False
        try:
            with self._slots:
                sync.begun = True
                self._sync_once(minion_id, sync)
        except NoAnswer as error:
            log.info("Minion %s was not synced: %s", minion_id, error)
            sync.failures += 1
            sync.silent = True
        except (JobFailed, SyncFailed, GatewayError, GatewayUnavailable) as error:
            sync.failures += 1
            if not isinstance(error, GatewayUnavailable):
                self._report_failure(minion_id, sync, str(error))
        else:
            sync.failures, sync.work = 0, None
            sync.quiet_until = self._monotonic() + RESTART_GRACE
            return
        pause = backoff(sync.failures, FIRST_BACKOFF, MAX_BACKOFF, factor=4)
        sync.work = gevent.spawn_later(pause, self._attempt, minion_id, sync)

    def _report_failure(self, minion_id: str, sync: _Sync, reason: str) -> None:
        if sync.error is None:
            message = f"Failed to sync Calamari's agent to minion {minion_id}: {reason}"
            self._eventer.emit(Severity.WARNING, message, matter=f"agent.{minion_id}")
        sync.error = reason

    def _sync_once(self, minion_id: str, sync: _Sync) -> None:
        """Raises NoAnswer, JobFailed, SyncFailed, GatewayError, GatewayUnavailable."""
        # Salt silently drops jobs while the minion is connecting: detect that early
        self._jobs.run(minion_id, "test.ping", [], None, PING_TIMEOUT, resume=True)
        synced: Any = self._jobs.run(
            minion_id, "saltutil.sync_all", [], None, SYNC_TIMEOUT, resume=True
        )
        if not isinstance(synced, dict):
            raise SyncFailed(f"saltutil.sync_all returned {synced!r:.200}")
        if self._renew(minion_id):
            log.info("Minion %s is restarting with the new agent", minion_id)
        elif sync.reported not in (None, self.version):
            raise SyncFailed(
                f"The minion still runs agent {sync.reported}. Check whether its configuration"
                " points to another copy (module_dirs, utils_dirs, engines_dirs)"
            )

    def _renew(self, minion_id: str) -> bool:
        """Whether the minion restarts."""
        for _ in range(REFRESHES):
            try:
                return bool(
                    self._jobs.run(
                        minion_id, "ceph.renew_minion", [], None, RENEW_TIMEOUT, resume=True
                    )
                )
            except FunctionMissing as error:
                missing = error
                gevent.sleep(REFRESH)
        raise SyncFailed(
            f"salt-master has no agent to serve ({missing}): its file_roots must include {SOURCE}"
        )
