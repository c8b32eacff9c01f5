from __future__ import annotations

import gc
import time

import gevent
import pytest

from cthulhu.rpc_server import hub_watch
from cthulhu.rpc_server.hub_watch import HubWatch

pytestmark = pytest.mark.thorough


@pytest.fixture(autouse=True)
def no_collection():
    """Clearing away what earlier tests have left would be computing, too."""
    gc.disable()
    yield
    gc.enable()


def idle() -> None:
    """As when the machine has other things to do."""
    time.sleep(0.2)


def test_a_greenlet_that_does_not_pause_is_noticed() -> None:
    watch = HubWatch()
    watch.start()
    gevent.sleep(0.05)
    idle()
    until = time.thread_time() + 0.3
    while time.thread_time() < until:
        pass
    gevent.sleep(0.05)
    watch.stop()
    status = watch.status()
    assert 0.3 <= status.recent_cpu <= status.longest
    assert status.recent == status.longest
    assert status.longest_at.startswith("20")
    assert "test_rpc_hub_watch.py" in status.where
    assert " idle " not in status.where
    assert "test_a_greenlet_that_does_not_pause_is_noticed" in status.where


def test_what_held_up_the_others_is_logged_but_not_again_and_again(
    caplog: pytest.LogCaptureFixture,
) -> None:
    watch = HubWatch()
    watch.start()
    for _ in range(3):
        gevent.sleep(0.05)
        until = time.thread_time() + 0.2
        while time.thread_time() < until:
            pass
    gevent.sleep(0.05)
    watch.stop()
    (record,) = [
        record for record in caplog.records if record.name == "cthulhu.rpc_server.hub_watch"
    ]
    assert "of CPU time, in api/test_rpc_hub_watch.py" in record.message


def test_waiting_is_no_computing() -> None:
    watch = HubWatch()
    watch.start()
    gevent.sleep(1)
    watch.stop()
    assert watch.status().recent_cpu < 0.5


def test_an_idle_loop_is_not_sampled(monkeypatch: pytest.MonkeyPatch) -> None:
    naps = []
    sleep = hub_watch._sleep
    monkeypatch.setattr(hub_watch, "_sleep", lambda seconds: (naps.append(seconds), sleep(seconds)))
    watch = HubWatch()
    watch.start()
    gevent.sleep(1)
    watch.stop()
    assert sum(naps) < 0.5
