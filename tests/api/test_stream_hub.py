"""The fan-out of the stream, with a client that is told what cthulhu says."""

from __future__ import annotations

import itertools
import queue
import threading
from collections.abc import Iterator
from typing import Any

import msgspec
import pytest

from calamari_rest import stream
from calamari_rest.stream import StreamHub, Subscription, TooManyStreams
from cthulhu.rpc.client import LostRemote
from cthulhu.wire import StreamMessage


class ToldClient:
    """Stands for RpcClient: yields what is put into it; an exception ends the connection."""

    def __init__(self) -> None:
        self.said: queue.Queue[StreamMessage | Exception | None] = queue.Queue()
        self.asked_after: list[str | None] = []
        self.connected = threading.Semaphore(0)

    def stream(self, after: str | None = None) -> Iterator[StreamMessage | None]:
        self.asked_after.append(after)
        self.connected.release()
        while True:
            said = self.said.get()
            if isinstance(said, Exception):
                raise said
            yield said


def message(number: int, kind: str = "event") -> StreamMessage:
    return StreamMessage(f"inst-{number}", kind, None, {"n": number})


def parse(chunk: bytes) -> list[tuple[str, str]]:
    """(event, id) of every server-sent event in the chunk."""
    found = []
    for block in chunk.split(b"\n\n"):
        lines = dict(line.split(b": ", 1) for line in block.split(b"\n") if b": " in line)
        if b"event" in lines:
            assert msgspec.json.decode(lines[b"data"])["type"] == lines[b"event"].decode()
            found.append((lines[b"event"].decode(), lines.get(b"id", b"").decode()))
    return found


def read(subscription: Subscription) -> list[tuple[str, str]]:
    """What waits for a browser now."""
    chunks = iter(subscription)
    assert next(chunks) == b"retry: 1000\n\n"
    return parse(next(chunks))


@pytest.fixture
def hub(monkeypatch: pytest.MonkeyPatch) -> Iterator[StreamHub]:
    monkeypatch.setattr(stream, "RECONNECT_DELAY", 0.01)
    client: Any = ToldClient()
    made = StreamHub(client, max_streams=3)
    yield made
    made.close()
    client.said.put(LostRemote("the test is over"))


def test_a_browser_first_gets_hello_and_then_what_happens(hub: StreamHub) -> None:
    subscription = hub.subscribe()
    hub.publish(message(1))
    assert read(subscription) == [("hello", ""), ("event", "inst-1")]


def test_nothing_more_is_handed_to_whoever_may_not_go_on(hub: StreamHub) -> None:
    answers = iter([True, False])
    chunks = iter(hub.subscribe(permitted=lambda: next(answers)))
    assert next(chunks) == b"retry: 1000\n\n"
    assert parse(next(chunks)) == [("hello", "")]
    hub.publish(message(1))
    assert list(chunks) == []


def test_a_browser_that_comes_back_gets_exactly_what_it_missed(hub: StreamHub) -> None:
    for number in range(1, 6):
        hub.publish(message(number))
    got = read(hub.subscribe("inst-3"))
    assert got == [("hello", ""), ("event", "inst-4"), ("event", "inst-5")]


def test_a_browser_that_missed_nothing_gets_nothing_twice(hub: StreamHub) -> None:
    hub.publish(message(1))
    assert read(hub.subscribe("inst-1")) == [("hello", "inst-1")]


@pytest.mark.parametrize("after", ["other-1", "inst-0", "nonsense", "\n\nevent: x"])
def test_an_id_that_is_not_known_any_more_brings_resync(hub: StreamHub, after: str) -> None:
    hub.publish(message(1))
    assert read(hub.subscribe(after)) == [("hello", ""), ("resync", "inst-1")]


def test_a_restart_of_cthulhu_is_passed_on_as_resync(hub: StreamHub) -> None:
    hub.publish(message(1))
    subscription = hub.subscribe("inst-1")
    hub.publish(StreamMessage("new-0", "resync", None, {}))
    hub.publish(StreamMessage("new-1", "event", None, {}))
    assert read(subscription)[1:] == [("resync", "new-0"), ("event", "new-1")]
    assert read(hub.subscribe("inst-1"))[1:] == [("resync", "new-1")]
    assert read(hub.subscribe("new-0"))[1:] == [("event", "new-1")]


def test_a_browser_that_reads_too_slowly_is_told_to_resync(hub: StreamHub) -> None:
    subscription = hub.subscribe()
    for number in range(1, stream.QUEUE_SIZE + 10):
        hub.publish(message(number))
    got = read(subscription)
    assert got[0][0] == "resync"
    assert got[-1] == ("event", f"inst-{stream.QUEUE_SIZE + 9}")
    assert len(got) < stream.QUEUE_SIZE


def test_there_is_a_limit_of_streams_and_closing_one_makes_room(hub: StreamHub) -> None:
    subscriptions = [hub.subscribe() for _ in range(3)]
    with pytest.raises(TooManyStreams):
        hub.subscribe()
    subscriptions[0].close()
    hub.subscribe()


def test_a_quiet_stream_is_kept_alive_by_comments(
    hub: StreamHub, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(stream, "KEEP_ALIVE", 0.01)
    chunks = list(itertools.islice(hub.subscribe(), 4))
    assert chunks[2:] == [b": keep-alive\n\n"] * 2


def test_a_stream_ends_after_a_while_so_that_permissions_are_asked_again(
    hub: StreamHub, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(stream, "MAX_AGE", 0.05)
    monkeypatch.setattr(stream, "KEEP_ALIVE", 0.01)
    assert len(list(hub.subscribe())) < 50


def test_closing_the_hub_ends_every_stream(hub: StreamHub) -> None:
    subscription = hub.subscribe()
    chunks = iter(subscription)
    next(chunks), next(chunks)
    threading.Timer(0.05, hub.close).start()
    assert list(chunks) in ([], [b": keep-alive\n\n"])


def test_after_a_lost_connection_the_hub_goes_on_where_it_was() -> None:
    client: Any = ToldClient()
    hub = StreamHub(client)
    hub.start()
    hub.start()
    client.said.put(message(1))
    client.said.put(None)
    client.said.put(LostRemote("gone"))
    assert client.connected.acquire(timeout=5)
    assert client.connected.acquire(timeout=5)
    assert client.asked_after == [None, "inst-1"]
    hub.close()
    client.said.put(LostRemote("the test is over"))


def test_browsers_are_told_once_that_cthulhu_is_gone_and_once_that_it_is_back(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(stream, "RECONNECT_DELAY", 0.01)
    client: Any = ToldClient()
    hub = StreamHub(client)
    watching = hub.subscribe()
    for said in (message(1), LostRemote("gone"), LostRemote("gone")):
        client.said.put(said)
    for _ in range(3):
        assert client.connected.acquire(timeout=5)
    late = hub.subscribe("inst-1")
    client.said.put(None)
    client.said.put(LostRemote("gone again"))
    assert client.connected.acquire(timeout=5)
    kinds = [kind for kind, _ in read(watching)]
    assert kinds[:4] == ["hello", "event", "service", "service"]
    assert [kind for kind, _ in read(late)][:3] == ["hello", "service", "service"]
    hub.close()
    client.said.put(LostRemote("the test is over"))


def test_the_events_of_a_lost_rack_reach_a_browser_without_a_resync(hub: StreamHub) -> None:
    subscription = hub.subscribe()
    for number in range(1, 1001):
        hub.publish(message(number))
    assert [kind for kind, _ in read(subscription)] == ["hello", *["event"] * 1000]
