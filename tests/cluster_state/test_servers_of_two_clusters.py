"""Hosts of two clusters may have the same short name: no cluster's map moves in with the other."""

from __future__ import annotations

from typing import Any

from tests.fixtures.service.world import FSID, OTHER_FSID, World, as_osd_map, osd_map, service


def _receive(world: World, fsid: str, raw: dict[str, Any]) -> None:
    world.servers.on_osd_map(fsid, as_osd_map(raw))


def _homes(world: World, fsid: str) -> dict[str, str | None]:
    return {str(n): world.servers.fqdn_of_service(fsid, "osd", str(n)) for n in range(2)}


def test_the_second_clusters_osds_are_not_on_the_firsts_host(world: World) -> None:
    world.heartbeat("node1.first", service("osd", 0), service("osd", 1))
    _receive(world, OTHER_FSID, osd_map({"node1": [0, 1]}, metadata={0: "node1", 1: "node1"}))
    assert _homes(world, FSID) == {"0": "node1.first", "1": "node1.first"}
    assert _homes(world, OTHER_FSID) == {"0": "node1", "1": "node1"}
    assert world.row("node1")["managed"] is False
    assert not world.servers.get("node1.first").has_services_of(OTHER_FSID)


def test_they_are_found_on_their_own_host_when_its_agent_reports(world: World) -> None:
    world.heartbeat("node1.first", service("osd", 0))
    raw = osd_map({"node1": [0, 1]}, down=(1,), metadata={0: "node1", 1: "node1"})
    _receive(world, OTHER_FSID, raw)
    world.heartbeat("node1.second", service("osd", 0, OTHER_FSID))
    _receive(world, OTHER_FSID, raw | {"epoch": 11})
    assert _homes(world, OTHER_FSID) == {"0": "node1.second", "1": "node1.second"}
    assert [server.fqdn for server in world.servers.servers()] == ["node1.first", "node1.second"]


def test_hosts_without_agents_stay_apart_and_an_agent_takes_only_its_own(world: World) -> None:
    _receive(world, OTHER_FSID, osd_map({"node1": [0]}))
    _receive(world, FSID, osd_map({"node1": [0]}))
    assert _homes(world, FSID)["0"] == f"node1.{FSID}"
    world.heartbeat("node1.first", service("mon", "a"))
    assert _homes(world, FSID)["0"] == "node1.first"
    assert _homes(world, OTHER_FSID)["0"] == "node1"


def test_where_the_very_name_is_anothers_a_host_goes_by_its_cluster_too(world: World) -> None:
    world.heartbeat("node1", service("osd", 0))
    raw = osd_map({"node1": [0, 1]}, down=(1,), metadata={0: "node1", 1: "node1"})
    _receive(world, OTHER_FSID, raw)
    nameless = f"node1.{OTHER_FSID}"
    assert _homes(world, OTHER_FSID) == {"0": nameless, "1": nameless}
    assert world.row(nameless)["hostname"] == "node1"
    assert world.services("node1") == {"osd.0": True}
    world.heartbeat("node1.second", service("osd", 0, OTHER_FSID), hostname="node1")
    _receive(world, OTHER_FSID, raw | {"epoch": 11})
    assert _homes(world, OTHER_FSID) == {"0": "node1.second", "1": "node1.second"}
    assert [server.fqdn for server in world.servers.servers()] == ["node1", "node1.second"]


def test_a_host_of_both_clusters_is_one_server(world: World) -> None:
    world.heartbeat("node1.first", service("osd", 0), service("mon", "a", OTHER_FSID))
    _receive(world, FSID, osd_map({"node1": [0, 1]}))
    _receive(world, OTHER_FSID, osd_map({"node1": [0, 1]}))
    assert set(_homes(world, FSID).values()) == {"node1.first"}
    assert set(_homes(world, OTHER_FSID).values()) == {"node1.first"}


def test_a_silent_host_gets_no_daemons_of_another_cluster(world: World) -> None:
    world.heartbeat("node1.first", service("osd", 0))
    raw = osd_map({"node1": [1]}, metadata={1: "node1"})
    _receive(world, OTHER_FSID, raw)
    world.clock.advance(200)
    world.servers.tick()
    _receive(world, OTHER_FSID, raw | {"epoch": 11})
    assert _homes(world, OTHER_FSID)["1"] == "node1"
    assert [server.minion_id for server in world.servers.servers(OTHER_FSID)] == [None]


def test_a_host_whose_daemons_have_stopped_gets_none_of_another_cluster(world: World) -> None:
    world.heartbeat("node1.first", service("osd", 0))
    world.heartbeat("node1.first")
    _receive(world, OTHER_FSID, osd_map({"node1": [1]}, metadata={1: "node1"}))
    assert _homes(world, OTHER_FSID)["1"] == "node1"


def test_a_new_agent_does_not_inherit_another_clusters_host_of_its_very_name(world: World) -> None:
    raw = osd_map({"node1": [1]}, metadata={1: "node1"})
    _receive(world, OTHER_FSID, raw)
    world.heartbeat("node1", service("osd", 0))
    _receive(world, OTHER_FSID, raw | {"epoch": 11})
    assert world.services("node1") == {"osd.0": True}
    assert _homes(world, OTHER_FSID)["1"] == f"node1.{OTHER_FSID}"


def test_a_silent_host_is_not_replaced_by_its_namesake_in_another_cluster(world: World) -> None:
    world.heartbeat("node1", service("osd", 0), minion_id="first")
    world.clock.advance(200)
    world.servers.tick()
    world.heartbeat("node1", service("osd", 1, OTHER_FSID), minion_id="second")
    assert [server.minion_id for server in world.servers.servers(FSID)] == ["first"]
    assert [server.minion_id for server in world.servers.servers(OTHER_FSID)] == ["second"]
