"""ServerWatch: the problems of Calamari itself. It notices them without the database."""

from __future__ import annotations

import contextlib
import logging
import os
import time
from collections.abc import Iterator
from pathlib import Path

import gevent
from django.db import Error as DatabaseError
from msgspec.structs import replace

from ..base.clock import from_epoch
from ..base.timers import scaled
from ..config import Config
from ..events.event import Severity
from ..metrics.disk_space import MIB, DiskSpace
from ..monitoring.notifications.notifier import Notifier
from ..monitoring.notifications.problem import Problem
from ..monitoring.notifications.problem_worker import subject_of
from ..persistence import work as rows
from ..persistence.store import Store
from ..remote.gateway import Gateway

log = logging.getLogger(__name__)

PROBE_SECONDS = max(scaled(30.0), 3.0)
DATABASE_SILENT_SECONDS = 2 * PROBE_SECONDS
DOWNTIME_SECONDS = max(scaled(180.0), 30.0)
"""A restart or an upgrade takes less."""
LOST_SECONDS = max(scaled(40.0), 20.0)
"""A cluster, or Salt, counts as lost when it has been out of contact for this long."""
FAILING_SECONDS = max(scaled(120.0), 10.0)
ALIVE = "alive"
"""The kind and the id of the record with the time at which a cthulhu last worked."""
RESERVE = "reserve"


class ServerWatch:
    def __init__(self, config: Config, store: Store, gateway: Gateway, notifier: Notifier) -> None:
        self._config = config
        self._store = store
        self._gateway = gateway
        self._notifier = notifier
        self._started_at = self._written_at = time.monotonic()
        self._database_error = ""
        self._looked_at: float | None = None
        """In epoch seconds, because the monotonic clock does not advance while a machine sleeps."""
        self._downtime: Problem | None = None

    @property
    def looked_at(self) -> float | None:
        """Return when the problems were last derived, which may be before this process began."""
        return self._looked_at

    def restore(self) -> None:
        times = [data for data in self._store.run(rows.load, ALIVE) if isinstance(data, float)]
        self._looked_at = max(times, default=None)

    def start(self) -> None:
        gevent.spawn(self._probe_forever)

    @property
    def has_database(self) -> bool:
        return time.monotonic() - self._written_at < DATABASE_SILENT_SECONDS

    def signs(self, now: float) -> Iterator[Problem]:
        disks = [*self._disk_signs()]
        yield from disks
        if not self.has_database and not any(disk.severity is Severity.ERROR for disk in disks):
            why = self._database_error or "It does not answer"
            lost = "Calamari still watches the clusters, but stores nothing and refuses changes"
            title = "Calamari cannot write to its database"
            yield _sign("database", Severity.ERROR, title, [why, lost])
        if error := self._gateway.error:
            title = "Calamari cannot reach Salt, so it sees no cluster"
            yield replace(
                _sign("salt", Severity.ERROR, title, [error]), settle_seconds=LOST_SECONDS
            )
        yield from self._target_signs(now)
        yield from self._downtime_signs(now)

    def _disk_signs(self) -> Iterator[Problem]:
        disks = {}
        for path in (self._config.whisper_path, self._config.state_dir):
            with contextlib.suppress(OSError):
                disks[path.stat().st_dev] = path, DiskSpace.of(path)
        for path, space in disks.values():
            # A server that ends right after its start should not leave it behind
            has_run = time.monotonic() - self._started_at > PROBE_SECONDS
            if path == self._config.state_dir and (has_run or space.is_full):
                _keep_reserve(path / RESERVE, space)
            if not space.is_low:
                continue
            severity = Severity.ERROR if space.stops_metrics else Severity.WARNING
            title = f"The disk of {path} is {'full' if space.stops_metrics else 'nearly full'}"
            details = [f"{space.free // MIB} of {space.total // MIB} MiB are free"]
            if space.stops_metrics:
                details.append("Calamari creates no new series of metrics until it has more room")
            if path == self._config.state_dir:
                details.append("Once no room is left, no change can begin, not even a failover")
            name = "disk" if path == self._config.state_dir else "disk of metrics"
            yield _sign(name, severity, title, details)

    def _target_signs(self, now: float) -> Iterator[Problem]:
        for target in self._notifier.targets():
            since = target.failing_since.timestamp() if target.failing_since else now
            if target.enabled and now - since >= FAILING_SECONDS:
                title = f"The notification target {target.name} cannot be reached"
                sign = _sign(subject_of(target), Severity.WARNING, title, [target.error])
                yield replace(sign, since=since, settle_seconds=0)

    def _downtime_signs(self, now: float) -> Iterator[Problem]:
        """Yield it for a while after its end, so that every target gets it."""
        if self._looked_at is not None and now - self._looked_at > DOWNTIME_SECONDS:
            span = f"{_clock(self._looked_at)} to {_clock(now)} UTC"
            title = f"Calamari did not run for {round((now - self._looked_at) / 60)} minutes"
            detail = f"Nothing was watched from {span}"
            sign = _sign("downtime", Severity.WARNING, title, [detail])
            self._downtime = replace(sign, since=now, settle_seconds=0)
        self._looked_at = now
        if self._downtime and now - self._downtime.since < DOWNTIME_SECONDS:
            yield self._downtime

    def _probe_forever(self) -> None:
        while True:
            try:
                self._store.run(rows.save, ALIVE, ALIVE, time.time())
            except DatabaseError as error:
                self._database_error = " ".join(str(error).split())[:200]
            else:
                self._written_at, self._database_error = time.monotonic(), ""
            gevent.sleep(PROBE_SECONDS)


def _sign(subject: str, severity: Severity, title: str, details: list[str]) -> Problem:
    return Problem(
        name=subject.replace(" ", "/"),
        topic="server",
        severity=severity,
        title=title,
        details=details,
        subjects=frozenset([subject]),
    )


def _keep_reserve(path: Path, space: DiskSpace) -> None:
    """Give the reserved space to the database when the disk is full, and take it back later."""
    try:
        if space.is_full:
            path.unlink(missing_ok=True)
        elif not path.exists() and not DiskSpace(space.total, space.free - space.reserve).is_low:
            with open(os.open(path, os.O_WRONLY | os.O_CREAT, 0o600), "wb") as file:
                os.posix_fallocate(file.fileno(), 0, space.reserve)
    except OSError as error:
        log.debug("The reserve %s cannot be changed: %s", path, error)


def _clock(seconds: float) -> str:
    return f"{from_epoch(seconds):%Y-%m-%d %H:%M}"
