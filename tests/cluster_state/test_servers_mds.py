"""Metadata servers and managers: they come with a map or an agent, and go when they are gone."""

from __future__ import annotations

from typing import Any

import msgspec

from cthulhu.cluster.maps import MdsMap
from tests.fixtures.service.world import FSID, World, service


def mds(name: str, state: str = "up:standby", **facts: Any) -> dict[str, Any]:
    return {"gid": 4276, "name": name, "rank": -1, "state": state, **facts}


def receive(world: World, raw: dict[str, Any], hosts: dict[str, str] | None = None) -> None:
    told = [{"name": name, "hostname": host} for name, host in (hosts or {}).items()]
    raw = {"epoch": 3, "mds_metadata": [*told, {"name": "nobody"}], **raw}
    world.servers.on_mds_map(FSID, msgspec.convert(raw, MdsMap, strict=False))


def test_those_of_hosts_without_an_agent_are_found_by_their_map(world: World) -> None:
    active = {
        "mdsmap": {"info": {"gid_1": mds("a", "up:active"), "gid_2": mds("b", "down:damaged")}}
    }
    receive(
        world,
        {"filesystems": [active], "standbys": [mds("c"), mds("d", laggy_since="2026-11-21")]},
        {"a": "node1", "b": "node1", "c": "node2", "d": "node2"},
    )
    assert world.services("node1") == {"mds.a": True, "mds.b": False}
    assert world.services("node2") == {"mds.c": True, "mds.d": False}
    assert world.row("node1")["managed"] is False
    assert world.events() == []


def test_one_that_is_gone_from_the_map_is_forgotten_once_it_does_not_run(world: World) -> None:
    world.heartbeat("node1", service("mds", "a"), service("osd", 0))
    receive(world, {"standbys": [mds("a")]}, {"a": "node1"})
    receive(world, {"standbys": []})
    assert world.services("node1") == {"mds.a": True, "osd.0": True}
    world.heartbeat("node1", service("osd", 0))
    assert world.services("node1") == {"osd.0": True}


def test_one_that_has_stopped_but_is_in_the_map_is_shown_stopped(world: World) -> None:
    world.heartbeat("node1", service("mds", "a"))
    receive(world, {"standbys": [mds("a")]}, {"a": "node1"})
    world.heartbeat("node1")
    assert world.services("node1") == {"mds.a": False}
    receive(world, {"standbys": []})
    assert world.services("node1") == {}


def test_the_map_of_releases_with_one_file_system_is_read_too(world: World) -> None:
    receive(world, {"info": {"gid_1": mds("a", "up:active")}}, {"a": "node1"})
    assert world.services("node1") == {"mds.a": True}


def test_a_manager_that_has_stopped_is_shown_so_and_forgotten_after_a_while(world: World) -> None:
    world.heartbeat("node1", service("mgr", "x"), service("osd", 0))
    world.heartbeat("node1", service("osd", 0), sent_at=1.0)
    for _ in range(6):
        world.clock.advance(100)
        world.heartbeat("node1", service("osd", 0), sent_at=2.0)
        world.servers.tick()
        assert world.services("node1")["mgr.x"] is False
    world.clock.advance(101)
    world.heartbeat("node1", service("osd", 0), sent_at=3.0)
    world.servers.tick()
    assert world.services("node1") == {"osd.0": True}


def test_a_manager_that_came_back_in_time_is_not_forgotten(world: World) -> None:
    world.heartbeat("node1", service("mgr", "x"))
    for step in range(1, 20):
        world.clock.advance(100)
        running = [service("mgr", "x")] if step % 4 == 0 else []
        world.heartbeat("node1", *running, sent_at=float(step))
        world.servers.tick()
        assert "mgr.x" in world.services("node1")


def test_a_host_that_fell_silent_forgets_no_manager(world: World) -> None:
    world.heartbeat("node1", service("mgr", "x"))
    world.heartbeat("node1", sent_at=1.0)
    for _ in range(10):
        world.clock.advance(200)
        world.servers.tick()
    assert world.services("node1") == {"mgr.x": False}
