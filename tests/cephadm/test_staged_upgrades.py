"""An upgrade never gives cephadm the OSDs of several hosts if its `ok-to-stop` is faulty.

cephadm is scripted. `finish` and `redeploy` follow `upgrade.py` and `module.py` of cephadm 20.2.4.
"""

from __future__ import annotations

import pytest

from cthulhu.errors import Conflict
from tests.fixtures.service.fake_hosts import wait_for

from .scripted_cephadm import FSID, STATUS
from .test_single_risks import refused

pytestmark = pytest.mark.thorough

VERSION, IMAGE = "20.2.5", "quay.io/ceph/ceph@sha256:5555"
ACCEPTED = ["no_quorum:mon.ceph1", "io_blocked:key-rotation"]
START = f"ceph orch upgrade start --ceph-version {VERSION} --daemon-types"
FIRST = f"{START} mgr,mon,crash"
LAST = f"{START} mgr,mon,crash,mds,rgw,rbd-mirror,cephfs-mirror,ceph-exporter,iscsi,nfs"


def redeploying(*osds):
    return [f"ceph orch daemon redeploy osd.{osd} --image {IMAGE}" for osd in osds]


def start(cephadm, accepted=ACCEPTED, **more):
    cephadm.act(STATUS, "start_upgrade", version=VERSION, accept_risks=accepted, **more)


def give_new_image(cephadm, name):
    image = {"container_image_name": IMAGE, "container_image_digests": [IMAGE]}
    cephadm.daemon(name).update(image, version=VERSION)


def finish(cephadm, *prefixes):
    """End cephadm's own upgrade, in which these daemons have got the new image."""
    wait_for(lambda: cephadm.replies["orch upgrade status"] == cephadm.others["upgrade status"])
    for daemon in cephadm.replies["orch ps"][1]:
        if daemon["daemon_name"].startswith(prefixes):
            give_new_image(cephadm, daemon["daemon_name"])
    cephadm.replies["orch upgrade status"] = [0, "There are no upgrades in progress", ""]
    cephadm.changed()


def redeploy(cephadm, count):
    wait_for(lambda: len(cephadm.scheduled) == count)
    for _, name in list(cephadm.scheduled):
        give_new_image(cephadm, name)
        cephadm.work()


def waits(cephadm, words):
    wait_for(lambda: words in (cephadm.get(STATUS)["upgrade"] or {}).get("why", ""))
    return cephadm.get(STATUS)["upgrade"]


def ends(cephadm):
    wait_for(lambda: not cephadm.manager.requests.under_way(FSID))


@pytest.mark.refuses("orchestrator start_upgrade")
def test_one_refusal_lists_the_daemons_without_a_standby_and_the_rotation_of_keys(cephadm):
    cephadm.add_gateways("ceph1")
    codes = refused(cephadm, STATUS, "start_upgrade", version=VERSION)
    assert sorted(codes) == ["io_blocked", "no_gateway", "no_quorum"]
    assert refused(cephadm, STATUS, "start_upgrade", version=VERSION, types=["mgr"]) == [
        "no_quorum"
    ]


@pytest.mark.parametrize("restarts", [False, True])
def test_the_osds_are_upgraded_host_by_host_even_if_cthulhu_restarts(cephadm, restarts):
    def reach(words):
        row = waits(cephadm, words)
        if restarts:
            cephadm.kill()
            cephadm.manager.requests.resume()
        return row

    start(cephadm)
    assert reach("Currently upgrading")["version"] == VERSION
    finish(cephadm, "mgr", "mon", "crash")
    row = reach("Waiting for osd.0 to run")
    assert (row["done"], row["left"], row["image"]) == (5, ["osd.0", "osd.1", "osd.2"], IMAGE)
    assert cephadm.sent == [FIRST, *redeploying(0)]
    redeploy(cephadm, 1)
    reach("Waiting for osd.1, osd.2 to run")
    redeploy(cephadm, 2)
    reach("Currently upgrading")
    finish(cephadm)
    ends(cephadm)
    assert cephadm.sent == [FIRST, *redeploying(0, 1, 2), LAST]
    assert cephadm.get(STATUS)["upgrade"] is None


@pytest.mark.parametrize("more", [[], ["pgs_inactive"]])
def test_a_host_waits_while_an_osd_of_another_is_down(cephadm, more):
    start(cephadm, ACCEPTED + more)
    cephadm.daemon("osd.1")["status"] = 2
    finish(cephadm, "mgr", "mon", "crash")
    waits(cephadm, "Without osd.0, I/O could stop")
    assert cephadm.sent == [FIRST]
    cephadm.set_running("osd.1", True)
    waits(cephadm, "Waiting for osd.0 to run")


