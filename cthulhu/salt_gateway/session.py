"""One connected client: its calls, and its queue of frames to write."""

from __future__ import annotations

import asyncio
import logging
from collections import deque
from collections.abc import Awaitable, Callable
from typing import Any

from . import frames
from .errors import Refusal

log = logging.getLogger(__name__)

MAX_EVENTS = 10_000
MAX_BYTES = 128 * 1024 * 1024
MAX_CALLS = 256  # at once; beyond that the client is not read

Call = Callable[[str, dict[str, Any]], Awaitable[Any]]


class Session:
    """Serves a client until it disconnects.

    Events wait in a bounded queue. When the client reads too slowly they are dropped, and it
    receives their count (`overflow`) before any newer event. Replies are never dropped: MAX_CALLS
    bounds their number.
    """

    def __init__(
        self,
        reader: asyncio.StreamReader,
        writer: asyncio.StreamWriter,
        call: Call,
        max_events: int = MAX_EVENTS,
    ) -> None:
        self._reader = reader
        self._writer = writer
        self._call = call
        self._max_events = max_events
        self._replies: deque[bytes] = deque()
        self._events: deque[bytes] = deque()
        self._event_bytes = 0
        self._dropped = 0
        self._work = asyncio.Event()
        self._calls: set[asyncio.Task[None]] = set()
        self._room = asyncio.Semaphore(MAX_CALLS)
        self._closing = False

    async def serve(self) -> None:
        """Until the client disconnects, the stream is corrupt, or `close` is called."""
        sender = asyncio.create_task(self._write())
        try:
            while not self._closing:
                await self._room.acquire()
                try:
                    value = await frames.read(self._reader)
                except frames.BadFrame as error:
                    self._room.release()
                    self._reply(0, "error", Refusal("bad_frame", str(error)).as_reply())
                    continue
                task = asyncio.create_task(self._answer(value))
                self._calls.add(task)
                task.add_done_callback(self._answered)
        except frames.FrameTooLarge as error:
            self._reply(0, "error", Refusal("frame_too_large", str(error)).as_reply())
        except (asyncio.IncompleteReadError, OSError):
            self._dropped, self._closing = 0, True
        finally:
            self.close()
            for task in self._calls:
                task.cancel()
            try:
                await asyncio.wait_for(sender, 2.0)
            except TimeoutError:
                sender.cancel()
            await self._hang_up()

    async def _hang_up(self) -> None:
        """Close the connection, and retrieve its exception so that asyncio does not log it."""
        self._writer.close()
        try:
            await asyncio.wait_for(self._writer.wait_closed(), 2.0)
        except TimeoutError:
            self._writer.transport.abort()
        except OSError as error:
            log.debug("A client was gone before its connection was closed: %s", error)

    def close(self) -> None:
        """Stop as soon as what is queued as replies has been written."""
        self._closing = True
        self._work.set()

    def event(self, frame: bytes) -> None:
        """Queue an event for this client, or count it as dropped."""
        is_full = len(self._events) >= self._max_events
        if self._dropped or is_full or self._event_bytes + len(frame) > MAX_BYTES:
            self._dropped += 1
            return
        self._events.append(frame)
        self._event_bytes += len(frame)
        self._work.set()

    def drop(self) -> None:
        """Count an event that could not be encoded."""
        self._dropped += 1
        self._work.set()

    async def _answer(self, value: Any) -> None:
        try:
            number, operation, arguments = self._parse_call(value)
        except Refusal as refusal:
            self._reply(0, "error", refusal.as_reply())
            return
        try:
            self._reply(number, "ok", await self._call(operation, arguments))
        except Refusal as refusal:
            self._reply(number, "error", refusal.as_reply())
        except frames.FrameTooLarge as error:
            self._reply(number, "error", Refusal("too_large", str(error)).as_reply())
        except Exception as error:  # the client must get an answer to each call
            log.exception("The operation %r failed", operation)
            self._reply(number, "error", {"code": "internal", "message": type(error).__name__})

    @staticmethod
    def _parse_call(value: Any) -> tuple[int, str, dict[str, Any]]:
        if isinstance(value, list) and len(value) == 3:
            number, operation, arguments = value
            if (
                isinstance(number, int)
                and isinstance(operation, str)
                and isinstance(arguments, dict)
                and all(isinstance(key, str) for key in arguments)
            ):
                return number, operation, arguments
        raise Refusal("bad_frame", "a call is [number, operation, {arguments}]")

    def _answered(self, task: asyncio.Task[None]) -> None:
        self._calls.discard(task)
        self._room.release()

    def _reply(self, number: int, kind: str, value: Any) -> None:
        self._replies.append(frames.encode([number, kind, value]))
        self._work.set()

    async def _write(self) -> None:
        """Write queued frames until `close`. A disconnect is no error: it also ends the reader."""
        try:
            while True:
                await self._work.wait()
                self._work.clear()
                while frame := self._next():
                    self._writer.write(frame)
                    await self._writer.drain()
                if self._closing:
                    return
        except OSError as error:
            log.debug("A client disconnected during a write: %s", error)

    def _next(self) -> bytes:
        """Replies first, then events, then how many events were dropped after those."""
        if self._replies:
            return self._replies.popleft()
        if self._closing:
            return b""
        if self._events:
            frame = self._events.popleft()
            self._event_bytes -= len(frame)
            return frame
        if self._dropped:
            dropped, self._dropped = self._dropped, 0
            log.warning("A client read too slowly: %d events dropped", dropped)
            return frames.encode([0, "overflow", {"dropped": dropped}])
        return b""
