"""Since Ceph 21, an erasure-coded pool with the flag `supports_omap` holds whole images.

Ceph 21 cannot run here. A scripted OSD map stands for it, and the agent is a mock.
"""

from __future__ import annotations

import gevent
import pytest

from calamari_agent.protocol.rbd import WATCHERS
from cthulhu.cluster.dependents import risks_of_deleting
from cthulhu.cluster.osd_map import ERASURE, REPLICATED
from tests.fixtures.service.world import FSID, osd_map

from .scheduled_images import MINION, Scheduled, times

pytestmark = pytest.mark.thorough

OPTIMIZED = "hashpspool,ec_overwrites,ec_optimizations"
POOLS = {
    1: {"pool_name": "rbd", "type": REPLICATED, "flags_names": "hashpspool"},
    2: {"pool_name": "whole", "type": ERASURE, "flags_names": f"{OPTIMIZED},supports_omap"},
    3: {"pool_name": "data", "type": ERASURE, "flags_names": OPTIMIZED},
}


class Ceph21(Scheduled):
    """A mock whose agent lists only the images of the pools that it is asked for."""

    def report(self):
        names = {number: pool["pool_name"] for number, pool in POOLS.items()}
        scripted = osd_map({MINION: [0]}, pools=names, epoch=next(self.ids))
        for pool in scripted["pools"]:
            pool |= POOLS[pool["pool"]] | {"tier_of": -1, "application_metadata": {"rbd": {}}}
        summary = {"by_osd": {}, "by_pool": {}, "all": {}}
        self.service.cluster_says(MINION, osd_map=scripted, pg_summary=summary)
        gevent.sleep(0.005)

    def _answer(self, function, arguments, jid):
        if function == "ceph.rbd_images":
            self.pools = dict(arguments[2])
        if function == "ceph.rados_commands" and arguments[2][0][0] == WATCHERS:
            nobody = {"error": False, "results": [[] for _ in arguments[2]]}
            reply = {"id": MINION, "return": nobody, "success": True, "retcode": 0}
            self.manager.jobs.on_return(jid, reply)
        else:
            super()._answer(function, arguments, jid)


@pytest.fixture
def cluster(tmp_path, monkeypatch, transactional_db):
    mock = Ceph21(tmp_path, monkeypatch)
    yield mock
    mock.stop()


def test_its_images_are_listed_and_a_pool_without_omap_is_not_read(cluster):
    cluster.add("disk", pool=2, size=1)
    assert [row["id"] for row in cluster.service.get("rbd_image", FSID)] == ["whole/disk"]
    assert cluster.pools == {1: "rbd", 2: "whole"}


def test_a_schedule_takes_snapshots_of_its_images(cluster):
    image = cluster.add("disk", pool=2, size=1)
    cluster.create(pool="whole")
    cluster.tick()
    assert len(times(image)) == 1


def test_a_clone_in_it_keeps_the_pool_of_its_parent(cluster):
    parent = cluster.add("base", size=1)
    snapshot = cluster.snapshot(parent, "s")
    link = {"pool": 1, "namespace": "", "id": parent["id"], "snapshot": snapshot["id"]}
    cluster.add("clone", pool=2, size=1, parent=link)
    (monitor,) = cluster.manager.clusters()
    (risk,) = risks_of_deleting(monitor.view, "pool", "1", "Pool rbd")
    assert "in use by image whole/clone" in risk.detail
