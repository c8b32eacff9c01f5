"""Repeats pieces of work in threads, and counts how often each has succeeded and failed."""

from __future__ import annotations

import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field


@dataclass
class Activity:
    """`work` starts once in each `period` of seconds, or later if the last round still runs."""

    work: Callable[[], None]
    period: float
    done: int = 0
    failures: Counter[str] = field(default_factory=Counter)
    """By the type of the exception."""

    def repeat(self, name: str, ending: threading.Event) -> None:
        while not ending.is_set():
            began = time.monotonic()
            try:
                self.work()
                self.done += 1
            except Exception as error:  # a busy machine must not end an hour's measurement
                self.failures[type(error).__name__] += 1
                print(f"{time.strftime('%X')} {name}: {error!r:.400}", flush=True)
            ending.wait(began + self.period - time.monotonic())


@contextmanager
def repeating(activities: Mapping[str, Activity]) -> Iterator[None]:
    """Repeat each activity during the block, and then let it finish its round."""
    ending = threading.Event()
    threads = [
        threading.Thread(target=activity.repeat, args=(name, ending), daemon=True)
        for name, activity in activities.items()
    ]
    for thread in threads:
        thread.start()
    try:
        yield
    finally:
        ending.set()
    for thread in threads:
        thread.join()
