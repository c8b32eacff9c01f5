"""cthulhu's stream of changes (docs/api.md)."""

from __future__ import annotations

from collections import deque
from collections.abc import Iterator
from typing import Any
from uuid import uuid4

import msgspec
from gevent.queue import Empty, Full, Queue

from ..wire import StreamMessage

RING_SIZE = 5000
SUBSCRIBER_QUEUE = 2000
KEEP_ALIVE = 10.0


class Stream:
    """Numbers and buffers the latest messages, and delivers them to every subscriber."""

    def __init__(self) -> None:
        self.instance = uuid4().hex[:12]
        self._sequence = 0
        self._ring: deque[tuple[int, bytes]] = deque(maxlen=RING_SIZE)
        self._subscribers: set[Queue[bytes]] = set()

    @property
    def subscribers(self) -> int:
        return len(self._subscribers)

    def publish(self, kind: str, fsid: str | None, data: dict[str, Any]) -> None:
        """Never blocks: a subscriber that falls behind is disconnected."""
        self._sequence += 1
        message = StreamMessage(self._identifier(self._sequence), kind, fsid, data)
        line = msgspec.json.encode(message) + b"\n"
        self._ring.append((self._sequence, line))
        for queue in list(self._subscribers):
            try:
                queue.put_nowait(line)
            except Full:
                self._subscribers.discard(queue)

    def subscribe(self, after: str | None) -> Iterator[bytes]:
        """The lines after that id, endlessly, with empty lines as keepalives.

        Without an id, starts with the whole buffer. An expired id, or one of another instance,
        yields `resync` and then only new messages.
        """
        backlog = self._backlog(after)
        queue: Queue[bytes] = Queue(maxsize=SUBSCRIBER_QUEUE)
        self._subscribers.add(queue)
        try:
            yield from backlog
            while queue in self._subscribers or not queue.empty():
                try:
                    yield queue.get(timeout=KEEP_ALIVE)
                except Empty:
                    yield b"\n"
        finally:
            self._subscribers.discard(queue)

    def _identifier(self, sequence: int) -> str:
        return f"{self.instance}-{sequence}"

    def _backlog(self, after: str | None) -> list[bytes]:
        if after is None:
            return [line for _, line in self._ring]
        instance, _, number = after.rpartition("-")
        oldest = self._ring[0][0] if self._ring else self._sequence + 1
        if instance == self.instance and number.isascii() and number.isdigit():
            sequence = int(number)
            if oldest - 1 <= sequence <= self._sequence:
                return [line for known, line in self._ring if known > sequence]
        resync = StreamMessage(self._identifier(self._sequence), "resync", None, {})
        return [msgspec.json.encode(resync) + b"\n"]
