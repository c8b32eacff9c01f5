"""Sender: sends points to carbon's line receiver from its own greenlet."""

from __future__ import annotations

import logging
from collections import deque
from collections.abc import Iterable

import gevent
from gevent import socket
from gevent.event import Event

from ..base.backoff import backoff

log = logging.getLogger(__name__)

MAX_WAITING = 100_000
"""Queued lines, of about 100 bytes each: hours' worth at 200 series a minute."""
BATCH = 500
TIMEOUT = 10.0
MIN_BACKOFF, MAX_BACKOFF = 1.0, 30.0

Point = tuple[str, float]


class Sender:
    """Never blocks the caller. While carbon is down or stalled, lines queue up; on overflow the
    oldest are dropped and counted. Carbon acknowledges nothing and a broken connection shows only
    on a later send, so the last batch is resent after a reconnect. Duplicate points are
    harmless."""

    def __init__(self, address: tuple[str, int]) -> None:
        self._address = address
        self._waiting: deque[bytes] = deque()
        self._last: list[bytes] = []
        self._wakeup = Event()
        self._socket: socket.socket | None = None
        self._error: str | None = None
        self._greenlet: gevent.Greenlet[[], None] | None = None
        self.sent = 0
        self.dropped = 0

    @property
    def waiting(self) -> int:
        return len(self._waiting)

    def start(self) -> None:
        self._greenlet = gevent.spawn(self._loop)

    def stop(self) -> None:
        if self._greenlet is not None:
            self._greenlet.kill()
        self._disconnect()

    def send(self, points: Iterable[Point], stamp: int) -> None:
        """Points of one moment (epoch seconds). Returns at once."""
        self._waiting.extend(f"{name} {value:.15g} {stamp}\n".encode() for name, value in points)
        while len(self._waiting) > MAX_WAITING:
            self._waiting.popleft()
            self.dropped += 1
        self._wakeup.set()

    def _loop(self) -> None:
        failures = 0
        while True:
            self._wakeup.wait()
            try:
                self._connect()
                while self._waiting:
                    self._send_batch()
                self._wakeup.clear()
                failures = 0
            except OSError as error:
                self._disconnect()
                if self._error is None:
                    log.warning("carbon at %s:%d: %s", *self._address, error)
                self._error = str(error)
                failures += 1
                gevent.sleep(backoff(failures, MIN_BACKOFF, MAX_BACKOFF))

    def _connect(self) -> None:
        if self._socket is not None and self._is_open(self._socket):
            return
        self._disconnect()
        self._socket = socket.create_connection(self._address, TIMEOUT)
        self._waiting.extendleft(reversed(self._last))
        self._last = []
        if self._error is not None:
            log.info("carbon at %s:%d accepts points again", *self._address)
            self._error = None

    @staticmethod
    def _is_open(connection: socket.socket) -> bool:
        """Carbon never sends, so a readable socket is a closed one."""
        connection.settimeout(0.0)
        try:
            connection.recv(1)
        except BlockingIOError:
            return True
        except OSError:
            return False
        finally:
            connection.settimeout(TIMEOUT)
        return False

    def _send_batch(self) -> None:
        assert self._socket is not None
        batch = [self._waiting.popleft() for _ in range(min(BATCH, len(self._waiting)))]
        try:
            self._socket.sendall(b"".join(batch))
        except OSError:
            self._waiting.extendleft(reversed(batch))
            raise
        self._last = batch
        self.sent += len(batch)

    def _disconnect(self) -> None:
        if self._socket is not None:
            self._socket.close()
        self._socket = None
