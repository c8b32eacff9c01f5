"""The pool of engines: started on demand, one job at a time each, killed if they hang."""

from __future__ import annotations

import logging
import os
import signal
import socket
import subprocess
import sys
import threading
import time
from contextlib import suppress

import msgspec
from django.conf import settings

from .wire import (
    SETTINGS_VARIABLE,
    EngineSettings,
    Job,
    Refusal,
    Reply,
    receive,
    reply_decoder,
    send,
)

log = logging.getLogger(__name__)

QUEUE_SECONDS = 10.0
"""How long a job waits for a free engine."""
START_SECONDS = 20.0
GRACE = 2.0
UNUSED_SECONDS = 600.0

_BUSY = Refusal(503, "metrics_busy", "Too many graphs are being drawn; try again in a moment")
_FAILED = Refusal(503, "metrics_unavailable", "The metrics are unavailable; see the log")


class _EngineExited(Exception):
    """An engine exited before replying; the log has the reason."""


class _Engine:
    def __init__(self, settings: EngineSettings) -> None:
        ours, theirs = socket.socketpair()
        with theirs:
            self._process = subprocess.Popen(
                [sys.executable, "-m", "calamari_web.graphite.engine", str(theirs.fileno())],
                pass_fds=[theirs.fileno()],
                stdin=subprocess.DEVNULL,
                stdout=subprocess.DEVNULL,
                env={**os.environ, SETTINGS_VARIABLE: msgspec.json.encode(settings).decode()},
            )
        self._channel = ours
        self._first, self.asked_at = START_SECONDS, time.monotonic()
        self._seconds = settings.seconds

    @property
    def alive(self) -> bool:
        return self._process.poll() is None

    def ask(self, job: Job) -> Reply:
        """Raises OSError if it times out or exits."""
        self._channel.settimeout(self._seconds + self._first + GRACE)
        self._first, self.asked_at = 0.0, time.monotonic()
        send(self._channel, job)
        frame = receive(self._channel)
        if frame is None:
            raise ConnectionResetError("the engine exited")
        return reply_decoder.decode(frame)

    def stop(self) -> int:
        """Its exit status; the negative number of the signal that ended it."""
        self._channel.close()
        try:
            return self._process.wait(timeout=1)
        except subprocess.TimeoutExpired:
            self._process.kill()
            return self._process.wait()


class Pool:
    def __init__(self, settings: EngineSettings) -> None:
        self.settings = settings
        self._free = threading.Semaphore(settings.processes)
        self._idle: list[_Engine] = []

    def ask(self, job: Job) -> Reply:
        if not self._free.acquire(timeout=QUEUE_SECONDS):
            return _BUSY
        try:
            if (idle := self._idle_engine()) is not None:
                # It may have died while idle; then retry with a new one.
                with suppress(_EngineExited):
                    return self._ask(idle, job)
            return self._ask(_Engine(self.settings), job)
        except _EngineExited:
            return _FAILED
        except OSError as error:
            log.error("Cannot start a metrics engine: %s", error)
            return _FAILED
        finally:
            self._free.release()

    def _ask(self, engine: _Engine, job: Job) -> Reply:
        try:
            reply = engine.ask(job)
        except TimeoutError:
            engine.stop()
            return self._too_slow()
        except (OSError, msgspec.DecodeError) as error:
            status = engine.stop()
            if status == -signal.SIGALRM:
                return self._too_slow()
            log.error("A metrics engine exited with status %s: %s", status, error)
            raise _EngineExited from error
        except BaseException:
            # The caller is gone; the next one must not receive its reply.
            engine.stop()
            raise
        if isinstance(reply, Refusal) and reply.last:
            engine.stop()
        else:
            self._idle.append(engine)
        return reply

    def _idle_engine(self) -> _Engine | None:
        while self._idle:
            engine = self._idle.pop()
            if engine.alive:
                return engine
            log.warning("An idle metrics engine exited with status %s", engine.stop())
        return None

    def _too_slow(self) -> Refusal:
        detail = f"This query takes longer than {self.settings.seconds:g} s: narrow it down"
        return Refusal(503, "metrics_too_slow", detail)

    def stop_unused(self, seconds: float = UNUSED_SECONDS) -> None:
        """An engine needs 40 MB, and half a second to start again."""
        while self._idle and time.monotonic() - self._idle[0].asked_at >= seconds:
            self._idle.pop(0).stop()

    def close(self) -> None:
        """Stop the idle engines."""
        while self._idle:
            self._idle.pop().stop()


_pool: Pool | None = None
_lock = threading.Lock()


def pool() -> Pool:
    """This process's pool, for the current settings."""
    global _pool
    with _lock:
        if _pool is None or _pool.settings is not settings.CALAMARI_GRAPHITE:
            if _pool is not None:
                _pool.close()
            _pool = Pool(settings.CALAMARI_GRAPHITE)
        return _pool
