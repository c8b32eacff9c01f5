"""The removal or restart of a whole service is refused if clients would miss it. cephadm is scripted."""

from __future__ import annotations

import pytest

from .test_single_risks import refused
from .test_specs_and_hosts import risks

pytestmark = pytest.mark.thorough


def deploy(cephadm, service, *hosts, **options):
    kind, _, own = service.partition(".")
    spec = {"service_type": kind, "service_id": own, "service_name": service, "spec": options}
    cephadm._store(spec)
    for host in hosts:
        cephadm.add_daemon(f"{service}.{host}", host, service)


def codes(entries):
    return sorted({entry.partition(":")[0] for entry in entries})


@pytest.mark.refuses("service delete")
@pytest.mark.parametrize(
    ("service", "expected"),
    [
        ("mds.home", ["no_mds"]),
        ("rgw.s3", ["no_gateway"]),
        ("nfs.home", ["no_gateway"]),
        ("smb.home", ["no_gateway"]),
        ("iscsi.vms", ["data_lost", "no_gateway"]),
        ("rbd-mirror.a", ["no_mirroring"]),
    ],
)
def test_the_only_service_of_its_clients_is_not_removed(cephadm, service, expected):
    deploy(cephadm, service, "ceph1", "ceph2")
    cephadm.live |= {"mds_ranks": [["home", ["home.ceph1"]]], "mds_standbys": ["home.ceph2"]}
    entries = risks(cephadm, "DELETE", f"service/{service}")
    assert (codes(entries), cephadm.sent) == (expected, [])
    reply = cephadm.send("DELETE", f"service/{service}", accept_risks=entries)
    cephadm.reaches(reply["request_id"], "verifying")
    assert cephadm.sent == [f"ceph orch rm {service}"]


def test_an_mds_service_goes_if_another_has_a_standby(cephadm):
    deploy(cephadm, "mds.old", "ceph1")
    deploy(cephadm, "mds.new", "ceph2")
    cephadm.live |= {"mds_ranks": [["home", ["old.ceph1"]]], "mds_standbys": ["new.ceph2"]}
    cephadm.reaches(cephadm.send("DELETE", "service/mds.old")["request_id"], "verifying")


def test_an_rgw_service_goes_if_another_serves_its_zone(cephadm):
    deploy(cephadm, "rgw.old", "ceph1", rgw_zone="east")
    deploy(cephadm, "rgw.other", "ceph2", rgw_zone="west")
    assert codes(risks(cephadm, "DELETE", "service/rgw.old")) == ["no_gateway"]
    deploy(cephadm, "rgw.new", "ceph2", rgw_zone="east")
    cephadm.reaches(cephadm.send("DELETE", "service/rgw.old")["request_id"], "verifying")


@pytest.mark.refuses("service restart", "service redeploy")
@pytest.mark.parametrize("verb", ["restart", "redeploy"])
def test_a_service_without_a_standby_is_restarted_only_if_that_is_accepted(cephadm, verb):
    deploy(cephadm, "rgw.s3", "ceph1")
    assert refused(cephadm, "service/rgw.s3", verb) == ["no_gateway"]
    request = cephadm.act("service/rgw.s3", verb, accept_risks=["no_gateway"])["request"]
    cephadm.work()
    assert not cephadm.ended(request).error


def test_a_restart_waits_at_a_daemon_whose_standby_has_gone_since(cephadm):
    deploy(cephadm, "rgw.s3", "ceph1", "ceph2")
    cephadm.on_refresh = lambda: cephadm.unlist("rgw.s3.ceph2")
    request = cephadm.act("service/rgw.s3", "restart")["request"]
    cephadm.reaches(request, "no daemon would serve rgw.s3")
    assert cephadm.sent == []
