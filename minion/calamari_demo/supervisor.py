"""Restarting processes that exit, with backoff."""

from __future__ import annotations

import time
from collections.abc import Callable
from dataclasses import dataclass

from calamari_agent.backoff import next_delay

FIRST_PAUSE = 1.0
LONGEST_PAUSE = 30.0
# Seconds of uptime that reset the backoff
STABLE_UPTIME = 60.0


@dataclass
class Watched:
    """A process to keep running; without `start` its exit is only reported."""

    name: str
    pid: Callable[[], int | None]
    start: Callable[[], None] | None = None
    running: bool = True
    pause: float = FIRST_PAUSE
    due: float = 0.0
    started: float = 0.0


class Supervisor:
    """Call `check` about every half second. Times are monotonic."""

    def __init__(
        self,
        watched: list[Watched],
        say: Callable[[str], None],
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._watched = watched
        self._say = say
        self._clock = clock
        for process in watched:
            process.started = clock()

    def check(self) -> bool:
        """Note exits, and restart what is due. Returns whether any process has changed."""
        now = self._clock()
        before = [(process.running, process.started) for process in self._watched]
        for process in self._watched:
            alive = process.pid() is not None
            if alive and not process.running:
                process.running, process.started = True, now
            elif process.running and not alive:
                self._note_exit(process, now)
            elif not process.running and process.start and now >= process.due:
                process.start()
                process.running, process.started = True, now
        return before != [(process.running, process.started) for process in self._watched]

    def _note_exit(self, process: Watched, now: float) -> None:
        process.running = False
        if process.start is None:
            self._say(f"{process.name} has exited")
            return
        if now - process.started >= STABLE_UPTIME:
            process.pause = FIRST_PAUSE
        process.due = now + process.pause
        self._say(f"{process.name} has exited; restarting in {process.pause:g} s")
        process.pause = next_delay(process.pause, LONGEST_PAUSE)
