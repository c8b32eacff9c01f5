"""What salt-gateway reports to its watchdog. None of it waits for salt-master."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from cthulhu.base.watchdog import Stack, Watchdog


class Worker:
    """A thread for calls that block. Each finished call is progress, however long the queue."""

    def __init__(self, name: str, watchdog: Watchdog) -> None:
        self._part = f"{name} thread"
        self._watchdog = watchdog
        self._pool = ThreadPoolExecutor(1, thread_name_prefix=name)

    async def run(self, function: Callable[..., Any], *given: Any) -> Any:
        call = self._pool.submit(function, *given)
        try:
            return await asyncio.wrap_future(call)
        finally:
            if call.done() and not call.cancelled():
                self._watchdog.progress(self._part)

    async def report_forever(self) -> None:
        """An empty call needs both the thread and the event loop."""
        self._watchdog.progress(self._part)
        while True:
            await self.run(lambda: None)
            await asyncio.sleep(self._watchdog.period)

    def close(self) -> None:
        self._pool.shutdown(wait=False, cancel_futures=True)


def task_stacks(loop: asyncio.AbstractEventLoop) -> Iterator[Stack]:
    """`Task.get_stack` would give only the outermost frame of each."""
    for task in asyncio.all_tasks(loop):
        frames = []
        awaited: Any = task.get_coro()
        while frame := getattr(awaited, "cr_frame", None):
            frames.append(frame)
            awaited = awaited.cr_await
        yield reversed(frames)
