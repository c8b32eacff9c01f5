"""cephadm's work declares what it acts on, and only while it does. cephadm is scripted.

The lines of its log and of its health checks are those of the real cephadm 20.2.4.
"""

from __future__ import annotations

import json
from datetime import UTC, datetime, timedelta

import pytest

from calamari_api.unclean_pgs import ReasonKind
from cthulhu.foreign_orchestrator import logged_actions, steps
from cthulhu.unclean.reason import Cause, Reason
from cthulhu.work.objects import NO_OBJECTS, Objects
from cthulhu.work.pg_waits import prospect_of
from tests.fixtures.service.fake_hosts import wait_for

from .scripted_cephadm import ACTIVE_MGR, FSID, STANDBY_MGR, STATUS, Cephadm
from .test_specs_and_hosts import risks

pytestmark = pytest.mark.thorough

ON_CEPH2 = {"osd.1", "osd.2", "crash.ceph2", STANDBY_MGR}
BY_HAND = (
    "from='client.24299 -' entity='client.admin' cmd=[{\"prefix\": \"orch host maintenance enter\","
    ' "hostname": "ceph2", "target": ["mon-mgr", ""]}]: dispatch'
)


def declared(cephadm: Cephadm) -> Objects:
    objects = NO_OBJECTS
    for work in cephadm.manager.work.of(FSID):
        objects |= work.acts_on
    return objects


def findings(cephadm: Cephadm) -> set[str]:
    checkups = cephadm.manager.checkups
    cluster = cephadm.manager.cluster(FSID)
    checkups._run(cluster)
    return {row.check for row in checkups.last_findings(cluster)}


def test_a_restart_declares_its_daemon_from_its_last_check_to_its_end(cephadm):
    cephadm.refreshes = False
    request = cephadm.act("daemon/osd.1", "restart")
    cephadm.reaches(request, "to list the daemons")
    assert not declared(cephadm)
    cephadm._refresh()
    cephadm.reaches(request, "verifying")
    assert declared(cephadm) == Objects.of(daemons=["osd.1"])
    cephadm.work()
    cephadm.ended(request)
    assert not declared(cephadm)


def test_a_daemon_that_does_not_come_back_is_not_declared_for_ever(cephadm, monkeypatch):
    cephadm.reaches(cephadm.act("daemon/osd.1", "restart"), "verifying")
    monkeypatch.setattr(steps, "PATIENCE", 0)
    assert not declared(cephadm)


def test_a_rolling_restart_declares_only_its_current_daemon(cephadm):
    cephadm.act("service/osd.default", "restart")
    for daemon in ("osd.0", "osd.1"):
        wait_for(lambda: bool(cephadm.scheduled))
        assert declared(cephadm) == Objects.of(daemons=[daemon])
        cephadm.work()


def test_a_maintenance_request_declares_the_host_and_its_flag_before_cephadm_answers(cephadm):
    cephadm.returns = False
    cephadm.send("POST", "host/ceph2/command/enter_maintenance")
    cephadm.host("ceph2")["status"] = ""
    (request,) = [work for work in cephadm.manager.work.of(FSID) if work.kind == "request"]
    assert request.acts_on == Objects.of(
        hosts=["ceph2"], daemons=ON_CEPH2, flags=["noout on ceph2"]
    )


def test_the_health_check_declares_a_maintenance_although_no_list_was_read(cephadm):
    cephadm.raises(HOST_IN_MAINTENANCE=["ceph2 is in maintenance"])
    assert declared(cephadm) == Objects.of(hosts=["ceph2"], flags=["noout on ceph2"])
    cephadm.raises()
    assert not declared(cephadm)


def test_a_wait_does_not_advise_starting_the_osds_of_a_host_in_maintenance(cephadm):
    def needs_person():
        down = Cause(ReasonKind.RULE, "down", "osd.1 is down", False, "Start osd.1.", osds=(1,))
        osd_map = cephadm.manager.cluster(FSID).view.osd_map
        return prospect_of([Reason(down)], osd_map, cephadm.manager.work.claims(FSID)).needs_person

    cephadm.set_running("osd.1", False)
    assert needs_person()
    cephadm.raises(HOST_IN_MAINTENANCE=["ceph1 is in maintenance"])
    assert needs_person()
    cephadm.raises(HOST_IN_MAINTENANCE=["ceph2 is in maintenance"])
    assert not needs_person()


