"""What a host says of the time tells how far its clock is from ours."""

from __future__ import annotations

import time

from cthulhu.cluster.host_clock import HostClock
from tests.fixtures.service.world import World


def test_a_message_that_was_long_on_its_way_does_not_make_a_clock_slow() -> None:
    clock = HostClock(60)
    assert clock.ahead is None
    clock.observe(sent_at=1005.0, now=1000.0, at=10.0)
    clock.observe(sent_at=1010.0, now=1013.0, at=23.0)
    assert clock.ahead == 5.0


def test_a_clock_that_was_set_is_believed_after_a_while() -> None:
    clock = HostClock(60)
    clock.observe(sent_at=1005.0, now=1000.0, at=10.0)
    clock.observe(sent_at=1070.0, now=1070.0, at=80.0)
    assert clock.ahead == 0.0


def test_a_server_row_has_the_clock_offset(world: World) -> None:
    world.heartbeat("node1", sent_at=time.time() + 30)
    ahead = world.servers.get("node1").row().clock_ahead
    assert ahead is not None
    assert 25 < ahead <= 30
