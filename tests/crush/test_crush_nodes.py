"""CRUSH buckets are made, filled, moved, changed and removed through the REST API."""

from __future__ import annotations

import socket
from collections.abc import Iterator

import pytest

from tests.fixtures.changes import ceph_json
from tests.fixtures.crush import (
    PATIENCE,
    carried_out,
    ceph_buckets,
    node,
    node_path,
    put_back,
    weights,
)
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


@pytest.fixture(autouse=True)
def _as_it_was(calamari: Calamari) -> Iterator[None]:
    with put_back(calamari):
        yield


def items(calamari: Calamari, name: str) -> list[int]:
    return [item["id"] for item in ceph_buckets(calamari)[name]["items"]]


@pytest.mark.smoke
def test_a_bucket_lives_and_dies(calamari: Calamari) -> None:
    before = weights(calamari)
    host = node(calamari, "node1")
    body = {
        "bucket_type": "rack",
        "name": "rack-a",
        "items": [{"id": host["id"], "weight": host["weight"], "pos": 0}],
        "parent": -1,
    }
    row = carried_out(calamari, calamari.admin.post(calamari.cluster_path("crush_node"), body))
    assert row["headline"] == "Creating CRUSH node in ceph"
    rack = node(calamari, "rack-a")
    told = ceph_buckets(calamari)["rack-a"]
    assert set(rack) == {"bucket_type", "hash", "name", "weight", "alg", "items", "id"}
    assert (rack["id"], rack["bucket_type"]) == (told["id"], told["type_name"])
    assert rack["weight"] == told["weight"] / 0x10000
    assert items(calamari, "rack-a") == [host["id"]]
    assert rack["id"] in items(calamari, "default")

    path = node_path(calamari, "rack-a")
    same = {name: rack[name] for name in ("name", "bucket_type", "items")}
    assert calamari.admin.patch(path, same).status_code == 304
    row = carried_out(calamari, calamari.admin.patch(path, {"name": "row-a", "bucket_type": "row"}))
    assert row["headline"] == "Updating CRUSH node in ceph"
    changed = ceph_buckets(calamari)
    assert (changed["row-a"]["id"], changed["row-a"]["type_name"]) == (rack["id"], "row")
    assert "rack-a" not in changed

    reply = calamari.admin.delete(path)
    assert (reply.status_code, reply.json()["code"]) == (409, "bucket_not_empty")
    back = {"to": {"type": "root", "name": "default"}}
    move = node_path(calamari, "node1", "/command/move")
    carried_out(calamari, calamari.admin.post(move, back))
    assert calamari.admin.post(move, back).status_code == 304
    row = carried_out(calamari, calamari.admin.delete(path))
    assert row["headline"] == "Removing CRUSH node in ceph"
    assert "row-a" not in ceph_buckets(calamari)
    assert calamari.admin.get(path).status_code == 404
    assert weights(calamari) == before


def test_a_subtree_is_weighted_and_an_osd_alone(calamari: Calamari) -> None:
    reweight = node_path(calamari, "default", "/command/reweight")
    carried_out(calamari, calamari.admin.post(reweight, {"weight": 0.25}))
    assert {osd["crush_weight"] for osd in osds(calamari).values()} == {0.25}
    assert calamari.admin.post(reweight, {"weight": 0.25}).status_code == 304
    path = node_path(calamari, "node1")
    carried_out(calamari, calamari.admin.patch(path, {"items": [{"id": 0, "weight": 0.5}]}))
    assert osds(calamari)[0]["crush_weight"] == 0.5
    assert osds(calamari)[1]["crush_weight"] == 0.25


