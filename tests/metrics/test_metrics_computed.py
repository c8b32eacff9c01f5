"""Results that take long: made once for all, in a thread, and shown while a newer one is made."""

from __future__ import annotations

import threading
import time
from pathlib import Path

import gevent
import pytest

from calamari_rest.metrics import computed as module
from calamari_rest.metrics.computed import Computed
from cthulhu.metrics.readings import StoreUnavailable, check_store


class Clock:
    def __init__(self, monkeypatch: pytest.MonkeyPatch) -> None:
        self.now = 1000.0
        monkeypatch.setattr(module.time, "time", lambda: self.now)


@pytest.fixture
def clock(monkeypatch: pytest.MonkeyPatch) -> Clock:
    return Clock(monkeypatch)


def test_others_go_on_while_a_result_is_made() -> None:
    went_on = threading.Event()
    gevent.spawn_later(0.05, went_on.set)
    assert Computed().get("key", 60, lambda: went_on.wait(20)).value


def test_it_is_made_once_for_all_who_ask_at_the_same_time() -> None:
    made: list[int] = []

    def make() -> int:
        time.sleep(0.1)
        made.append(1)
        return len(made)

    computed = Computed()
    asking = [gevent.spawn(computed.get, "key", 60, make) for _ in range(5)]
    gevent.joinall(asking, raise_error=True)
    assert [each.value.value for each in asking] == [1] * 5
    assert computed.get("key", 60, make).value == 1
    assert computed.get("other", 60, make).value == 2


def test_an_old_result_is_shown_at_once_while_a_newer_one_is_made(clock: Clock) -> None:
    computed = Computed()
    assert computed.get("key", 60, lambda: "old").value == "old"
    clock.now += 61
    assert computed.get("key", 60, lambda: "new").value == "old"
    with gevent.Timeout(20):
        while (shown := computed.get("key", 60, lambda: "newer").value) == "old":
            gevent.sleep(0.01)
    assert shown == "new"


def test_a_result_that_is_too_old_is_not_shown(clock: Clock) -> None:
    computed = Computed()
    computed.get("key", 60, lambda: "old")
    clock.now += 181
    assert computed.get("key", 60, lambda: "new").value == "new"
    clock.now -= 3600  # the clock was set back: nobody knows how old it is
    assert computed.get("key", 60, lambda: "newest").value == "newest"


def test_what_goes_wrong_is_told_to_who_waits_and_is_not_kept(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    computed = Computed()

    def fail() -> None:
        check_store(tmp_path / "nowhere")

    with pytest.raises(StoreUnavailable, match="nowhere"):
        computed.get("key", 60, fail)
    assert computed.get("key", 60, lambda: "there").value == "there"
    assert "Traceback" not in capsys.readouterr().err


def test_only_so_many_results_are_kept(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(module, "MAX_ENTRIES", 2)
    computed = Computed()
    for key in ("a", "b", "c"):
        computed.get(key, 60, lambda: "first")
    assert computed.get("a", 60, lambda: "second").value == "second"
    assert computed.get("c", 60, lambda: "second").value == "first"


def test_a_result_that_is_too_old_to_be_served_is_dropped() -> None:
    results = Computed()
    results.get("expired", 0, lambda: 1)
    results.get("current", 60, lambda: 2)
    results.get("new", 60, lambda: 3)
    assert list(results._cache) == ["current", "new"]
