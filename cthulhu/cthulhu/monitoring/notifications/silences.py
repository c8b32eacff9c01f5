"""Silences: times in which no target is told of a cluster or a host."""

from __future__ import annotations

import secrets
import time
from collections.abc import Mapping, Sequence
from datetime import UTC, datetime

from calamari_api.resources.silence import LONGEST, SilenceCreate, SilenceRow

from ...base.clock import from_epoch, iso
from ...base.host_names import is_same_host
from ...errors import Invalid, NotFound
from ...events.event import Severity
from ...events.eventer import Eventer
from ...persistence.store import Store
from ...work.table import Stored, Table
from .problem import Problem

MOST_OPEN, MOST_ENDED = 1000, 100
CLOCK_SLACK_SECONDS = 300


class Silence(Stored, kw_only=True):
    """Its `fsid` is empty if it is not limited to one cluster."""

    host: str = ""
    labels: dict[str, str] = {}
    starts_at: float
    ends_at: float
    reason: str
    user: str

    def covers(
        self, when: float, fsid: str | None, labels: Mapping[str, str], hosts: Sequence[str]
    ) -> bool:
        if not self.starts_at <= when < self.ends_at or self.fsid not in ("", fsid):
            return False
        if self.host and not (hosts and all(is_same_host(self.host, host) for host in hosts)):
            return False
        return self.labels.items() <= labels.items()

    def row(self) -> SilenceRow:
        now = time.time()
        return SilenceRow(
            id=self.id,
            fsid=self.fsid or None,
            host=self.host or None,
            labels=self.labels,
            state="ended"
            if self.ends_at <= now
            else "pending"
            if now < self.starts_at
            else "active",
            starts_at=iso(from_epoch(round(self.starts_at))),
            ends_at=iso(from_epoch(round(self.ends_at))),
            reason=self.reason,
            user=self.user,
        )


class Silences:
    def __init__(self, store: Store, eventer: Eventer) -> None:
        self._table = Table(store, "silence", Silence, lambda *_: None)
        self._eventer = eventer

    def restore(self) -> None:
        self._table.load()

    def all(self) -> list[Silence]:
        return sorted(self._table.by_id.values(), key=lambda silence: -silence.ends_at)

    def get(self, identifier: str) -> Silence:
        if identifier not in self._table.by_id:
            raise NotFound.of("silence", identifier)
        return self._table.by_id[identifier]

    def create(self, new: SilenceCreate, user: str) -> Silence:
        """Raises Invalid."""
        now = time.time()
        starts_at = _start(new.starts_at, now) if new.starts_at else now
        ended = [silence for silence in self.all() if silence.ends_at <= now]
        if len(self._table.by_id) - len(ended) >= MOST_OPEN:
            raise Invalid(f"There can be at most {MOST_OPEN} silences", field="duration")
        silence = Silence(
            id=secrets.token_hex(4),
            fsid=new.fsid or "",
            created_at=now,
            host=new.host or "",
            labels=new.labels,
            starts_at=starts_at,
            ends_at=starts_at + new.duration,
            reason=new.reason,
            user=user,
        )
        self._table.save(silence)
        self._table.drop(ended[MOST_ENDED:])
        row = silence.row()
        self._emit(silence, f"lasts from {row.starts_at} to {row.ends_at}: {new.reason}")
        return silence

    def end(self, identifier: str, user: str) -> None:
        silence, now = self.get(identifier), time.time()
        if now < silence.ends_at:
            silence.starts_at, silence.ends_at = min(silence.starts_at, now), now
            self._table.save(silence)
            self._emit(silence, f"was ended by {user}")

    def covering(
        self, when: float, fsid: str | None, labels: Mapping[str, str], hosts: Sequence[str]
    ) -> Silence | None:
        silences = self._table.by_id.values()
        return next((it for it in silences if it.covers(when, fsid, labels, hosts)), None)

    def of_problem(self, problem: Problem, labels: Mapping[str, str]) -> Silence | None:
        """A host's silence does not cover what that host does to the cluster's clients."""
        hosts = []
        if problem.topic == "outage" and problem.severity > Severity.ERROR:
            # While its OSDs recover, no daemon of the host is down
            hosts = problem.hosts or sorted(problem.objects.hosts)
        return self.covering(time.time(), problem.fsid, labels, hosts)

    def _emit(self, silence: Silence, what: str) -> None:
        message = f"The silence {silence.id} of {silence.user} {what}"
        self._eventer.emit(Severity.INFO, message, fsid=silence.fsid or None)


def _start(text: str, now: float) -> float:
    try:
        when = datetime.fromisoformat(text)
    except ValueError:
        raise Invalid("Must be a time, such as 2027-01-31T22:00+01:00", field="starts_at") from None
    seconds = (when if when.tzinfo else when.replace(tzinfo=UTC)).timestamp()
    if not now - CLOCK_SLACK_SECONDS <= seconds <= now + 4 * LONGEST:
        raise Invalid("Must be in the future, and within 360 days", field="starts_at")
    return seconds
