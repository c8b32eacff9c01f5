"""ServerMonitor: servers and daemons that the cluster maps tell of."""

from __future__ import annotations

from time import thread_time
from typing import Any

import pytest

from cthulhu.errors import NotFound
from tests.fixtures.service.world import (
    FSID,
    World,
    as_mon_map,
    as_osd_map,
    mon_map,
    osd_map,
    service,
)

pytestmark = pytest.mark.thorough


def _receive(world: World, raw: dict[str, Any]) -> None:
    world.servers.on_osd_map(FSID, as_osd_map(raw))


def _fqdns(world: World) -> list[str]:
    return [server.fqdn for server in world.servers.servers()]


def test_hosts_without_an_agent_are_unmanaged_servers(world: World) -> None:
    _receive(world, osd_map({"node1": [0, 1], "node2": [2]}, down=(1,)))
    assert _fqdns(world) == ["node1", "node2"]
    row = world.row("node1")
    assert row["managed"] is False
    assert row["last_contact"] is None
    assert row["agent"]["state"] == "unmanaged"
    assert world.services("node1") == {"osd.0": True, "osd.1": False}
    assert world.events() == []


def test_osd_metadata_takes_precedence_over_the_crush_bucket(world: World) -> None:
    _receive(world, osd_map({"node1-ssd": [0], "node1": [1]}, metadata={0: "node1", 1: "node1"}))
    assert _fqdns(world) == ["node1"]
    assert world.services("node1") == {"osd.0": True, "osd.1": True}


def test_an_unmanaged_server_becomes_managed_when_its_agent_reports(world: World) -> None:
    _receive(world, osd_map({"node1": [0, 1]}))
    world.heartbeat("node1.example.com", service("osd", 0))
    assert _fqdns(world) == ["node1.example.com"]
    assert world.services("node1.example.com") == {"osd.0": True, "osd.1": False}
    assert world.events() == [("INFO", "Added server node1.example.com with 1 OSD")]
    assert {"fqdn": "node1", "removed": True} in world.messages("server")


def test_an_unmanaged_server_of_the_same_name_becomes_managed(world: World) -> None:
    _receive(world, osd_map({"node1": [0]}))
    world.heartbeat("node1", service("osd", 0))
    assert world.row("node1")["managed"] is True


def test_a_crush_alias_of_a_managed_host_is_no_server(world: World) -> None:
    world.heartbeat("node1.example.com", service("osd", 0))
    world.heartbeat("node1.example.com")
    _receive(world, osd_map({"node1-ssd": [0]}))
    assert _fqdns(world) == ["node1.example.com"]


def test_an_osd_that_stopped_here_and_booted_on_a_host_without_agent_moves(world: World) -> None:
    world.heartbeat("node1", service("osd", 0))
    world.heartbeat("node1")
    _receive(world, osd_map({"node2": [0]}, metadata={0: "node2"}))
    assert world.services("node1") == {}
    assert world.services("node2") == {"osd.0": True}


def test_an_agent_that_sees_the_process_is_believed_more_than_a_map(world: World) -> None:
    world.heartbeat("node1", service("osd", 0))
    _receive(world, osd_map({"node2": [0]}, down=(0,), metadata={0: "node2"}))
    assert world.services("node1") == {"osd.0": True}


def test_a_map_finds_a_managed_host_by_its_host_name(world: World) -> None:
    world.heartbeat("node1.example.com")
    _receive(world, osd_map({"node1": [0]}, metadata={0: "node1"}))
    assert world.services("node1.example.com") == {"osd.0": True}


def test_of_two_managed_hosts_of_one_name_the_first_is_meant(world: World) -> None:
    world.heartbeat("node1.west")
    world.heartbeat("node1.east")
    _receive(world, osd_map({"node1": [0]}))
    assert world.services("node1.east") == {"osd.0": True}


def test_an_osd_that_is_gone_is_forgotten_and_an_empty_unmanaged_server_with_it(
    world: World,
) -> None:
    _receive(world, osd_map({"node1": [0], "node2": [1, 2]}))
    _receive(world, osd_map({"node2": [2]}, epoch=11))
    assert _fqdns(world) == ["node2"]
    assert world.services("node2") == {"osd.2": True}
    assert world.servers.fqdn_of_service(FSID, "osd", "0") is None


def test_a_managed_server_stays_when_its_last_osd_is_gone(world: World) -> None:
    world.heartbeat("node1", service("osd", 0))
    world.heartbeat("node1")
    _receive(world, osd_map({}))
    assert world.services("node1") == {}


def test_a_removed_osd_that_still_runs_stays_until_it_stops(world: World) -> None:
    world.heartbeat("node1", service("osd", 0))
    _receive(world, osd_map({}))
    assert world.services("node1") == {"osd.0": True}
    world.heartbeat("node1")
    assert world.services("node1") == {}


def test_an_osd_moved_in_crush_moves_between_unmanaged_servers(world: World) -> None:
    _receive(world, osd_map({"node1": [0]}))
    _receive(world, osd_map({"node2": [0]}, epoch=11))
    assert _fqdns(world) == ["node2"]


def test_an_osd_of_which_no_host_is_known_is_on_no_server(world: World) -> None:
    raw = osd_map({"node1": [0]})
    raw["tree"] = {"nodes": [], "stray": []}
    _receive(world, raw)
    assert world.servers.servers() == []


def test_only_a_changed_map_makes_new_rows(world: World) -> None:
    _receive(world, osd_map({"node1": [0, 1]}))
    generation = world.servers.generation
    _receive(world, osd_map({"node1": [0, 1]}, epoch=11))
    assert world.servers.generation == generation
    _receive(world, osd_map({"node1": [0, 1]}, epoch=12, down=(1,)))
    assert world.servers.generation == generation + 1


def test_a_mon_that_left_the_map_is_forgotten_once_it_does_not_run(world: World) -> None:
    world.heartbeat("node1", service("mon", "a"), service("mon", "b"))
    world.servers.on_mon_map(FSID, as_mon_map(mon_map(["a"])))
    assert world.services("node1") == {"mon.a": True, "mon.b": True}
    world.heartbeat("node1", service("mon", "a"))
    assert world.services("node1") == {"mon.a": True}


def test_a_stopped_mon_of_the_map_is_remembered(world: World) -> None:
    world.heartbeat("node1", service("mon", "a"))
    world.servers.on_mon_map(FSID, as_mon_map(mon_map(["a"])))
    world.heartbeat("node1")
    assert world.services("node1") == {"mon.a": False}


def test_a_server_is_not_in_a_cluster_of_which_it_has_no_service(world: World) -> None:
    world.heartbeat("node1", service("osd", 0))
    world.heartbeat("node2")
    assert [server.fqdn for server in world.servers.servers(FSID)] == ["node1"]


def test_forgetting_a_cluster_expunges_its_unmanaged_servers(world: World) -> None:
    _receive(world, osd_map({"node1": [0]}))
    world.servers.forget_cluster(FSID)
    with pytest.raises(NotFound):
        world.servers.get("node1")


def test_ten_thousand_osds_are_placed_quickly(world: World) -> None:
    hosts = {f"node{n}": list(range(n * 24, n * 24 + 24)) for n in range(417)}
    parsed = as_osd_map(osd_map(hosts))
    started = world.servers.generation
    before = thread_time()
    world.servers.on_osd_map(FSID, parsed)
    elapsed = thread_time() - before
    assert world.servers.generation - started == 417
    assert elapsed < 5.0
