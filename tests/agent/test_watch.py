"""The watch engine on real minions: how soon a change is told, and what it survives."""

from __future__ import annotations

import json
import statistics
import time
import zlib
from collections.abc import Iterator
from datetime import datetime
from typing import Any

import pytest

from calamari_demo.ceph_cluster import CephCluster
from tests.fixtures.agent import GatewayClient, payloads

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

# What the contract asks for is a second on the bus; the measured value is in the benchmarks.
SOON = 1.0


@pytest.fixture
def watching(ceph: CephCluster, gateway_client: GatewayClient) -> GatewayClient:
    """A client that has seen the watch of the leader's host at work."""
    gateway_client.wait_event(
        f"ceph/cluster/{ceph.fsid}",
        lambda data: data["data"]["source"] == "watch" and data["data"]["leader"],
        timeout=60,
    )
    return gateway_client


def newer_than(epoch: int) -> Any:
    return lambda data: data["data"]["versions"].get("osd_map", 0) > epoch


def carries(epoch: int) -> Any:
    return lambda data: data["data"]["objects"].get("osd_map", {}).get("version", 0) > epoch


def unpacked(item: dict[str, Any]) -> Any:
    assert item["encoding"] == "zlib+json"
    return json.loads(zlib.decompress(item["data"]))


def shows_osd_0(epoch: int, is_in: bool) -> Any:
    """The next map need not be the one of the command: peering makes maps, too."""
    return lambda data: (
        carries(epoch)(data)
        and unpacked(data["data"]["objects"]["osd_map"])["osds"][0]["in"] == is_in
    )


def test_an_osd_that_is_taken_out_is_on_the_bus_within_a_second(
    ceph: CephCluster, watching: GatewayClient
) -> None:
    tag = f"ceph/cluster/{ceph.fsid}"
    took = []
    for turn in range(8):
        word = "out" if turn % 2 == 0 else "in"
        with ceph.commands() as command:
            epoch = command("status")["osdmap"]["epoch"]
            began = time.time()
            command(f"osd {word}", ids=["0"])
            data = watching.wait_event(tag, shows_osd_0(epoch, word == "in"), since=began)
            took.append(time.time() - began)
        assert data["id"] == ceph.host_of("mon.a").fqdn or data["data"]["leader"]
        time.sleep(0.5)
    assert statistics.median(took) <= SOON, took
    ceph.wait_for_health()


def test_states_of_placement_groups_and_health_are_told_without_being_asked_for(
    ceph: CephCluster, watching: GatewayClient
) -> None:
    began = time.time()
    ceph.ceph("osd", "set", "noout")
    try:
        data = watching.wait_event(
            f"ceph/cluster/{ceph.fsid}",
            lambda data: (
                "OSDMAP_FLAGS" in unpacked(data["data"]["objects"]["health"])["checks"]
                if "health" in data["data"]["objects"]
                else False
            ),
            since=began,
        )
        assert data["data"]["leader"]
    finally:
        ceph.ceph("osd", "unset", "noout")


def test_objects_come_from_the_leader_s_host_only(
    ceph: CephCluster, watching: GatewayClient
) -> None:
    began = time.time()
    ceph.ceph("osd", "set", "nodown")
    ceph.ceph("osd", "unset", "nodown")
    time.sleep(2)
    told = [
        item for item in payloads(watching, f"ceph/cluster/{ceph.fsid}") if item["sent_at"] >= began
    ]
    assert any(item["objects"] for item in told)
    assert all(item["leader"] for item in told if item["objects"])


def test_a_quiet_cluster_is_confirmed_by_pulses_and_hardly_asked(
    ceph: CephCluster, watching: GatewayClient
) -> None:
    ceph.wait_for_health()
    time.sleep(2)
    began = time.time()
    time.sleep(8)
    pulses = [
        item
        for item in payloads(watching, f"ceph/cluster/{ceph.fsid}")
        if item["source"] == "watch" and item["leader"] and item["sent_at"] >= began
    ]
    assert 1 <= len(pulses) <= 3, pulses
    assert all(item["period"] == 5 for item in pulses)
    asked = _audited_since(ceph, began)
    # Our questions are logged by the cluster, in the log we follow: they must not make us ask again
    assert 1 <= len(asked) <= 60, asked


