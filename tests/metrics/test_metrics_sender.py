"""Points for carbon: in order, bounded, never blocking, and not lost when carbon is restarted."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator

import gevent
import pytest
from gevent import socket
from gevent.server import StreamServer

from cthulhu.metrics import sender as module
from cthulhu.metrics.sender import Sender
from cthulhu.rpc_server.call_times import CallTimes

pytestmark = pytest.mark.thorough


class Carbon:
    """Takes lines on a port, and can be away."""

    def __init__(self) -> None:
        self.lines: list[str] = []
        self._connections: list[socket.socket] = []
        self._server: StreamServer | None = None
        self.address = ("127.0.0.1", 0)

    def start(self) -> None:
        self._server = StreamServer(self.address, self._handle)
        self._server.start()
        self.address = self._server.address

    def stop(self) -> None:
        assert self._server is not None
        self._server.stop(timeout=0)
        for connection in self._connections:
            connection.close()
        self._connections.clear()

    def _handle(self, connection: socket.socket, _: object) -> None:
        self._connections.append(connection)
        buffer = b""
        try:
            while part := connection.recv(65536):
                buffer += part
                *lines, buffer = buffer.split(b"\n")
                self.lines += [line.decode() for line in lines]
        except OSError:
            return


def wait_for(condition: Callable[[], object], timeout: float = 10) -> None:
    deadline = time.monotonic() + timeout
    while not condition():
        assert time.monotonic() < deadline, "not in time"
        gevent.sleep(0.01)


@pytest.fixture
def carbon(monkeypatch: pytest.MonkeyPatch) -> Iterator[Carbon]:
    monkeypatch.setattr(module, "MIN_BACKOFF", 0.05)
    made = Carbon()
    made.start()
    yield made
    made.stop()


@pytest.fixture
def sender(carbon: Carbon) -> Iterator[Sender]:
    made = Sender(carbon.address)
    made.start()
    yield made
    made.stop()


def test_points_arrive_as_lines_in_their_order(carbon: Carbon, sender: Sender) -> None:
    sender.send([("a.b", 1), ("a.c", 0.25), ("a.d", 36_996_000_123)], 1000)
    sender.send([("a.b", True)], 1060)
    wait_for(lambda: len(carbon.lines) == 4)
    assert carbon.lines == ["a.b 1 1000", "a.c 0.25 1000", "a.d 36996000123 1000", "a.b 1 1060"]
    assert (sender.sent, sender.waiting, sender.dropped) == (4, 0, 0)


def test_a_restart_of_carbon_loses_nothing(carbon: Carbon, sender: Sender) -> None:
    wanted = set()
    for stamp in range(100):
        if stamp == 30:
            carbon.stop()
        if stamp == 60:
            carbon.start()
        sender.send([("a", stamp)], stamp)
        wanted.add(f"a {stamp} {stamp}")
        gevent.sleep(0.005)
    wait_for(lambda: wanted <= set(carbon.lines))


def test_sending_takes_no_time_while_carbon_is_away_and_the_oldest_points_go(
    carbon: Carbon, sender: Sender, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(module, "MAX_WAITING", 1000)
    carbon.stop()
    turns = gevent.spawn(int)
    for stamp in range(300):
        sender.send([(f"a{number}", stamp) for number in range(10)], stamp)
    assert not turns.ready(), "others had a turn, so who sent has waited"
    assert (sender.waiting, sender.dropped) == (1000, 2000)
    carbon.start()
    wait_for(lambda: sender.waiting == 0)
    wait_for(lambda: len(carbon.lines) == 1000)
    assert carbon.lines[0] == "a0 200 200"


def test_one_that_takes_nothing_holds_nobody_up(monkeypatch: pytest.MonkeyPatch) -> None:
    """As a carbon whose cache is full: connected, but it does not read."""
    monkeypatch.setattr(module, "TIMEOUT", 20)
    monkeypatch.setattr(module, "MAX_WAITING", 200_000)
    with socket.socket() as listener:
        listener.bind(("127.0.0.1", 0))
        listener.listen(1)
        made = Sender(listener.getsockname())
        made.start()
        made.send([(f"a{number}" * 20, 1) for number in range(100_000)], 1)
        began = time.monotonic()
        for _ in range(20):
            gevent.sleep(0.01)
        assert time.monotonic() - began < 20
        assert made.waiting > 0
        made.stop()


def test_calls_are_counted_by_resource_and_odd_paths_make_no_series() -> None:
    times = CallTimes(["osd", "event"])
    times.record("/v1/cluster/some-fsid/osd/3", 0.5)
    times.record("/v1/cluster/some-fsid/osd", 0.25)
    times.record("/v1/event", 0.1)
    times.record("/v1/cluster/x/%00", 0.1)
    times.record("/", 0.1)
    taken = times.take()
    assert set(taken) == {"osd", "event", "other"}
    assert (taken["osd"].count, taken["osd"].total, taken["osd"].longest) == (2, 0.75, 0.5)
    assert taken["other"].count == 2
    assert times.take() == {}
