"""salt-master's event bus, used so that a dead or stopped master cannot block our event loop."""

from __future__ import annotations

import asyncio
import contextlib
import logging
from collections.abc import Callable
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import msgpack
import salt.transport.frame
import salt.utils.event

log = logging.getLogger(__name__)

CHUNK = 65536


class EventBus:
    """One connection in each direction, for the lifetime of one master."""

    def __init__(self, opts: dict[str, Any], receive: Callable[[bytes], None]) -> None:
        """`receive` gets each event, still encoded."""
        self._opts = opts
        self._receive = receive
        self._listener = asyncio.create_task(self._listen())
        self._writer: asyncio.StreamWriter | None = None
        self._firing = asyncio.Lock()

    @property
    def listening(self) -> bool:
        return not self._listener.done()

    async def fire(self, tag: str, data: dict[str, Any]) -> None:
        """Waits while the master does not read. Raises OSError.

        Not Salt's `fire_event_async`: that waits by joining a thread, which blocks the event loop.
        """
        stamped = data | {"_stamp": datetime.now(UTC).isoformat()}
        event = salt.utils.event.SaltEvent.pack(tag, stamped, self._opts["max_event_size"])
        async with self._firing:
            if self._writer is None or self._writer.is_closing():
                path = Path(self._opts["sock_dir"]) / "master_event_pull.ipc"
                _reader, self._writer = await asyncio.open_unix_connection(str(path))
            self._writer.write(salt.transport.frame.frame_msg_ipc(event, raw_body=True))
            await self._writer.drain()

    def close(self) -> None:
        self._listener.cancel()
        if self._writer is not None:
            self._writer.transport.abort()

    async def _listen(self) -> None:
        """Ends with the connection: MasterLink subscribes again, and reports the gap.

        Not Salt's subscriber, which starts a task for each 4 KiB.
        """
        try:
            path = Path(self._opts["sock_dir"]) / "master_event_pub.ipc"
            reader, writer = await asyncio.open_unix_connection(str(path))
            with contextlib.closing(writer):
                frames = msgpack.Unpacker(raw=True)
                while chunk := await reader.read(CHUNK):
                    frames.feed(chunk)
                    for frame in frames:
                        self._forward(frame[b"body"])
        except OSError as error:
            log.info("Salt's event bus has ended: %s", error)
        except Exception:  # MasterLink subscribes again
            log.exception("Reading Salt's event bus failed")

    def _forward(self, raw: bytes) -> None:
        try:
            self._receive(raw)
        except Exception:  # one bad event must not end the subscription
            log.exception("An event on Salt's bus could not be forwarded")
