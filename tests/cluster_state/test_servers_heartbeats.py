"""ServerMonitor: what heartbeats of agents make of servers."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.errors import NotFound
from tests.fixtures.service.world import (
    FSID,
    OTHER_FSID,
    World,
    as_osd_map,
    heartbeat,
    mon_status,
    osd_map,
    service,
)

pytestmark = pytest.mark.thorough

PROBLEM = {"code": "no_keyring", "message": "No keyring for client.admin", "fix": "Copy one"}


def test_a_heartbeat_makes_a_managed_server(world: World) -> None:
    world.heartbeat("node1.example.com", service("mon", "a"), service("osd", 3))
    row = world.row("node1.example.com")
    assert row.pop("last_contact").endswith("+00:00")
    assert row == {
        "fqdn": "node1.example.com",
        "hostname": "node1",
        "managed": True,
        "boot_time": "2023-11-14T22:13:20+00:00",
        "ceph_version": "16.2.15-1",
        "services": [
            {"fsid": FSID, "type": "mon", "id": "a", "running": True},
            {"fsid": FSID, "type": "osd", "id": "3", "running": True},
        ],
        "agent": {
            "state": "ok",
            "minion_id": "node1.example.com",
            "version": "0.1.0",
            "period": 10.0,
            "problems": [],
            "manage": False,
        },
        "clock_ahead": None,
    }


def test_a_new_server_is_announced_with_its_services(world: World) -> None:
    osds = [service("osd", number) for number in range(4)]
    world.heartbeat("node1", service("mon", "a"), *osds)
    world.heartbeat("node1", service("mon", "a"), *osds)
    assert world.events() == [("INFO", "Added server node1 with 1 monitor service, 4 OSDs")]


def test_a_server_without_ceph_is_announced_with_its_problem(world: World) -> None:
    world.heartbeat("node1", ceph_version=None, problems=[PROBLEM])
    assert world.events() == [
        ("INFO", "Added server node1"),
        ("WARNING", "Problem on node1: No keyring for client.admin"),
    ]
    assert world.row("node1")["agent"]["state"] == "error"


def test_services_are_listed_by_number(world: World) -> None:
    world.heartbeat("node1", *(service("osd", number) for number in (10, 9, 2)))
    assert list(world.services("node1")) == ["osd.2", "osd.9", "osd.10"]


@pytest.mark.parametrize(
    "payload",
    [
        None,
        [],
        {"services": "all of them"},
        {"services": {"ceph-osd.0": {"type": "osd"}}},
        {"boot_time": float("nan")},
        {"boot_time": -1},
        {"boot_time": 1e300},
        {"period": 0},
        {"problems": [{"message": "a problem without code"}]},
    ],
)
def test_a_heartbeat_that_cannot_be_read_changes_nothing(world: World, payload: Any) -> None:
    world.heartbeat("node1", service("osd", 0))
    before = world.row("node1")
    if payload:
        payload = heartbeat("node1") | payload
    world.servers.on_heartbeat("node1", payload)
    assert world.row("node1") == before


@pytest.mark.parametrize("fqdn", ["", "../etc", "node 1", "a/b", "x" * 300])
def test_a_name_that_cannot_be_in_a_url_gives_way_to_the_minion_id(world: World, fqdn: str) -> None:
    world.heartbeat(fqdn, minion_id="minion-7")
    assert [server.fqdn for server in world.servers.servers()] == ["minion-7"]


def test_a_host_name_with_an_underscore_is_a_name(world: World) -> None:
    world.heartbeat("node_1")
    assert world.servers.get("node_1").hostname == "node_1"


def test_a_daemon_of_no_known_cluster_is_left_out(world: World) -> None:
    world.heartbeat("node1", service("osd", 0, None), service("osd", 1))
    assert world.services("node1") == {"osd.1": True}


def test_a_service_that_is_missing_from_the_heartbeat_does_not_run(world: World) -> None:
    world.heartbeat("node1", service("osd", 0), service("osd", 1))
    world.heartbeat("node1", service("osd", 1))
    assert world.services("node1") == {"osd.0": False, "osd.1": True}


def test_a_stopped_gateway_is_forgotten_because_it_never_comes_back_by_that_name(
    world: World,
) -> None:
    world.heartbeat("node1", service("client", "rgw.a.4711.94"))
    world.heartbeat("node1", service("client", "rgw.a.4815.94"))
    assert world.services("node1") == {"client.rgw.a.4815.94": True}


def test_a_service_that_moves_is_found_on_its_new_host_at_once(world: World) -> None:
    world.heartbeat("node1", service("osd", 0))
    world.heartbeat("node2", service("osd", 0))
    assert world.servers.fqdn_of_service(FSID, "osd", "0") == "node2"
    assert world.services("node1") == {}


def test_two_hosts_that_claim_one_daemon_do_not_take_it_from_each_other(world: World) -> None:
    world.heartbeat("node1", service("osd", 0))
    world.heartbeat("node2", service("osd", 0))
    generation = world.servers.generation
    for _ in range(3):
        world.heartbeat("node1", service("osd", 0))
        world.heartbeat("node2", service("osd", 0))
    assert world.servers.generation == generation


def test_a_daemon_returns_to_the_host_that_still_runs_it(world: World) -> None:
    world.heartbeat("node1", service("osd", 0))
    world.heartbeat("node2", service("osd", 0))
    world.heartbeat("node2")
    world.heartbeat("node1", service("osd", 0))
    assert world.servers.fqdn_of_service(FSID, "osd", "0") == "node1"


def test_daemons_of_two_clusters_with_one_id_are_two_services(world: World) -> None:
    first, second = service("osd", 0), service("osd", 0, OTHER_FSID)
    payload = heartbeat("node1") | {"services": {"ceph-osd.0": first, "backup-osd.0": second}}
    world.servers.on_heartbeat("node1", payload)
    assert len(world.row("node1")["services"]) == 2
    assert world.servers.servers(OTHER_FSID) == world.servers.servers(FSID)


def test_a_later_boot_time_is_a_reboot_and_a_jittering_one_is_not(world: World) -> None:
    world.heartbeat("node1", boot_time=1000)
    world.heartbeat("node1", boot_time=1009)
    world.heartbeat("node1", boot_time=991)
    assert len(world.events()) == 1
    world.heartbeat("node1", boot_time=1010)
    assert world.events()[1:] == [("WARNING", "Server node1 rebooted")]


def test_a_reboot_during_the_host_s_maintenance_is_no_warning(world: World) -> None:
    hosts = osd_map({"node1": [0], "node2": [1]})
    in_maintenance = hosts | {"crush_node_flags": {"node1": ["noout"], "node2": ["noup"]}}
    world.servers.on_osd_map(FSID, as_osd_map(in_maintenance))
    for fqdn in ("node1.east", "node2.east"):
        world.heartbeat(fqdn, boot_time=1_700_000_000)
        world.heartbeat(fqdn, boot_time=1_700_001_000)
    world.servers.on_osd_map(FSID, as_osd_map(hosts))
    world.heartbeat("node1.east", boot_time=1_700_002_000)
    assert [event for event in world.events() if event[1].endswith("rebooted")] == [
        ("INFO", "Server node1.east rebooted"),
        ("WARNING", "Server node2.east rebooted"),
        ("WARNING", "Server node1.east rebooted"),
    ]


def test_an_earlier_boot_time_is_a_corrected_clock_and_no_reboot(world: World) -> None:
    world.heartbeat("node1", boot_time=100_000)
    world.heartbeat("node1", boot_time=50_000)
    assert world.row("node1")["boot_time"] == "1970-01-01T13:53:20+00:00"
    assert len(world.events()) == 1


def test_installing_and_removing_ceph_are_events(world: World) -> None:
    world.heartbeat("node1", ceph_version=None)
    world.heartbeat("node1", ceph_version="16.2.15-1")
    world.heartbeat("node1", ceph_version=None)
    assert world.events()[1:] == [
        ("INFO", "Ceph 16.2.15-1 installed on node1"),
        ("INFO", "Ceph uninstalled from node1"),
    ]


def test_a_missing_package_while_daemons_run_is_an_upgrade_under_way(world: World) -> None:
    world.heartbeat("node1", service("osd", 0), ceph_version="16.2.14")
    world.heartbeat("node1", service("osd", 0), ceph_version=None)
    assert world.row("node1")["ceph_version"] == "16.2.14"
    world.heartbeat("node1", service("osd", 0), ceph_version="16.2.15")
    assert world.events()[1:] == [("INFO", "Ceph 16.2.15 installed on node1")]


def test_a_heartbeat_without_services_stops_none(world: World) -> None:
    world.heartbeat("node1", service("osd", 0))
    world.heartbeat("node1", services=None, ceph_version=None, problems=[PROBLEM])
    row = world.row("node1")
    assert world.services("node1") == {"osd.0": True}
    assert (row["ceph_version"], row["agent"]["state"]) == ("16.2.15-1", "error")
    assert world.events()[1:] == [("WARNING", "Problem on node1: No keyring for client.admin")]


def test_a_problem_makes_one_event_when_it_comes_and_one_when_it_goes(world: World) -> None:
    world.heartbeat("node1")
    for _ in range(3):
        world.heartbeat("node1", problems=[PROBLEM])
    world.heartbeat("node1", problems=[PROBLEM | {"message": "Still no keyring"}])
    assert world.row("node1")["agent"]["problems"][0]["message"] == "Still no keyring"
    world.heartbeat("node1")
    assert world.events()[1:] == [
        ("WARNING", "Problem on node1: No keyring for client.admin"),
        ("RECOVERY", "Problem on node1 solved: Still no keyring"),
    ]


def test_an_older_heartbeat_that_comes_late_is_ignored(world: World) -> None:
    world.heartbeat("node1", service("osd", 0), sent_at=2000.0)
    world.heartbeat("node1", sent_at=1999.5)
    assert world.services("node1") == {"osd.0": True}


def test_heartbeats_are_accepted_after_a_clock_was_set_back(world: World) -> None:
    world.heartbeat("node1", service("osd", 0), sent_at=9000.0)
    world.heartbeat("node1", sent_at=2000.0)
    assert world.services("node1") == {"osd.0": False}


def test_two_hosts_of_one_name_are_two_servers_and_a_warning(world: World) -> None:
    world.heartbeat("node1.east", service("osd", 0))
    world.heartbeat("node1.west", service("osd", 1))
    assert [server.fqdn for server in world.servers.servers()] == ["node1.east", "node1.west"]
    assert world.events()[-1] == (
        "WARNING",
        "Servers node1.west and node1.east have the same host name node1",
    )


def test_two_minions_of_one_fqdn_are_told_apart_by_their_ids(world: World) -> None:
    for _ in range(2):
        world.heartbeat("localhost", service("osd", 0), minion_id="a")
        world.heartbeat("localhost", service("osd", 1), minion_id="b")
    assert world.services("localhost") == {"osd.0": True}
    assert world.services("b") == {"osd.1": True}
    warnings = [message for severity, message in world.events() if severity == "WARNING"]
    assert "Minions a and b both report the FQDN localhost; the latter is shown as b" in warnings
    assert len(warnings) == 2


def test_a_minion_cannot_keep_the_name_of_another(world: World) -> None:
    world.heartbeat("node1", service("osd", 0), minion_id="impostor")
    world.heartbeat("node1", service("osd", 1), minion_id="node1")
    assert world.services("node1") == {"osd.1": True}
    world.heartbeat("node1", service("osd", 0), minion_id="impostor")
    assert world.servers.minion_of("node1") == "node1"
    assert world.servers.minion_of("impostor") == "impostor"


def test_a_host_reinstalled_under_another_minion_id_takes_over_its_name(world: World) -> None:
    world.heartbeat("node1", service("osd", 0), minion_id="old")
    world.clock.advance(31)
    world.servers.tick()
    world.heartbeat("node1", service("osd", 0), minion_id="new")
    assert [server.fqdn for server in world.servers.servers()] == ["node1"]
    assert world.servers.minion_of("node1") == "new"


def test_a_renamed_host_takes_its_services_along(world: World) -> None:
    world.heartbeat("old", service("osd", 0), minion_id="m1")
    world.heartbeat("new", service("osd", 0), minion_id="m1")
    assert [server.fqdn for server in world.servers.servers()] == ["new"]
    assert world.services("new") == {"osd.0": True}


def test_a_deleted_server_is_gone_with_its_services_until_its_next_heartbeat(
    world: World,
) -> None:
    world.heartbeat("node1", service("osd", 0))
    world.servers.delete("node1")
    assert world.servers.servers() == []
    assert world.servers.fqdn_of_service(FSID, "osd", "0") is None
    assert world.messages("server")[-1] == {"fqdn": "node1", "removed": True}
    world.heartbeat("node1", service("osd", 0))
    assert world.services("node1") == {"osd.0": True}


def test_deleting_an_unknown_server_is_not_found(world: World) -> None:
    with pytest.raises(NotFound, match="Object of type server with id nowhere not found"):
        world.servers.delete("nowhere")


def test_a_forgotten_cluster_takes_its_services_away_until_they_report(world: World) -> None:
    world.heartbeat("node1", service("osd", 0))
    world.servers.forget_cluster(FSID)
    assert world.services("node1") == {}
    world.heartbeat("node1", service("osd", 0))
    assert world.services("node1") == {"osd.0": True}


def test_a_heartbeat_that_says_nothing_new_moves_only_the_last_contact(world: World) -> None:
    world.heartbeat("node1", service("osd", 0))
    before, generation = world.row("node1"), world.servers.generation
    world.heartbeat("node1", service("osd", 0))
    after = world.row("node1")
    assert after.pop("last_contact") > before.pop("last_contact")
    assert after == before
    assert world.servers.generation == generation
    assert len(world.messages("server")) == 1


def test_an_election_makes_new_rows_of_mons_and_none_of_servers(world: World) -> None:
    for epoch in (4, 6):
        status = mon_status("a", 0, epoch, [0], ["a"])
        world.heartbeat("node1", service("mon", "a", status=status))
    assert world.servers.generation == 2
    assert len(world.messages("server")) == 1


def test_the_stream_publishes_each_change_of_a_server(world: World) -> None:
    world.heartbeat("node1", service("osd", 0))
    world.heartbeat("node1")
    rows = world.messages("server")
    assert [row["services"][0]["running"] for row in rows] == [True, False]
    assert rows[-1] == world.row("node1")
