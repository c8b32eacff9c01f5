"""500 simulated hosts with 20 OSDs each: a new disk is taken at once, and cthulhu stays small."""

from __future__ import annotations

import statistics
import time
from datetime import datetime

import psutil
import pytest

from calamari_demo import ports
from calamari_demo.rack.initial_cluster import SERVICES
from calamari_sim.control import Shape
from calamari_sim.stack import SimulatedStack
from tests.fixtures.ceph import NewPath
from tests.fixtures.house import BAND
from tests.fixtures.stack import Stack

pytestmark = [pytest.mark.slow, pytest.mark.long, pytest.mark.timeout(1800)]


def test_from_a_report_to_its_step_takes_two_seconds_and_300_megabytes(new_path: NewPath) -> None:
    band = ports.claim_band(BAND)
    stage = SimulatedStack(new_path("many"), band.start, Shape(500, 1, 20, manage=True))
    try:
        stage.start(900)
        stack, cluster = Stack(stage.server), stage.tell("status")["clusters"]["cluster0"]
        path = f"cluster/{cluster['fsid']}"
        for name in cluster["hosts"]:
            assert stack.admin.post("host", {"name": name}).status_code == 201
        assert stack.admin.post(f"{path}/service", {"spec": SERVICES[0]}).status_code == 201
        seconds = []
        for at, name in enumerate(cluster["hosts"][10::100]):
            began = time.time()
            stage.tell("disk_is_added", host=name)
            stack.wait_for(
                lambda at=at: stack.admin.get(f"{path}/osd/{10_000 + at}").status_code == 200,
                120,
                1,
            )
            (request,) = stack.admin.get(f"{path}/request?page_size=1").json()["results"]
            assert request["headline"] == f"Creating an OSD on {name}:/dev/sim20"
            seconds.append(datetime.fromisoformat(request["requested_at"]).timestamp() - began)
        memory = psutil.Process(stage.pids()["cthulhu"]).memory_info().rss / 1e6
        print(f"to the step: {sorted(seconds)} s; cthulhu: {memory:.0f} MB")
        assert statistics.median(seconds) <= 2
        assert memory <= 300
    finally:
        stage.stop()
        band.release()
