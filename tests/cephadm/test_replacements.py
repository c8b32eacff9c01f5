"""A replacement under cephadm wipes only what was asked for, and is encrypted if its predecessor was.
cephadm is scripted; test_cephadm_on_lvm.py has the real one."""

from __future__ import annotations

import pytest

from cthulhu.errors import Conflict
from tests.fixtures.service.fake_hosts import wait_for

from .scripted_cephadm import STANDBY_MGR, STATUS
from .test_specs_and_hosts import risks

pytestmark = pytest.mark.thorough
REPLACE = {"osd": 2, "replace": True, "zap": True}
REUSED, PLAIN = "formats_disks:osd.2", "not_encrypted:osd.2"


def run_ceph_18(cephadm):
    for daemon in cephadm.replies["orch ps"][1]:
        daemon["version"] = "18.2.7"
    cephadm.maps["mon_map"]["min_mon_release"] = 18
    cephadm.maps["mon_map"]["epoch"] += 1
    cephadm.changed()


def encrypt(cephadm):
    """osd.2, of which no service says so."""
    cephadm.put_on_lvm(2)
    cephadm.dm_crypt_keys = {cephadm.osd(2)["uuid"]}


def destroy(cephadm, **more):
    request = cephadm.send("POST", "osd_removal", **REPLACE, **more)["request"]
    cephadm.reaches(request, "verifying")
    cephadm.remove_osd(2, keeps_id=True, wipes=True)
    assert not cephadm.ended(request).error


def choose_disk(cephadm):
    request = cephadm.send("PATCH", "osd_removal/2", new_disk="/dev/loop3")["request"]
    cephadm.reaches(request, "Waiting for an OSD on /dev/loop3")
    return request


@pytest.mark.parametrize("version", ["20.2.4", None])
def test_the_managers_release_decides_whether_the_old_disk_is_wiped(cephadm, version):
    run_ceph_18(cephadm)
    cephadm.daemon(STANDBY_MGR)["version"] = version
    with pytest.raises(Conflict, match=r"/dev/loop2 \(LOOP_ceph2-2\) on ceph2: set zap to true"):
        cephadm.send("POST", "osd_removal", osd=2, replace=True)


def test_no_upgrade_begins_that_would_wipe_the_disk_of_a_pending_replacement(cephadm):
    run_ceph_18(cephadm)
    request = cephadm.send("POST", "osd_removal", osd=2, replace=True)["request"]
    cephadm.reaches(request, "verifying")
    with pytest.raises(Conflict, match=r"osd\.2 is to keep the old disk"):
        cephadm.act(STATUS, "start_upgrade", version="20.2.4", types=["mgr"])


@pytest.mark.parametrize(
    ("predecessor", "is_encrypted"),
    [("encrypted", True), ("plain", False), ("raw", False), ("not known", True)],
)
def test_a_replacement_is_plain_only_if_its_predecessor_is_known_to_have_been(
    cephadm, predecessor, is_encrypted
):
    if predecessor != "raw":
        cephadm.put_on_lvm(2)
    keys = {"encrypted": {cephadm.osd(2)["uuid"]}, "plain": set()}
    cephadm.dm_crypt_keys = keys.get(predecessor)
    destroy(cephadm)
    assert cephadm.get("osd_removal/2")["encrypted"] is is_encrypted
    choose_disk(cephadm)
    assert ("encrypted=true" in cephadm.sent[-1]) is is_encrypted


def test_the_replacement_of_an_osd_that_others_have_destroyed_is_encrypted(cephadm):
    cephadm.remove_osd(2, keeps_id=True)
    assert cephadm.get("osd_removal/2")["encrypted"]


@pytest.mark.parametrize(
    ("devices", "more", "expected"),
    [
        ({"all": True}, {}, [REUSED, PLAIN]),
        ({"paths": ["/dev/loop2"]}, {}, [REUSED, PLAIN]),
        ({"paths": ["/dev/disk/by-path/pci-0000:00:1f.2-ata-2"]}, {}, [REUSED, PLAIN]),
        ({"paths": ["/dev/loop1"]}, {}, [PLAIN]),
        ({"size": "1T:"}, {}, [PLAIN]),
        ({"all": True}, {"encrypted": True}, [REUSED]),
        ({"all": True}, {"unmanaged": True}, []),
        ({"all": True}, {"placement": {"label": "other"}}, []),
    ],
)
def test_a_service_that_could_take_the_old_disk_or_the_new_one_unencrypted_is_a_risk(
    cephadm, devices, more, expected
):
    encrypt(cephadm)
    cephadm.add_osd_service("plain", "ceph2", data_devices=devices).update(more)
    if expected:
        assert risks(cephadm, "POST", "osd_removal", **REPLACE) == expected
        assert cephadm.sent == []
    destroy(cephadm, accept_risks=expected)


