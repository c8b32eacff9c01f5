"""The watchdog of cthulhu and salt-gateway: systemd's protocol (sd_notify), and stack traces.

A native thread sends a keepalive whenever every part of the process has made progress. Without
keepalives the service manager sends SIGABRT, and starts the process again. So a process that is
stopped, or hangs with the GIL held, is restarted too. Standard library only: it runs before the
slow imports, with gevent or without.
"""

from __future__ import annotations

import contextlib
import faulthandler
import os
import socket
import sys
import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from importlib import import_module
from pathlib import Path
from types import FrameType
from typing import Any

TIMEOUT = 40.0
"""Seconds; WatchdogSec of the shipped units. Without a service manager, stacks are only logged."""
CHECKS = 40
"""Per timeout."""
LOG_AFTER = 0.75
"""The fraction of the timeout after which the stacks are logged."""
STARVED = 20
"""A process that waits this many times longer for a CPU than it runs is slow, not hung."""

Stack = Iterable[FrameType]
"""Innermost frame first."""


class Watchdog:
    """Until a part has reported, the process counts as starting, which may take any time."""

    def __init__(self) -> None:
        # Removed, so that no child process speaks for this one
        address, microseconds, pid = (
            os.environ.pop(name, "") for name in ("NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID")
        )
        supervised = microseconds.isdigit() and int(microseconds) and pid in ("", str(os.getpid()))
        self._timeout = int(microseconds) / 1e6 if supervised else TIMEOUT
        self._address = (
            ("\0" + address[1:] if address[:1] == "@" else address) if supervised else ""
        )
        self._progress: dict[str, float] = {}
        self.period = self._timeout / CHECKS
        """Seconds between two reports of a part that has nothing to do."""
        self.suspended: Callable[[], Iterable[Stack]] = tuple
        """The stacks of greenlets or asyncio tasks. Called in the watchdog's thread."""

    def start(self, original: Callable[[str, str], Any] | None = None) -> None:
        """`original` is `gevent.monkey.get_original` in a monkey-patched process."""
        original = original or (lambda module, name: getattr(import_module(module), name))
        faulthandler.enable()  # at SIGABRT it prints the threads' stacks, and needs no GIL
        sender = original("socket", "socket")(socket.AF_UNIX, socket.SOCK_DGRAM)
        original("_thread", "start_new_thread")(self._watch, (sender, original("time", "sleep")))

    def progress(self, part: str) -> None:
        """From now on `part` must report regularly. For any thread."""
        self._progress[part] = time.monotonic()

    def _watch(self, sender: socket.socket, sleep: Callable[[float], None]) -> None:
        since, used, logged = 0.0, _cpu_use(), False
        while True:
            now = time.monotonic()
            stalled = [part for part, at in self._progress.copy().items() if at < since]
            if not stalled:
                if logged:
                    _log(f"Progress again after {now - since:.0f} s")
                since, used, logged = now, _cpu_use(), False
            if not stalled or self._is_starved(now - since, used):
                if self._address:
                    with contextlib.suppress(OSError):  # nobody listens, or not at the moment
                        sender.sendto(b"WATCHDOG=1", socket.MSG_DONTWAIT, self._address)
            elif not logged and now - since > LOG_AFTER * self._timeout:
                logged = True
                _log(f"No progress for {now - since:.0f} s: {', '.join(stalled)}\n{self._stacks()}")
            sleep(self.period)

    def _is_starved(self, seconds: float, before: tuple[float, float]) -> bool:
        """Limited by CPU time, so that an endless loop is ended on a loaded machine too."""
        ran, waited = (now - then for now, then in zip(_cpu_use(), before, strict=True))
        return waited > max(seconds / 2, STARVED * ran) and ran < self._timeout / 10

    def _stacks(self) -> str:
        """Files, lines and functions only: values may be secrets. Equal stacks are counted."""
        threads = [callers(frame) for frame in sys._current_frames().values()]
        found = Counter(("thread", _text(stack)) for stack in threads)
        try:
            found.update(("suspended task", _text(stack)) for stack in self.suspended())
        except Exception as error:  # they change while they are read
            _log(f"Not all stacks could be read: {type(error).__name__}")
        return "\n".join(
            f"{count} x {kind} (most recent call first):{text}"
            for (kind, text), count in found.items()
        )


def callers(frame: FrameType | None) -> Iterator[FrameType]:
    while frame is not None:
        yield frame
        frame = frame.f_back


def _text(stack: Stack) -> str:
    return "".join(
        f'\n  File "{frame.f_code.co_filename}", line {frame.f_lineno} in {frame.f_code.co_name}'
        for frame in stack
    )


def _cpu_use() -> tuple[float, float]:
    """Seconds that this process has run, and that its threads have waited for a CPU."""
    waited = 0
    with contextlib.suppress(OSError):
        for thread in os.listdir("/proc/self/task"):
            with contextlib.suppress(OSError):
                waited += int(Path(f"/proc/self/task/{thread}/schedstat").read_bytes().split()[1])
    return time.process_time(), waited / 1e9


def _log(message: str) -> None:
    """Not through `logging`: what hangs may hold its lock."""
    line = f"{time.strftime('%Y-%m-%d %H:%M:%S')} WARNING {__name__}: {message}\n"
    with contextlib.suppress(OSError):
        os.write(2, line.encode(errors="replace"))