def test_a_maintenance_by_hand_is_declared_once_the_osds_of_that_host_are_down(cephadm):
    cephadm.logs(BY_HAND, channel="audit", level="debug")
    cephadm.set_running("osd.1", False)
    assert not declared(cephadm), "cephadm may have refused it"
    cephadm.set_running("osd.2", False)
    assert declared(cephadm).hosts == {"ceph2"}


def test_a_host_whose_osds_fail_is_not_declared_by_a_command_for_another_host(cephadm):
    cephadm.logs(BY_HAND, channel="audit", level="debug")
    cephadm.set_running("osd.0", False)
    assert not declared(cephadm)


def test_an_upgrade_declares_only_the_daemon_that_it_is_deploying(cephadm, monkeypatch):
    monkeypatch.setattr(logged_actions, "SHORTEST_SECONDS", 0)
    cephadm.act(
        STATUS, "start_upgrade", version="20.2.5", types=["mgr"], accept_risks=["no_quorum"]
    )
    assert not declared(cephadm)
    for daemon in ("osd.1", "osd.2"):
        cephadm.logs(f"Deploying daemon {daemon} on ceph2")
        (upgrade,) = cephadm.manager.work.of(FSID)
        assert (upgrade.kind, upgrade.acts_on) == ("upgrade", Objects.of(daemons=[daemon]))


def test_a_change_of_monitors_declares_only_the_daemons_that_cephadm_restarts(cephadm):
    for daemon in ("mon.ceph1", "rgw.s3.ceph1.rleera", ACTIVE_MGR, "osd.0"):
        cephadm.logs(f"Reconfiguring {daemon} (monmap changed)...")
        cephadm.logs(f"Reconfiguring daemon {daemon} on ceph1")
    assert declared(cephadm) == Objects.of(daemons=["osd.0"])
    assert [row["headline"] for row in cephadm.get("work")] == ["Reconfiguring osd.0"]


def test_a_line_that_was_lost_during_an_election_is_read_afterwards(cephadm):
    cephadm.tick()
    stamp = f"{datetime.now(UTC):%Y-%m-%dT%H:%M:%S.%f%z}"
    message = "Reconfiguring daemon osd.0 on ceph1"
    cephadm.stored_log.append({"stamp": stamp, "channel": "cephadm", "message": message})
    cephadm.maps["mon_status"] = {
        "election_epoch": 8,
        "quorum": [0],
        "monmap": cephadm.maps["mon_map"],
    }
    cephadm.changed()
    wait_for(lambda: declared(cephadm) == Objects.of(daemons=["osd.0"]))


def test_a_deployment_ends_when_cephadm_lists_the_new_process(cephadm, monkeypatch):
    monkeypatch.setattr(logged_actions, "SHORTEST_SECONDS", 0)
    cephadm.daemon("osd.0")["started"] = (datetime.now(UTC) - timedelta(hours=1)).isoformat()
    cephadm.logs("Deploying daemon osd.0 on ceph1", age=10)
    cephadm.tick()
    assert declared(cephadm) == Objects.of(daemons=["osd.0"])
    cephadm.daemon("osd.0")["started"] = datetime.now(UTC).isoformat()
    cephadm.logs("Detected new or changed devices on ceph1")
    cephadm.tick()
    assert not declared(cephadm)


def test_an_orderly_stop_counts_as_cephadms_only_after_a_change_of_monitors(cephadm):
    cephadm.logs("Saving service mon spec with placement ceph1;ceph2")
    cephadm.logs("osd.0 marked itself down and dead", channel="cluster")
    assert not declared(cephadm)
    cephadm.maps["mon_map"]["epoch"] += 1
    cephadm.changed()
    cephadm.logs("osd.1 marked itself down and dead", channel="cluster")
    assert declared(cephadm) == Objects.of(daemons=["osd.1"])


