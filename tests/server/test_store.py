"""Store: the database thread."""

from __future__ import annotations

import threading
from typing import NoReturn

import gevent
import pytest

from cthulhu.base.clock import now
from cthulhu.persistence import events as table
from cthulhu.persistence.events import NewEvent
from cthulhu.persistence.store import Store


class Broken(Exception):
    pass


def _break() -> NoReturn:
    raise Broken


def test_calls_run_in_order(store: Store) -> None:
    seen: list[int] = []
    for number in range(20):
        store.later(seen.append, number)
    store.run(seen.append, 20)
    assert seen == list(range(21))


def test_writing_later_does_not_wait_for_a_busy_database(store: Store) -> None:
    idle = threading.Event()
    seen: list[bool] = []
    store.later(lambda: seen.append(idle.wait(20)))
    store.later(seen.append, False)
    assert seen == []
    idle.set()
    store.run(seen.append, False)
    assert seen == [True, False, False]


def test_other_greenlets_go_on_while_one_waits_for_the_database(store: Store) -> None:
    idle = threading.Event()
    waiting = gevent.spawn(store.run, idle.wait, 20)
    gevent.sleep(0.01)
    idle.set()
    assert waiting.get(), "the others had to wait until it was idle"


def test_an_exception_reaches_who_waits_and_spares_who_comes_after(store: Store) -> None:
    store.later(_break)
    with pytest.raises(Broken):
        store.run(_break)
    assert store.run(len, "abc") == 3


def test_closing_writes_what_is_queued(store: Store) -> None:
    other = Store()
    event = NewEvent(now(), 5, "Queued before the end", None, None, None, None)
    other.later(table.insert, [event])
    other.close()
    (event,) = store.run(table.page, None, None, 5, None).records
    assert event.message == "Queued before the end"
