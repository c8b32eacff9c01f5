"""A slow manager never gets a dump while it is still busy with one from the same host."""

from __future__ import annotations

import errno
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from calamari_agent import manager_dumps
from calamari_agent.manager_dumps import BUSY, PROBE, in_turn, is_dump

DUMP = {"prefix": "pg dump", "dumpcontents": ["pgs_brief"]}
ANSWER, TIMEOUT = (0, b"{}", ""), (-errno.ETIMEDOUT, b"", "")


class Manager:
    """It stands for one that hangs or answers, as the test says."""

    def __init__(self, lock):
        self.lock, self.asked, self.reply = lock, [], ANSWER

    def send(self, request):
        self.asked.append(request)
        return self.reply

    def dump(self):
        return in_turn(DUMP, self.send, self.lock, 0.05)


@pytest.fixture
def manager(tmp_path):
    return Manager(tmp_path / "lock")


def test_after_a_timeout_only_cheap_queries_are_sent_until_one_is_answered(manager):
    manager.reply = TIMEOUT
    assert [manager.dump() for _ in range(3)] == [TIMEOUT, BUSY, BUSY]
    manager.reply = ANSWER
    assert [manager.dump() for _ in range(2)] == [ANSWER, ANSWER]
    assert manager.asked == [DUMP, PROBE, PROBE, PROBE, DUMP, DUMP]


def test_after_a_slow_answer_the_next_dump_waits_for_those_of_other_hosts(manager, monkeypatch):
    monkeypatch.setattr(manager_dumps, "SLOW", 0.0)
    manager.dump()
    manager.dump()
    assert manager.asked == [DUMP, PROBE, DUMP]


def test_a_second_reader_waits_for_the_first_and_gives_up_without_asking(manager):
    is_answered = threading.Event()
    with ThreadPoolExecutor(1) as thread:
        first = thread.submit(
            in_turn, DUMP, lambda _: is_answered.wait() and ANSWER, manager.lock, 1
        )
        while not (manager.lock.exists() and manager.lock.stat().st_size):
            time.sleep(0.01)
        second = manager.dump()
        is_answered.set()
    assert (first.result(), second, manager.asked) == (ANSWER, BUSY, [])


def test_without_a_place_for_the_lock_the_dump_is_still_sent(tmp_path):
    assert Manager(tmp_path / "missing" / "lock").dump() == ANSWER


def test_the_sums_of_the_pools_are_no_dump():
    assert is_dump({"prefix": "pg dump"})
    assert not is_dump({"prefix": "pg dump", "dumpcontents": ["pools"]})