def test_osds_that_share_pgs_on_one_host_are_upgraded_singly(cephadm):
    cephadm.live["pgs"].append([2, True, 25, [1, 2], [1, 2]])
    start(cephadm)
    finish(cephadm, "mgr", "mon", "crash")
    for osd in range(3):
        waits(cephadm, f"Waiting for osd.{osd} to run")
        redeploy(cephadm, 1)


def test_a_pool_that_cannot_spare_an_osd_is_a_risk_at_the_start(cephadm):
    cephadm.maps["osd_map"]["pools"][1]["min_size"] = cephadm.live["pools"]["2"][1] = 2
    cephadm.changed()
    body = {"version": VERSION, "accept_risks": ACCEPTED}
    assert refused(cephadm, STATUS, "start_upgrade", **body) == ["pgs_inactive"]
    start(cephadm, [*ACCEPTED, "pgs_inactive:pool rbd"])
    finish(cephadm, "mgr", "mon", "crash")
    waits(cephadm, "Waiting for osd.0 to run")


def test_cephadm_gets_the_osds_of_an_unmanaged_service_one_host_at_a_time(cephadm):
    cephadm.listed("ls", "service_name", "osd.default")["unmanaged"] = True
    start(cephadm)
    for upgraded in (("mgr", "mon", "crash"), ("osd.0",), ("osd.1", "osd.2"), ()):
        finish(cephadm, *upgraded)
    ends(cephadm)
    assert cephadm.sent == [FIRST, f"{START} osd --hosts ceph1", f"{START} osd --hosts ceph2", LAST]


def test_a_pause_outlasts_a_restart_and_lets_other_daemons_stop(cephadm):
    start(cephadm)
    finish(cephadm, "mgr", "mon", "crash")
    waits(cephadm, "Waiting for osd.0 to run")
    with pytest.raises(Conflict, match="upgrade_running"):
        cephadm.act("daemon/crash.ceph2", "restart")
    assert cephadm.act(STATUS, "pause_upgrade")["upgrade"]["paused"]
    cephadm.kill()
    cephadm.manager.requests.resume()
    redeploy(cephadm, 1)
    waits(cephadm, "The upgrade is paused")
    request = cephadm.act("daemon/osd.1", "restart")
    cephadm.work()
    cephadm.ended(request)
    assert cephadm.sent == [FIRST, *redeploying(0), "ceph orch daemon restart osd.1"]
    assert not cephadm.act(STATUS, "resume_upgrade")["upgrade"]["paused"]
    waits(cephadm, "Waiting for osd.1, osd.2 to run")


def test_no_stage_follows_a_stop_and_a_new_start_goes_on_from_there(cephadm, monkeypatch):
    start(cephadm)
    finish(cephadm, "mgr", "mon", "crash")
    waits(cephadm, "Waiting for osd.0 to run")
    with pytest.raises(Conflict, match=r"An upgrade to 20\.2\.5 is in progress"):
        start(cephadm)
    assert cephadm.act(STATUS, "stop_upgrade")["upgrade"] is None
    redeploy(cephadm, 1)
    assert cephadm.sent == [FIRST, *redeploying(0)]
    start(cephadm)
    waits(cephadm, "osd.0 (being stopped or restarted)")
    monkeypatch.setattr("cthulhu.foreign_orchestrator.cluster.MAY_FOLLOW", 0)
    waits(cephadm, "Waiting for osd.1, osd.2 to run")


def test_no_stage_follows_if_somebody_stops_cephadms_upgrade(cephadm):
    start(cephadm)
    (request,) = cephadm.manager.requests.under_way(FSID)
    finish(cephadm, "mgr")
    assert "mon.ceph1 did not get that version" in cephadm.ended(request.id).error_message
    assert cephadm.sent == [FIRST]


def test_no_osd_is_upgraded_before_the_monitors(cephadm):
    with pytest.raises(Conflict, match=r"mon\.ceph1 must be upgraded before the OSDs"):
        start(cephadm, types=["osd"])


def test_the_stages_keep_to_the_callers_hosts_and_limit(cephadm):
    start(cephadm, ["no_quorum"], limit=6)
    finish(cephadm, "mgr", "mon", "crash")
    redeploy(cephadm, 1)
    ends(cephadm)
    assert cephadm.sent == [f"{FIRST} --limit 6", *redeploying(0)]
    start(cephadm, ["no_quorum"], hosts=["ceph2"], limit=1)
    redeploy(cephadm, 1)
    ends(cephadm)
    assert cephadm.sent[2:] == redeploying(1)


def test_a_version_without_the_fault_is_left_to_cephadm(cephadm):
    for daemon in cephadm.replies["orch ps"][1]:
        daemon["version"] = "19.2.3"
    cephadm.act(STATUS, "start_upgrade", version="19.2.6", accept_risks=["no_quorum"])
    assert cephadm.sent == ["ceph orch upgrade start --ceph-version 19.2.6"]
