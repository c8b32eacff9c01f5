"""Equal calls that wait at the same time cost one read, and none gets a result from before its call."""

from __future__ import annotations

import time

import gevent
import pytest
from gevent.event import Event

from cthulhu.errors import NotFound
from cthulhu.rpc_server import shared_reads
from cthulhu.rpc_server.shared_reads import SharedReads


def results(calls):
    return [call.get(timeout=10) for call in calls]


def test_callers_with_the_same_key_share_one_read():
    shared, reads = SharedReads(), iter(range(100))
    calls = [gevent.spawn(shared.get, key, reads.__next__) for key in "aabab"]
    first, second, other, third, another = results(calls)
    assert first == second == third != other == another
    assert next(reads) == 2


def test_a_caller_does_not_join_a_read_that_has_begun():
    shared, state, has_begun, may_end = SharedReads(), ["old"], Event(), Event()

    def read():
        value = state[0]
        has_begun.set()
        may_end.wait()
        return value

    early = gevent.spawn(shared.get, "key", read)
    has_begun.wait()
    state[0] = "new"
    late = gevent.spawn(shared.get, "key", read)
    gevent.spawn_later(0.01, may_end.set)
    assert results([early, late]) == ["old", "new"]


def test_each_caller_gets_the_error_and_the_next_one_reads_again():
    shared = SharedReads()

    def fail():
        raise NotFound("It is gone")

    def call():
        with pytest.raises(NotFound) as raised:
            shared.get("key", fail)
        return raised.traceback[-1].name

    assert results([gevent.spawn(call), gevent.spawn(call)]) == ["fail", "fail"]
    assert shared.get("key", lambda: "back") == "back"


def test_only_a_read_that_follows_a_shared_one_waits_for_more_callers(monkeypatch):
    monkeypatch.setattr(shared_reads, "GATHER_SECONDS", 60)
    shared = SharedReads()
    with gevent.Timeout(10):
        assert [shared.get("key", lambda: 1) for _ in range(3)] == [1, 1, 1]
    results([gevent.spawn(shared.get, "key", time.time) for _ in range(2)])
    assert gevent.spawn(shared.get, "other", lambda: 2).get(timeout=10) == 2
    gathering = gevent.spawn(shared.get, "key", time.time)
    gathering.join(0.02)
    assert not gathering.ready()
    gathering.kill()
