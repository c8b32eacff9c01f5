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

from .backoff import backoff
from .errors import GatewayError, GatewayUnavailable
from .events.eventer import Eventer, Severity
from .hooks import Hooks
from .remote.jobs import FunctionMissing, JobFailed, Jobs, NoAnswer

log = logging.getLogger(__name__)

SOURCE = Path(__file__).resolve().parents[2] / "salt"
"""What the master's `file_roots` must hold."""
AT_ONCE = 10
PING_LIMIT = 10.0
SYNC_LIMIT = 120.0
RENEW_LIMIT = 20.0
FIRST_PAUSE = 5.0
LONGEST_PAUSE = 3600.0
REFRESH, REFRESHES = 3.0, 4
"""A minion loads newly synced modules only some seconds later."""
OBEYED_AFTER = 90.0
"""Seconds for which a restarting minion may still report the old agent version."""


def shipped_version(source: Path = SOURCE) -> str:
    """The version of the agent in `source`: its number and a digest of its code."""
    place = source / "_utils" / "calamari_agent" / "__init__.py"
    spec = importlib.util.spec_from_file_location("calamari_agent_version", place)
    assert spec is not None
    assert spec.loader is not None
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return str(module.__version__)


class AgentNotBrought(Exception):
    """The sync ran, but the minion still does not have this server's agent."""


@dataclass
class _Care:
    """The sync of one minion."""

    work: gevent.Greenlet[..., None] | None = None
    reported: str | None = None
    """The agent version that it has reported since it started."""
    failures: int = 0
    silent: bool = False
    """It did not respond: retry as soon as it reports."""
    trouble: str | None = None
    quiet_until: float = 0.0


class AgentKeeper:
    """Syncs a minion when it starts, and when it reports another agent version than the server's.
    The watch engine loads new code only at start, so an updated agent restarts its minion.

    Failures are retried with backoff and emit one event; an unresponsive minion emits none.
    """

    def __init__(
        self,
        jobs: Jobs,
        eventer: Eventer,
        shipped: Callable[[], str] = shipped_version,
        monotonic: Callable[[], float] = time.monotonic,
    ) -> None:
        self.version = shipped()
        self._shipped = shipped
        self._jobs = jobs
        self._eventer = eventer
        self._monotonic = monotonic
        self._cares: dict[str, _Care] = {}
        self._places = Semaphore(AT_ONCE)

    def register(self, hooks: Hooks) -> None:
        hooks.subscribe("salt/minion/*/*", lambda minion_id, *_: self.on_start(minion_id))
        hooks.subscribe(
            "ceph/server",
            lambda minion_id, data: self.on_report(minion_id, data.get("agent_version")),
        )
        hooks.on_unseen_minions.append(self.on_accepted)

    def trouble(self, minion_id: str) -> str | None:
        """Why the last sync failed, or None."""
        care = self._cares.get(minion_id)
        return care.trouble if care else None

    def on_start(self, minion_id: str) -> None:
        """The minion has started or reconnected."""
        care = self._cares.setdefault(minion_id, _Care())
        care.reported = None
        self._begin(minion_id, care)

    def on_accepted(self, minion_ids: Iterable[str]) -> None:
        """Minions that have never reported: their start may have been missed."""
        for minion_id in minion_ids:
            if minion_id not in self._cares:
                self.on_start(minion_id)

    def on_report(self, minion_id: str, version: str | None) -> None:
        if version != self.version:
            self.version = self._shipped()  # an upgrade may be under way
        care = self._cares.get(minion_id)
        if version == self.version:
            if care is not None:
                self._is_well(minion_id, care)
            return
        care = care or self._cares.setdefault(minion_id, _Care())
        care.reported = version or "unknown"
        if care.silent or (care.work is None and self._monotonic() >= care.quiet_until):
            self._begin(minion_id, care)

    def _is_well(self, minion_id: str, care: _Care) -> None:
        care.reported = self.version
        if care.work is not None and care.trouble is None:
            return  # the sync after its start is still pending
        if care.work is not None:
            care.work.kill(block=False)
        if care.trouble is not None:
            self._eventer.emit(
                Severity.RECOVERY,
                f"Minion {minion_id} now runs this server's agent version",
                matter=f"agent.{minion_id}",
            )
        del self._cares[minion_id]

    def _begin(self, minion_id: str, care: _Care) -> None:
        if care.work is not None:
            care.work.kill(block=False)
        care.silent = False
        care.work = gevent.spawn(self._attempt, minion_id, care)

    def _attempt(self, minion_id: str, care: _Care) -> None:
        try:
            with self._places:
                self._bring(minion_id, care)
        except NoAnswer as error:
            log.info("Minion %s was not synced: %s", minion_id, error)
            care.failures += 1
            care.silent = True
        except (JobFailed, AgentNotBrought, GatewayError, GatewayUnavailable) as error:
            care.failures += 1
            if not isinstance(error, GatewayUnavailable):
                self._tell(minion_id, care, str(error))
        else:
            care.failures, care.work = 0, None
            care.quiet_until = self._monotonic() + OBEYED_AFTER
            return
        pause = backoff(care.failures, FIRST_PAUSE, LONGEST_PAUSE, factor=4)
        care.work = gevent.spawn_later(pause, self._attempt, minion_id, care)

    def _tell(self, minion_id: str, care: _Care, why: str) -> None:
        if care.trouble is None:
            message = f"Failed to sync Calamari's agent to minion {minion_id}: {why}"
            self._eventer.emit(Severity.WARNING, message, matter=f"agent.{minion_id}")
        care.trouble = why

    def _bring(self, minion_id: str, care: _Care) -> None:
        """Raises NoAnswer, JobFailed, AgentNotBrought, GatewayError, GatewayUnavailable."""
        # Salt silently drops jobs while the minion is connecting: detect that early
        self._jobs.run(minion_id, "test.ping", [], None, PING_LIMIT, resume=True)
        brought: Any = self._jobs.run(
            minion_id, "saltutil.sync_all", [], None, SYNC_LIMIT, resume=True
        )
        if not isinstance(brought, dict):
            raise AgentNotBrought(f"saltutil.sync_all returned {brought!r:.200}")
        if self._renew(minion_id):
            log.info("Minion %s is restarting with the new agent", minion_id)
        elif care.reported not in (None, self.version):
            raise AgentNotBrought(
                f"The minion still runs agent {care.reported}. Check whether its configuration"
                " points to another copy (module_dirs, utils_dirs, engines_dirs)"
            )

    def _renew(self, minion_id: str) -> bool:
        """Whether the minion restarts."""
        for _ in range(REFRESHES):
            try:
                return bool(
                    self._jobs.run(
                        minion_id, "ceph.renew_minion", [], None, RENEW_LIMIT, resume=True
                    )
                )
            except FunctionMissing as error:
                missing = error
                gevent.sleep(REFRESH)
        raise AgentNotBrought(
            f"salt-master does not serve the agent ({missing}): its file_roots must include {SOURCE}"
        )
