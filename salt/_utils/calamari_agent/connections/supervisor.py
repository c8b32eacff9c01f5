"""The watch engine of the server's minion: one watch for each connection that cthulhu has written."""

from __future__ import annotations

import contextlib
import queue
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from .. import job_cache
from ..program_reports import ProgramReports
from ..protocol.connections import BATCH, KEYRING
from ..settings import Settings
from ..watch import Message
from .watch import ConnectionWatch

SCAN = 0.5
"""Seconds within which a new or deleted connection is noticed."""
PRUNE_EVERY = 60.0
GATHER = 0.2
"""Seconds for which a keepalive waits for those of the other connections. Salt spends 10 ms of CPU
time on each event, which is more than all else that an idle cluster costs."""


class Supervisor:
    """`send(tag, payload)` hands an event to Salt; it is only called from `run`'s thread."""

    def __init__(self, settings: Settings, send: Callable[[str, dict[str, Any]], None]) -> None:
        # Hosts get this file too, but not that package
        from calamari_diamond.connected import Collectors

        assert settings.connections is not None
        self._settings = settings
        self._directory = settings.connections
        self._send = send
        self._outbox: queue.Queue[Message] = queue.Queue()
        self._watches: dict[tuple[str, bytes], ConnectionWatch] = {}
        """By fsid and keyring: a new key needs a new session."""
        self._collectors = Collectors(settings)
        self._written = 0

    def run(self, should_run: Callable[[], bool]) -> None:
        """Work while `should_run()`; called every half second."""
        programs = ProgramReports(self._settings, lambda *message: self._outbox.put(message))
        programs.start()
        next_scan = next_prune = 0.0
        try:
            while should_run():
                if time.monotonic() >= next_scan:
                    self._scan()
                    next_scan = time.monotonic() + SCAN
                if time.monotonic() >= next_prune:
                    job_cache.prune(self._settings)
                    next_prune = time.monotonic() + PRUNE_EVERY
                with contextlib.suppress(queue.Empty):
                    self._send_from(self._next(until=next_scan))
        finally:
            programs.stop()
            self._collectors.follow(set())
            for watch in self._watches.values():
                watch.stop()

    def _next(self, until: float) -> Message:
        """Raises queue.Empty."""
        return self._outbox.get(timeout=max(0.0, until - time.monotonic()))

    def _send_from(self, first: Message) -> None:
        """News is sent at once, with the keepalives that have waited before it."""
        events, until = [first], time.monotonic() + GATHER
        with contextlib.suppress(queue.Empty):
            while len(events) < len(self._watches) and _is_keepalive(events[-1][1]):
                events.append(self._next(until))
        self._send(*(first if len(events) == 1 else (BATCH, {"events": events})))

    def _scan(self) -> None:
        """cthulhu touches the directory after each change."""
        try:
            written = self._directory.stat().st_mtime_ns
        except FileNotFoundError:
            written = 0
        # Timestamps are coarse: the next change may get the same one
        if written == self._written and time.time_ns() - written > 2e9:
            return
        self._written = written
        wanted = set(filter(None, map(_identity, self._directory.glob(f"[!.]*/{KEYRING}"))))
        for gone in self._watches.keys() - wanted:
            self._watches.pop(gone).stop()
        for new in wanted - self._watches.keys():
            self._watches[new] = ConnectionWatch(self._settings, new[0], self._outbox)
            self._watches[new].start()
        self._collectors.follow(wanted)


def _is_keepalive(payload: dict[str, Any]) -> bool:
    return "versions" in payload and not payload["objects"] and "changes" not in payload


def _identity(keyring: Path) -> tuple[str, bytes] | None:
    try:
        return keyring.parent.name, keyring.read_bytes()
    except FileNotFoundError:
        return None
