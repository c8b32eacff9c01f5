"""Three hosts that take 30 s for each answer: their cluster is shown, changed, and nothing piles up."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from calamari_demo import ports
from calamari_sim.control import Shape
from calamari_sim.stack import SimulatedStack
from tests.fixtures.ceph import NewPath
from tests.fixtures.crowd import SETTINGS, Crowd, wait_for
from tests.fixtures.sandbox import BAND

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(1200)]

IN_TIME = 300.0
MOST_JOBS = 5
"""Of one host at a time: a change, a ping, and the server's reads of maps, metadata and mirroring."""
MAPS = ("osd_map", "mon_map", "mds_map", "mon_status", "quorum_status", "pg_summary", "health")


@pytest.fixture(scope="module")
def crowd(new_path: NewPath) -> Iterator[Crowd]:
    band = ports.claim_band(BAND)
    shape = Shape(hosts=3, clusters=1, answer_after=30.0)
    stage = SimulatedStack(new_path("slow"), band.start, shape, SETTINGS)
    try:
        stage.start(IN_TIME)
        yield Crowd(stage)
    finally:
        stage.stop()
        band.release()


def test_a_cluster_whose_maps_must_all_be_asked_for_is_shown_within_five_minutes(
    crowd: Crowd,
) -> None:
    # Its hosts do not send their maps twice.
    assert crowd.admin.delete(crowd.path("cluster0", "").rstrip("/")).status_code == 204

    def missing() -> list[str]:
        replies = {
            name: crowd.admin.get(crowd.path("cluster0", f"sync_object/{name}")) for name in MAPS
        }
        return [name for name, r in replies.items() if r.status_code != 200 or r.json() is None]

    wait_for(lambda: not missing(), IN_TIME, "every map")
    assert crowd.stage.tell("status")["most_jobs_at_once"] <= MOST_JOBS


def test_a_change_is_carried_out_once(crowd: Crowd) -> None:
    epoch = crowd.stage.tell("status")["clusters"]["cluster0"]["osd_map"]
    crowd.carried_out(crowd.admin.patch(crowd.path("cluster0", "osd/1"), {"in": False}), IN_TIME)
    status = crowd.stage.tell("status")
    assert status["clusters"]["cluster0"]["osd_map"] == epoch + 1
    assert status["most_jobs_at_once"] <= MOST_JOBS
