"""Stopping NVMe-oF, SMB and iSCSI gateways, and the daemons of an ingress. cephadm is scripted."""

from __future__ import annotations

import pytest

from calamari_api.resources.work import Kind
from cthulhu.work.claims import Absence, Claims, Work

from .test_single_risks import ENTER, refused, sent

pytestmark = pytest.mark.thorough


def deploy(cephadm, service, *hosts):
    """Add the daemons of a service, with names such as `smb.a.ceph1`."""
    service_type, _, service_id = service.partition(".")
    daemon_types = ["haproxy", "keepalived"] if service_type == "ingress" else [service_type]
    for host in hosts:
        for daemon_type in daemon_types:
            cephadm.add_daemon(f"{daemon_type}.{service_id}.{host}", host, service)


def risks_of(cephadm, path):
    return {risk["code"]: risk["detail"] for risk in cephadm.get(f"{path}/ok_to_stop")["risks"]}


@pytest.mark.parametrize("service_type", ["nvmeof", "ingress", "smb"])
def test_the_daemons_of_another_service_do_not_count(cephadm, service_type):
    deploy(cephadm, f"{service_type}.a", "ceph2")
    assert refused(cephadm, "host/ceph2", "enter_maintenance") == ["no_gateway"]
    deploy(cephadm, f"{service_type}.b", "ceph1")
    assert f"would serve {service_type}.a" in risks_of(cephadm, "host/ceph2")["no_gateway"]
    deploy(cephadm, f"{service_type}.a", "ceph1")
    assert "no_gateway" not in risks_of(cephadm, "host/ceph2")


def test_a_gateway_on_a_reserved_host_does_not_count(cephadm, monkeypatch):
    deploy(cephadm, "nvmeof.a", "ceph1", "ceph2")
    work = Work(kind=Kind.RESERVATION, object="1", headline="", absence=Absence("ceph1"))
    monkeypatch.setattr(cephadm.manager.work, "claims", lambda fsid: Claims([work]))
    detail = risks_of(cephadm, "daemon/nvmeof.a.ceph2")["no_gateway"]
    assert detail.endswith("Waiting for nvmeof.a.ceph1 (ceph1 is reserved)")


def test_an_ingress_needs_both_of_its_daemons_on_one_host(cephadm):
    deploy(cephadm, "ingress.a", "ceph1", "ceph2")
    cephadm.act("daemon/keepalived.a.ceph1", "stop")
    assert "being stopped" in risks_of(cephadm, "daemon/haproxy.a.ceph2")["no_gateway"]
    assert risks_of(cephadm, "daemon/haproxy.a.ceph1") == {}


def test_a_peer_that_has_failed_since_the_last_list_prevents_the_stop(cephadm):
    deploy(cephadm, "ingress.a", "ceph1", "ceph2")
    cephadm.on_refresh = lambda: cephadm.daemon("haproxy.a.ceph1").update(status=-1)
    request = cephadm.act("daemon/haproxy.a.ceph2", "stop")
    cephadm.reaches(request, "haproxy.a.ceph1 (failed)")
    assert cephadm.sent == []


def test_an_smb_daemon_needs_force(cephadm):
    deploy(cephadm, "smb.a", "ceph1", "ceph2")
    codes = refused(cephadm, "host/ceph2", "enter_maintenance")
    assert codes == ["clients_disconnected"]
    line = sent(cephadm, "host/ceph2", "enter_maintenance", accept_risks=codes)
    assert line == f"{ENTER} --force"


def test_an_iscsi_gateway_that_is_down_in_any_service_is_a_risk(cephadm):
    deploy(cephadm, "iscsi.a", "ceph1", "ceph2")
    deploy(cephadm, "iscsi.b", "ceph1")
    assert risks_of(cephadm, "host/ceph2") == {}
    cephadm.set_running("iscsi.b.ceph1", False)
    assert "Waiting for iscsi.b.ceph1" in risks_of(cephadm, "host/ceph2")["gateway_down"]
    line = sent(cephadm, "host/ceph2", "enter_maintenance", accept_risks=["gateway_down"])
    assert line == f"{ENTER} --force --yes-i-really-mean-it"


def test_cephadm_subtracts_a_gateway_that_is_already_down(cephadm):
    deploy(cephadm, "nvmeof.a", "ceph1", "ceph2")
    cephadm.set_running("nvmeof.a.ceph2", False)
    assert refused(cephadm, "host/ceph2", "enter_maintenance") == ["gateway_down"]
