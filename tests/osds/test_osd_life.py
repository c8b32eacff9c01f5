"""A spare OSD from its first day to its last: through REST, read back with the `ceph` program."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import pytest

from tests.fixtures.changes import carried_out, ceph_json, ceph_osd, wait_until_it_knows_enough
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(600)]


@contextmanager
def one_more(calamari: Calamari) -> Iterator[int]:
    """An OSD that the others do not need. What is left of it in the end is removed."""
    wait_until_it_knows_enough(calamari)
    number = calamari.cluster.add_osd()
    try:
        calamari.cluster.wait_for_health()
        calamari.wait_for(lambda: row(calamari, number).get("up"), 30, why="the spare OSD up")
        yield number
    finally:
        calamari.cluster.remove_osd(number)
        calamari.cluster.wait_for_health()


@pytest.fixture(scope="module")
def spare(calamari: Calamari) -> Iterator[int]:
    with one_more(calamari) as number:
        yield number


@pytest.fixture
def doomed(calamari: Calamari) -> Iterator[int]:
    with one_more(calamari) as number:
        yield number


def row(calamari: Calamari, number: int) -> dict[str, Any]:
    found: dict[str, Any] = calamari.admin.get(calamari.cluster_path(f"osd/{number}")).json()
    return found if isinstance(found, dict) else {}


def node(calamari: Calamari, number: int) -> dict[str, Any]:
    """As `ceph osd tree` has it."""
    nodes = ceph_json(calamari, "osd", "tree")["nodes"]
    found: dict[str, Any] = next(node for node in nodes if node["id"] == number)
    return found


def change(calamari: Calamari, number: int, **attributes: Any) -> dict[str, Any]:
    path = calamari.cluster_path(f"osd/{number}")
    done = carried_out(calamari, calamari.admin.patch(path, attributes))
    assert calamari.admin.patch(path, attributes).status_code == 304
    return done


def test_its_weight_class_and_affinity_are_changed(calamari: Calamari, spare: int) -> None:
    before = row(calamari, spare)
    assert before["device_class"] == node(calamari, spare)["device_class"]
    done = change(calamari, spare, crush_weight=0.001)
    assert done["headline"] == f"Setting the CRUSH weight of ceph-osd.{spare} to 0.001"
    assert node(calamari, spare)["crush_weight"] == pytest.approx(0.001, abs=2e-5)
    change(calamari, spare, device_class="nvme", primary_affinity=0.25)
    assert node(calamari, spare)["device_class"] == "nvme"
    assert ceph_osd(calamari, spare)["primary_affinity"] == pytest.approx(0.25, abs=1e-4)
    shown = row(calamari, spare)
    assert (shown["device_class"], shown["crush_weight"]) == (
        "nvme",
        pytest.approx(0.001, abs=1e-4),
    )
    change(calamari, spare, device_class=None)
    assert "device_class" not in node(calamari, spare) or not node(calamari, spare)["device_class"]
    assert row(calamari, spare)["device_class"] is None
    same = {name: before[name] for name in ("crush_weight", "device_class", "primary_affinity")}
    change(calamari, spare, **same)
    assert {name: row(calamari, spare)[name] for name in same} == pytest.approx(same)


def test_its_metadata_are_those_that_it_told_the_cluster(calamari: Calamari, spare: int) -> None:
    reply = calamari.admin.get(calamari.cluster_path(f"osd/{spare}/metadata"))
    assert reply.json() == ceph_json(calamari, "osd", "metadata", str(spare))
    unknown = calamari.admin.get(calamari.cluster_path("osd/4711/metadata"))
    assert unknown.status_code == 404


def test_what_would_be_lost_without_some_osds_is_asked_beforehand(calamari: Calamari) -> None:
    calamari.cluster.wait_for_health()
    get, path = calamari.admin.get, calamari.cluster_path
    answer = get(path("osd/0/safe_to_destroy")).json()
    assert (answer["osds"], answer["safe"], answer["active"]) == ([0], False, [0])
    assert "pgs currently mapped" in answer["reason"]
    answer = get(path("osd/0/ok_to_stop")).json()
    assert (answer["ok_to_stop"], answer["reason"]) == (True, None)
    assert answer["ok_become_degraded"]
    answer = get(path("osd/ok_to_stop?ids=0,1,2")).json()
    assert (answer["osds"], answer["ok_to_stop"]) == ([0, 1, 2], False)
    assert "unsafe to stop" in answer["reason"]
    assert answer["bad_become_inactive"]
    assert get(path("osd/safe_to_destroy?ids=0,1")).json()["active"] == [0, 1]
    assert get(path("osd/safe_to_destroy?ids=0,4711")).status_code == 404
    for query in ("", "?ids=", "?ids=a", "?ids=1,,2"):
        reply = get(path(f"osd/ok_to_stop{query}"))
        assert (reply.status_code, list(reply.json()["errors"])) == (400, ["ids"])


@pytest.mark.parametrize("command", ["lost", "destroy", "purge"])
def test_an_osd_that_is_up_cannot_be_ended(calamari: Calamari, command: str) -> None:
    body = {"confirm": True} if command == "lost" else {"force": True}
    reply = calamari.admin.post(calamari.cluster_path(f"osd/0/command/{command}"), body)
    assert reply.status_code == 403
    assert reply.json()["detail"].startswith(f"{command} not valid on 0: osd.0 is up")


@pytest.mark.refuses("osd destroy", "osd purge")
def test_it_is_marked_out_lost_destroyed_and_purged(
    calamari: Calamari, doomed: int, pool_name: str
) -> None:
    def command(name: str, **body: Any) -> Any:
        path = calamari.cluster_path(f"osd/{doomed}/command/{name}")
        return calamari.admin.post(path, body)

    # Of older pools the former holders may still have whole copies: nothing would be missed of it
    pool = {"name": pool_name, "pg_num": 32}
    carried_out(calamari, calamari.admin.post(calamari.cluster_path("pool"), pool))
    calamari.cluster.wait_for_health()
    calamari.cluster.stop_daemon(f"osd.{doomed}")
    calamari.wait_for(lambda: not row(calamari, doomed)["up"], 60)
    down, endings = row(calamari, doomed), ["lost", "destroy", "purge", "move"]
    assert (down["valid_commands"], down["more_commands"]) == ([], endings)

    assert command("destroy").json()["risks"]
    refused = command("purge")
    assert (refused.status_code, refused.json()["code"]) == (409, "conflict")
    # Ceph's own words, which depend on whether the manager has heard of all placement groups yet
    assert re.search(rf"OSD\(s\) {doomed}|pgs have unknown state", refused.json()["detail"])
    assert command("lost").json()["errors"]["confirm"] == ["Required during POST"]
    assert command("lost", confirm=False).status_code == 400
    carried_out(calamari, command("lost", confirm=True))
    assert ceph_osd(calamari, doomed)["lost_at"] > 0

    change(calamari, doomed, **{"in": False})
    assert ceph_osd(calamari, doomed)["in"] == 0

    def is_safe() -> bool:
        question = calamari.cluster_path(f"osd/{doomed}/safe_to_destroy")
        return bool(calamari.admin.get(question).json().get("safe"))

    calamari.wait_for(is_safe, 90, interval=1, why="nothing would be missed of it")
    carried_out(calamari, command("destroy"))
    assert "destroyed" in ceph_osd(calamari, doomed)["state"]
    assert f"osd.{doomed}" not in calamari.ceph("auth", "ls")
    shown = row(calamari, doomed)
    assert (shown["destroyed"], shown["more_commands"]) == (True, ["purge", "move"])
    assert command("destroy").status_code == 403

    done = carried_out(calamari, command("purge"))
    assert done["headline"] == f"Purging ceph-osd.{doomed}"
    assert doomed not in {osd["osd"] for osd in ceph_json(calamari, "osd", "dump")["osds"]}
    assert all(found["id"] != doomed for found in ceph_json(calamari, "osd", "tree")["nodes"])
    assert calamari.admin.get(calamari.cluster_path(f"osd/{doomed}")).status_code == 404
    events = calamari.admin.get(calamari.cluster_path("event?page_size=1000")).json()["results"]
    server = calamari.cluster.host_of(f"osd.{doomed}").fqdn
    told = {event["message"] for event in events}
    assert f"OSD ceph.{doomed} (on {server}) removed from the cluster map" in told
    assert f"OSD ceph.{doomed} (on {server}) added to the cluster map" in told or (
        f"OSD ceph.{doomed} added to the cluster map" in told
    )
