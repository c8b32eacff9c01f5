"""The real cephadm 20 on two hosts, operated by a server that has only the monitor's address and a key.

The OSDs are raw ones on loop devices. The tests build on each other.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.connected import Bare, bare_server
from tests.fixtures.systemd.cephadm import MARKS, cephadm_shell, two_cephadm_hosts
from tests.fixtures.systemd.guest import Guest

from .by_key import Cluster, in_network_of

pytestmark = [*MARKS, pytest.mark.rotating]


class TwoHosts(Cluster):
    def __init__(self, server: Bare, first: Guest, second: Guest) -> None:
        super().__init__(server, first, daemons=8)
        self.second = second

    def is_active(self, host: Guest, daemon: str) -> bool:
        unit = f"ceph-{self.fsid}@{daemon}"
        return not host.run("systemctl", "is-active", unit, check=False).returncode

    def starts(self, host: Guest, daemon: str) -> int:
        """How often systemd has started it."""
        unit = f"UNIT=ceph-{self.fsid}@{daemon}.service"
        lines = host.run("journalctl", "-o", "cat", unit).stdout.splitlines()
        return sum(line.startswith("Started ") for line in lines)


@pytest.fixture(scope="module")
def hosts(new_path: NewPath) -> Iterator[tuple[Guest, Guest]]:
    with two_cephadm_hosts(new_path("hosts")) as both:
        yield both


@pytest.fixture(scope="module")
def cluster(hosts: tuple[Guest, Guest], new_path: NewPath) -> Iterator[TwoHosts]:
    with in_network_of(hosts[0]), bare_server(new_path("server")) as server:
        yield TwoHosts(server, *hosts)


def test_hosts_services_daemons_and_disks_are_listed(cluster: TwoHosts) -> None:
    assert not any(server["managed"] for server in cluster.get("/server"))
    assert cluster.get(f"/orchestrator/{cluster.fsid}")["backend"] == "cephadm"
    hosts = {row["name"]: (row["status"], row["addr"]) for row in cluster.get("/host")}
    assert hosts == {it.name: ("ok", it.address) for it in (cluster.first, cluster.second)}
    running = {row["id"]: row["running"] for row in cluster.get("service")}
    assert running == {"crash": 2, "mgr": 2, "mon": 1, "osd.default": 3}
    osd = cluster.get("daemon/osd.1")
    assert (osd["host"], osd["commands"]) == ("ceph2", ["restart", "stop", "redeploy"])
    assert osd["checked_at"]
    disks = cluster.wait_for("disk", lambda rows: sum(it["available"] for it in rows) == 1)
    assert {row["identity"]: row["osd"] for row in disks} == {
        "LOOP_ceph1-1": 0,
        "LOOP_ceph2-1": 1,
        "LOOP_ceph2-2": 2,
        "LOOP_ceph2-3": None,
    }


def test_a_restart_ends_when_the_osd_is_back(cluster: TwoHosts) -> None:
    cluster.settle()
    before = cluster.starts(cluster.second, "osd.1")
    done = cluster.finish(cluster.change("post", "daemon/osd.1/restart"))
    assert done["commands"] == ["ceph orch daemon restart osd.1"]
    assert cluster.get("osd/1")["up"]
    assert cluster.starts(cluster.second, "osd.1") == before + 1


def test_the_second_of_two_quick_stops_is_refused(cluster: TwoHosts) -> None:
    cluster.settle()
    first = cluster.change("post", "daemon/osd.0/stop")
    second = cluster.refusal("daemon/osd.1/stop")
    assert cluster.get("osd/0")["up"], "Ceph's own check would still allow the second stop"
    assert "I/O could stop" in second["detail"]
    assert "osd.0 (being stopped or restarted)" in second["detail"]
    cluster.finish(first)
    assert not cluster.is_active(cluster.first, "osd.0")
    assert "I/O could stop" in cluster.refusal("daemon/osd.1/stop")["detail"]
    cluster.finish(cluster.change("post", "daemon/osd.0/start"))
    assert cluster.get("daemon/osd.0")["state"] == "running"


@pytest.mark.parametrize("phase", ["submitted", "verifying"])
def test_a_kill_of_cthulhu_repeats_no_restart(cluster: TwoHosts, phase: str) -> None:
    cluster.settle()
    before = cluster.starts(cluster.second, "osd.2")
    accepted = cluster.change("post", "daemon/osd.2/restart")
    path = f"/request/{accepted['request_id']}"
    cluster.wait_for(path, lambda row: row["phase"] in (phase, "verifying"), every=0.02)
    cluster.server.kill("cthulhu")
    cluster.server.start("cthulhu")
    cluster.finish(accepted)
    cluster.settle()
    assert cluster.starts(cluster.second, "osd.2") == before + 1


def test_the_managers_are_redeployed_one_after_the_other(cluster: TwoHosts) -> None:
    names = cluster.get("service/mgr")["daemons"]
    managers = list(zip((cluster.first, cluster.second), names, strict=True))
    before = [cluster.starts(*each) for each in managers]
    first = cluster.finish(cluster.change("post", "service/mgr/redeploy"))
    second = cluster.finish(cluster.get("service/mgr"))
    assert [first["object_id"], second["object_id"]] == names
    assert [cluster.starts(*each) for each in managers] == [count + 1 for count in before]
    assert cluster.get("service/mgr")["request"] is None


def test_a_host_goes_into_maintenance_and_comes_back(cluster: TwoHosts) -> None:
    cluster.settle()
    if not next(row for row in cluster.get("mgr") if row["active"])["name"].startswith("ceph2"):
        cephadm_shell(cluster.first, "ceph mgr fail")
        cluster.settle()
    assert "would lose quorum" in cluster.refusal("/host/ceph1/enter_maintenance")["detail"]
    cluster.finish(cluster.change("post", "/host/ceph2/enter_maintenance"))
    assert cluster.get("/host/ceph2")["status"] == "maintenance"
    assert not any(cluster.is_active(cluster.second, name) for name in ("osd.1", "osd.2"))
    assert "ceph2 is in maintenance" in cluster.refusal("daemon/osd.0/restart")["detail"]
    assert "ceph2: ok" in cluster.server.server.ctl("host", "exit-maintenance", "ceph2").stdout
    assert [osd["up"] for osd in cluster.get("osd")] == [True] * 3


def test_a_reservation_uses_the_maintenance_and_keeps_an_earlier_flag(cluster: TwoHosts) -> None:
    cluster.settle()
    cephadm_shell(cluster.first, "ceph osd set-group noout ceph2")
    assert "would lose quorum" in cluster.refusal("host_reservation", host="ceph1")["detail"]
    path = f"host_reservation/{cluster.change('post', 'host_reservation', host='ceph2')['id']}"
    cluster.wait_for(path, lambda row: row["state"] == "granted")
    assert cluster.get("/host/ceph2")["status"] == "maintenance"
    assert not cluster.is_active(cluster.second, "osd.1")
    cluster.change("post", f"{path}/release", finished=True)
    cluster.wait_for(path, lambda row: row["state"] == "complete")
    assert [osd["up"] for osd in cluster.get("osd")] == [True] * 3
    cluster.wait_for("sync_object/osd_map", lambda found: found["crush_node_flags"])
    cephadm_shell(cluster.first, "ceph osd unset-group noout ceph2")


def test_a_bucket_with_another_name_than_its_host_leaves_no_daemon_stopped(
    cluster: TwoHosts,
) -> None:
    cluster.settle()
    daemons = cluster.get("/host/ceph2")["daemons"]
    starts = [cluster.starts(cluster.second, daemon) for daemon in daemons]
    cephadm_shell(
        cluster.first,
        """ceph config set osd osd_crush_update_on_start false
        ceph osd crush rename-bucket ceph2 ceph2-hdd
        if ceph osd set-group noout ceph2; then exit 1; fi""",
    )
    remedy = "ceph osd crush add-bucket ceph2 host"
    assert remedy in cluster.refusal("/host/ceph2/enter_maintenance")["detail"]
    assert remedy in cluster.refusal("/host/ceph2/enter_maintenance", force=True)["detail"]
    assert remedy in cluster.refusal("host_reservation", host="ceph2")["detail"]
    assert all(cluster.is_active(cluster.second, daemon) for daemon in daemons)
    assert [cluster.starts(cluster.second, daemon) for daemon in daemons] == starts

    cephadm_shell(cluster.first, remedy)
    entered = cluster.finish(cluster.change("post", "/host/ceph2/enter_maintenance"))
    assert "ceph osd set-group noout osd.1 osd.2" in entered["status"]
    cluster.finish(cluster.change("post", "/host/ceph2/exit_maintenance"))
    assert all(cluster.is_active(cluster.second, daemon) for daemon in daemons)
    cephadm_shell(
        cluster.first,
        """ceph osd crush rm ceph2
        ceph osd crush rename-bucket ceph2-hdd ceph2
        ceph config rm osd osd_crush_update_on_start""",
    )


def test_an_osd_is_replaced_on_another_disk(cluster: TwoHosts) -> None:
    cluster.settle()
    old, (old_disk, _, new_disk) = cluster.get("osd/1")["uuid"], cluster.second.disks
    assert "set zap to true" in cluster.refusal("osd_removal", osd=1, replace=True)["detail"]
    cluster.finish(cluster.change("post", "osd_removal", osd=1, replace=True, zap=True))
    row = cluster.wait_for("osd_removal/1", lambda it: old_disk in it["new_disks"])
    assert (row["phase"], row["host"]) == ("waiting_for_disk", "ceph2")
    done = cluster.finish(cluster.change("patch", "osd_removal/1", new_disk=new_disk))
    assert "it is osd.1" in done["status"]
    osd = cluster.get("osd/1")
    assert osd["up"]
    assert osd["uuid"] != old
    assert cluster.get("osd_removal") == []


def test_an_osd_is_added_and_removed(cluster: TwoHosts) -> None:
    disk = f"disk/ceph2:{cluster.second.disks[0].removeprefix('/dev/')}"
    assert cluster.refusal(f"{disk}/make_osd", identity="LOOP_other")["field"] == "identity"
    accepted = cluster.change("post", f"{disk}/make_osd", identity="LOOP_ceph2-1")
    assert "it is osd.3" in cluster.finish(accepted)["status"]
    cluster.settle()
    done = cluster.finish(cluster.change("post", "osd_removal", osd=3, zap=True))
    assert f"{cluster.second.disks[0]} on ceph2 is empty" in done["status"]
    assert [osd["id"] for osd in cluster.get("osd")] == [0, 1, 2]


def test_a_removal_is_cancelled(cluster: TwoHosts) -> None:
    """It could never end: the host has no other OSD."""
    cluster.settle()
    removal = cluster.change("post", "osd_removal", osd=0, accept_risks=["never_clean"])["request"]
    cluster.wait_for(f"/request/{removal}", lambda row: row["phase"] == "verifying")
    cluster.change("delete", "osd_removal/0")
    assert "has been stopped" in cluster.ended(removal)["error_message"]
    assert cluster.get("osd/0")["up"]


def test_nothing_is_scheduled_while_cephadm_is_paused(cluster: TwoHosts) -> None:
    path = f"/orchestrator/{cluster.fsid}"
    cluster.change("patch", path, paused=True)
    cluster.wait_for(path, lambda row: row["paused"] and not row["working"])
    assert "cephadm is paused" in cluster.refusal("daemon/crash.ceph2/stop")["detail"]
    cluster.change("patch", path, paused=False)
    cluster.wait_for(path, lambda row: not (row["paused"] or row["working"]))


def test_a_drain_is_begun_and_stopped(cluster: TwoHosts) -> None:
    """It could never end: the second copies have no other host. One of the two OSDs may go, if its PGs
    reach the other one before cephadm drains that too."""

    def types(host: dict[str, Any]) -> set[str]:
        return {name.partition(".")[0] for name in host["daemons"]}

    cluster.settle()
    drain = cluster.change("post", "/host/ceph2/drain", accept_risks=["never_clean"])["request"]
    assert cluster.wait_for("/host/ceph2", lambda it: types(it) == {"osd"})["status"] == "draining"
    assert {row["host"] for row in cluster.get("osd_removal")} == {"ceph2"}
    cluster.change("post", "/host/ceph2/stop_draining")
    assert "has been stopped" in cluster.ended(drain)["error_message"]
    host = cluster.wait_for("/host/ceph2", lambda it: types(it) == {"crash", "mgr", "osd"})
    assert (host["status"], cluster.get("osd_removal")) == ("ok", [])


def test_an_upgrade_is_paused_and_resumed_and_shows_its_progress(cluster: TwoHosts) -> None:
    """Of one manager, to a local image with the same Ceph."""
    image, path = "localhost/ceph:next", f"/orchestrator/{cluster.fsid}"
    cluster.first.shell(f"podman commit -q $(podman create localhost/ceph:debian true) {image}")
    cluster.settle()
    cluster.wait_for("service/mgr", lambda it: it["running"] == 2)
    version = cluster.get(f"{path}/versions")["running"][0]
    chosen = {"types": ["mgr"], "hosts": ["ceph1"], "accept_risks": ["no_quorum", "io_blocked"]}
    cluster.change("post", f"{path}/start_upgrade", version=version, image=image, **chosen)
    upgrade = cluster.wait_for(path, lambda row: row["upgrade"] and not row["working"])["upgrade"]
    assert (upgrade["image"], upgrade["left"][0][:9]) == (image, "mgr.ceph1")
    cluster.change("post", f"{path}/pause_upgrade")
    cluster.wait_for(path, lambda row: row["upgrade"]["paused"] and not row["working"])
    cluster.change("post", f"{path}/resume_upgrade")
    cluster.wait_for(path, lambda row: not (row["upgrade"] or row["working"] or row["unknown"]))
    containers = json.loads(cluster.first.shell("podman ps --format json"))
    assert [it["Image"] for it in containers if "-mgr-" in it["Names"][0]] == [image]


def test_a_read_only_key_gives_the_lists_and_no_changes(cluster: TwoHosts) -> None:
    cluster.change("patch", f"/connection/{cluster.fsid}", **cluster.key("read_only"))
    row = cluster.wait_for(
        f"/orchestrator/{cluster.fsid}", lambda it: it["why_upgrade_unknown"] and not it["commands"]
    )
    assert (row["hosts"], row["commands"]) == (2, [])
    for path in ("/host", "daemon", "service", "disk"):
        assert {(*it["commands"], bool(it["why_no_commands"])) for it in cluster.get(path)} == {
            (True,)
        }
    for path in ("daemon/osd.1/restart", "/host/ceph2/enter_maintenance"):
        assert cluster.refusal(path)["code"] == "missing_cap"
