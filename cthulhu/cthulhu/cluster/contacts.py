"""Contacts: which mon hosts, or which connection, report a cluster, how often, and when they count as late."""

from __future__ import annotations

import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from calamari_agent.protocol.connections import is_servers_minion

from ..config import Config
from .connected import Connected
from .host_clock import HostClock

DEFAULT_PERIOD = 10.0
SHORTEST_PERIOD = 5.0
FIRST_HEARTBEAT_WAIT = 12.0
"""Seconds after cthulhu's start within which a live host has reported."""
STALE_PERIODS = 3.0
LATE_PERIODS = 2.0
"""A host without the watch engine reports once a minute: it may miss one report."""
CLOCK_MEMORY = 60.0
START_GRACE = 30.0
"""Seconds after cthulhu's start during which no cluster counts as late."""


@dataclass
class Contact:
    """The last heartbeat of one mon host."""

    at: float
    """Monotonic seconds."""
    period: float
    leader: bool
    clock: HostClock

    @property
    def ahead(self) -> float:
        """Seconds by which the host's clock is ahead of ours; 0 if unknown."""
        return self.clock.ahead or 0.0


class Contacts:
    """The hosts that have reported one cluster since cthulhu started."""

    def __init__(self, config: Config, monotonic: Callable[[], float] = time.monotonic) -> None:
        self._config = config
        self._monotonic = monotonic
        self._started = monotonic()
        self._by_minion: dict[str, Contact] = {}

    def forget(self, minion_id: str) -> None:
        self._by_minion.pop(minion_id, None)

    def hosts(self) -> list[Contact]:
        """The agents on monitors' hosts that are in contact."""
        return [it for minion_id, it in self._in_contact() if not is_servers_minion(minion_id)]

    def observe(self, minion_id: str, payload: dict[str, Any], now: float) -> Contact:
        """A `ceph/cluster/<fsid>` event, received at `now` (epoch seconds)."""
        period = float(payload.get("period") or DEFAULT_PERIOD)
        known = self._by_minion.get(minion_id)
        clock = known.clock if known else HostClock(CLOCK_MEMORY)
        contact = Contact(self._monotonic(), period, bool(payload.get("leader")), clock)
        sent_at = payload.get("sent_at")
        if isinstance(sent_at, int | float):
            clock.observe(float(sent_at), now, contact.at)
        self._by_minion[minion_id] = contact
        return contact

    def command_minion(
        self, is_free: Callable[[str], bool] = lambda _: True, connection: Connected | None = None
    ) -> str | None:
        """The minion to send commands to; None if none is in contact."""
        rank = 1 if connection and connection.comes_first else -1
        alive = [
            (rank * is_servers_minion(minion_id), contact.leader, contact.at, minion_id)
            for minion_id, contact in self._in_contact()
            if is_free(minion_id)
        ]
        return max(alive)[3] if alive else None

    def is_recent(self, age: float | None) -> bool:
        """Whether a heartbeat of this age, also from before a restart, still counts as contact."""
        return age is not None and age <= SHORTEST_PERIOD * self._config.favorite_timeout_factor

    def awaits_first_heartbeat(self) -> bool:
        """Whether cthulhu has just started and no host has reported yet."""
        return not self._by_minion and self._monotonic() - self._started < FIRST_HEARTBEAT_WAIT

    def has_leader(self) -> bool:
        return any(contact.leader for _, contact in self._in_contact())

    def _in_contact(self) -> list[tuple[str, Contact]]:
        now = self._monotonic()
        factor = self._config.favorite_timeout_factor
        return [
            (minion_id, contact)
            for minion_id, contact in self._by_minion.items()
            if now - contact.at <= max(contact.period, SHORTEST_PERIOD) * factor
        ]

    def clock_of(self, minion_id: str) -> float:
        """A lower bound of the host's current time in epoch seconds; our own time if unknown."""
        contact = self._by_minion.get(minion_id)
        return time.time() + (contact.ahead if contact else 0.0)

    def is_stale(self, age: float | None) -> bool:
        """Whether state of this age has missed several heartbeats."""
        period = self._period()
        if age is None or period is None:
            return True
        limit = min(self._config.cluster_contact_threshold, STALE_PERIODS * period)
        return age > max(limit, LATE_PERIODS * period)

    def is_late(self, age: float | None) -> bool:
        """Whether the cluster has been silent long enough for an event."""
        threshold = self._config.cluster_contact_threshold
        running = self._monotonic() - self._started
        if age is None or running < START_GRACE:
            return False
        period = self._period()
        if period is None:
            return age > threshold and running > threshold + START_GRACE
        return age > max(threshold, LATE_PERIODS * period)

    def _period(self) -> float | None:
        """The shortest heartbeat period among the hosts that reported last; None if none has. Hosts
        that went silent earlier do not count."""
        if not self._by_minion:
            return None
        last = max(contact.at for contact in self._by_minion.values())
        return min(
            contact.period
            for contact in self._by_minion.values()
            if last - contact.at <= STALE_PERIODS * contact.period
        )
