"""salt-master's event bus, used so that a dead or stopped master cannot block our event loop."""

from __future__ import annotations

import asyncio
import logging
from collections.abc import Callable
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import salt.transport
import salt.transport.frame
import salt.utils.event

log = logging.getLogger(__name__)


class EventBus:
    """One connection in each direction, for the lifetime of one master."""

    def __init__(self, opts: dict[str, Any], receive: Callable[[bytes], None]) -> None:
        """`receive` gets each event, still encoded."""
        self._opts = opts
        self._receive = receive
        loop = asyncio.get_running_loop()
        self._subscriber = salt.transport.ipc_publish_client("master", opts, io_loop=loop)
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
        self._subscriber.close()
        if self._writer is not None:
            self._writer.transport.abort()

    async def _listen(self) -> None:
        """Ends when the subscriber is closed, even if the cancellation is lost.

        Python 3.11's `wait_for` drops a cancellation that arrives just as Salt's attempt to
        reconnect fails. A closed subscriber then returns None without ever waiting, and the loop
        behind Salt's `set_event_handler` would call it again for good, blocking the event loop.
        """
        try:
            while (raw := await self._subscriber.recv()) is not None:
                try:
                    self._receive(raw)
                except Exception:  # one bad event must not end the subscription
                    log.exception("An event on Salt's bus could not be forwarded")
        except Exception:  # MasterLink subscribes again
            log.exception("Reading Salt's event bus failed")