def test_a_removal_that_wipes_a_disk_which_a_service_would_take_again_is_a_risk(cephadm):
    cephadm.add_osd_service("all", "ceph2", data_devices={"all": True})
    assert risks(cephadm, "POST", "osd_removal", osd=2, zap=True) == [REUSED]
    cephadm.reaches(cephadm.send("POST", "osd_removal", osd=2)["request"], "verifying")


def test_no_spec_or_label_gives_an_encrypted_osd_a_plain_replacement_later(cephadm):
    encrypt(cephadm)
    service = cephadm.add_osd_service("big", "ceph2", data_devices={"size": "1T:"})
    service["placement"] = {"label": "big"}
    destroy(cephadm)
    assert risks(cephadm, "PATCH", "host/ceph2", labels=["big"]) == [PLAIN]
    options = {"data_devices": {"size": "1T:"}}
    spec = {"service_type": "osd", "service_id": "big", "placement": {"hosts": ["ceph2"]}}
    assert risks(cephadm, "PUT", "service/osd.big", spec=spec | {"spec": options}) == [PLAIN]
    cephadm.send("PUT", "service/osd.big", spec=spec | {"spec": options | {"encrypted": True}})


def test_a_paced_replacement_is_refused_before_its_drain(cephadm):
    encrypt(cephadm)
    cephadm.add_osd_service("plain", "ceph2", data_devices={"all": True})
    with pytest.raises(Conflict, match=r"osd\.2 is encrypted, but osd\.plain could replace it"):
        cephadm.send("POST", "osd_removal", **REPLACE, paced=True)


def test_a_plain_osd_may_not_take_the_id_of_an_encrypted_one(cephadm):
    encrypt(cephadm)
    destroy(cephadm)
    with pytest.raises(Conflict, match=r"replace osd\.2, which was encrypted"):
        cephadm.act("disk/ceph2:loop3", "make_osd")


def test_a_new_osd_that_is_not_encrypted_as_requested_fails_the_request(cephadm):
    encrypt(cephadm)
    destroy(cephadm)
    request = choose_disk(cephadm)
    cephadm.create_osd(2, encrypted=False)
    assert "osd.2 on /dev/loop3 is not encrypted" in cephadm.ended(request).error_message


def test_the_last_status_says_if_cephadm_has_used_another_id(cephadm):
    cephadm.remove_osd(1, keeps_id=True)
    encrypt(cephadm)
    destroy(cephadm)
    request = choose_disk(cephadm)
    cephadm.create_osd(1, encrypted=True)
    status = cephadm.ended(request).status
    assert "it is osd.1; cephadm chose that id, and osd.2 still waits for a disk" in status


def test_cephadm_is_kept_from_storing_a_plain_service_for_an_encrypted_osds_path(cephadm):
    cephadm.put_on_lvm(2)
    del cephadm.listed("ls", "service_name", "osd.default")["status"]["created"]
    cephadm.act("disk/ceph2:loop3", "make_osd", encrypted=True)
    wait_for(lambda: len(cephadm.sent) == 2)
    assert cephadm.sent == [
        "ceph orch apply -i -",
        "ceph orch daemon add osd ceph2:data_devices=/dev/loop3,encrypted=true",
    ]
    (spec,) = cephadm.specs
    assert (spec["service_id"], list(spec["spec"]["data_devices"])) == ("default", ["model"])


def test_a_plain_osd_that_comes_up_during_its_removal_is_still_known_as_plain(cephadm):
    request = cephadm.send("POST", "osd_removal", osd=1, replace=True, zap=True)["request"]
    cephadm.reaches(request, "verifying")
    cephadm.set_running("osd.1", True)
    cephadm.remove_osd(1, keeps_id=True, wipes=True)
    cephadm.ended(request)
    assert cephadm.get("osd_removal/1")["encrypted"] is False
