"""Measures stalls of the event loop: a greenlet that does not yield blocks all others."""

from __future__ import annotations

import logging
import sys
import time
from collections import deque
from types import FrameType
from typing import Any

import gevent
from gevent import monkey

from ..base.clock import from_epoch, iso
from ..wire import HubStatus

log = logging.getLogger(__name__)

SLICE = 10.0
SLICES = 6
TOO_LONG = 0.05
"""CPU seconds without yielding that are logged, at most once per SLICE."""
SAMPLE_INTERVAL = 0.025
DEPTH = 4

_start_thread = monkey.get_original("_thread", "start_new_thread")
_get_ident = monkey.get_original("_thread", "get_ident")
_allocate_lock = monkey.get_original("_thread", "allocate_lock")
_sleep = monkey.get_original("time", "sleep")


class HubWatch:
    """Times each round of the event loop, from one poll to the next, so an idle loop is never woken.
    A native thread samples the stack during a stall."""

    def __init__(self) -> None:
        self._longest = 0.0
        self._longest_at = time.time()
        self._longest_cpu = 0.0
        self._where = ""
        self._slices: deque[float] = deque([0.0], maxlen=SLICES)
        self._busy: deque[float] = deque([0.0], maxlen=SLICES)
        self._logged = False
        """A stall has been logged in this slice."""
        self._watchers: list[Any] = []
        self._woke_at = self._slice_ends = time.perf_counter()
        self._cpu_at_wakeup = 0.0
        """CPU time of the watched thread at the last wake-up; waiting does not count as a stall."""
        self._seen = ""
        """The stack sampled since the last wake-up."""
        self._is_polling = False
        self._wakeup = _allocate_lock()
        """The sampling thread waits for this lock while the loop polls."""

    def start(self) -> None:
        self._cpu_at_wakeup = time.thread_time()
        self._woke_at = time.perf_counter()
        loop: Any = gevent.get_hub().loop
        # The first after each poll, and the last before the next
        self._watchers = [
            loop.check(ref=False, priority=loop.MAXPRI),
            loop.prepare(ref=False, priority=loop.MINPRI),
        ]
        for watcher, callback in zip(self._watchers, (self._begin, self._end), strict=True):
            watcher.start(callback)
        _start_thread(self._sample, (_get_ident(), time.pthread_getcpuclockid(_get_ident())))

    def stop(self) -> None:
        while self._watchers:
            self._watchers.pop().close()
        self._wake_sampler()

    def status(self) -> HubStatus:
        return HubStatus(
            longest=round(self._longest, 4),
            longest_at=iso(from_epoch(self._longest_at)) or "",
            recent=round(max(self._slices), 4),
            recent_cpu=round(max(self._busy), 4),
            longest_cpu=round(self._longest_cpu, 4),
            where=self._where,
        )

    def _begin(self) -> None:
        self._woke_at = time.perf_counter()
        self._wake_sampler()

    def _wake_sampler(self) -> None:
        self._is_polling = False
        if self._wakeup.locked():
            self._wakeup.release()

    def _end(self) -> None:
        self._is_polling = True
        now, worked = time.perf_counter(), time.thread_time()
        gap, busy = now - self._woke_at, worked - self._cpu_at_wakeup
        self._cpu_at_wakeup = worked
        where, self._seen = self._seen, ""
        if now >= self._slice_ends:
            self._slices.append(0.0)
            self._busy.append(0.0)
            self._logged = False
            self._slice_ends = now + SLICE
        self._slices[-1] = max(self._slices[-1], gap)
        self._busy[-1] = max(self._busy[-1], busy)
        if gap > self._longest:
            self._longest, self._longest_at = gap, time.time()
        if busy > self._longest_cpu:
            self._longest_cpu, self._where = busy, where
        if busy > TOO_LONG and not self._logged:
            self._logged = True
            log.warning(
                "Event loop blocked for %.0f ms of CPU time, in %s", busy * 1000, where or "?"
            )

    def _sample(self, watched: int, clock: int) -> None:
        """Runs in its own thread until `stop`. A long C call that holds the GIL is seen when it
        returns, still in its caller."""
        while self._watchers:
            if self._is_polling:
                self._wakeup.acquire()
            _sleep(SAMPLE_INTERVAL)
            if time.clock_gettime(clock) - self._cpu_at_wakeup > TOO_LONG / 2 and not self._seen:
                self._seen = _where(sys._current_frames().get(watched))


def _where(frame: FrameType | None) -> str:
    """The innermost functions of a stack: `listing/rows.py:236 _sorted < ...`."""
    found: list[str] = []
    while frame is not None and len(found) < DEPTH:
        path = "/".join(frame.f_code.co_filename.split("/")[-2:])
        found.append(f"{path}:{frame.f_lineno} {frame.f_code.co_name}")
        frame = frame.f_back
    return " < ".join(found)
