"""Changes that leave too few monitors or hosts, and those that cannot end. cephadm is scripted."""

from __future__ import annotations

import pytest

from cthulhu.errors import Conflict

from .test_single_risks import ENTER, refused, sent
from .test_specs_and_hosts import done, risks

pytestmark = pytest.mark.thorough

TOO_FEW = "Only {} of 3 monitors would be left"


def monitors(count):
    return {"service_type": "mon", "placement": {"count": count}}


@pytest.fixture
def three(cephadm):
    """Three monitors, and the default count of five."""
    cephadm.replies["orch host ls"][1].append({"hostname": "ceph3", "labels": [], "status": ""})
    for host in ("ceph2", "ceph3"):
        cephadm.add_daemon(f"mon.{host}", host, "mon")
    cephadm.live["mons"] = cephadm.live["quorum"] = ["ceph1", "ceph2", "ceph3"]
    service = cephadm.listed("ls", "service_name", "mon")
    service["placement"], service["status"]["size"] = {"count": 5}, 5
    return cephadm


def lower(cephadm, *removed):
    cephadm.plan = {"add": [], "remove": list(removed)}
    accepted = ["few_monitors", "io_blocked"]
    return cephadm.send(
        "PUT", "service/mon", spec=monitors(3 - len(removed)), accept_risks=accepted
    )


def test_a_count_is_met_when_no_host_is_left(three):
    assert three.get("service/mon")["status"] == "ok"
    three.unlist("mon.ceph3")
    three.changed()
    assert three.get("service/mon")["why"] == "2 of 5 daemons are deployed"


@pytest.mark.refuses("service replace", "host drain", "host update")
def test_two_monitors_are_a_risk(three):
    three.plan = {"add": [], "remove": ["mon.ceph3"]}
    both = ["few_monitors:2", "io_blocked:monitors"]
    assert risks(three, "PUT", "service/mon", spec=monitors(2)) == both
    assert refused(three, "host/ceph3", "drain") == ["few_monitors", "io_blocked"]
    assert risks(three, "PATCH", "host/ceph3", labels=["_no_schedule"]) == both
    assert three.sent == []
    three.send("PUT", "service/mon", spec=monitors(2), accept_risks=both)


def test_a_monitor_that_moves_is_a_risk_only_where_cephadm_restarts_osds_for_it(three):
    three.replies["orch host ls"][1].append({"hostname": "ceph4", "labels": [], "status": ""})
    assert refused(three, "host/ceph3", "drain") == ["io_blocked"]
    for daemon in three.replies["orch ps"][1]:
        daemon["version"] = "19.2.3"
    assert three.act("host/ceph3", "drain")["status"] == "draining"


def test_a_request_says_that_cephadm_keeps_the_second_monitor(three):
    three.plan = {"add": [], "remove": ["mon.ceph2", "mon.ceph3"]}
    (plan,) = three.send("POST", "service_plan", specs=[monitors(1)])
    assert TOO_FEW.format(1) in str(plan["notes"])
    assert "cephadm will keep two" in str(plan["notes"])
    request = lower(three, "mon.ceph2", "mon.ceph3")["request_id"]
    three.reaches(request, "Waiting for cephadm to remove")
    three.unlist("mon.ceph3")
    assert "cephadm keeps mon.ceph2, because" in three.ended(request).error_message


def test_a_request_ends_when_its_spec_is_replaced(three):
    request = lower(three, "mon.ceph3")["request_id"]
    three.reaches(request, "Waiting for cephadm to remove mon.ceph3")
    three.changed()
    assert three.get("service/mon")["commands"] == ["replace"]
    three.plan = {"add": [], "remove": []}
    done(three, "PUT", "service/mon", spec=monitors(3))
    row = three.ended(request)
    assert "the spec of mon has been replaced" in row.status
    assert not row.error


def test_a_removal_ends_when_the_service_is_applied_again(cephadm):
    request = cephadm.send("DELETE", "service/crash")["request_id"]
    cephadm.reaches(request, "Waiting for cephadm to remove")
    cephadm._store({"service_type": "crash", "service_name": "crash"})
    assert "crash has been applied again" in cephadm.ended(request).status


def test_a_drain_that_cannot_finish_is_refused_before_any_command(cephadm):
    assert refused(cephadm, "host/ceph2", "drain") == ["never_clean"]
    for number in (1, 2):
        cephadm.osd(number).update({"in": 0, "weight": 0.0})
    cephadm.changed()
    with pytest.raises(Conflict, match="replicated_rule needs 2 hosts, and would have 1"):
        cephadm.act("host/ceph2", "drain")
    assert refused(cephadm, "host/ceph2", "drain", force=True) == ["never_clean"]
    assert sent(cephadm, "host/ceph2", "drain", accept_risks=["never_clean"]).endswith(
        "drain ceph2"
    )


@pytest.mark.refuses("osd_removal create")
def test_the_last_osd_of_a_needed_host_is_not_removed(cephadm):
    cephadm.reaches(cephadm.send("POST", "osd_removal", osd=1)["request"], "verifying")
    assert "never_clean:pool rbd" in risks(cephadm, "POST", "osd_removal", osd=2)


@pytest.mark.parametrize("hosts", [["ceph2"], ["ceph1", "ceph2"]])
def test_a_dead_gateway_is_restarted_without_a_risk(cephadm, hosts):
    cephadm.add_gateways(*hosts)
    cephadm.daemon("rgw.ceph2")["status"] = -1
    assert sent(cephadm, "daemon/rgw.ceph2", "restart").endswith("rgw.ceph2 --force")


def test_a_gateway_that_runs_again_is_not_restarted_unasked(cephadm):
    cephadm.add_gateways("ceph1", "ceph2")
    cephadm.daemon("rgw.ceph2")["status"] = -1
    cephadm.on_refresh = lambda: cephadm.daemon("rgw.ceph2").update(status=1)
    request = cephadm.act("daemon/rgw.ceph2", "restart")
    assert "would lose their connections" in cephadm.ended(request).error_message
    assert cephadm.sent == []


def test_dead_daemons_are_no_risk_of_a_maintenance(cephadm):
    cephadm.add_gateways("ceph1", "ceph2")
    cephadm.add_daemon("grafana.ceph2", "ceph2", "grafana")
    for name in ("rgw.ceph2", "grafana.ceph2"):
        cephadm.daemon(name)["status"] = -1
    assert sent(cephadm, "host/ceph2", "enter_maintenance") == f"{ENTER} --force"
