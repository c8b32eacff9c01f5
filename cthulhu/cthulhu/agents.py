"""AgentKeeper: brings Calamari's agent to the hosts, in the version that belongs to this server."""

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
"""A minion notices the modules that a sync has brought some seconds later."""
OBEYED_AFTER = 90.0
"""Seconds after which a minion that was renewed no longer reports with the old agent."""


def shipped_version(source: Path = SOURCE) -> str:
    """The version of the agent in `source`: its number, and a digest of its code."""
    place = source / "_utils" / "calamari_agent" / "__init__.py"
    spec = importlib.util.spec_from_file_location("calamari_agent_version", place)
    assert spec is not None
    assert spec.loader is not None
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return str(module.__version__)


class AgentNotBrought(Exception):
    """The minion did what it was told, and has not our agent all the same; the text says why."""


@dataclass
class _Care:
    """What is being done for one minion that started, or reported with another agent."""

    work: gevent.Greenlet[..., None] | None = None
    reported: str | None = None
    """The version of its agent, since it started."""
    failures: int = 0
    silent: bool = False
    """It did not answer; as soon as it reports, it is worth another attempt."""
    trouble: str | None = None
    quiet_until: float = 0.0


class AgentKeeper:
    """Each minion is synced once when it starts, and once when it reports with another agent than
    the one that lies here (after an upgrade of the server). Its watch engine takes new code only when the minion
    starts; so the agent has its minion restarted when it finds itself to be newer.

    What fails is tried again after 5 s, then more and more rarely, and told once. That a minion does
    not answer is no failure of the agent, and not told here.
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
        """Why the agent could not be brought there, in words; None when nothing has failed."""
        care = self._cares.get(minion_id)
        return care.trouble if care else None

    def on_start(self, minion_id: str) -> None:
        """The minion has started, or has found its master again."""
        care = self._cares.setdefault(minion_id, _Care())
        care.reported = None
        self._begin(minion_id, care)

    def on_accepted(self, minion_ids: Iterable[str]) -> None:
        """Minions that have never reported: their start may have been missed."""
        for minion_id in minion_ids:
            if minion_id not in self._cares:
                self.on_start(minion_id)

    def on_report(self, minion_id: str, version: str | None) -> None:
        """The minion has reported with an agent of that version."""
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
            return  # the sync of its start is still to come
        if care.work is not None:
            care.work.kill(block=False)
        if care.trouble is not None:
            self._eventer.emit(
                Severity.RECOVERY,
                f"Minion {minion_id} has the agent of this server now",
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
            message = f"Calamari's agent could not be brought to minion {minion_id}: {why}"
            self._eventer.emit(Severity.WARNING, message, matter=f"agent.{minion_id}")
        care.trouble = why

    def _bring(self, minion_id: str, care: _Care) -> None:
        """Raises NoAnswer, JobFailed, AgentNotBrought, GatewayError, GatewayUnavailable."""
        # Salt drops a job silently when the minion is just connecting: learn that soon
        self._jobs.run(minion_id, "test.ping", [], None, PING_LIMIT, resume=True)
        brought: Any = self._jobs.run(
            minion_id, "saltutil.sync_all", [], None, SYNC_LIMIT, resume=True
        )
        if not isinstance(brought, dict):
            raise AgentNotBrought(f"saltutil.sync_all answered {brought!r:.200}")
        if self._renew(minion_id):
            log.info("Minion %s restarts with the agent of this server", minion_id)
        elif care.reported not in (None, self.version):
            raise AgentNotBrought(
                f"It still runs the agent {care.reported}: does its configuration name another copy"
                " (module_dirs, utils_dirs, engines_dirs)?"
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
            f"salt-master had none to give ({missing}): its file_roots must hold {SOURCE}"
        )
