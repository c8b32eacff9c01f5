"""Maps whose version is a digest do not say which is newer: what was overtaken on its way is dropped."""

from __future__ import annotations

import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from cthulhu.cluster.sync_objects import SyncType
from tests.fixtures.service.simulated_minion import MINION, SimulatedWorld
from tests.fixtures.service.world import config
from tests.requests.test_request_transitions import impatient

__all__ = ["impatient"]

PGS = SyncType.PG_SUMMARY


@pytest.fixture
def world(impatient: None, tmp_path: Path) -> Iterator[SimulatedWorld]:
    world = SimulatedWorld(config(tmp_path))
    world.wait_for(lambda: world.monitor.view.version(PGS) is not None)
    yield world
    world.crash()


def told(world: SimulatedWorld, sent_at: float, ahead: float = 0.0) -> dict[str, Any]:
    """An event of now, as a host whose clock is so far ahead sends it at that moment of ours."""
    return {
        "objects": {str(PGS): world.ceph.object(PGS)},
        "versions": world.ceph.versions(),
        "period": 1000,
        "leader": True,
        "sent_at": sent_at + ahead,
    }


def change(world: SimulatedWorld) -> str:
    """The placement groups change; returns the version of what they are now."""
    world.ceph.pgs_created = not world.ceph.pgs_created
    return str(world.ceph.versions()[PGS])


@pytest.mark.parametrize("ahead", [0.0, 3600.0, -3600.0])
def test_an_event_that_a_fetch_has_overtaken_is_dropped(
    world: SimulatedWorld, ahead: float
) -> None:
    world.monitor.on_heartbeat(MINION, told(world, time.time(), ahead))
    change(world)
    late = told(world, time.time(), ahead)
    newest = change(world)
    time.sleep(0.02)
    assert world.monitor.refresh(PGS) == newest
    del late["versions"]
    world.monitor.on_heartbeat(MINION, late)
    assert world.monitor.view.version(PGS) == newest


def test_a_fetch_that_an_event_has_overtaken_is_dropped(
    world: SimulatedWorld, monkeypatch: pytest.MonkeyPatch
) -> None:
    change(world)
    older = {**world.ceph.object(PGS), "version": "of a moment before"}

    def slowly(*_: Any, **__: Any) -> dict[str, Any]:
        time.sleep(0.02)
        world.monitor.on_heartbeat(MINION, told(world, time.time()))
        return older

    monkeypatch.setattr(world.monitor._jobs, "run", slowly)
    assert world.monitor.refresh(PGS) == world.ceph.versions()[PGS]


def test_the_next_event_is_accepted_again(world: SimulatedWorld) -> None:
    for _ in range(3):
        newest = change(world)
        world.monitor.on_heartbeat(MINION, told(world, time.time()))
        assert world.monitor.view.version(PGS) == newest


def test_an_event_that_does_not_say_when_it_was_sent_is_taken(world: SimulatedWorld) -> None:
    newest = change(world)
    event = told(world, 0.0)
    del event["sent_at"]
    world.monitor.on_heartbeat(MINION, event)
    assert world.monitor.view.version(PGS) == newest
