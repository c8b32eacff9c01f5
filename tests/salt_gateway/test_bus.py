"""A salt-master that dies or stops reading never blocks the gateway's event loop."""

from __future__ import annotations

import asyncio
import socket
from pathlib import Path
from typing import Any

import pytest
import salt.config
import salt.transport.frame

from salt_gateway.bus import EventBus

pytestmark = pytest.mark.timeout(30)


def options(directory: Path) -> dict[str, Any]:
    return {**salt.config.DEFAULT_MASTER_OPTS, "sock_dir": str(directory)}


def listen(path: Path) -> socket.socket:
    path.unlink(missing_ok=True)
    listener = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
    listener.bind(str(path))
    listener.listen()
    return listener


@pytest.mark.thorough
def test_a_subscription_ends_whenever_it_is_closed_after_the_master_has_died(
    tmp_path: Path,
) -> None:
    async def closed_after(iterations: int) -> EventBus:
        with listen(tmp_path / "master_event_pub.ipc") as listener:
            bus = EventBus(options(tmp_path), lambda _: None)
            connection, _ = await asyncio.get_running_loop().sock_accept(listener)
            await asyncio.sleep(0.01)
            connection.close()
        for _ in range(iterations):
            await asyncio.sleep(0)
        bus.close()
        return bus

    async def scenario() -> None:
        buses = [await closed_after(iterations) for iterations in range(12)]
        while any(bus.listening for bus in buses):
            await asyncio.sleep(0.05)

    asyncio.run(scenario())


def test_an_event_that_cannot_be_forwarded_does_not_end_the_subscription(tmp_path: Path) -> None:
    async def scenario() -> None:
        heard: asyncio.Queue[int] = asyncio.Queue()
        with listen(tmp_path / "master_event_pub.ipc") as listener:
            bus = EventBus(options(tmp_path), lambda raw: heard.put_nowait(int(raw)))
            connection, _ = await asyncio.get_running_loop().sock_accept(listener)
        with connection:
            connection.sendall(b"".join(map(salt.transport.frame.frame_msg, (b"bad", b"7"))))
            assert await heard.get() == 7
            bus.close()

    asyncio.run(scenario())


def test_an_event_for_a_master_that_does_not_read_can_time_out(tmp_path: Path) -> None:
    async def scenario() -> None:
        bus = EventBus(options(tmp_path), lambda _: None)
        with listen(tmp_path / "master_event_pull.ipc"), pytest.raises(TimeoutError):
            await asyncio.wait_for(bus.fire("calamari/big", {"text": "x" * 900_000}), 0.05)
        bus.close()

    asyncio.run(scenario())
