"""cthulhu's side of the gateway's protocol, over a real socket."""

from __future__ import annotations

import struct
import threading
import time
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import gevent
import msgpack
import pytest
from gevent import socket
from gevent.event import Event

from cthulhu.base.yielding import BUDGET
from cthulhu.errors import GatewayError, GatewayUnavailable
from cthulhu.persistence.store import Store
from cthulhu.remote import gateway as module
from cthulhu.remote.gateway import Gateway
from cthulhu.service.watchdog_feed import report_forever


class Peer:
    """The other end: one connection at a time, answered by hand."""

    def __init__(self, path: Path) -> None:
        self._server = socket.socket(socket.AF_UNIX)
        self._server.bind(str(path))
        self._server.listen()
        self.connection: Any = None

    def accept(self, greet: bool = True) -> None:
        with gevent.Timeout(5):
            self.connection, _ = self._server.accept()
        if greet:
            self.send([0, "master", {"up": True, "error": None}])

    def read(self) -> list[Any]:
        with gevent.Timeout(5):
            (length,) = struct.unpack(">I", self._exactly(4))
            frame: list[Any] = msgpack.unpackb(self._exactly(length))
            return frame

    def send(self, value: Any) -> None:
        self.send_raw(msgpack.packb(value))

    def send_raw(self, payload: bytes) -> None:
        self.connection.sendall(struct.pack(">I", len(payload)) + payload)

    def _exactly(self, count: int) -> bytes:
        data = b""
        while len(data) < count:
            data += self.connection.recv(count - len(data))
        return data

    def hang_up(self) -> None:
        self.connection.close()

    def close(self) -> None:
        self._server.close()
        if self.connection is not None:
            self.connection.close()


@pytest.fixture
def peer(tmp_path: Path) -> Iterator[Peer]:
    peer = Peer(tmp_path / "gateway.sock")
    yield peer
    peer.close()


class Heard:
    def __init__(self) -> None:
        self.events: list[tuple[str, Any]] = []
        self.gaps = 0
        self.something = Event()

    def event(self, tag: str, data: dict[str, Any]) -> None:
        self.events.append((tag, data))
        self.something.set()
        if tag == "bad":
            raise KeyError("a handler breaks")

    def gap(self) -> None:
        self.gaps += 1
        self.something.set()


@pytest.fixture
def heard() -> Heard:
    return Heard()


