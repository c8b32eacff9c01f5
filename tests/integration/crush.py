"""The CRUSH map of the session's cluster, as the `ceph` program tells it, and put back afterwards."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from tests.fixtures.stack import Calamari

from . import changes
from .changes import ceph_json, wait_until_it_knows_enough

PATIENCE = 240.0
"""Seconds for one request on a machine that has much else to do."""


def carried_out(calamari: Calamari, reply: Any) -> dict[str, Any]:
    return changes.carried_out(calamari, reply, PATIENCE)


def weights(calamari: Calamari) -> dict[tuple[str, int], int]:
    """(bucket, item) to raw weight, shadows too."""
    buckets = ceph_json(calamari, "osd", "crush", "dump")["buckets"]
    return {(b["name"], i["id"]): i["weight"] for b in buckets for i in b["items"]}


def ceph_buckets(calamari: Calamari) -> dict[str, dict[str, Any]]:
    return {b["name"]: b for b in ceph_json(calamari, "osd", "crush", "dump")["buckets"]}


def ceph_rules(calamari: Calamari) -> dict[str, dict[str, Any]]:
    return {r["rule_name"]: r for r in ceph_json(calamari, "osd", "crush", "rule", "dump")}


def node(calamari: Calamari, name: str) -> dict[str, Any]:
    """A bucket as our API shows it."""
    rows = calamari.admin.get(calamari.cluster_path("crush_node")).json()
    found: dict[str, Any] = next(row for row in rows if row["name"] == name)
    return found


def node_path(calamari: Calamari, name: str, rest: str = "") -> str:
    return calamari.cluster_path(f"crush_node/{node(calamari, name)['id']}{rest}")


@contextmanager
def put_back(calamari: Calamari) -> Iterator[None]:
    """The map that there was is there again afterwards, with the OSDs' own places for a restart."""
    wait_until_it_knows_enough(calamari)
    before = calamari.cluster.directory / "crush-before"
    calamari.ceph("osd", "getcrushmap", "-o", str(before))
    try:
        yield
    finally:
        calamari.ceph("osd", "setcrushmap", "-i", str(before))
        with calamari.cluster.commands() as command:
            for osd in command("osd ls"):
                command("config rm", who=f"osd.{osd}", name="crush_location")
        calamari.cluster.wait_for_health(PATIENCE)
        epoch = calamari.cluster.command("osd dump")["epoch"]
        path = calamari.cluster_path("sync_object/osd_map")
        calamari.wait_for(lambda: calamari.admin.get(path).json()["epoch"] >= epoch, 60)
