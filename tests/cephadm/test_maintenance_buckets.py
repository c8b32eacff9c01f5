"""cephadm's maintenance sets noout on the CRUSH bucket that has the host's name. cephadm is scripted."""

from __future__ import annotations

import pytest

from cthulhu.errors import Conflict

from .scripted_cephadm import STANDBY_MGR

pytestmark = pytest.mark.thorough


def enter_maintenance(cephadm):
    """Put ceph2 into maintenance, and return the last status of the request."""
    request = cephadm.act("host/ceph2", "enter_maintenance")["request"]
    cephadm.reaches(request, "verifying")
    for daemon in cephadm.get("host/ceph2")["daemons"]:
        cephadm.set_running(daemon, False)
    row = cephadm.ended(request)
    assert not row.error, row
    return row.status


@pytest.fixture(autouse=True)
def renamed_bucket(cephadm):
    cephadm.bucket("ceph2")["name"] = "ceph2-hdd"
    cephadm.changed()


@pytest.mark.parametrize("body", [{}, {"force": True}])
def test_a_host_without_its_bucket_is_refused_before_a_daemon_stops(cephadm, body):
    with pytest.raises(Conflict, match="ceph osd crush add-bucket ceph2 host"):
        cephadm.act("host/ceph2", "enter_maintenance", **body)
    assert cephadm.sent == []
    assert cephadm.daemon(STANDBY_MGR)["status"] == 1


def test_a_host_without_osds_needs_no_bucket(cephadm):
    cephadm.unlist("osd.1", "osd.2")
    assert "noout" not in enter_maintenance(cephadm)


def test_osds_outside_of_the_bucket_are_named(cephadm):
    cephadm.bucket("ceph2-hdd")["children"] = [2]
    cephadm.add_bucket("ceph2", [1])
    assert "`ceph osd set-group noout osd.2`" in enter_maintenance(cephadm)


def test_osds_that_have_noout_anyway_are_not_named(cephadm):
    inner = cephadm.bucket("ceph2-hdd")
    inner["children"] = [1]
    cephadm.bucket("default")["children"].remove(inner["id"])
    cephadm.osd(2)["state"].append("noout")
    cephadm.add_bucket("ceph2", [inner["id"]])
    assert "noout" not in enter_maintenance(cephadm)
