"""What cephadm would remove or format after a new spec, label or host is checked first. It is scripted."""

from __future__ import annotations

import errno
import json

import pytest

from cthulhu.errors import Conflict, Invalid

pytestmark = pytest.mark.thorough

PEM = "-----BEGIN PRIVATE KEY-----\nbm90IGEgcmVhbCBrZXk=\n-----END PRIVATE KEY-----\n"
USERS = [{"name": "a", "password": "first-secret"}, {"name": "b", "password": "second-secret"}]
GATEWAY = {
    "service_type": "rgw",
    "service_id": "s3",
    "placement": {"label": "s3"},
    "spec": {"rgw_frontend_ssl_certificate": PEM, "users": USERS},
}
ALL_DISKS = {
    "service_type": "osd",
    "service_id": "all",
    "placement": {"host_pattern": "*"},
    "data_devices": {"all": True},
}


def done(cephadm, method, path, **body):
    row = cephadm.ended(cephadm.send(method, path, **body)["request_id"])
    assert not row.error, row
    return row


def risks(cephadm, method, path, **body):
    with pytest.raises(Conflict) as refused:
        cephadm.send(method, path, **body)
    return [entry for risk in refused.value.risks for entry in risk.accept]


@pytest.fixture
def shown(cephadm):
    done(cephadm, "POST", "service", spec=GATEWAY)
    return cephadm.get("service/rgw.s3")


def test_a_new_service_does_not_replace_one_of_its_name(cephadm, shown):
    with pytest.raises(Conflict, match="exists already"):
        cephadm.send("POST", "service", spec=GATEWAY | {"placement": {"count": 2}})
    assert len(cephadm.specs) == 1


def test_an_edit_keeps_the_secrets_that_were_hidden(cephadm, shown):
    assert "first-secret" not in str(shown)
    assert cephadm.send("PUT", "service/rgw.s3", spec=shown["text"]) is None
    row = done(cephadm, "PUT", "service/rgw.s3", spec=shown["spec"] | {"placement": {"count": 2}})
    assert [spec["spec"] for spec in cephadm.specs] == [GATEWAY["spec"]] * 2
    assert "first-secret" not in str(row)


def test_a_secret_is_never_dropped_unasked_or_given_to_another_entry(cephadm, shown):
    spec = shown["spec"]
    del spec["spec"]["rgw_frontend_ssl_certificate"]
    assert risks(cephadm, "PUT", "service/rgw.s3", spec=spec) == [
        "drops_secret:rgw.s3.rgw_frontend_ssl_certificate"
    ]
    spec["spec"]["users"].reverse()
    with pytest.raises(Invalid, match=r"spec\.users has \(hidden\)"):
        cephadm.send("PUT", "service/rgw.s3", spec=spec)


def test_an_error_of_cephadm_does_not_repeat_a_secret(cephadm, shown):
    cephadm.dry_run_error = (-errno.EINVAL, b"", "cannot use first-secret here")
    with pytest.raises(Invalid, match=r"rgw\.s3: cannot use \(hidden\) here"):
        cephadm.send("POST", "service_plan", specs=[shown["spec"]])


@pytest.mark.parametrize("path", ["service_plan", "service_file"])
@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("service_type: host\nhostname: ceph3", "calamari host add"),
        ("hostname: ceph3", "service_type"),
        ("service_type: mgr\nspec: {placement: {count: 1}}", "outside of `spec`"),
        ("service_type: osd\nservice_id: a\nservice_name: osd.b", "say osd.a"),
        ("service_type: mon\npreview_only: true", "preview_only"),
    ],
)
def test_a_file_with_such_a_spec_never_reaches_cephadm(cephadm, path, text, why):
    with pytest.raises(Invalid, match=why):
        cephadm.send("POST", path, text=f"service_type: crash\n---\n{text}")
    assert cephadm.dry_runs == cephadm.specs == []


def test_a_placement_that_loses_the_quorum_is_refused_and_its_plan_says_so(cephadm):
    spec = {"service_type": "mon", "placement": {"hosts": ["ceph2"]}}
    cephadm.plan = {"add": ["ceph2"], "remove": ["mon.ceph1"]}
    (plan,) = cephadm.send("POST", "service_plan", specs=[spec])
    assert plan["removes"] == [{"host": "ceph1", "daemon": "mon.ceph1"}]
    assert "lose quorum" in plan["notes"][0]
    assert risks(cephadm, "POST", "service_file", text=json.dumps(spec)) == [
        "no_quorum:mon.ceph1",
        "io_blocked:monitors",
    ]


