"""Caches the Ceph versions that each host's package sources offer."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from datetime import datetime

import gevent
from gevent.lock import BoundedSemaphore

from ..base.clock import now
from ..errors import GatewayError, GatewayUnavailable
from ..remote.jobs import JobFailed, Jobs, NoAnswer
from .snapshot import HostState
from .steps.access import why_unavailable

MAX_AGE = 60.0
"""Seconds to cache an answer: the host downloads its package indexes for each."""
WAIT_TIMEOUT = 20.0
"""Seconds that a caller waits. A slower host's answer is kept for the next call."""
TIMEOUT = 300.0
AT_ONCE = 32


@dataclass(frozen=True)
class Offer:
    """`versions` is None when they are not known, and `why` says why."""

    versions: list[str] | None
    at: datetime | None = None
    why: str = ""


class Sources:
    """Hosts are queried on demand."""

    def __init__(self, jobs: Jobs) -> None:
        self._jobs = jobs
        self._offers: dict[str, Offer] = {}
        self._asking: dict[str, gevent.Greenlet[[str], None]] = {}
        self._slots = BoundedSemaphore(AT_ONCE)

    def offers(self, hosts: Collection[HostState]) -> dict[str, Offer]:
        """By host name."""
        found = {host.name: Offer(None, why=why_unavailable(host)) for host in hosts}
        asked = {host.name: host.desired.minion_id for host in hosts if not found[host.name].why}
        for minion_id in asked.values():
            held = self._offers.get(minion_id)
            is_recent = held and held.at and (now() - held.at).total_seconds() < MAX_AGE
            if not is_recent and minion_id not in self._asking:
                self._offers.pop(minion_id, None)
                self._asking[minion_id] = gevent.spawn(self._ask, minion_id)
        gevent.joinall(
            [self._asking[it] for it in asked.values() if it in self._asking], WAIT_TIMEOUT
        )
        for name, minion_id in asked.items():
            late = Offer(None, why=f"{name} is still reading its package sources: try again")
            found[name] = self._offers.get(minion_id, late)
        return found

    def _ask(self, minion_id: str) -> None:
        try:
            with self._slots:
                answer = self._jobs.run(minion_id, "ceph_daemon.versions", [{}], timeout=TIMEOUT)
            versions = None if answer["error"] else list(answer["results"][0]["versions"])
            self._offers[minion_id] = Offer(versions, now(), answer["error_status"])
        except (NoAnswer, JobFailed, GatewayError, GatewayUnavailable) as error:
            self._offers[minion_id] = Offer(None, now(), str(error))
        finally:
            del self._asking[minion_id]
