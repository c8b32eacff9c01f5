"""Clusters that Ceph's own tools have peered, on any release of Ceph."""

from __future__ import annotations

import signal
import time

import pytest

from calamari_demo import processes
from tests.fixtures.disaster import PATIENCE, Site, lose_the_primary
from tests.fixtures.second import second_cluster

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]

RULE = "A copy is a minute late"


@pytest.fixture
def first(calamari, salt_cluster, new_path, images):
    with second_cluster(calamari, new_path("east"), salt_cluster) as cluster:
        cluster.ceph("osd", "pool", "rename", "second-only", images.pool)
        yield cluster


@pytest.fixture
def restart_daemon(calamari, ceph):
    def stop():
        processes.end(ceph.directory, ["rbd-mirror"], number=signal.SIGKILL)

    def restart():
        stop()
        argv = ["rbd-mirror", "-d", "-c", str(ceph.conf), "--admin-socket="]
        processes.spawn(ceph.directory, "rbd-mirror", argv, log=ceph.directory / "log/mirror.out")

    yield restart
    stop()
    ceph.command("auth del", entity="client.rbd-mirror-peer")
    calamari.remove("alert_rule", RULE)


def test_the_age_outlasts_restarts_after_the_disaster_and_raises_an_alert(
    calamari, ceph, images, first, restart_daemon
):
    east, west = (Site(calamari, it.fsid, images.pool, str(it.conf)) for it in (first, ceph))
    for site in (east, west):
        site.ctl("namespace", "mirroring", images.pool, "image")
    bootstrap = "mirror", "pool", "peer", "bootstrap"
    token = east.rbd(*bootstrap, "create", images.pool)
    west.rbd(*bootstrap, "import", "--direction=rx-only", images.pool, "-", stdin=token)
    restart_daemon()
    calamari.wait_for(lambda: "tx-only" in east.rbd("mirror", "pool", "info", images.pool), 90, 2)
    rule = {"scope": "rbd_image", "measure": "mirror_overdue", "threshold": 0.5, "lasting": 0}
    reply = calamari.admin.post("alert_rule", {"name": RULE, "fsid": west.fsid, **rule})
    assert reply.status_code == 201, reply

    def meanwhile():
        restart_daemon()
        time.sleep(12)  # cthulhu stores what it has read every ten seconds
        calamari.restart("cthulhu")
        alerts = f"cluster/{west.fsid}/alert?scope=rbd_image"
        (alert,) = calamari.wait_for(lambda: calamari.admin.get(alerts).json(), PATIENCE, 2)
        assert (alert["name"], alert["object"]) == (RULE, f"{images.pool}/disk")
        print(time.ctime(), west.rbd("mirror", "image", "status", alert["object"]))

    lose_the_primary(east, west, lambda: first.stop(signal.SIGKILL), meanwhile)
