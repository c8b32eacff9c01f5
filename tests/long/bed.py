"""What the generated calls are let loose on: the real stack, or simulated hosts where that is too slow."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass
from pathlib import Path

import pytest

from calamari_demo import ports
from calamari_demo.api_client import ApiClient
from calamari_sim.control import Shape
from calamari_sim.stack import SimulatedStack
from tests.fixtures.ceph import NewPath
from tests.fixtures.house import BAND
from tests.fixtures.stack import Calamari
from tests.sim.crowd import SETTINGS

SIMULATED = os.environ.get("CALAMARI_LONG_BEHIND") == "simulator"
"""Real salt-minions cost a process for each job: on a busy machine 5,000 calls take hours."""
SETTABLE = ("pause", "noup", "nodown", "noin", "noout", "nobackfill", "norecover", "noscrub")


@dataclass(frozen=True)
class Bed:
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
def bed(request: pytest.FixtureRequest, new_path: NewPath) -> Iterator[Bed]:
    with _simulated(new_path("bed")) if SIMULATED else nullcontext(_real(request)) as made:
        yield made


def _real(request: pytest.FixtureRequest) -> Bed:
    real: Calamari = request.getfixturevalue("calamari")
    return Bed(real.url, real.fsid, real.admin, "real Ceph, real Salt", real)


@contextmanager
def _simulated(directory: Path) -> Iterator[Bed]:
    band = ports.claim_band(BAND)
    stage = SimulatedStack(directory, band.start, Shape(hosts=6, clusters=1), SETTINGS)
    try:
        stage.start()
        fsid = stage.tell("status")["clusters"]["cluster0"]["fsid"]
        behind = "a simulated cluster and its hosts; real salt-master"
        yield Bed(stage.server.url, fsid, stage.server.admin(), behind, None)
    finally:
        stage.stop()
        band.release()
