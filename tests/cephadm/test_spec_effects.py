"""Calamari reads a spec as cephadm does, and says what it cannot foresee. cephadm is scripted."""

from __future__ import annotations

import pytest

from cthulhu.errors import Conflict, Invalid

from .test_specs_and_hosts import ALL_DISKS, PEM, done, risks

pytestmark = pytest.mark.thorough

NFS = {"service_type": "nfs", "service_id": "a", "placement": {"count": 2}}
EMPTY_DISK = ["formats_disks:ceph2:LOOP_ceph2-3"]


@pytest.fixture
def nfs(cephadm):
    cephadm.add_daemon("nfs.a.0", "ceph1", "nfs.a")
    cephadm.add_daemon("nfs.a.1", "ceph2", "nfs.a")
    done(cephadm, "POST", "service", spec=NFS)


def plan_of(cephadm, spec):
    (plan,) = cephadm.send("POST", "service_plan", specs=[spec])
    return plan


def test_every_disk_that_cephadm_calls_available_may_be_formatted(cephadm):
    for path in ("/dev/zd16", "/dev/drbd0", "/dev/nbd0", "/dev/zram0"):
        cephadm.disk(2)["path"] = path
        assert risks(cephadm, "POST", "service", spec=ALL_DISKS) == EMPTY_DISK


def test_an_osd_spec_fits_a_host_name_in_any_case(cephadm):
    regex = {"pattern": r"C\D+2", "pattern_type": "regex"}
    for placement in ({"hosts": ["Ceph2"]}, {"host_pattern": "CEPH*"}, {"host_pattern": regex}):
        spec = ALL_DISKS | {"placement": placement}
        assert risks(cephadm, "POST", "service", spec=spec) == EMPTY_DISK


def test_the_case_of_a_host_name_moves_daemons_only_up_to_ceph_20(cephadm, nfs):
    spec = NFS | {
        "placement": {"host_pattern": {"pattern": "ceph1|CEPH2", "pattern_type": "regex"}}
    }
    assert plan_of(cephadm, spec)["removes"] == [{"host": "ceph2", "daemon": "nfs.a.1"}]
    for daemon in cephadm.replies["orch ps"][1]:
        daemon["version"] = "21.2.0"
    assert plan_of(cephadm, spec)["removes"] == []


def test_a_host_is_not_added_again_in_another_case(cephadm):
    with pytest.raises(Conflict, match="already has the host ceph2"):
        cephadm.send("POST", "host", name="Ceph2")


def test_an_unknown_host_is_a_risk(cephadm):
    placed = {"placement": {"hosts": ["ceph9"]}}
    assert risks(cephadm, "POST", "service", spec=ALL_DISKS | placed) == ["formats_disks:ceph9"]
    assert risks(cephadm, "POST", "service", spec=NFS | placed) == ["cannot_check:ceph9"]


def test_a_changed_network_is_a_risk_without_a_dry_run(cephadm, nfs):
    spec = NFS | {"networks": ["192.0.2.0/24"]}
    accepted = risks(cephadm, "PUT", "service/nfs.a", spec=spec)
    assert accepted == ["cannot_check:nfs.a.networks"]
    row = done(cephadm, "PUT", "service/nfs.a", spec=spec, accept_risks=accepted)
    assert "may still replace or remove the daemons of nfs.a" in row.status
    done(cephadm, "PUT", "service/nfs.a", spec=spec | {"placement": {"host_pattern": "*"}})


@pytest.mark.parametrize("placement", [{"count": 1}, {}])
def test_a_lower_count_is_refused_if_cephadm_may_keep_a_failed_daemon(cephadm, nfs, placement):
    cephadm.set_running("nfs.a.0", False)
    spec = NFS | {"placement": placement}
    assert "no_gateway:nfs.a" in risks(cephadm, "PUT", "service/nfs.a", spec=spec)
    assert "no daemon would serve nfs.a" in plan_of(cephadm, spec)["notes"][0]


@pytest.mark.parametrize("removed", ["nfs.a.0", "nfs.a.1"])
def test_a_lower_count_is_awaited(cephadm, nfs, removed):
    request = cephadm.send("PUT", "service/nfs.a", spec=NFS | {"placement": {"count": 1}})[
        "request_id"
    ]
    cephadm.reaches(request, "remove 1 of nfs.a")
    assert "no daemon would serve" in cephadm.get("daemon/nfs.a.0/ok_to_stop")["reason"]
    cephadm.unlist(removed)
    assert not cephadm.ended(request).error


def test_a_lower_count_with_too_many_outcomes_cannot_be_checked(cephadm):
    for rank in range(12):
        cephadm.add_daemon(f"nfs.a.{rank}", "ceph1", "nfs.a")
    spec = NFS | {"placement": {"count": 6}}
    assert risks(cephadm, "POST", "service", spec=spec) == ["cannot_check:nfs.a"]


def test_an_id_that_cephadm_discards_does_not_make_a_new_service(cephadm):
    stored = {"service_type": "mgmt-gateway", "spec": {"ssl_key": PEM}}
    done(cephadm, "POST", "service", spec=stored)
    with_id = stored | {"service_id": "gateway"}
    found = risks(cephadm, "PUT", "service/mgmt-gateway", spec=with_id | {"spec": {}})
    assert found == ["drops_secret:mgmt-gateway.ssl_key"]
    assert cephadm.send("PUT", "service/mgmt-gateway", spec=with_id) is None


def test_an_id_that_the_dry_run_of_an_unknown_type_discards_is_refused(cephadm):
    cephadm.plan["service_name"] = "future"
    with pytest.raises(Invalid, match="cephadm calls this service future"):
        cephadm.send("POST", "service", spec={"service_type": "future", "service_id": "a"})
    assert cephadm.specs == []


def test_a_dry_run_that_changes_the_cluster_is_skipped(cephadm):
    gateway = {"service_type": "nvmeof", "service_id": "a", "placement": {"hosts": ["ceph2"]}}
    for spec in (
        gateway,
        gateway | {"spec": {"pool": ".nvmeof"}},
        gateway | {"service_type": "rgw", "spec": {"certificate_source": "reference"}},
    ):
        plan = plan_of(cephadm, spec)
        assert cephadm.dry_runs == []
        assert plan["adds"][0]["host"] == "ceph2"
    plan_of(cephadm, gateway | {"spec": {"pool": "rbd"}})
    assert len(cephadm.dry_runs) == 1
