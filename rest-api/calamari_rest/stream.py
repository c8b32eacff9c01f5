"""Fans cthulhu's stream out to browsers, with one subscription per worker process.

A StreamHub reads the stream in one thread (a greenlet under gunicorn), buffers the latest messages,
and encodes each once for all browsers. A browser that reconnects with its last message id gets what
it missed, or `resync` if that is no longer buffered.
"""

from __future__ import annotations

import logging
import random
import threading
import time
from collections import deque
from collections.abc import Callable, Iterator
from functools import cache

import msgspec

from cthulhu import __version__
from cthulhu.rpc.client import LostRemote, RpcClient, RpcError
from cthulhu.wire import StreamMessage

from .remote import rpc

logger = logging.getLogger(__name__)

RING_SIZE = 5000
QUEUE_SIZE = 2000
"""The loss of a rack causes an event for each OSD at once. Beyond this, each page reloads everything."""
MAX_STREAMS = 2000
KEEP_ALIVE = 15.0
MAX_AGE = 900.0
"""Seconds until a stream ends; the browser reconnects and is authenticated again."""
RECONNECT_DELAY = 1.0


MessageFilter = Callable[[bytes], bytes | None]
"""Rewrites an encoded message for one browser; None drops it."""
Permitted = Callable[[], bool]
"""Whether the client is still authorized. Checked before each delivery."""


class TooManyStreams(Exception):
    """This worker process has reached its limit of streams."""


def frame(message: StreamMessage) -> bytes:
    """One server-sent event. A message without an id leaves the browser's last id as it was."""
    identifier = f"id: {message.id}\n" if message.id else ""
    head = f"{identifier}event: {message.type}\ndata: ".encode()
    return head + msgspec.json.encode(message) + b"\n\n"


class StreamHub:
    """Reads cthulhu's stream once and fans it out. Thread-safe; works with greenlets."""

    def __init__(self, client: RpcClient, *, max_streams: int = MAX_STREAMS) -> None:
        self._client = client
        self._max_streams = max_streams
        self._lock = threading.Lock()
        self._ring: deque[tuple[str, bytes]] = deque(maxlen=RING_SIZE)
        self._last_id = ""
        self._outage: bytes | None = None
        self._subscriptions: set[Subscription] = set()
        self._thread: threading.Thread | None = None
        self._closed = False

    def start(self) -> None:
        """Idempotent."""
        with self._lock:
            if self._thread is None:
                self._thread = threading.Thread(target=self._read, name="stream", daemon=True)
                self._thread.start()

    def position(self) -> str:
        """Id of the latest message, which later reads reflect. Empty if not known yet."""
        self.start()
        return self._last_id

    def close(self) -> None:
        """End every stream; the hub cannot be used again."""
        self._closed = True
        for subscription in list(self._subscriptions):
            subscription.end()

    def subscribe(
        self,
        after: str | None = None,
        transform: MessageFilter | None = None,
        permitted: Permitted = lambda: True,
    ) -> Subscription:
        """Raises TooManyStreams."""
        self.start()
        with self._lock:
            if self._closed or len(self._subscriptions) >= self._max_streams:
                raise TooManyStreams("This server has reached its limit of open streams")
            subscription = Subscription(self, transform, permitted)
            instance = self._last_id.rpartition("-")[0]
            data = {"instance": instance, "version": __version__}
            backlog = self._backlog(after)
            # hello carries the stream's position, but must not overtake the backlog.
            position = "" if backlog else self._last_id
            subscription.put(frame(StreamMessage(position, "hello", None, data)))
            if self._outage is not None:
                subscription.put(self._outage)
            for message in backlog:
                subscription.put(message)
            self._subscriptions.add(subscription)
        return subscription

    def publish(self, message: StreamMessage) -> None:
        """Send a message to all. `resync` clears the ring: earlier messages cannot be replayed."""
        encoded = frame(message)
        with self._lock:
            if message.type == "resync":
                self._ring.clear()
            self._ring.append((message.id, encoded))
            self._last_id = message.id
            for subscription in self._subscriptions:
                subscription.put(encoded)

    def forget(self, subscription: Subscription) -> None:
        with self._lock:
            self._subscriptions.discard(subscription)

    def resync_frame(self) -> bytes:
        return frame(StreamMessage(self._last_id, "resync", None, {}))

    def _backlog(self, after: str | None) -> list[bytes]:
        if not after or after == self._last_id:
            return []
        missed: list[bytes] = []
        for identifier, encoded in reversed(self._ring):
            if identifier == after:
                missed.reverse()
                return missed if len(missed) < QUEUE_SIZE else [self.resync_frame()]
            missed.append(encoded)
        return [self.resync_frame()]

    def _read(self) -> None:
        connected = True
        while not self._closed:
            try:
                for message in self._client.stream(self._last_id or None):
                    connected = True
                    self._report_outage(None)
                    if message is not None:
                        self.publish(message)
                    if self._closed:
                        return
            except (LostRemote, RpcError) as error:
                if connected and not self._closed:
                    logger.warning("%s; retrying every %.0f s", error, RECONNECT_DELAY)
                connected = False
                self._report_outage(str(error))
            time.sleep(RECONNECT_DELAY)

    def _report_outage(self, error: str | None) -> None:
        """Report once that cthulhu is unavailable or, with None, available again.

        The message has no id and is never replayed.
        """
        with self._lock:
            if (error is not None) == (self._outage is not None):
                return
            data = {"up": error is None, "error": error}
            encoded = frame(StreamMessage("", "service", None, data))
            self._outage = None if error is None else encoded
            for subscription in self._subscriptions:
                subscription.put(encoded)


class Subscription:
    """The messages of one browser: an endless iterator of bytes, with keep-alive comments."""

    def __init__(
        self, hub: StreamHub, transform: MessageFilter | None, permitted: Permitted
    ) -> None:
        self._hub = hub
        self._transform = transform
        self._permitted = permitted
        self._queue: deque[bytes] = deque()
        self._wakeup = threading.Condition()
        self._ended = False
        # Jitter, so that browsers do not all reconnect at once.
        self._deadline = time.monotonic() + MAX_AGE * random.uniform(0.8, 1.0)

    def put(self, encoded: bytes) -> None:
        """Never blocks. A slow reader loses its queue and has to resync."""
        for_us = self._transform(encoded) if self._transform else encoded
        if for_us is None:
            return
        with self._wakeup:
            if len(self._queue) >= QUEUE_SIZE:
                self._queue.clear()
                for_us = self._hub.resync_frame()
            self._queue.append(for_us)
            self._wakeup.notify()

    def end(self) -> None:
        with self._wakeup:
            self._ended = True
            self._wakeup.notify()

    def close(self) -> None:
        self._hub.forget(self)

    def __iter__(self) -> Iterator[bytes]:
        yield b"retry: 1000\n\n"
        while not self._ended and time.monotonic() < self._deadline:
            with self._wakeup:
                if not self._queue and not self._ended:
                    self._wakeup.wait(KEEP_ALIVE)
                ready = b"".join(self._queue)
                self._queue.clear()
            if not self._permitted():
                return
            yield ready or b": keep-alive\n\n"


@cache
def hub() -> StreamHub:
    return StreamHub(rpc())
