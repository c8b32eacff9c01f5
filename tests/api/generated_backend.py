"""What the generated calls are let loose on: the real stack, or simulated hosts where that is too slow."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import pytest

from calamari_demo import ports
from calamari_demo.api_client import ApiClient
from calamari_demo.ceph_bootstrap import AGENT, AGENT_CAPS
from calamari_sim.control import Shape
from calamari_sim.stack import SimulatedStack
from tests.fixtures.ceph import NewPath
from tests.fixtures.cephfs import wait_until_served
from tests.fixtures.cephx import words_of
from tests.fixtures.changes import carried_out
from tests.fixtures.crowd import SETTINGS
from tests.fixtures.nfs import nfs_cluster
from tests.fixtures.sandbox import BAND
from tests.fixtures.stack import Calamari

SIMULATED = os.environ.get("CALAMARI_LONG_BEHIND") == "simulator"
"""Real salt-minions cost a process for each job: on a busy machine 5,000 calls take hours."""
SETTABLE = ("pause", "noup", "nodown", "noin", "noout", "nobackfill", "norecover", "noscrub")
STORAGE_CAPS = {"mon": "allow rw, allow service auth rwx", "mds": "allow rwp"}
OBJECTS = {
    "rbd_image": {"pool": "rbd", "name": "disk", "size": 1 << 22},
    "rbd_snapshot": {"image": "rbd/disk", "name": "first"},
    "subvolume": {"filesystem": "shared", "name": "home"},
    "subvolume_snapshot": {"subvolume": "shared/_nogroup/home", "name": "first"},
    "s3_user": {"name": "ann"},
    "bucket": {"name": "photos", "owner": "ann"},
    "nfs_export": {"pseudo_path": "/files", "filesystem": "shared", "clients": ["192.0.2.0/24"]},
}


@dataclass(frozen=True)
class Backend:
    """A running Calamari with one cluster. `behind` says in words what the cluster is."""

    url: str
    fsid: str
    admin: ApiClient
    behind: str
    real: Calamari | None

    def put_right(self) -> None:
        """What one role has broken must not hide what another could."""
        if self.real is not None:
            for flag in self.real.cluster.command("osd dump")["flags_set"]:
                if flag in SETTABLE:
                    self.real.ceph("osd", "unset", flag)
        for key in self.admin.get("key").json():
            if key["status"] == "pre":
                self.admin.patch(f"key/{key['id']}", {"status": "accepted"})


@pytest.fixture(scope="module")
def backend(request: pytest.FixtureRequest, new_path: NewPath) -> Iterator[Backend]:
    with _simulated(new_path("backend")) if SIMULATED else _real(request) as made:
        yield made


@contextmanager
def _real(request: pytest.FixtureRequest) -> Iterator[Backend]:
    """With one object of each kind of storage: without them, most calls would end at a 404."""
    real: Calamari = request.getfixturevalue("calamari")
    wait_until_served(real, request.getfixturevalue("cephfs"))
    request.getfixturevalue("radosgw")
    real.cluster.command("auth caps", entity=AGENT, caps=words_of(AGENT_CAPS | STORAGE_CAPS))
    with nfs_cluster(real):
        real.wait_for(lambda: real.admin.get(real.cluster_path("s3_user")).status_code == 200, 60)
        for resource, body in OBJECTS.items():
            carried_out(real, real.admin.post(real.cluster_path(resource), body), 200)
        yield Backend(real.url, real.fsid, real.admin, "real Ceph with storage, real Salt", real)


@contextmanager
def _simulated(directory: Path) -> Iterator[Backend]:
    band = ports.claim_band(BAND)
    stage = SimulatedStack(directory, band.start, Shape(hosts=6, clusters=1), SETTINGS)
    try:
        stage.start()
        fsid = stage.tell("status")["clusters"]["cluster0"]["fsid"]
        behind = "a simulated cluster and its hosts; real salt-master"
        yield Backend(stage.server.url, fsid, stage.server.admin(), behind, None)
    finally:
        stage.stop()
        band.release()