def test_a_disk_that_differs_in_the_last_scan_stops_an_osd_spec(cephadm):
    accepted = risks(cephadm, "POST", "service", spec=ALL_DISKS)
    assert accepted == ["formats_disks:ceph2:LOOP_ceph2-3"]
    cephadm.on_refresh = lambda: cephadm.disk(2).update(device_id="OTHER")
    reply = cephadm.send("POST", "service", spec=ALL_DISKS, accept_risks=accepted)
    assert (
        "Nothing was done: osd.all may format ceph2:/dev/loop3 (OTHER)"
        in cephadm.ended(reply["request_id"]).error_message
    )
    assert cephadm.specs == []


@pytest.mark.parametrize(("size", "count"), [("3.5T:3.7T", 1), (":3700G", 1), ("4T:", 0)])
def test_a_size_is_compared_in_binary_units_as_cephadm_does(cephadm, size, count):
    cephadm.disk(2)["sys_api"]["size"] = 4_000_787_030_016
    (plan,) = cephadm.send(
        "POST", "service_plan", specs=[ALL_DISKS | {"data_devices": {"size": size}}]
    )
    assert len(plan["osds"]) == count


def test_the_plan_of_an_nfs_service_is_made_without_a_dry_run(cephadm):
    cephadm.add_daemon("nfs.a.0", "ceph1", "nfs.a")
    spec = {"service_type": "nfs", "service_id": "a", "placement": {"hosts": ["ceph2"]}}
    (plan,) = cephadm.send("POST", "service_plan", specs=[spec])
    assert (plan["adds"][0]["host"], plan["removes"][0]["daemon"]) == ("ceph2", "nfs.a.0")
    assert cephadm.dry_runs == []


def test_a_request_fails_with_the_error_that_cephadm_has_afterwards(cephadm):
    cephadm.plan["add"] = ["ceph1"]
    request = cephadm.send("POST", "service", spec=GATEWAY)["request_id"]
    cephadm.reaches(request, "start 1 more of rgw.s3")
    cephadm.listed("ls", "service_name", "rgw.s3")["events"] = ['T service [ERROR] "port in use"']
    assert "port in use" in cephadm.ended(request).error_message


def test_a_label_is_checked_for_the_daemons_that_it_moves(cephadm, shown):
    cephadm.host("ceph1")["labels"], cephadm.host("ceph2")["labels"] = ["_admin", "s3"], ["s3"]
    cephadm.add_gateways("ceph1")
    found = risks(cephadm, "PATCH", "host/ceph1", labels=[])
    assert {entry.partition(":")[0] for entry in found} == {"no_gateway", "last_admin_host"}
    cephadm.add_gateways("ceph2")
    request = cephadm.send("PATCH", "host/ceph1", labels=["_admin"])["request_id"]
    cephadm.reaches(request, "remove rgw.ceph1")
    assert "no_gateway:rgw.s3" in risks(cephadm, "POST", "daemon/rgw.ceph2/command/stop")
    cephadm.unlist("rgw.ceph1")
    assert not cephadm.ended(request).error


@pytest.mark.refuses("host activate")
def test_a_new_host_waits_until_its_disks_are_confirmed(cephadm):
    cephadm.add_osd_service("all", "", data_devices={"all": True})["placement"] = {"label": "osd"}
    cephadm.replies["orch device ls"][1].append({"name": "ceph3", "devices": [cephadm.disk(2)]})
    row = done(cephadm, "POST", "host", name="ceph3", labels=["osd"])
    assert "osd.all may format ceph3:/dev/loop3" in row.status
    assert "_no_schedule" in cephadm.specs[0]["labels"]
    assert cephadm.get("host/ceph3")["status"] == "new"
    disks = ["formats_disks:ceph3:LOOP_ceph2-3"]
    assert risks(cephadm, "POST", "host/ceph3/command/activate") == disks
    assert risks(cephadm, "PATCH", "host/ceph3", labels=["osd"]) == disks
    with pytest.raises(Conflict, match="activate it"):
        cephadm.act("host/ceph3", "stop_draining")
    done(cephadm, "DELETE", "host/ceph3")


def test_what_the_cluster_still_needs_is_not_removed(cephadm):
    cephadm.mapped = [["mon.old", "old", 0, ""]]
    for method, path, body, why in [
        ("DELETE", "host/ceph2", {}, "drain it first"),
        ("DELETE", "service/mon", {}, "needs the service mon"),
        ("POST", "host", {"name": "ceph2"}, "already has the host"),
        ("POST", "host", {"name": "old"}, "already runs mon.old"),
    ]:
        with pytest.raises(Conflict, match=why):
            cephadm.send(method, path, **body)
    done(cephadm, "DELETE", "service/osd.default")
    assert cephadm.sent == ["ceph orch rm osd.default --force"]
