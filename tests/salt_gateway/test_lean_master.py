"""The lean salt-master, with a minion of Salt's own channels and a reader of its bus."""

from __future__ import annotations

import asyncio
import select
import shutil
import socket
from collections.abc import Awaitable, Callable, Iterator
from pathlib import Path
from typing import Any

import msgpack
import pytest
import salt.crypt
import salt.transport.frame
import salt.utils.event
import zmq

from calamari_demo import ports, processes
from calamari_demo.salt_cluster import SaltCluster
from calamari_sim.jobs import Return
from calamari_sim.minion import Master, Minion, common_options, create_key
from tests.fixtures.ceph import NewPath
from tests.fixtures.sandbox import BAND

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

PATIENCE = 120


class Bus:
    """A subscriber that reads only when it is asked."""

    def __init__(self, master: SaltCluster) -> None:
        self._socket = socket.socket(socket.AF_UNIX)
        self._frames = msgpack.Unpacker(raw=True)
        path = str(master.master_dir / "sock/master_event_pub.ipc")
        assert processes.wait_until(lambda: self._socket.connect_ex(path) == 0, PATIENCE)
        self._socket.settimeout(PATIENCE)
        # The bus has accepted us once an event of our own arrives
        with socket.socket(socket.AF_UNIX) as writer:
            writer.connect(path.replace("_pub.", "_pull."))
            hello = salt.transport.frame.frame_msg_ipc(salt.utils.event.SaltEvent.pack("hello", {}))
            while not select.select([self._socket], [], [], 0.05)[0]:
                writer.sendall(hello)

    def until(self, *wanted: str) -> dict[str, Any]:
        """The payloads of all events by tag, once these have come. Workers overtake each other."""
        seen: dict[str, Any] = {}
        with self._socket:
            while not seen.keys() >= set(wanted):
                chunk = self._socket.recv(65536)
                assert chunk, "The bus has ended"
                self._frames.feed(chunk)
                for frame in self._frames:
                    tag, data = salt.utils.event.SaltEvent.unpack(frame[b"body"])
                    seen[tag] = data.get("data")
        return seen


@pytest.fixture(scope="module")
def lean(new_path: NewPath) -> Iterator[SaltCluster]:
    band = ports.claim_band(BAND)
    master = SaltCluster(new_path("lean"), [], band.start)
    master.lean = True
    try:
        master.start()
        assert processes.wait_until(lambda: not ports.is_free(band.start + 1), PATIENCE)
        yield master
    finally:
        master.stop()
        band.release()


def with_minions(
    lean: SaltCluster, names: list[str], scenario: Callable[..., Awaitable[Any]]
) -> Any:
    async def answer(*_: Any) -> Return:
        return Return(True)

    async def run() -> Any:
        master = Master(lean.address, lean.publish_port)
        options = common_options(master, lean.directory / "minions", len(names))
        create_key(options)
        minions = [Minion(options, name, answer) for name in names]
        try:
            for minion in minions:
                shutil.copy(Path(options["pki_dir"], "minion.pub"), key_of(lean, minion))
                await minion.connect()
            return await scenario(*minions)
        finally:
            for minion in minions:
                minion.close()

    return asyncio.run(asyncio.wait_for(run(), PATIENCE))


def key_of(lean: SaltCluster, minion: Minion) -> Path:
    return lean.master_dir / "pki/minions" / minion.id


@pytest.mark.parametrize("change", ["deleted", "rejected", "replaced"])
def test_a_key_stops_working_with_the_next_event(lean: SaltCluster, change: str) -> None:
    async def scenario(minion: Minion) -> dict[str, Any]:
        for _ in range(6):  # each worker has seen the key
            await minion.fire("ceph/before", {})
        bus, key = Bus(lean), key_of(lean, minion)
        if change == "rejected":
            key.rename(key.parents[1] / "minions_rejected" / key.name)
        else:
            key.unlink()
        if change == "replaced":
            key.write_text(salt.crypt.gen_keys(2048)[1])
        # Refused, it tries to log in again, which does not end
        refused = asyncio.create_task(minion.fire("ceph/after", {}))
        seen = await asyncio.to_thread(bus.until, "salt/auth")
        assert not refused.done()
        return seen

    assert "ceph/after" not in with_minions(lean, [change], scenario)


def test_a_slow_reader_gets_large_and_small_events_whole(lean: SaltCluster) -> None:
    sent = {f"ceph/{n}": {"text": str(n) * (3_000_000 if n % 3 == 1 else 5)} for n in range(9)}

    async def scenario(minion: Minion) -> dict[str, Any]:
        bus = Bus(lean)
        for tag, payload in sent.items():
            await minion.fire(tag, payload)
        return bus.until(*sent)

    seen = with_minions(lean, ["large"], scenario)
    assert {tag: seen[tag] for tag in sent} == sent


def test_malformed_requests_leave_all_workers_answering(lean: SaltCluster) -> None:
    with zmq.Context() as context, context.socket(zmq.REQ) as client:
        client.rcvtimeo, client.linger = PATIENCE * 1000, 0
        client.connect(f"tcp://{lean.address}:{lean.publish_port + 1}")
        for request in [b"\xc1", msgpack.packb({"enc": "clear", "load": {}, "version": []})] * 4:
            client.send(request)
            assert b"bad load" in client.recv()


def test_salts_own_batches_still_run(lean: SaltCluster) -> None:
    async def scenario(*minions: Minion) -> None:
        names = ",".join(minion.id for minion in minions)
        # A return that the batch does not hear of would hold the next minion for the timeout
        words = ("--async", "--batch=1", "--timeout=600", "-L", names, "ceph.get_boot_time")
        await asyncio.to_thread(lean.salt, *words)
        while not all(minion.jobs for minion in minions):
            await asyncio.sleep(0.1)

    with_minions(lean, ["b1", "b2", "b3"], scenario)
