"""Two clusters under one server: each answers with its own data, and a dead one harms nobody."""

from __future__ import annotations

import statistics
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.salt_cluster import SaltCluster
from tests.fixtures.ceph import NewPath
from tests.fixtures.changes import carried_out, wait_until_it_knows_enough
from tests.fixtures.second import second_cluster
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(240)]


@pytest.fixture(scope="module")
def second(
    calamari: Calamari, new_path: NewPath, salt_cluster: SaltCluster
) -> Iterator[CephCluster]:
    directory = new_path("two")
    directory.mkdir()
    with second_cluster(calamari, directory, salt_cluster) as cluster:
        yield cluster


def names(calamari: Calamari, fsid: str) -> set[str]:
    return {pool["name"] for pool in calamari.admin.get(f"cluster/{fsid}/pool").json()}


def test_each_cluster_answers_with_its_own_data(calamari: Calamari, second: CephCluster) -> None:
    listed = {row["id"] for row in calamari.admin.get("cluster").json()}
    assert {calamari.fsid, second.fsid} <= listed
    assert names(calamari, second.fsid) - {".mgr"} == {"second-only"}
    assert {"rbd", "data"} <= names(calamari, calamari.fsid)
    assert len(calamari.admin.get(f"cluster/{second.fsid}/osd").json()) == 1
    assert len(calamari.admin.get(f"cluster/{calamari.fsid}/osd").json()) == 3

    def servers(fsid: str) -> set[str]:
        return {row["fqdn"] for row in calamari.admin.get(f"cluster/{fsid}/server").json()}

    # Both have a host `node1`: which one it is, only the agent's own heartbeat tells. Until then
    # it is a host of that name, never the other cluster's.
    assert servers(second.fsid) <= {"node1", "node1.second.demo"}
    calamari.wait_for(lambda: servers(second.fsid) == {"node1.second.demo"}, 30)
    assert "node1.second.demo" not in servers(calamari.fsid)
    (osd,) = calamari.admin.get(f"cluster/{second.fsid}/osd").json()
    assert osd["server"] == "node1.second.demo"
    mine = calamari.admin.get(f"cluster/{calamari.fsid}/osd").json()
    assert [row["server"] for row in mine] == [f"node{n}.calamari.demo" for n in (1, 2, 3)]


def test_a_change_goes_to_the_cluster_that_it_is_for(
    calamari: Calamari, second: CephCluster
) -> None:
    path = f"cluster/{second.fsid}/osd/0"
    row = carried_out(calamari, calamari.admin.patch(path, {"reweight": 0.5}))
    assert row["fsid"] == second.fsid
    assert calamari.admin.get(path).json()["reweight"] == 0.5
    assert calamari.admin.get(calamari.cluster_path("osd/0")).json()["reweight"] == 1.0
    mine = calamari.admin.get(calamari.cluster_path("request")).json()
    assert row["id"] not in {request["id"] for request in mine["results"]}
    carried_out(calamari, calamari.admin.patch(path, {"reweight": 1.0}))


def test_a_dead_cluster_goes_stale_and_slows_nothing(
    calamari: Calamari, second: CephCluster
) -> None:
    wait_until_it_knows_enough(calamari)

    def median() -> float:
        times = []
        for _ in range(40):
            began = time.perf_counter()
            assert calamari.admin.get(calamari.cluster_path("osd")).status_code == 200
            times.append(time.perf_counter() - began)
        return statistics.median(times)

    def events(fsid: str) -> list[str]:
        reply = calamari.admin.get(f"cluster/{fsid}/event?page_size=1000")
        # Without the cause that follows a colon
        return [row["message"].partition(":")[0] for row in reply.json()["results"]]

    late = "Cluster 'ceph' is late reporting in"
    mine_late = events(calamari.fsid).count(late)
    before = median()
    # Until its watch has begun, a new cluster is expected once a minute only.
    reports: set[str] = set()

    def pulses() -> bool:
        reports.add(calamari.admin.get(f"cluster/{second.fsid}").json()["update_time"])
        return len(reports) >= 3

    calamari.wait_for(pulses, 60)
    second.stop()
    theirs = f"cluster/{second.fsid}/osd"

    def stale() -> bool:
        return calamari.admin.get(theirs).headers["X-Calamari-Stale"] == "true"

    calamari.wait_for(stale, 60)
    assert len(calamari.admin.get(theirs).json()) == 1
    reply = calamari.admin.patch(f"{theirs}/0", {"in": False, "accept_risks": ["never_clean"]})
    assert (reply.status_code, reply.json()["code"]) == (503, "cluster_unavailable")
    reply = calamari.admin.get(calamari.cluster_path("osd"))
    assert reply.headers["X-Calamari-Stale"] == "false"
    # Twice, and a little for what else this machine does; also while somebody asks the dead one.
    assert median() < 2 * before + 0.02
    with asking_all_the_time(calamari, second.fsid) as answers:
        assert median() < 2 * before + 0.05
    assert set(answers) <= {200, 503}
    assert {200, 503} <= set(answers)
    assert not any(
        row["in_quorum"] for row in calamari.admin.get(f"cluster/{second.fsid}/mon").json()
    )
    calamari.wait_for(lambda: late in events(second.fsid), 60, why=late)
    assert events(calamari.fsid).count(late) == mine_late
    carried_out(calamari, calamari.admin.post(calamari.cluster_path("osd/0/command/scrub")))


@contextmanager
def asking_all_the_time(calamari: Calamari, fsid: str) -> Iterator[list[int]]:
    """Another client reads what a cluster's maps hold, and what only the cluster itself could
    tell, one after the other. The statuses of the answers so far."""
    statuses: list[int] = []
    done = threading.Event()
    client = calamari.server.admin()

    def ask() -> None:
        while not done.is_set():
            for path in ("osd", "server", "pool", "osd/0/ok_to_stop", "osd/0/metadata"):
                statuses.append(client.get(f"cluster/{fsid}/{path}").status_code)
            done.wait(0.02)

    thread = threading.Thread(target=ask)
    thread.start()
    try:
        yield statuses
    finally:
        done.set()
        thread.join(60)
    assert not thread.is_alive()