@pytest.fixture
def gateway(
    peer: Peer, heard: Heard, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> Iterator[Gateway]:
    monkeypatch.setattr(module, "RETRY", 0.01)
    monkeypatch.setattr(module, "CALL_TIMEOUT", 0.2)
    gateway = Gateway(tmp_path / "gateway.sock", heard.event, heard.gap)
    running = gevent.spawn(gateway._forever)
    peer.accept()
    assert gateway.connected.wait(5)
    yield gateway
    running.kill()


def test_a_call_is_answered_by_its_number_not_in_order(gateway: Gateway, peer: Peer) -> None:
    calls = [gevent.spawn(gateway.job, "1"), gevent.spawn(gateway.job, "2")]
    frames = [peer.read(), peer.read()]
    assert [frame[1:] for frame in frames] == [["job", {"jid": "1"}], ["job", {"jid": "2"}]]
    for frame in reversed(frames):
        peer.send([frame[0], "ok", {"jid": {"return": frame[2]["jid"]}}])
    assert [call.get(timeout=5)["jid"]["return"] for call in calls] == ["1", "2"]


def test_a_job_is_published_as_the_wire_says(gateway: Gateway, peer: Peer) -> None:
    call = gevent.spawn(gateway.publish, "node1", "ceph.x", [1], "2026", {"request_key": "k"})
    number, operation, arguments = peer.read()
    assert operation == "publish"
    assert arguments == {
        "minions": ["node1"],
        "fun": "ceph.x",
        "arg": [1],
        "kwarg": {"request_key": "k"},
        "jid": "2026",
    }
    peer.send([number, "ok", {}])
    call.get(timeout=5)


@pytest.mark.parametrize(
    ("code", "error"),
    [
        ("master_down", GatewayUnavailable),
        ("timeout", GatewayUnavailable),
        ("no_minion", GatewayError),
        ("function_not_allowed", GatewayError),
    ],
)
def test_a_rejection_is_distinguished_from_an_outage(
    gateway: Gateway, peer: Peer, code: str, error: type[Exception]
) -> None:
    call = gevent.spawn(gateway.keys)
    peer.send([peer.read()[0], "error", {"code": code, "message": "because"}])
    with pytest.raises(error, match="because"):
        call.get(timeout=5)


def test_a_call_without_an_answer_ends(gateway: Gateway) -> None:
    with pytest.raises(GatewayUnavailable, match="did not respond"):
        gateway.keys()


def test_a_lost_connection_fails_the_calls_and_reconnects(
    gateway: Gateway, peer: Peer, heard: Heard
) -> None:
    call = gevent.spawn(gateway.keys)
    peer.read()
    peer.hang_up()
    with pytest.raises(GatewayUnavailable):
        call.get(timeout=5)
    peer.accept()
    assert gateway.connected.wait(5)
    assert gateway.error is None
    gevent.sleep(0)
    assert heard.gaps == 2  # once for each connection: events may have been missed before it


def test_salt_master_is_not_taken_as_up_before_the_gateway_says_so(
    gateway: Gateway, peer: Peer
) -> None:
    peer.hang_up()
    peer.accept(greet=False)
    assert not gateway.connected.wait(0.05)
    assert gateway.error == "salt-gateway has not answered yet"
    peer.send([0, "master", {"up": False, "error": "salt-master is starting"}])
    assert gateway.connected.wait(5)
    assert gateway.error == "salt-master is starting"


def test_a_missing_gateway_is_unavailable_with_a_reason(tmp_path: Path) -> None:
    gateway = Gateway(tmp_path / "nobody.sock", lambda *_: None, lambda: None)
    assert gateway.error == "not connected yet"
    with pytest.raises(GatewayUnavailable, match="not connected"):
        gateway.keys()


def test_one_bad_event_does_not_cut_off_the_others(
    gateway: Gateway, peer: Peer, heard: Heard
) -> None:
    for tag in ("bad", "good"):
        peer.send([0, "event", {"tag": tag, "data": {}, "stamp": ""}])
    with gevent.Timeout(5):
        while len(heard.events) < 2:
            gevent.sleep(0.001)
    assert [tag for tag, _ in heard.events] == ["bad", "good"]


def test_dropped_events_are_a_gap_and_a_dead_master_an_error(
    gateway: Gateway, peer: Peer, heard: Heard
) -> None:
    gaps = heard.gaps
    peer.send([0, "overflow", {"dropped": 3}])
    peer.send([0, "master", {"up": False, "error": "salt-master is down"}])
    with gevent.Timeout(5):
        while gateway.error is None or heard.gaps == gaps:
            gevent.sleep(0.001)
    assert gateway.error == "salt-master is down"
    peer.send([0, "master", {"up": True, "error": None}])
    with gevent.Timeout(5):
        while gateway.error is not None:
            gevent.sleep(0.001)


@pytest.mark.parametrize("payload", [b"\xc1", b"\x01"])
def test_nonsense_from_the_gateway_ends_the_connection_and_not_the_process(
    gateway: Gateway, peer: Peer, payload: bytes
) -> None:
    peer.send_raw(payload)
    peer.accept()
    assert gateway.connected.wait(5)


def test_other_greenlets_run_between_frames_that_are_already_waiting(
    peer: Peer, tmp_path: Path
) -> None:
    order: list[str] = []

    def slow_handler(*_: object) -> None:
        order.append("event")
        gevent.spawn(order.append, "other")
        until = time.thread_time() + BUDGET * 1.5
        while time.thread_time() < until:
            pass

    running = gevent.spawn(Gateway(tmp_path / "gateway.sock", slow_handler, bool)._forever)
    peer.accept()
    payload = msgpack.packb([0, "event", {"tag": "ceph/server", "data": {}}])
    peer.connection.sendall((struct.pack(">I", len(payload)) + payload) * 2)
    with gevent.Timeout(5):
        while len(order) < 4:
            gevent.sleep(0.001)
    running.kill()
    assert order == ["event", "other"] * 2


@pytest.mark.parametrize("for_database", [True, False])
def test_a_handler_that_waits_is_a_hang_unless_it_waits_for_the_database(
    peer: Peer, tmp_path: Path, for_database: bool
) -> None:
    store, database, reported = Store(), threading.Event(), []
    watchdog = Mock(period=0.02, progress=reported.append)
    wait = partial(store.run, database.wait) if for_database else Event().wait
    gateway = Gateway(tmp_path / "gateway.sock", lambda *_: wait(), bool)
    gateway.start()
    reporter = gevent.spawn(report_forever, watchdog, gateway, store)
    peer.accept()
    peer.send([0, "event", {"tag": "ceph/server", "data": {}}])
    gevent.sleep(0.1)
    reported.clear()
    while reported.count("event loop") < 5:
        gevent.sleep(0.01)
    gevent.killall([reporter, gateway._reader])
    database.set()
    assert (reported.count("Salt events") >= 4) is for_database