def test_one_osd_is_moved_and_another_that_joins_meanwhile_stays(calamari: Calamari) -> None:
    before = osds(calamari)
    move = calamari.cluster_path("osd/2/command/move")
    there = {"to": {"type": "host", "name": "node1"}}
    there["accept_risks"] = ["never_clean", "io_blocked"]  # one host is left
    # Our map does not show it yet.
    calamari.ceph("osd", "crush", "move", "osd.1", "host=node1")
    row = carried_out(calamari, calamari.admin.post(move, there))
    assert row["headline"] == "Moving ceph-osd.2 to host node1"
    assert sorted(items(calamari, "node1")) == [0, 1, 2]
    assert osds(calamari) == before
    location = ("config", "get", "osd.2", "crush_location")
    assert calamari.ceph(*location).strip() == "root=default host=node1"
    assert calamari.admin.post(move, there).status_code == 304
    home = {"to": {"type": "host", "name": "node3"}}
    carried_out(calamari, calamari.admin.post(move, home))
    assert items(calamari, "node3") == [2]
    assert "host=node1" not in calamari.ceph(*location)
    reply = calamari.admin.post(move, {"to": {"type": "host", "name": "nosuch"}})
    assert (reply.status_code, reply.json()["field"]) == (400, "to.name")


def osds(calamari: Calamari) -> dict[int, dict[str, float]]:
    nodes = ceph_json(calamari, "osd", "tree")["nodes"]
    return {found["id"]: found for found in nodes if found["type"] == "osd"}


def test_what_cannot_be_is_said_at_once(calamari: Calamari) -> None:
    path = calamari.cluster_path("crush_node")
    for missing in ("name", "bucket_type", "items"):
        body = {"name": "x", "bucket_type": "rack", "items": []}
        del body[missing]
        reply = calamari.admin.post(path, body)
        assert (reply.status_code, reply.json()[missing]) == (400, "Required during POST")
    host = node_path(calamari, "node1")
    assert calamari.admin.patch(host, {"items": [{"id": -99}]}).status_code == 404
    assert calamari.admin.patch(host, {"items": [{"id": 99}]}).status_code == 404
    assert calamari.admin.patch(host, {"items": [{"id": 0}, {"id": 0}]}).status_code == 400
    assert calamari.admin.patch(host, {"items": [{"id": -1}]}).status_code == 400
    assert calamari.admin.patch(host, {"name": "node2"}).status_code == 409
    shadows = [b["id"] for name, b in ceph_buckets(calamari).items() if "~" in name]
    for shadow in shadows:
        assert calamari.admin.get(f"{path}/{shadow}").status_code == 404
        assert calamari.admin.delete(f"{path}/{shadow}").status_code == 404
    assert not [row for row in calamari.admin.get(path).json() if row["id"] in shadows]


def test_an_osd_stays_where_it_was_put_when_it_restarts(calamari: Calamari) -> None:
    """The demonstration's ceph.conf tells each OSD its place, which goes before all we can say; so
    this test takes that line away."""
    conf = calamari.cluster.conf
    text = conf.read_text()
    line = "crush_location = root=default host=node3\n"
    assert line in text
    conf.write_text(text.replace(line, ""))
    try:
        body = {
            "bucket_type": "host",
            "name": "elsewhere",
            "items": [{"id": 2, "weight": 0.125}],
            "parent": -1,
        }
        carried_out(calamari, calamari.admin.post(calamari.cluster_path("crush_node"), body))
        assert items(calamari, "elsewhere") == [2]
        assert items(calamari, "node3") == []
        restart(calamari, 2)
        assert items(calamari, "elsewhere") == [2]
        assert socket.gethostname().partition(".")[0] not in ceph_buckets(calamari)
        # A host that gets another name takes its OSDs along, too.
        rename = node_path(calamari, "elsewhere", "/command/rename")
        carried_out(calamari, calamari.admin.post(rename, {"name": "elsewhere2"}))
        restart(calamari, 2)
        assert items(calamari, "elsewhere2") == [2]
        assert "elsewhere" not in ceph_buckets(calamari)
    finally:
        conf.write_text(text)
        restart(calamari, 2)


def restart(calamari: Calamari, osd: int) -> None:
    cluster = calamari.cluster
    before = ceph_json(calamari, "osd", "dump")["osds"][osd]["up_from"]
    cluster.stop_daemon(f"osd.{osd}")
    cluster.start_daemon(f"osd.{osd}")

    def up_again() -> bool:
        told = ceph_json(calamari, "osd", "dump")["osds"][osd]
        return bool(told["up"]) and told["up_from"] > before

    calamari.wait_for(up_again, PATIENCE, interval=0.3)
