"""HealthLog: when each health check of a cluster was raised, and who muted it."""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import datetime

from ..base.clock import now
from ..persistence import health as table
from ..persistence.health import ActiveCheck, MuteNote
from ..persistence.store import Store
from .maps import Health, HealthSummary

NO_CONTACT = "CALAMARI_NO_CONTACT"
"""The history has a row with this code for each time in which Ceph's health was not known."""
_NO_CONTACT_MESSAGE = "Calamari had no contact with the cluster"
_PERCENTAGE = re.compile(r"\((\d+(?:\.\d+)?)%\)")


class HealthLog:
    """Stores the difference between consecutive health reports."""

    def __init__(self, fsid: str, store: Store) -> None:
        self._fsid = fsid
        self._store = store
        self._open: dict[str, ActiveCheck] = {}
        self._notes: dict[str, MuteNote] = {}
        self.generation = 0
        """Incremented on changes that the health report does not show."""

    def restore(self) -> None:
        checks, notes = self._store.run(table.load, self._fsid)
        self._open = {active.code: active for active in checks}
        self._notes = {note.code: note for note in notes}

    def on_health(self, health: Health) -> None:
        """A check whose severity changed counts as cleared and raised again."""
        when = now()
        cleared = [
            (code, active.message)
            for code, active in self._open.items()
            if code != NO_CONTACT
            if code not in health.checks or health.checks[code].severity != active.severity
        ]
        for code, _ in cleared:
            del self._open[code]
        raised = [
            ActiveCheck(code, check.severity, check.summary.message, when, check.summary.count)
            for code, check in health.checks.items()
            if code not in self._open
        ]
        self._open.update((active.code, active) for active in raised)
        for code, check in health.checks.items():
            self._keep_worst(self._open[code], check.summary)
        if cleared or raised:
            self._store.later(table.record, self._fsid, cleared, raised, when)
        self._drop_notes(health)

    def on_lost_contact(self, since: datetime) -> None:
        if NO_CONTACT not in self._open:
            active = self._open[NO_CONTACT] = ActiveCheck(
                NO_CONTACT, "HEALTH_ERR", _NO_CONTACT_MESSAGE, since
            )
            self._store.later(table.record, self._fsid, [], [active], since)

    def on_contact(self) -> None:
        if self._open.pop(NO_CONTACT, None):
            cleared = [(NO_CONTACT, _NO_CONTACT_MESSAGE)]
            self._store.later(table.record, self._fsid, cleared, [], now())

    def on_removed(self) -> None:
        """End the active checks. The history shows the time until the cluster returns as unknown."""
        when = now()
        cleared = [(code, it.message) for code, it in self._open.items() if code != NO_CONTACT]
        self._store.later(table.record, self._fsid, cleared, [], when)
        self._store.later(table.drop_notes, self._fsid, [*self._notes])
        self.on_lost_contact(when)

    def on_added(self) -> None:
        """End the unknown time of a cluster that was removed before."""
        cleared = [(NO_CONTACT, _NO_CONTACT_MESSAGE)]
        self._store.later(table.record, self._fsid, cleared, [], now())

    def since(self, code: str) -> datetime | None:
        """When an active check was first seen; None if it is not active."""
        active = self._open.get(code)
        return active.since if active else None

    def note(self, code: str) -> MuteNote | None:
        return self._notes.get(code)

    def keep_note(self, note: MuteNote) -> None:
        """Record who muted a check and why, until it is unmuted."""
        self._notes[note.code] = note
        self.generation += 1
        self._store.later(table.keep_note, self._fsid, note)

    def _keep_worst(self, worst: ActiveCheck, summary: HealthSummary) -> None:
        """Keep the later of two equal summaries, but write that one only when the check clears."""
        new = replace(worst, message=summary.message, count=summary.count)
        if _extent(new) >= _extent(worst):
            self._open[new.code] = new
        if _extent(new) > _extent(worst):
            self._store.later(table.keep_worst, self._fsid, new)

    def _drop_notes(self, health: Health) -> None:
        muted = {mute.code for mute in health.mutes}
        over = [code for code in self._notes if code not in muted]
        if over:
            for code in over:
                del self._notes[code]
            self._store.later(table.drop_notes, self._fsid, over)


def _extent(check: ActiveCheck) -> tuple[float, int]:
    """Return how bad a summary is. Ceph counts degraded PGs, however few objects they still lack."""
    percentage = _PERCENTAGE.search(check.message)
    return float(percentage[1]) if percentage else 0.0, check.count
