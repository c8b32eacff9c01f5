"""500 simulated hosts with 20 OSDs each: new disks, memory, and a rolling restart."""

from __future__ import annotations

import statistics
import time
from collections.abc import Iterator
from datetime import datetime
from itertools import groupby, pairwise

import psutil
import pytest

from calamari_demo import ports
from calamari_sim.control import Shape
from calamari_sim.stack import SimulatedStack
from tests.fixtures.ceph import NewPath
from tests.fixtures.deployed import SERVICES
from tests.fixtures.sandbox import BAND
from tests.fixtures.stack import Stack

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(1800)]


@pytest.fixture(scope="module")
def stage(new_path: NewPath) -> Iterator[SimulatedStack]:
    band = ports.claim_band(BAND)
    made = SimulatedStack(new_path("many"), band.start, Shape(500, 1, 20, manage=True))
    try:
        made.start(900)
        admin = Stack(made.server).admin
        for name in made.tell("status")["clusters"]["cluster0"]["hosts"]:
            assert admin.post("host", {"name": name}).status_code == 201
        yield made
    finally:
        made.stop()
        band.release()


def test_from_a_report_to_its_step_takes_two_seconds_and_300_megabytes(stage) -> None:
    stack, cluster = Stack(stage.server), stage.tell("status")["clusters"]["cluster0"]
    path = f"cluster/{cluster['fsid']}"
    assert stack.admin.post(f"{path}/service", {"spec": SERVICES[0]}).status_code == 201
    seconds = []
    for at, name in enumerate(cluster["hosts"][10::100]):
        began = time.time()
        stage.tell("disk_is_added", host=name)
        stack.wait_for(
            lambda at=at: stack.admin.get(f"{path}/osd/{10_000 + at}").status_code == 200, 120, 1
        )
        (request,) = stack.admin.get(f"{path}/request?page_size=1").json()["results"]
        assert request["headline"] == f"Creating an OSD on {name}:/dev/sim20"
        seconds.append(datetime.fromisoformat(request["requested_at"]).timestamp() - began)
    memory = psutil.Process(stage.pids()["cthulhu"]).memory_info().rss / 1e6
    print(f"to the step: {sorted(seconds)} s; cthulhu: {memory:.0f} MB")
    assert statistics.median(seconds) <= 2
    assert memory <= 300


def test_a_rolling_restart_takes_a_host_in_each_round(stage) -> None:
    """The first five rounds. tests/maintenance/test_rolling_restarts.py counts all 500."""
    stack = Stack(stage.server)
    path = f"cluster/{stage.tell('status')['clusters']['cluster0']['fsid']}"

    def restarts() -> list[dict]:
        rows = stack.admin.get(f"{path}/request?page_size=200").json()["results"]
        return [row for row in reversed(rows) if row["headline"].startswith("Restarting")]

    began = time.monotonic()
    assert stack.admin.post(f"{path}/service/osd/restart").status_code == 200
    stack.wait_for(lambda: len(restarts()) > 100, 600, 1)
    print(f"five rounds: {time.monotonic() - began:.0f} s")
    rounds = [[*rows] for _, rows in groupby(restarts()[:100], lambda row: row["server"])]
    assert [len(rows) for rows in rounds] == [20] * 5
    for earlier, later in pairwise(rounds):
        assert not any(row["error"] for row in earlier)
        assert max(row["completed_at"] for row in earlier) < later[0]["requested_at"]
