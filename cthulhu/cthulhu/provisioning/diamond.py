"""DiamondKeeper: has the agents of managed hosts install and update Diamond.

It is not a step of the reconciler and submits no request, so no deployment ever waits for it.
"""

from __future__ import annotations

import hashlib
import logging
import os
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import datetime
from functools import cached_property
from pathlib import Path
from typing import Any

import gevent
from gevent.lock import Semaphore

from calamari_agent.protocol.hosts import is_loopback

from ..base.backoff import backoff
from ..base.clock import now
from ..base.hooks import Hooks
from ..config import Config
from ..errors import GatewayError, GatewayUnavailable
from ..events.eventer import Eventer, Severity
from ..metrics.carbon_files import line_port
from ..orchestrator.hosts import HostInventory
from ..remote.jobs import JobFailed, Jobs, NoAnswer
from .agents import SOURCE, AgentKeeper

log = logging.getLogger(__name__)

STATE = SOURCE / "calamari" / "diamond"
MAX_CONCURRENT = 4
"""Each installation fetches its files from salt-master, whose workers also carry the requests."""
TIMEOUT = 900.0
CHECK_EVERY = 3600.0
FIRST_BACKOFF, MAX_BACKOFF = 20.0, 900.0
OF_THE_SERVER = "carbon_on_loopback"
"""This problem affects all hosts, so it causes only one event."""


def shipped_release(state: Path = STATE) -> str:
    """A digest of the state and of the files that it installs."""
    digest = hashlib.sha256()
    walk = os.walk(state, followlinks=True)
    paths = [Path(place, name) for place, _, names in walk for name in names]
    for path in sorted(paths):
        if path.suffix in (".sls", ".service", ".zip", ".py"):
            digest.update(path.read_bytes())
    return digest.hexdigest()[:16]


def carbon_address(config: Config) -> str | None:
    """Where hosts send their points; None: to salt-master's address."""
    address = config.carbon_bind
    if is_loopback(address) and config.carbon_line:
        address = config.carbon_line[0]
    return None if address in ("", "0.0.0.0", "::") else address


@dataclass(frozen=True)
class Outcome:
    """A host's last answer."""

    state: str
    """running, manual, unused, or the code of a problem"""
    message: str = ""
    fix: str = ""
    """Empty unless it is a problem."""
    at: datetime = field(default_factory=now)


@dataclass
class _Host:
    work: gevent.Greenlet[..., None] | None = None
    due: float = 0.0
    failures: int = 0
    outcome: Outcome | None = None


