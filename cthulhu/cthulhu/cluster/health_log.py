"""HealthLog: when each health check of a cluster was raised, and who muted it."""

from __future__ import annotations

from datetime import datetime

from ..clock import now
from ..persistence import health as table
from ..persistence.health import Appearance, MuteNote
from ..persistence.store import Store
from .maps import Health


class HealthLog:
    """Stores the difference between consecutive health reports."""

    def __init__(self, fsid: str, store: Store) -> None:
        self._fsid = fsid
        self._store = store
        self._open: dict[str, Appearance] = {}
        self._last_words: dict[str, str] = {}
        self._notes: dict[str, MuteNote] = {}
        self.generation = 0
        """Incremented on changes that the health report does not show."""

    def restore(self) -> None:
        appearances, notes = self._store.run(table.load, self._fsid)
        self._open = {appearance.code: appearance for appearance in appearances}
        self._last_words = {appearance.code: appearance.message for appearance in appearances}
        self._notes = {note.code: note for note in notes}

    def on_health(self, health: Health, when: datetime | None = None) -> None:
        """A check whose severity changed counts as cleared and raised again."""
        when = when or now()
        gone = [
            (code, self._last_words.get(code, appearance.message))
            for code, appearance in self._open.items()
            if code not in health.checks or health.checks[code].severity != appearance.severity
        ]
        for code, _ in gone:
            del self._open[code]
        came = [
            Appearance(code, check.severity, check.summary.message, when)
            for code, check in health.checks.items()
            if code not in self._open
        ]
        self._open.update((appearance.code, appearance) for appearance in came)
        self._last_words = {code: check.summary.message for code, check in health.checks.items()}
        if gone or came:
            self._store.later(table.record, self._fsid, gone, came, when)
        self._drop_notes(health)

    def since(self, code: str) -> datetime | None:
        """When an active check was first seen; None if it is not active."""
        appearance = self._open.get(code)
        return appearance.since if appearance else None

    def note(self, code: str) -> MuteNote | None:
        return self._notes.get(code)

    def keep_note(self, note: MuteNote) -> None:
        """Record who muted a check and why, until it is unmuted."""
        self._notes[note.code] = note
        self.generation += 1
        self._store.later(table.keep_note, self._fsid, note)

    def _drop_notes(self, health: Health) -> None:
        muted = {mute.code for mute in health.mutes}
        over = [code for code in self._notes if code not in muted]
        if over:
            for code in over:
                del self._notes[code]
            self._store.later(table.drop_notes, self._fsid, over)