def test_a_logged_action_ends_by_itself_and_an_old_line_begins_none(cephadm, monkeypatch):
    cephadm.logs("Deploying daemon osd.0 on ceph1", age=70)
    assert not declared(cephadm)
    monkeypatch.setattr(logged_actions, "LONGEST_ACTION_SECONDS", 0.2)
    cephadm.logs("Deploying daemon osd.0 on ceph1")
    assert declared(cephadm)
    wait_for(lambda: not declared(cephadm))


def test_a_removal_by_hand_declares_the_pools_and_the_osd_only_when_it_is_empty(cephadm):
    cephadm.replies["orch osd rm status"] = cephadm.others["osd rm status"]
    cephadm.has_pgs_on({2: 8})
    cephadm.logs("osd.2 now out")
    cephadm.tick()
    pools = {pool["pool_name"] for pool in cephadm.maps["osd_map"]["pools"]}
    assert declared(cephadm) == Objects.of(pools=pools)
    cephadm.has_pgs_on({})
    assert declared(cephadm) == Objects.of(pools=pools, daemons=["osd.2"])


def test_a_drain_declares_the_daemons_that_go_and_not_the_host_or_its_full_osds(cephadm):
    cephadm.has_pgs_on({1: 8, 2: 8})
    row = cephadm.act("host/ceph2", "drain", accept_risks=["never_clean"])
    cephadm.reaches(row["request"], "verifying")
    objects = declared(cephadm)
    assert (objects.hosts, objects.daemons) == (set(), {"crash.ceph2", STANDBY_MGR})
    assert "rbd" in objects.pools


def test_a_spec_declares_the_daemons_that_it_removes(cephadm):
    cephadm.plan = {"add": [], "remove": ["crash.ceph2"]}
    spec = {"service_type": "crash", "placement": {"hosts": ["ceph1"]}}
    (row,) = cephadm.send("POST", "service_file", text=json.dumps(spec))
    cephadm.reaches(row["request"], "verifying")
    assert declared(cephadm) == Objects.of(daemons=["crash.ceph2"])


@pytest.mark.refuses("service_file create")
def test_a_spec_that_changes_the_monitors_is_a_risk_and_its_plan_says_so(cephadm):
    cephadm.plan = {"add": ["ceph2"], "remove": []}
    spec = {"service_type": "mon", "placement": {"count": 3}}
    (plan,) = cephadm.send("POST", "service_plan", specs=[spec])
    assert "without a safety check" in " ".join(plan["notes"])
    assert risks(cephadm, "POST", "service_file", text=json.dumps(spec)) == ["io_blocked:monitors"]
    assert cephadm.sent == []
    cephadm.send("POST", "service_file", text=json.dumps(spec | {"service_type": "mgr"}))


def test_a_label_that_adds_a_monitor_is_a_risk(cephadm):
    cephadm.listed("ls", "service_name", "mon")["placement"] = {"label": "mon"}
    cephadm.host("ceph1")["labels"].append("mon")
    assert risks(cephadm, "PATCH", "host/ceph2", labels=["mon"]) == ["io_blocked:monitors"]


def test_a_drain_that_removes_a_monitor_is_a_risk_even_with_force(cephadm):
    cephadm.listed("ls", "service_name", "mon")["placement"] = {"count": 5}
    cephadm.add_daemon("mon.ceph2", "ceph2", "mon")
    plans = {row["service"]: row for row in cephadm.send("POST", "service_plan", without=["ceph2"])}
    assert "without a safety check" in " ".join(plans["mon"]["notes"])
    assert "io_blocked:monitors" in risks(cephadm, "POST", "host/ceph2/command/drain", force=True)


@pytest.mark.parametrize(
    ("host", "expected"), [("ceph2", set()), ("ceph3", {"flag_left_on", "no_standby_manager"})]
)
def test_the_checkup_leaves_out_the_flag_and_the_standby_of_a_maintenance(cephadm, host, expected):
    cephadm.maps["osd_map"]["crush_node_flags"] = {"ceph2": ["noout"]}
    cephadm.raises(HOST_IN_MAINTENANCE=[f"{host} is in maintenance"])
    cephadm.reports(standbys=0)
    cephadm.tick()
    assert findings(cephadm) & {"flag_left_on", "no_standby_manager"} == expected
