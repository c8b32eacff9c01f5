"""ServerMonitor: silence, contact regained, and what a restart remembers."""

from __future__ import annotations

import pytest

from cthulhu.persistence import servers as table
from cthulhu.persistence.models import ServerRecord
from tests.fixtures.service.world import FSID, World, as_osd_map, mon_status, osd_map, service

pytestmark = pytest.mark.thorough

PROBLEM = {"code": "no_keyring", "message": "No keyring", "fix": "Copy one"}


def _late(world: World) -> list[str]:
    return [server.fqdn for server in world.servers.servers() if server.late]


def test_a_server_is_late_after_three_periods_with_one_event(world: World) -> None:
    world.clock.advance(100)
    world.heartbeat("node1", period=10)
    world.heartbeat("node2", period=60)
    world.clock.advance(30)
    world.servers.tick()
    assert _late(world) == []
    world.clock.advance(1)
    world.servers.tick()
    world.servers.tick()
    assert _late(world) == ["node1"]
    assert world.row("node1")["agent"]["state"] == "late"
    severity, message = world.events()[-1]
    last_contact = world.row("node1")["last_contact"]
    assert severity == "WARNING"
    assert message == f"Server node1 is late reporting in, last report at {last_contact}"
    assert len(world.events()) == 3


def test_a_server_that_reports_again_regained_contact(world: World) -> None:
    world.heartbeat("node1")
    world.clock.advance(31)
    world.servers.tick()
    generation = world.servers.generation
    world.heartbeat("node1")
    assert world.events()[-1] == ("RECOVERY", "Server node1 regained contact")
    assert world.row("node1")["agent"]["state"] == "ok"
    assert world.servers.generation == generation + 1


def test_a_host_whose_clock_was_set_back_is_not_late_and_is_believed(world: World) -> None:
    world.heartbeat("node1", service("osd", 0), sent_at=2000.0)
    for step in range(5):
        world.clock.advance(10)
        world.heartbeat("node1", sent_at=1950.0 + 10 * step)
        world.servers.tick()
    assert _late(world) == []
    assert world.services("node1") == {"osd.0": False}


def test_nobody_is_late_within_thirty_seconds_after_the_start(world: World) -> None:
    world.heartbeat("node1", period=1)
    world.clock.advance(30)
    world.servers.tick()
    assert _late(world) == []


def test_an_unmanaged_server_is_never_late(world: World) -> None:
    world.servers.on_osd_map(FSID, as_osd_map(osd_map({"node1": [0]})))
    world.clock.advance(10_000)
    world.servers.tick()
    assert _late(world) == []


def test_a_late_server_says_nothing_about_its_mons(world: World) -> None:
    status = mon_status("a", 0, 4, [0], ["a"])
    world.heartbeat("node1", service("mon", "a", status=status))
    assert world.servers.mon_statuses(FSID)["a"] is not None
    world.clock.advance(31)
    world.servers.tick()
    assert world.servers.mon_statuses(FSID) == {}
    assert world.servers.raw_mon_status(FSID, "a") is None


def test_a_restart_remembers_the_servers(world: World) -> None:
    world.heartbeat("node1", service("mon", "a"), service("osd", 0), problems=[PROBLEM])
    world.heartbeat("node1", service("osd", 0), problems=[PROBLEM])
    world.servers.on_osd_map(FSID, as_osd_map(osd_map({"node2": [7]})))
    again = world.again()
    for fqdn in ("node1", "node2"):
        row, before = again.row(fqdn), world.row(fqdn)
        assert row | {"last_contact": None, "agent": None} == before | {
            "last_contact": None,
            "agent": None,
        }
        assert row["agent"] | {"state": ""} == before["agent"] | {"state": ""}
    assert again.servers.fqdn_of_service(FSID, "osd", "7") == "node2"
    assert again.servers.minion_of("node1") == "node1"


def test_a_server_is_unknown_until_it_reports_after_a_restart(world: World) -> None:
    world.heartbeat("node1", service("osd", 0))
    world.heartbeat("node2")
    again = world.again()
    assert again.row("node1")["agent"]["state"] == "unknown"
    again.heartbeat("node1", service("osd", 0))
    assert again.row("node1")["agent"]["state"] == "ok"
    assert again.events() == []
    again.clock.advance(200)
    again.servers.tick()
    assert again.row("node2")["agent"]["state"] == "late"


def test_a_restart_repeats_no_event(world: World) -> None:
    world.heartbeat("node1", service("osd", 0), problems=[PROBLEM])
    again = world.again()
    again.heartbeat("node1", service("osd", 0), problems=[PROBLEM])
    assert again.events() == []


def test_a_change_during_a_restart_is_an_event(world: World) -> None:
    world.heartbeat("node1", service("osd", 0), problems=[PROBLEM])
    again = world.again()
    again.heartbeat("node1", service("osd", 0), boot_time=1_700_009_999)
    assert again.events() == [
        ("WARNING", "Server node1 rebooted"),
        ("RECOVERY", "Problem on node1 solved: No keyring"),
    ]


def test_after_a_restart_silence_counts_from_the_start(world: World) -> None:
    world.heartbeat("node1", period=20)
    again = world.again()
    again.clock.advance(60)
    again.servers.tick()
    assert _late(again) == []
    again.clock.advance(1)
    again.servers.tick()
    assert _late(again) == ["node1"]


def _late_after_a_restart(world: World, hosts: int, every: int) -> int:
    """One host is dead; another comes back `every` so many seconds. When is the first one late?"""
    for number in range(hosts):
        world.heartbeat(f"node{number}")
    again = world.again()
    for second in range(1, 200):
        again.clock.advance(1)
        for number in range(1, min(hosts, second // every + 1)):
            again.heartbeat(f"node{number}")
        again.servers.tick()
        if _late(again):
            return second
    return 0


@pytest.mark.parametrize(("hosts", "every", "late"), [(11, 1, 31), (7, 10, 75), (20, 10, 120)])
def test_after_a_restart_nobody_is_late_while_hosts_keep_coming_back(
    world: World, hosts: int, every: int, late: int
) -> None:
    assert _late_after_a_restart(world, hosts, every) == late


def test_lateness_survives_a_restart_so_that_recovery_is_an_event(world: World) -> None:
    world.heartbeat("node1")
    world.clock.advance(31)
    world.servers.tick()
    again = world.again()
    again.heartbeat("node1")
    assert again.events() == [("RECOVERY", "Server node1 regained contact")]


def test_a_deleted_server_is_not_remembered(world: World) -> None:
    world.heartbeat("node1")
    world.servers.delete("node1")
    assert world.again().servers.servers() == []


def test_the_last_contact_is_stored_about_each_minute(world: World) -> None:
    world.heartbeat("node1")
    (first,) = world.store.run(table.load)
    world.heartbeat("node1")
    world.clock.advance(10)
    world.servers.tick()
    (second,) = world.store.run(table.load)
    assert second.last_contact == first.last_contact
    world.heartbeat("node1")
    world.clock.advance(50)
    world.servers.tick()
    (third,) = world.store.run(table.load)
    assert third.last_contact == world.servers.get("node1").last_contact


def test_a_record_that_cannot_be_read_costs_only_that_server(
    world: World, caplog: pytest.LogCaptureFixture
) -> None:
    world.heartbeat("node1")
    world.heartbeat("node2")
    details = {"services": "none of your business"}
    world.store.run(lambda: ServerRecord.objects.filter(fqdn="node1").update(details=details))
    assert [server.fqdn for server in world.again().servers.servers()] == ["node2"]
    assert "node1" in caplog.text