def _audited_since(ceph: CephCluster, moment: float) -> list[str]:
    """Audit lines of what agents asked the monitors, by command or by admin socket."""
    lines = ceph.command("log last", num=2000, level="debug", channel="audit")
    return [
        line["message"]
        for line in lines
        if datetime.fromisoformat(line["stamp"]).timestamp() >= moment
        and ("client.calamari" in line["message"] or "admin socket" in line["message"])
    ]


def test_a_daemon_that_dies_is_told_at_once(ceph: CephCluster, watching: GatewayClient) -> None:
    began = time.time()
    host = ceph.host_of("osd.2")
    ceph.kill_daemon("osd.2")
    try:
        data = watching.wait_event(
            "ceph/server",
            lambda data: (
                data["data"]["fqdn"] == host.fqdn and "ceph-osd.2" not in data["data"]["services"]
            ),
            timeout=5,
            since=began,
        )
        codes = {item["code"] for item in data["data"]["problems"]}
        assert codes == {"daemon_not_responding"}
    finally:
        ceph.start_daemon("osd.2")
    watching.wait_event(
        "ceph/server",
        lambda data: (
            data["data"]["fqdn"] == host.fqdn
            and "ceph-osd.2" in data["data"]["services"]
            and not data["data"]["problems"]
        ),
        timeout=20,
        since=began,
    )
    ceph.wait_for_health()


@pytest.fixture
def all_mons(ceph: CephCluster) -> Iterator[list[str]]:
    mons = [name for name in ceph.daemons() if name.startswith("mon.")]
    yield mons
    for mon in mons:
        ceph.start_daemon(mon)
    ceph.wait_for_health()


def test_a_lost_quorum_is_told_and_the_watch_comes_back_with_it(
    ceph: CephCluster, watching: GatewayClient, all_mons: list[str]
) -> None:
    began = time.time()
    survivor = ceph.host_of(all_mons[0])
    for mon in all_mons[1:]:
        ceph.kill_daemon(mon)
    watching.wait_event(
        "ceph/server",
        lambda data: (
            data["data"]["fqdn"] == survivor.fqdn
            and "not_in_quorum" in {item["code"] for item in data["data"]["problems"]}
        ),
        timeout=30,
        since=began,
    )
    for mon in all_mons[1:]:
        ceph.start_daemon(mon)
    back = time.time()
    epoch = ceph.command("status")["osdmap"]["epoch"]
    watching.wait_event(
        f"ceph/cluster/{ceph.fsid}",
        lambda data: data["data"]["source"] == "watch" and data["data"]["leader"],
        timeout=30,
        since=back,
    )
    ceph.ceph("osd", "set", "noup")
    ceph.ceph("osd", "unset", "noup")
    watching.wait_event(f"ceph/cluster/{ceph.fsid}", newer_than(epoch), timeout=15, since=back)


def test_the_loss_of_the_leader_moves_the_reports_to_the_next_one(
    ceph: CephCluster, watching: GatewayClient, all_mons: list[str]
) -> None:
    leader = f"mon.{ceph.command('quorum_status')['quorum_leader_name']}"
    old = ceph.host_of(leader)
    ceph.kill_daemon(leader)
    epoch = ceph.command("status")["osdmap"]["epoch"]
    began = time.time()
    # A map of its own: a host that has led before does not send again what it sent then.
    ceph.ceph("osd", "set", "noup")
    ceph.ceph("osd", "unset", "noup")
    data = watching.wait_event(f"ceph/cluster/{ceph.fsid}", carries(epoch), timeout=60, since=began)
    assert data["data"]["leader"]
    assert data["id"] != old.fqdn


def test_a_keyring_that_is_lost_and_found_again(ceph: CephCluster, watching: GatewayClient) -> None:
    host = ceph.hosts[1]
    keyring = host.etc_dir / "ceph.client.calamari.keyring"
    kept = keyring.read_bytes()
    began = time.time()
    keyring.unlink()

    def told(*codes: str) -> Any:
        return lambda data: (
            data["data"]["fqdn"] == host.fqdn
            and {item["code"] for item in data["data"]["problems"]} == set(codes)
        )

    try:
        # The watch still has its connection; the heartbeat says what its next start would meet
        watching.wait_event("ceph/server", told("no_keyring"), timeout=30, since=began)
    finally:
        keyring.write_bytes(kept)
        keyring.chmod(0o600)
    watching.wait_event("ceph/server", told(), timeout=30, since=time.time())
