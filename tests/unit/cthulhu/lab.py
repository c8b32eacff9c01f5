"""A declared cluster on fake hosts: an OSD on each /dev/sdb, a spare disk, an MDS and an RGW."""

from __future__ import annotations

from typing import Any

import msgspec

from tests.unit.orchestrator.model import FSID, empty_disk

from .fake_hosts import FakeHosts, wait_for

MDS = {"service_type": "mds", "service_id": "home", "placement": {"hosts": ["n1", "n2"]}}
RGW = {"service_type": "rgw", "service_id": "web", "placement": {"hosts": ["n1"]}}
HEAD = {"fsid": FSID, "mon": {"count": 1}, "mgr": {"count": 1}, "hosts": ["n1", "n2", "n3"]}
LAB = {**HEAD, "osds": [{"data_devices": {"paths": ["/dev/sdb"]}}], "services": [MDS, RGW]}
ALL_DISKS = {**LAB, "osds": [{"data_devices": {"all": True}}]}


def declare(there: FakeHosts, document: Any = LAB) -> None:
    """Returns when nothing is left to do."""
    put(there, document)
    wait_for(
        lambda: (
            all(step["done"] for step in there.service.get("cluster_spec/lab")["plan"])
            and not there.manager.requests.under_way(FSID)
        )
    )


def put(there: FakeHosts, document: Any, name: str = "lab", **more: Any) -> int:
    return there.service.write("PUT", f"cluster_spec/{name}", document=document, **more).status


def post(there: FakeHosts, command: str, name: str = "lab", **body: Any) -> Any:
    answer = there.service.write("POST", f"cluster_spec/{name}/command/{command}", **body)
    return msgspec.json.decode(answer.body)


def plan(there: FakeHosts, document: Any, name: str = "lab") -> Any:
    return post(there, "plan", name, document=document)


def versions(there: FakeHosts) -> dict[str, int]:
    return {row["id"]: row["version"] for row in there.service.get("cluster_spec")}


def insert_disk(there: FakeHosts, path: str, identity: str = "") -> None:
    """Into n2, in place of one with that path."""
    host, disk = there.model.hosts["n2"], empty_disk(path)
    disk.identity = identity
    host.disks = [*(each for each in host.disks if each.path != path), disk]
    there.say(host)
