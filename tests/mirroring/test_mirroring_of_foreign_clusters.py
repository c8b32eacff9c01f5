"""Clusters that Ceph's own tools have peered, on any release of Ceph."""

from __future__ import annotations

import json
import signal
import time
from dataclasses import replace

import pytest

from calamari_demo import processes
from tests.fixtures.images import Images
from tests.fixtures.second import second_cluster

from .disaster import PATIENCE, Site, lose_the_primary

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(1200)]

RULE = "A copy is a minute late"


@pytest.fixture(scope="module")
def first(calamari, salt_cluster, new_path, images):
    with second_cluster(calamari, new_path("east"), salt_cluster) as cluster:
        cluster.ceph("osd", "pool", "rename", "second-only", images.pool)
        yield cluster


@pytest.fixture(scope="module")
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


@pytest.fixture(scope="module")
def sites(calamari, ceph, images, first, restart_daemon):
    east, west = (Site(calamari, it.fsid, images.pool, str(it.conf)) for it in (first, ceph))
    for site in (east, west):
        site.ctl("namespace", "mirroring", images.pool, "image")
    bootstrap = "mirror", "pool", "peer", "bootstrap"
    token = east.rbd(*bootstrap, "create", images.pool)
    west.rbd(*bootstrap, "import", "--direction=rx-only", images.pool, "-", stdin=token)
    restart_daemon()
    calamari.wait_for(lambda: "tx-only" in east.rbd("mirror", "pool", "info", images.pool), 90, 2)
    return east, west


def test_a_demotion_is_refused_for_a_client_but_not_for_rbd_mirror(calamari, first, sites):
    east, west = (replace(site, image="planned") for site in sites)
    spec = f"{east.pool}/planned"
    east.rbd("import", "-", spec, stdin="before")
    east.ctl("mirror", "enable", spec, "--every=2h")
    calamari.wait_for(west.copy_time, PATIENCE, 2)
    with Images(calamari, first, east.pool).opened("planned") as image:
        image.write(b"latest", 0)
        clients = json.loads(east.ctl("clients", spec, "--format=json").stdout)
        assert sorted(each["rbd_mirror"] for each in clients) == [False, True]
        assert "is in use" in east.ctl("mirror", "demote", spec, check=False).stderr
    assert "watcher=" in east.rbd("status", spec)
    east.ctl("mirror", "demote", spec)
    calamari.wait_for(
        lambda: not west.ctl("mirror", "promote", spec, check=False).returncode, 90, 3
    )
    assert west.rbd("export", spec, "-") == "latest"
    assert (
        west.mirroring().items() >= {"primary": True, "interval": 7200, "copy_time": None}.items()
    )


def test_a_replayed_journal_has_no_problem_and_its_copy_goes_with_the_trash(calamari, sites):
    east, west = (replace(site, image="journal") for site in sites)
    spec = f"{east.pool}/journal"
    east.ctl("create", spec, "--size=4M")
    east.ctl("mirror", "enable", spec, "--mode=journal")
    for site in (east, west):
        calamari.wait_for(lambda it=site: it.mirroring().get("problem", "") is None, PATIENCE, 2)
        assert not site.copy_time()
    east.ctl("remove", spec, "--accept-risk=deletes_copy", "--keep-days=7")
    calamari.wait_for(lambda: "journal" not in west.rbd("ls", west.pool), 120, 3)


def test_the_age_outlasts_restarts_after_the_disaster_and_raises_an_alert(
    calamari, sites, images, first, restart_daemon
):
    east, west = sites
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