class DiamondKeeper:
    """Calls each host of a cluster when cthulhu or its minion starts, and hourly. The agent does
    nothing while its Diamond is current. Failures are retried with backoff, and emit one event."""

    def __init__(
        self,
        config: Config,
        jobs: Jobs,
        eventer: Eventer,
        inventory: HostInventory,
        agents: AgentKeeper,
        monotonic: Callable[[], float] = time.monotonic,
    ) -> None:
        self._is_on = config.install_diamond and bool(config.carbon_line or config.carbon_query)
        self._config = config
        self._jobs = jobs
        self._eventer = eventer
        self._inventory = inventory
        self._agents = agents
        self._monotonic = monotonic
        self._hosts: dict[str, _Host] = {}
        self._warned: set[str] = set()
        """The matters of the warnings that no recovery has followed."""
        self._slots = Semaphore(MAX_CONCURRENT)
        self.servers: Callable[[], list[str]] = list
        """The addresses of the active server and its standby."""
        self._addresses: list[str] = []

    def register(self, hooks: Hooks) -> None:
        hooks.on_tick.append(self.tick)
        hooks.subscribe("salt/minion/*/*", lambda minion_id, *_: self.on_start(minion_id))

    def maintains(self, minion_id: str) -> bool:
        return minion_id in self._wanted()

    def outcome(self, minion_id: str) -> Outcome | None:
        host = self._hosts.get(minion_id)
        return host.outcome if host else None

    def on_start(self, minion_id: str) -> None:
        """The minion has lost its jobs, and may have new settings."""
        if host := self._hosts.get(minion_id):
            if host.work is not None:
                host.work.kill(block=False)
            host.work, host.due = None, 0.0

    def tick(self) -> None:
        wanted = self._wanted()
        addresses = self.servers() if carbon_address(self._config) is None else []
        if addresses != self._addresses:
            self._addresses = addresses
            for host in self._hosts.values():
                host.due = 0.0
        for minion_id in self._hosts.keys() - wanted:
            self.on_start(minion_id)
            del self._hosts[minion_id]
        for minion_id in sorted(wanted):
            host = self._hosts.setdefault(minion_id, _Host())
            if not host.work and self._monotonic() >= host.due and self._is_ready(minion_id):
                host.work = gevent.spawn(self._attempt, minion_id, host)

    def _wanted(self) -> set[str]:
        """The minion ids of the managed hosts that have joined a cluster and have Ceph."""
        return {
            host.minion_id
            for host in (self._inventory.all() if self._is_on else ())
            if not host.deleting
            and (report := self._inventory.report(host.minion_id))
            and report.ceph_version
            and report.clusters.keys() & set(host.clusters)
        }

    def _is_ready(self, minion_id: str) -> bool:
        """An older agent is updated first: AgentKeeper reports it if that fails."""
        server = self._inventory.servers.of_minion(minion_id)
        is_current = server is not None and server.agent_version == self._agents.version
        return is_current and self._inventory.is_in_contact(minion_id)

    @cached_property
    def _arguments(self) -> dict[str, Any]:
        return {
            "release": shipped_release(),
            "address": carbon_address(self._config),
            "port": line_port(self._config),
            "interval": self._config.metrics_interval,
        }

    def _attempt(self, minion_id: str, host: _Host) -> None:
        addresses = self._addresses
        try:
            with self._slots:
                outcome = self._install(minion_id)
        except (NoAnswer, GatewayError, GatewayUnavailable) as error:
            log.info("Diamond on %s was not checked: %s", minion_id, error)
            host.due = self._monotonic() + FIRST_BACKOFF
            return
        host.outcome = outcome
        host.failures = host.failures + 1 if outcome.fix else 0
        pause = backoff(host.failures, FIRST_BACKOFF, MAX_BACKOFF) if outcome.fix else CHECK_EVERY
        host.due = self._monotonic() + (FIRST_BACKOFF if outcome.state == "unused" else pause)
        if addresses != self._addresses:
            host.due = 0.0
        self._report(minion_id, outcome, host.failures)

    def _install(self, minion_id: str) -> Outcome:
        """Raises NoAnswer, GatewayError, GatewayUnavailable."""
        try:
            # Salt drops jobs while a minion connects: that must not hold a slot for TIMEOUT
            self._jobs.run(minion_id, "test.ping", [])
            function = "ceph_daemon.install_diamond"
            arguments = self._arguments | ({"servers": self._addresses} if self._addresses else {})
            answer = self._jobs.run(minion_id, function, [arguments], timeout=TIMEOUT)
        except JobFailed as error:
            return Outcome("agent_failed", str(error), "See the minion's log on the host")
        if answer["error"]:
            problem = answer["problem"]
            return Outcome(problem["code"], problem["message"], problem["fix"])
        result = answer["results"][0]
        carbon = result.get("carbon")
        return Outcome(result["state"], f"Diamond runs and reaches {carbon}" if carbon else "")

    def _report(self, minion_id: str, outcome: Outcome, failures: int) -> None:
        is_general = outcome.state == OF_THE_SERVER
        matter = "diamond" if is_general else f"diamond.{minion_id}"
        who = "managed hosts" if is_general else f"host {minion_id}"
        message = f"Metrics of {who}: {outcome.message}"
        # Not at the first failure: carbon may start later than cthulhu
        if failures > 1 and matter not in self._warned:
            self._warned.add(matter)
            self._eventer.emit(Severity.WARNING, f"{message}. {outcome.fix}", matter=matter)
        elif outcome.state == "running" and matter in self._warned:
            self._warned.remove(matter)
            self._eventer.emit(Severity.RECOVERY, message, matter=matter)
