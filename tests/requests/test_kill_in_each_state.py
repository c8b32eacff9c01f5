"""cthulhu is killed while a request is in each of its states; the request ends truthfully, in time,
and its effect is there exactly once."""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import AbstractContextManager, nullcontext
from typing import Any

import pytest

from tests.fixtures.freezing import Stopwatch, asked, done, frozen, is_minion, is_osd, pools_of
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(180)]


@pytest.fixture(autouse=True)
def _as_it_was(calamari: Calamari) -> Iterator[None]:
    calamari.wait_for(lambda: knows_enough(calamari), 60)
    yield
    calamari.start("salt-gateway")
    calamari.start("cthulhu")
    calamari.cluster.wait_for_health()


def knows_enough(calamari: Calamari) -> bool:
    """The maps that a new pool is judged by are there, and fresh."""
    reply = calamari.admin.get(calamari.cluster_path("pool?defaults"))
    return reply.status_code == 200 and reply.headers["X-Calamari-Stale"] == "false"


def post_pool(calamari: Calamari, name: str) -> str:
    reply = calamari.admin.post(calamari.cluster_path("pool"), {"name": name, "pg_num": 4})
    assert reply.status_code == 202, reply
    request_id: str = reply.json()["request_id"]
    return request_id


def wait_for_phase(calamari: Calamari, request_id: str, phase: str) -> dict[str, Any]:
    def row() -> dict[str, Any] | None:
        found: dict[str, Any] = calamari.admin.get(f"request/{request_id}").json()
        return found if found["phase"] == phase else None

    return calamari.wait_for(row, 30, why=f"request in phase {phase}")  # type: ignore[return-value]


def assert_created_once(calamari: Calamari, request_id: str, name: str, left: float) -> None:
    row = calamari.wait_for_request(request_id, left)
    assert (row["error"], row["phase"]) == (False, "complete"), row
    assert name in pools_of(calamari)
    listed = calamari.admin.get(calamari.cluster_path("pool")).json()
    assert [pool["name"] for pool in listed].count(name) == 1
    # The log of the cluster goes through a round of Paxos of its own.
    calamari.wait_for(lambda: done(calamari, "osd pool create", name), 5)
    assert done(calamari, "osd pool create", name) == 1


def holding(calamari: Calamari, phase: str) -> AbstractContextManager[None]:
    """What keeps a request in that state for as long as it lasts."""
    if phase in ("submitted", "unknown"):
        return frozen(calamari, is_minion)
    if phase == "verifying":
        return frozen(calamari, is_osd)
    return nullcontext()


@pytest.mark.smoke(cases="submitted")
@pytest.mark.parametrize(
    "phase",
    ["submitted", "new", "unknown", "verifying"],
)
def test_a_request_survives_a_kill_of_cthulhu(
    calamari: Calamari, pool_name: str, phase: str
) -> None:
    if phase == "new":
        calamari.kill("salt-gateway")
    with holding(calamari, phase):
        request_id = post_pool(calamari, pool_name)
        wait_for_phase(calamari, request_id, phase)
        calamari.kill("cthulhu")
        time.sleep(1)
        watch = Stopwatch()
        calamari.start("cthulhu")
        assert calamari.admin.get(f"request/{request_id}").json()["phase"] == phase
    calamari.start("salt-gateway")
    assert_created_once(calamari, request_id, pool_name, watch.left)
    assert asked(calamari, "osd pool create", pool_name) == 1


def test_a_finished_request_is_the_same_after_a_kill(calamari: Calamari, pool_name: str) -> None:
    before = calamari.wait_for_request(post_pool(calamari, pool_name))
    calamari.kill("cthulhu")
    calamari.start("cthulhu")
    assert calamari.admin.get(f"request/{before['id']}").json() == before
    assert asked(calamari, "osd pool create", pool_name) == 1


@pytest.mark.parametrize("milliseconds", [0, 30, 80, 250])
def test_a_kill_at_any_moment_after_the_202_loses_and_repeats_nothing(
    calamari: Calamari, pool_name: str, milliseconds: int
) -> None:
    request_id = post_pool(calamari, pool_name)
    time.sleep(milliseconds / 1000)
    calamari.kill("cthulhu")
    watch = Stopwatch()
    calamari.start("cthulhu")
    assert_created_once(calamari, request_id, pool_name, watch.left)
    assert asked(calamari, "osd pool create", pool_name) == 1
