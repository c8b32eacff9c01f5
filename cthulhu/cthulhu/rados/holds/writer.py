"""Writer: one pass over the holds of a cluster. Each step can be repeated after a crash."""

from __future__ import annotations

import time
from collections.abc import Sequence
from dataclasses import dataclass, field
from uuid import uuid4

from gevent.lock import RLock
from msgspec.structs import replace

from ...cluster.monitor import ClusterMonitor
from ...cluster.sync_objects import SyncType
from ...cluster.view import ClusterView
from ...errors import CalamariError, NotFound
from ...events.eventer import Eventer, Severity
from ...requests.caller import Caller
from ...requests.collection import RequestCollection
from ...work.register import Register
from ...work.table import Table
from .backfill_limit import BackfillLimit, stored_options
from .hold import PERSON, Hold
from .plans import Write, batches, plan_of
from .settings import Flag, FullRatio, Reading

RETRY_SECONDS = 45.0
"""It is longer than the job of a cancelled request may still start."""
QUERY_INTERVAL_SECONDS = 60.0
QUERY_RETRY_SECONDS = 5.0
"""These two are for settings that no map shows."""
NO_CONTACT = "There is no contact with the cluster"


@dataclass
class Writer:
    table: Table[Hold]
    lock: RLock
    eventer: Eventer
    requests: RequestCollection
    work: Register
    _retry_at: dict[str, float] = field(default_factory=dict)
    _query_at: dict[str, float] = field(default_factory=dict)
    """Both are monotonic seconds, by the id of the hold."""

    def run(self, cluster: ClusterMonitor) -> None:
        with self.lock:
            for hold in self.table.of(cluster.fsid):
                self._settle(hold)
        readings = self._query(cluster)
        with self.lock:
            writes = []
            for hold in self.table.of(cluster.fsid):
                value = None if hold.request else self._advance(cluster, hold, readings)
                if value is not None:
                    writes.append((hold, value))
            for batch in batches(writes):
                owner = batch[0][0].owner
                user = owner.user if owner and owner.work != PERSON else "calamari"
                self.submit(cluster, batch, Caller(user=user))

    def submit(self, cluster: ClusterMonitor, batch: Sequence[Write], caller: Caller) -> str:
        """Store the holds and then their request, so that a crash leaves no untracked change."""
        identifier = str(uuid4())
        for hold, _ in batch:
            hold.request = identifier
            hold.is_restoring = not hold.holders
            if hold.is_restoring:
                hold.is_in_effect = False
            self.table.save(hold)
        return self.requests.submit(cluster.fsid, plan_of(batch, cluster.name), caller, identifier)

    def _settle(self, hold: Hold) -> None:
        """Take over the outcome of the hold's request, if that has ended."""
        if not hold.request:
            return
        try:
            request = self.requests.get(hold.request)
        except NotFound:  # it was never submitted
            request = None
        if request and request.state != "complete":
            return
        hold.request = ""
        if request and request.phase == "complete":
            hold.failure = ""
            hold.is_in_effect = not hold.is_restoring
            hold.is_changing = False
            if hold.is_restoring and not hold.holders:
                self._drop(hold)
                return
        elif request:
            hold.failure = request.error_message or request.status
            self._retry_at[hold.id] = time.monotonic() + RETRY_SECONDS
            person = hold.last_holder
            if hold.is_restoring and not hold.holders and person and person.work == PERSON:
                # Whoever cancels the request wants the flag to stay. A raised ratio must not
                stays = request.phase == "cancelled" and not isinstance(hold.setting, FullRatio)
                hold.add(replace(person, expires_at=None) if stays else person)
        self.table.save(hold)

    def _query(self, cluster: ClusterMonitor) -> dict[str, Reading | None]:
        """Read the settings that no map shows. It waits for the cluster, so it has no lock."""
        holds = [
            hold
            for hold in self.table.of(cluster.fsid)
            if not (hold.setting.source or hold.request or self._is_backing_off(hold))
        ]
        # There can be thousands of limits, and one query reads them all
        limits = [hold for hold in holds if isinstance(hold.setting, BackfillLimit)]
        others = [[hold] for hold in holds if not isinstance(hold.setting, BackfillLimit)]
        readings: dict[str, Reading | None] = {}
        for group in (limits, *others):
            if not any(self._is_due(cluster, hold) for hold in group):
                continue
            try:
                readings |= _read(cluster.view, group)
                for hold in group:
                    self._query_at[hold.id] = time.monotonic() + QUERY_INTERVAL_SECONDS
            except CalamariError as error:
                for hold in group:
                    hold.failure = error.detail
                    self._retry_at[hold.id] = time.monotonic() + QUERY_RETRY_SECONDS
        return readings

    def _is_due(self, cluster: ClusterMonitor, hold: Hold) -> bool:
        is_urgent = hold.is_pending and self._may_write(cluster, hold)
        return is_urgent or time.monotonic() >= self._query_at.get(hold.id, 0.0)

    def _advance(
        self, cluster: ClusterMonitor, hold: Hold, queried: dict[str, Reading | None]
    ) -> str | None:
        """Compare one hold with Ceph, and return the value to send."""
        source = hold.setting.source
        if hold.before is None and not hold.holders:
            reading = None  # nothing was changed
        elif hold.id in queried:
            reading = queried[hold.id]
        elif source and _is_current(cluster, source):
            if source is SyncType.OSD_MAP:
                hold.follow_bucket(cluster.view.osd_map)
            reading = hold.setting.read(cluster.view)
        else:
            if cluster.stale and hold.is_pending:
                hold.failure = NO_CONTACT
            return None
        if reading is None:
            self._drop(hold)
            return None
        if hold.failure == NO_CONTACT:
            hold.failure = ""
        if hold.observe(reading):
            self._report_override(cluster, hold, reading)
        if hold.is_in_effect and not hold.is_restoring and hold.id in self._retry_at:
            del self._retry_at[hold.id]
            hold.failure = ""  # the request has had its effect after all
        self._expire(cluster, hold)
        value = hold.next_value(reading)
        # The job of a request that has failed may yet change the value
        must_end = isinstance(hold.setting, FullRatio) or not hold.concerns(PERSON)
        is_doubtful = self._is_backing_off(hold) and must_end
        if value is None and not hold.holders and not is_doubtful:
            self._drop(hold)
            return None
        if value is not None and cluster.read_only:
            hold.failure = cluster.read_only.reason
        self.table.save(hold)
        return value if self._may_write(cluster, hold) else None

    def _may_write(self, cluster: ClusterMonitor, hold: Hold) -> bool:
        """Return whether a command may be sent. A pause keeps the protection of running work."""
        if cluster.read_only or self._is_backing_off(hold):
            return False
        return not (hold.holders and self.work.pauses.is_restored(hold.fsid))

    def _is_backing_off(self, hold: Hold) -> bool:
        return time.monotonic() < self._retry_at.get(hold.id, 0.0)

    def _expire(self, cluster: ClusterMonitor, hold: Hold) -> None:
        person = hold.holder(PERSON)
        if person is None or person.expires_at is None or person.expires_at > time.time():
            return
        if self.work.pauses.of(hold.fsid) or self._is_backing_off(hold):
            return
        if cluster.read_only:
            if not hold.failure:
                text = "has expired, but stays set while the connection's key is read-only"
                self.emit(cluster, hold, text, Severity.WARNING)
            hold.failure = cluster.read_only.reason
            return
        hold.remove([person])
        text = "has expired"
        if person.reason:
            text += f" (set by {person.user}: {person.reason})"
        if hold.holders:
            text += f". It stays for other work ({hold.holders[0].reason})"
        if isinstance(hold.setting, FullRatio):
            text += f". It goes back to {hold.before}, so a fuller OSD blocks writes again"
            self.emit(cluster, hold, text, Severity.WARNING)
        else:
            self.emit(cluster, hold, text)

    def _report_override(self, cluster: ClusterMonitor, hold: Hold, reading: Reading) -> None:
        change = f"set to {reading.value}"
        if isinstance(hold.setting, Flag) or not reading.value:
            change = "unset"
        if isinstance(hold.setting, BackfillLimit):
            change = "changed"
        if not hold.holders:
            self.emit(cluster, hold, f"was {change} by hand")
            return
        reaction = "leaves it so" if hold.is_contested else "sets it again"
        text = (
            f"was {change} outside Calamari, although work needs it ({hold.holders[0].reason}). "
            f"Calamari {reaction}"
        )
        self.emit(cluster, hold, text, Severity.WARNING)

    def emit(
        self, cluster: ClusterMonitor, hold: Hold, text: str, severity: Severity = Severity.INFO
    ) -> None:
        is_ratio = isinstance(hold.setting, FullRatio)
        subject = "The raised full ratio" if is_ratio else str(hold.claim)
        osd = None
        if isinstance(hold.setting, BackfillLimit):
            osd = str(hold.setting.osd)
            subject = f"The limit on the backfills of osd.{osd}"
        if isinstance(hold.setting, Flag):
            scoped = hold.setting.scoped
            subject = f"Flag {scoped.label}"
            osd = scoped.target if scoped.scope == "osd" else None
        self.eventer.emit(
            severity,
            f"{subject} of cluster '{cluster.name}' {text}",
            fsid=hold.fsid,
            service_type="osd" if osd else None,
            service_id=osd,
        )

    def _drop(self, hold: Hold) -> None:
        self.table.drop([hold])
        self._retry_at.pop(hold.id, None)
        self._query_at.pop(hold.id, None)
        self.work.on_change(hold.fsid)


def _read(view: ClusterView, holds: Sequence[Hold]) -> dict[str, Reading | None]:
    limits = {hold.id: hold.setting for hold in holds if isinstance(hold.setting, BackfillLimit)}
    if not limits:
        return {hold.id: hold.setting.read(view) for hold in holds}
    stored = stored_options(view)
    return {identifier: limit.read_stored(stored) for identifier, limit in limits.items()}


def _is_current(cluster: ClusterMonitor, source: SyncType) -> bool:
    return cluster.sync_objects.peek(source) is not None and not cluster.why_stale(source)
