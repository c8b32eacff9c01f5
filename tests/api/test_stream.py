"""The stream: nothing is missed that can be known, and who cannot keep up is cut off."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import gevent
import msgspec
import pytest

from cthulhu.events import stream as module
from cthulhu.events.stream import Stream


@pytest.fixture
def stream() -> Stream:
    return Stream()


def publish(stream: Stream, *numbers: int) -> None:
    for number in numbers:
        stream.publish("event", None, {"n": number})


def take(lines: Iterator[bytes], count: int) -> list[dict[str, Any]]:
    with gevent.Timeout(5):
        return [msgspec.json.decode(next(lines)) for _ in range(count)]


def numbers(messages: list[dict[str, Any]]) -> list[Any]:
    return [message["data"].get("n", message["type"]) for message in messages]


def test_a_subscriber_gets_what_there_was_and_what_comes(stream: Stream) -> None:
    publish(stream, 1, 2)
    lines = stream.subscribe(None)
    first = take(lines, 2)
    publish(stream, 3)
    assert numbers(first + take(lines, 1)) == [1, 2, 3]


def test_who_comes_again_gets_exactly_what_was_missed(stream: Stream) -> None:
    publish(stream, 1, 2, 3)
    last = take(stream.subscribe(None), 2)[-1]["id"]
    publish(stream, 4)
    assert numbers(take(stream.subscribe(last), 2)) == [3, 4]


def test_who_missed_nothing_waits_for_what_comes(stream: Stream) -> None:
    publish(stream, 1)
    lines = stream.subscribe(f"{stream.instance}-1")
    waiting = gevent.spawn(take, lines, 1)
    gevent.sleep(0.01)
    publish(stream, 2)
    assert numbers(waiting.get(timeout=5)) == [2]


@pytest.mark.parametrize(
    "after", ["x", "", "-", "{other}-1", "{me}-x", "{me}-²", "{me}-99", "{me}"]
)
def test_an_unknown_id_brings_resync_and_then_what_comes(stream: Stream, after: str) -> None:
    publish(stream, 1)
    lines = stream.subscribe(after.format(me=stream.instance, other=Stream().instance))
    (resync,) = take(lines, 1)
    assert resync["type"] == "resync"
    publish(stream, 2)
    assert numbers(take(lines, 1)) == [2]
    # A client that lost the connection here comes back with the id of the resync.
    assert numbers(take(stream.subscribe(resync["id"]), 1)) == [2]


def test_an_id_that_fell_out_of_the_ring_brings_resync(
    stream: Stream, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(module, "RING_SIZE", 3)
    stream = Stream()
    publish(stream, 1, 2, 3, 4, 5)
    assert numbers(take(stream.subscribe(f"{stream.instance}-2"), 3)) == [3, 4, 5]
    assert numbers(take(stream.subscribe(f"{stream.instance}-1"), 1)) == ["resync"]


def test_an_id_of_before_a_restart_brings_resync() -> None:
    before, after = Stream(), Stream()
    publish(before, 1)
    publish(after, 1)
    assert numbers(take(after.subscribe(f"{before.instance}-1"), 1)) == ["resync"]


def test_silence_is_broken_by_an_empty_line(
    stream: Stream, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(module, "KEEP_ALIVE", 0.01)
    assert next(stream.subscribe(None)) == b"\n"


def test_a_slow_subscriber_is_cut_off_and_misses_nothing_when_it_comes_again(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(module, "SUBSCRIBER_QUEUE", 5)
    stream = Stream()
    publish(stream, 0)
    slow, quick = stream.subscribe(None), stream.subscribe(None)
    take(slow, 1), take(quick, 1)
    waiting = gevent.spawn(take, quick, 20)
    gevent.sleep(0)
    took = gevent.spawn(next, slow)
    gevent.sleep(0)
    publish(stream, 1)
    gevent.sleep(0)
    took.get(timeout=5)  # and now it dawdles
    for number in range(2, 21):
        publish(stream, number)
        gevent.sleep(0)
    assert numbers(waiting.get(timeout=5)) == list(range(1, 21))
    with gevent.Timeout(5):
        rest = [msgspec.json.decode(line) for line in slow]
    assert numbers(rest) == [2, 3, 4, 5, 6]
    again = stream.subscribe(rest[-1]["id"])
    assert numbers(take(again, 14)) == list(range(7, 21))


def test_publishing_never_waits_for_anybody(stream: Stream) -> None:
    lines = stream.subscribe(None)
    publish(stream, 0)
    take(lines, 1)
    with gevent.Timeout(5):
        publish(stream, *range(module.SUBSCRIBER_QUEUE * 2))
