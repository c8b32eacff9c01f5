"""The orchestrator's resources on clusters of cephadm and Rook. `scripted_cephadm` says which replies
are recorded and which are scripted; Rook's are cephadm's, with another backend."""

from __future__ import annotations

import errno
import json

import gevent
import pytest

from calamari_agent import orchestrator
from cthulhu.cluster.connected import Connected, ReadOnly
from cthulhu.errors import CalamariError, Conflict, Invalid, MissingCap, NotFound
from cthulhu.foreign_orchestrator import cluster, clusters, steps
from cthulhu.orchestrator import multisite
from cthulhu.requests import driver, journalled_runner
from cthulhu.resource import Caller
from tests.fixtures.service.fake_hosts import wait_for
from tests.fixtures.service.world import service

from .scripted_cephadm import ACTIVE_MGR, FSID, MINION, STANDBY_MGR, STATUS

pytestmark = pytest.mark.thorough


# Lists


def test_the_lists_show_what_cephadm_knows_and_what_can_be_done(cephadm):
    (status,) = cephadm.get("orchestrator")
    assert (status["backend"], status["hosts"], status["unknown"]) == ("cephadm", 2, [])
    assert (status["commands"], status["creates"]) == (["start_upgrade", "update"], ["osd_removal"])
    host = cephadm.get("host")[1]
    assert (host["name"], host["status"], host["ceph_version"]) == ("ceph2", "ok", "20.2.4")
    assert host["commands"] == ["enter_maintenance", "drain", "update"]
    assert cephadm.get(f"host/{host['id']}") == cephadm.get("host/ceph2") == host
    osd = cephadm.get("daemon/osd.1")
    assert (osd["state"], osd["service"]) == ("running", "osd.default")
    assert osd["checked_at"][:19] == cephadm.daemon("osd.1")["last_refresh"][:19]
    services = {
        it["id"]: (it["running"], it["size"], it["placement"]) for it in cephadm.get("service")
    }
    assert (services["mgr"], services["osd.default"]) == ((2, 2, "count:2"), (3, None, "ceph1"))
    disks = [(it["identity"], it["osd"], it["commands"]) for it in cephadm.service.get("disk")]
    assert disks[2:] == [("LOOP_ceph2-2", 2, []), ("LOOP_ceph2-3", None, ["make_osd"])]
    assert cephadm.get("osd_removal") == []


def test_the_daemons_of_a_host_that_cephadm_cannot_reach_are_unknown(cephadm):
    cephadm.host("ceph2")["status"], cephadm.daemon("osd.1")["status"] = "Offline", -1
    assert cephadm.get("host/ceph2")["status"] == "offline"
    osd = cephadm.get("daemon/osd.1")
    assert (osd["state"], osd["commands"]) == ("unknown", [])
    with pytest.raises(Conflict, match="cephadm cannot reach ceph2"):
        cephadm.act("daemon/osd.1", "start")


def test_cephadm_is_asked_to_look_again_when_the_osd_map_contradicts_it(cephadm):
    cephadm.get("daemon")
    cephadm.osd(1)["up"] = 0
    cephadm.on_refresh = lambda: cephadm.daemon("osd.1").update(status=-1)
    cephadm.changed()
    assert cephadm.get("daemon/osd.1")["why"] == "The OSD map shows it as down"
    cephadm.changed()
    assert cephadm.get("daemon/osd.1")["state"] == "error"


def test_the_secrets_of_specs_do_not_leave_the_agent(cephadm):
    key = "-----BEGIN PRIVATE KEY-----\nMIIEvQIBADANBg\n-----END PRIVATE KEY-----"
    secrets = {"keepalived_password": "hunter22", "ssl_cert": key, "certificate": key.splitlines()}
    cephadm.listed("ls", "service_name", "mgr")["spec"] = secrets
    said = json.dumps(orchestrator.state(cephadm, {}))
    assert "hunter22" not in said
    assert "MIIEvQ" not in said
    assert set(cephadm.get("service/mgr")["spec"]["spec"].values()) == {"(hidden)"}


def test_a_cephadm_that_hangs_leaves_the_last_lists_with_a_remark(cephadm, monkeypatch):
    monkeypatch.setattr(cluster, "READ_WAIT", 0.05)
    before = cephadm.get("daemon")
    cephadm.hangs = True
    cephadm.changed()
    assert cephadm.get("daemon") == before
    assert cephadm.get(STATUS)["unknown"] == ["cephadm does not answer now"]


def test_a_cluster_that_has_never_answered_does_not_hold_up_the_list_of_hosts(cephadm, monkeypatch):
    monkeypatch.setattr(clusters, "WAIT", 0.05)
    cephadm.hangs = True
    assert cephadm.get("host") == []
    monkeypatch.setattr(clusters, "WAIT", 60)
    with gevent.Timeout(10):
        assert cephadm.get("host") == []


@pytest.mark.parametrize("backend", ["\n", "calamari\n", "rook\n"])
def test_a_cluster_whose_backend_is_another_or_disabled_is_not_foreign(cephadm, backend):
    cephadm.replies["config get"][1] = backend
    cephadm.replies["mgr dump"][1]["modules"].append("calamari")
    assert cephadm.get("orchestrator") == []


@pytest.mark.parametrize(("tool", "expected"), [("cephadm", ["cephadm"]), (None, [])])
def test_without_a_connection_the_cluster_is_asked_if_its_monitors_are_cephadms(
    cephadm, tool, expected
):
    cephadm.manager.cluster(FSID).connect(None)
    cephadm.minion = "ceph1"
    cephadm.service.server_says("ceph1", service("mon", "ceph1", FSID, deployed_by=tool))
    cephadm.changed()
    assert [row["backend"] for row in cephadm.get("orchestrator")] == expected


def test_a_caller_that_is_limited_to_other_clusters_sees_none_of_it(cephadm):
    calls, resources = cephadm.service._services, cephadm.manager.resources
    for name in ("host", "disk", "orchestrator"):
        for own, is_shown in ((FSID, True), ("other", False)):
            answer = calls.read(resources[name], None, [], {}, frozenset([own]))
            assert bool(json.loads(answer.body)) is is_shown
    rest, caller = ["ceph2", "command", "drain"], Caller("ann", clusters=frozenset(["other"]))
    with pytest.raises(NotFound):
        calls.write(resources["host"], None, "POST", rest, {}, caller)


# Refusals

CHANGES = [
    ("POST", "daemon/osd.1/command/restart", {}),
    ("POST", "service/mgr/command/restart", {}),
    ("POST", "host/ceph2/command/enter_maintenance", {}),
    ("POST", "disk/ceph2:loop3/command/make_osd", {}),
    ("POST", "osd_removal", {"osd": 1}),
    ("PATCH", STATUS, {"paused": True}),
    ("POST", "host", {"name": "ceph3"}),
    ("PATCH", "host/ceph2", {"labels": ["a"]}),
    ("DELETE", "host/ceph2", {}),
    ("POST", "service", {"spec": {"service_type": "crash"}}),
    ("DELETE", "service/crash", {}),
]


def test_a_hosts_name_alone_is_not_enough_while_another_cluster_does_not_answer(
    cephadm, monkeypatch
):
    cephadm.get("host")
    monkeypatch.setattr(clusters, "WAIT", 0.05)
    cephadm.manager.cluster_table.add("other", "ceph").connect(Connected(MINION, "b", None, None))
    with pytest.raises(Conflict, match=r"use ceph2\.FSID"):
        cephadm.act("host/ceph2", "exit_maintenance")
    assert cephadm.act(f"host/ceph2.{FSID}", "exit_maintenance")["status"] == "ok"


def test_rook_has_lists_and_no_changes(cephadm):
    cephadm.replies["config get"][1] = cephadm.replies["orch status"][1]["backend"] = "rook"
    cephadm.replies["mgr dump"][1]["modules"].append("rook")
    assert cephadm.get(STATUS)["backend"] == "rook"
    assert {(*row["commands"],) for row in cephadm.get("daemon")} == {()}
    for method, path, body in CHANGES:
        with pytest.raises(Conflict, match="change them in Kubernetes"):
            cephadm.send(method, path, **body)


def test_a_read_only_key_has_lists_and_no_changes(cephadm):
    denied = cephadm.others["access denied"]
    cephadm.replies |= {"orch osd rm status": denied, "orch upgrade status": denied}
    cephadm.connect(ReadOnly("The key is read-only", "ceph auth caps"))
    status = cephadm.get(STATUS)
    assert (
        status["unknown"]
        == [status["why_upgrade_unknown"]]
        == [
            "Ceph does not let this cephx key read the queue of OSD removals or the state of an upgrade"
        ]
    )
    for path in ("host", "daemon", "service", "disk"):
        shown = {(*row["commands"], row["why_no_commands"]) for row in cephadm.get(path)}
        assert shown == {("The key is read-only",)}
    assert cephadm.get("daemon/osd.1/ok_to_stop")["ok_to_stop"]
    for method, path, body in CHANGES:
        with pytest.raises(MissingCap):
            cephadm.send(method, path, **body)


def test_calamari_stores_no_desired_state_and_runs_no_reconciler(cephadm):
    for method, path, body, instead in [
        ("POST", f"host/ceph2.{FSID}/command/give_up", {}, "host rm ceph2 --offline"),
        ("POST", "daemon/osd.1/command/remove", {}, "daemon rm osd.1"),
        ("POST", f"{STATUS}/command/install_module", {"replace_backend": True}, "--help"),
    ]:
        with pytest.raises(Conflict, match=instead):
            cephadm.send(method, path, **body)
    request = cephadm.act("daemon/osd.1", "restart")
    cephadm.work()
    cephadm.ended(request)
    engine = cephadm.manager.orchestrator
    assert (engine.desired.clusters(), engine._reconcilers) == ([], {})


@pytest.mark.parametrize("why", ["is paused", "is unmanaged"])
def test_an_action_that_cephadm_would_keep_for_later_is_refused(cephadm, why):
    if why == "is paused":
        cephadm.replies["orch status"] = cephadm.others["paused"]
    else:
        cephadm.listed("ls", "service_name", "osd.default")["unmanaged"] = True
    assert why in cephadm.get("daemon/osd.1")["why_no_commands"]
    with pytest.raises(Conflict, match=why):
        cephadm.act("daemon/osd.1", "stop", force=True)


# Daemons


def test_a_restart_ends_when_the_new_process_has_joined_the_cluster(cephadm):
    request = cephadm.act("daemon/osd.1", "restart")
    cephadm.reaches(request, "Waiting for cephadm to restart osd.1")
    assert cephadm.get("daemon/osd.1")["request"] == request
    cephadm.set_running("osd.1", True, joins=False)
    cephadm.reaches(request, "Waiting for osd.1 to join the cluster")
    cephadm.work()
    assert not cephadm.ended(request).error
    assert cephadm.manager.requests.detail(request).commands == ["ceph orch daemon restart osd.1"]


def test_the_lists_show_a_finished_stop_even_if_cephadm_then_hangs(cephadm, monkeypatch):
    monkeypatch.setattr(cluster, "READ_WAIT", 0.05)
    cephadm.get("daemon")
    request = cephadm.act("daemon/osd.1", "stop")
    cephadm.work()
    cephadm.ended(request)
    cephadm.hangs = True
    assert cephadm.get("daemon/osd.1")["state"] == "stopped"


def test_an_earlier_restart_that_cephadm_had_not_noticed_is_not_taken_for_ours(cephadm):
    cephadm.on_refresh = lambda: cephadm.daemon("crash.ceph1").update(
        started="2026-12-31T00:00:00Z"
    )
    request = cephadm.act("daemon/crash.ceph1", "restart")
    cephadm.reaches(request, "Waiting for cephadm to restart")


def test_of_two_stops_at_once_that_would_block_io_one_is_refused(cephadm):
    def stop(name):
        try:
            cephadm.act(f"daemon/{name}", "stop")
        except Conflict as refusal:
            return refusal.detail
        return ""

    first, second = (call.get() for call in [gevent.spawn(stop, it) for it in ("osd.0", "osd.1")])
    assert first == ""
    assert "I/O could stop on 9 PGs" in second
    assert "Waiting for osd.0 (being stopped or restarted)" in second
    cephadm.work()
    wait_for(lambda: not cephadm.get(STATUS)["working"])
    assert "Waiting for osd.0 (stopped)" in stop("osd.1")
    cephadm.reaches(cephadm.act("daemon/osd.1", "stop", force=True), "verifying")
    assert cephadm.sent == ["ceph orch daemon stop osd.0", "ceph orch daemon stop osd.1 --force"]


def test_a_cancelled_stop_still_counts_because_cephadm_has_scheduled_it(cephadm):
    request = cephadm.act("daemon/osd.0", "stop")
    cephadm.reaches(request, "verifying")
    with pytest.raises(Conflict, match=r"'Stopping osd\.0 on ceph1' is in progress"):
        cephadm.act("daemon/osd.0", "start")
    cephadm.manager.requests.cancel(request)
    assert "osd.0 (being stopped" in cephadm.get("daemon/osd.1/ok_to_stop")["reason"]


def test_a_daemon_that_runs_is_checked_although_cephadm_lists_it_as_stopped(cephadm):
    cephadm.daemon("mon.ceph1")["status"] = 0
    with pytest.raises(Conflict, match="would lose quorum"):
        cephadm.act("daemon/mon.ceph1", "restart")


def test_a_gateway_stays_if_its_peer_turns_out_to_have_failed(cephadm):
    cephadm.add_gateways("ceph1", "ceph2")
    cephadm.on_refresh = lambda: cephadm.daemon("rgw.ceph2").update(status=-1)
    row = cephadm.ended(
        cephadm.act("daemon/rgw.ceph1", "stop", accept_risks=["clients_disconnected"])
    )
    assert (row.error_code, cephadm.sent) == ("not_ok_to_stop", [])
    assert "no daemon would serve rgw.s3" in row.error_message


def test_a_daemon_that_does_not_start_fails_the_request(cephadm, monkeypatch):
    request = cephadm.act("daemon/crash.ceph1", "restart")
    cephadm.reaches(request, "verifying")
    cephadm.daemon("crash.ceph1")["status"] = -1
    monkeypatch.setattr(steps, "PATIENCE", 0)
    assert "`cephadm logs --name crash.ceph1`" in cephadm.ended(request).error_message


@pytest.mark.parametrize("phase", ["submitted", "unknown", "verifying"])
def test_a_restart_is_sent_once_wherever_cthulhu_is_killed(cephadm, monkeypatch, phase):
    monkeypatch.setattr(driver, "RETURN_TIMEOUT", 60)
    monkeypatch.setattr(journalled_runner, "may_still_begin", lambda _: False)
    cephadm.returns = phase != "submitted"
    cephadm.fails_with = errno.ETIMEDOUT if phase == "unknown" else None
    request = cephadm.act("daemon/osd.0", "restart")
    cephadm.reaches(request, phase)
    wait_for(lambda: bool(cephadm.sent))
    cephadm.kill()
    monkeypatch.setattr(driver, "RETURN_TIMEOUT", 0.05)
    cephadm.manager.requests.resume()
    assert not cephadm.get("daemon/osd.1/ok_to_stop")["ok_to_stop"]
    cephadm.work()
    assert not cephadm.ended(request).error
    assert cephadm.sent == ["ceph orch daemon restart osd.0"]


def test_a_restart_is_sent_once_if_the_return_of_its_agent_is_lost(cephadm, monkeypatch):
    monkeypatch.setattr(driver, "RETURN_TIMEOUT", 0.05)
    cephadm.returns = False
    request = cephadm.act("daemon/osd.0", "restart")
    cephadm.reaches(request, "verifying")
    cephadm.work()
    assert not cephadm.ended(request).error
    assert cephadm.sent == ["ceph orch daemon restart osd.0"]


def test_a_service_restarts_one_daemon_at_a_time_and_waits_for_the_check(cephadm):
    cephadm.act("service/osd.default", "restart")
    with pytest.raises(Conflict, match="is in progress"):
        cephadm.act("service/osd.default", "redeploy")
    wait_for(lambda: bool(cephadm.scheduled))
    cephadm.live["unknown_pgs"] = 3
    cephadm.work()
    wait_for(lambda: "osd.1 on ceph2: The state of 3" in cephadm.get("service/osd.default")["why"])
    cephadm.kill()
    cephadm.manager.requests.resume()
    cephadm.live["unknown_pgs"] = 0
    for done in (2, 3):
        wait_for(lambda: bool(cephadm.scheduled))
        assert len(cephadm.sent) == done
        cephadm.work()
    wait_for(lambda: cephadm.get("service/osd.default")["status"] == "ok")
    assert cephadm.sent == [f"ceph orch daemon restart osd.{it} --force" for it in range(3)]


def test_the_active_manager_hands_over_before_it_is_redeployed(cephadm):
    request = cephadm.act(f"daemon/{ACTIVE_MGR}", "redeploy")
    cephadm.work()
    assert not cephadm.ended(request).error
    assert cephadm.sent == ["ceph mgr fail ceph1.eityqr", f"ceph orch daemon redeploy {ACTIVE_MGR}"]


# Hosts


def test_maintenance_begins_when_the_osds_are_down_and_ends_when_they_are_back(cephadm):
    on_host = ("crash.ceph2", STANDBY_MGR, "osd.1", "osd.2")
    assert "lose quorum" in cephadm.get("host/ceph1/ok_to_stop")["reason"]
    with pytest.raises(Conflict, match="lose quorum"):
        cephadm.act("host/ceph1", "enter_maintenance")
    for command, runs, waits in (("enter", False, "marked down"), ("exit", True, "to be back")):
        request = cephadm.act("host/ceph2", f"{command}_maintenance")["request"]
        cephadm.reaches(request, waits)
        assert not cephadm.get("daemon/osd.0/ok_to_stop")["ok_to_stop"]
        for name in on_host:
            cephadm.set_running(name, runs)
        assert cephadm.ended(request).status == "Completed successfully"
        assert cephadm.act("host/ceph2", f"{command}_maintenance")["request"] is None
    assert cephadm.sent == [f"ceph orch host maintenance {it} ceph2" for it in ("enter", "exit")]


def test_cephadms_own_refusal_of_maintenance_is_the_reply(cephadm, monkeypatch):
    monkeypatch.setattr(cluster, "REPLY_WAIT", 30)
    refusal = cephadm.others["maintenance of the active manager"]
    cephadm.replies["orch host maintenance enter"] = refusal
    with pytest.raises(Conflict, match="It is NOT safe to stop"):
        cephadm.act("host/ceph2", "enter_maintenance")
    assert cephadm.get("daemon/osd.0/ok_to_stop")["ok_to_stop"]


def test_a_drain_that_is_stopped_keeps_the_osds(cephadm):
    drain = cephadm.act("host/ceph2", "drain", accept_risks=["never_clean"])["request"]
    cephadm.reaches(drain, "Waiting for cephadm to remove crash.ceph2")
    cephadm.act("host/ceph2", "stop_draining")
    assert "has been stopped" in cephadm.ended(drain).error_message
    assert cephadm.sent[1:] == [
        "ceph orch osd rm stop 1",
        "ceph orch osd rm stop 2",
        "ceph orch host label rm ceph2 _no_conf_keyring",
        "ceph orch host label rm ceph2 _no_schedule",
    ]


# OSDs


def test_an_osd_is_replaced_on_the_disk_that_is_chosen(cephadm):
    with pytest.raises(Conflict, match="set zap to true"):
        cephadm.send("POST", "osd_removal", osd=2, replace=True)
    row = cephadm.send("POST", "osd_removal", osd=2, replace=True, zap=True)
    assert (row["phase"], row["disk"], row["user"]) == ("draining", "/dev/loop2", "admin")
    cephadm.reaches(row["request"], "verifying")
    cephadm.remove_osd(2, keeps_id=True, wipes=True)
    assert not cephadm.ended(row["request"]).error
    (row,) = cephadm.get("osd_removal")
    assert (row["phase"], row["new_disks"]) == ("waiting_for_disk", ["/dev/loop2", "/dev/loop3"])
    cephadm.listed("ls", "service_name", "osd.default")["spec"]["encrypted"] = True
    row = cephadm.send("PATCH", "osd_removal/2", new_disk="/dev/loop3")
    cephadm.reaches(row["request"], "Waiting for an OSD on /dev/loop3")
    cephadm.create_osd(2)
    assert "it is osd.2" in cephadm.ended(row["request"]).status
    assert cephadm.sent == [
        "ceph orch osd rm 2 --replace --zap",
        "ceph orch daemon add osd ceph2:data_devices=/dev/loop3,encrypted=true --method raw",
    ]


def test_a_removal_is_cancelled(cephadm):
    request = cephadm.send("POST", "osd_removal", osd=2)["request"]
    cephadm.reaches(request, "verifying")
    cephadm.send("DELETE", "osd_removal/2")
    assert "has been stopped" in cephadm.ended(request).error_message
    assert cephadm.get("osd_removal") == []


@pytest.mark.parametrize(
    ("found", "why"),
    [
        ({"device_id": "OTHER"}, "is OTHER now, not LOOP_ceph2-3"),
        ({"available": False, "rejected_reasons": ["Has a FileSystem"]}, "Has a FileSystem"),
        ({"path": "/dev/loop9"}, "not found"),
        (None, "has not listed the disks of ceph2 again"),
    ],
)
def test_no_osd_is_made_unless_a_new_scan_shows_the_same_empty_disk(
    cephadm, monkeypatch, found, why
):
    cephadm.on_refresh = lambda: cephadm.disk(2).update(found)
    if found is None:
        cephadm.refreshes = False
        monkeypatch.setattr(steps, "PATIENCE", 0.1)
    row = cephadm.ended(cephadm.act("disk/ceph2:loop3", "make_osd"))
    assert why in row.error_message
    assert cephadm.sent == []


def test_an_error_that_cephadm_reports_as_a_success_fails_the_request(cephadm):
    cephadm.replies["orch daemon add osd"] = cephadm.others["add on a used disk"]
    row = cephadm.ended(cephadm.act("disk/ceph2:loop3", "make_osd"))
    assert "unavailable for OSD creation" in row.error_message


@pytest.mark.parametrize(
    "other",
    [
        {"lvs": [{"osd_id": "2", "osd_fsid": "another", "cluster_fsid": "old", "type": "block"}]},
        {"rejected_reasons": ["Has BlueStore device label"]},
    ],
)
def test_nothing_is_wiped_if_cephadm_could_take_another_disk_for_the_osds(cephadm, other):
    cephadm.on_refresh = lambda: cephadm.disk(2).update(other, available=False)
    row = cephadm.ended(cephadm.send("POST", "osd_removal", osd=2, zap=True)["request"])
    assert "/dev/loop3 on ceph2 holds an OSD that is not in this cluster" in row.error_message
    assert cephadm.sent == []


def test_nothing_is_changed_while_a_part_of_the_state_cannot_be_read(cephadm):
    cephadm.replies["orch osd rm status"] = [-errno.EINVAL, "", "Traceback"]
    with pytest.raises(CalamariError, match="osd rm status") as refusal:
        cephadm.send("POST", "osd_removal", osd=2, zap=True, force=True)
    assert refusal.value.status == 503


# Upgrades


def test_a_cluster_of_ceph_16_is_not_upgraded_because_its_monitors_may_use_leveldb(cephadm):
    for daemon in cephadm.replies["orch ps"][1]:
        daemon["version"] = "16.2.15"
    with pytest.raises(Conflict, match=r"LevelDB.*use `ceph orch upgrade start`"):
        cephadm.act(STATUS, "start_upgrade", version="18.2.7")
    for daemon in cephadm.replies["orch ps"][1]:
        daemon["version"] = "17.2.8"
    image = "registry.example.com/ceph:reef"
    cephadm.act(STATUS, "start_upgrade", version="18.2.7", image=image, accept_risks=["no_quorum"])
    wait_for(lambda: bool(cephadm.sent))
    assert cephadm.sent == ["ceph orch upgrade start --image registry.example.com/ceph:reef"]


def test_an_upgrade_is_refused_until_multi_site_rgw_is_prepared(cephadm, monkeypatch):
    for daemon in cephadm.replies["orch ps"][1]:
        daemon["version"] = "20.2.3"
    pool = {"pool": 99, "pool_name": ".rgw.root", "application_metadata": {"rgw": {}}}
    cephadm.maps["osd_map"]["pools"].append(pool)
    cephadm.changed()
    monkeypatch.setattr(multisite, "_why_unprepared", lambda _: "RGW's realm has other zones")
    with pytest.raises(Conflict, match="rgw_sigv4_insecure"):
        cephadm.act(STATUS, "start_upgrade", version="20.2.4")
    assert not cephadm.sent
    cephadm.act(
        STATUS,
        "start_upgrade",
        version="20.2.4",
        accept_risks=["multisite", "no_quorum", "io_blocked"],
    )
    wait_for(lambda: bool(cephadm.sent))


def test_an_upgrade_passes_our_rules_and_holds_back_other_restarts(cephadm):
    cephadm.add_gateways("ceph1")
    cephadm.daemon("rgw.ceph1").update(daemon_type="grafana", version="10.4.0")
    with pytest.raises(Invalid, match="cannot go back"):
        cephadm.act(STATUS, "start_upgrade", version="19.2.3")
    request = cephadm.act("daemon/osd.1", "restart")
    with pytest.raises(Conflict, match=r"'Restarting osd\.1 on ceph2' is in progress"):
        cephadm.act(STATUS, "start_upgrade", version="20.2.5")
    cephadm.work()
    cephadm.ended(request)
    cephadm.act(
        STATUS, "start_upgrade", version="20.2.5", types=["mgr", "mon"], accept_risks=["no_quorum"]
    )
    wait_for(lambda: cephadm.get(STATUS)["upgrade"] is not None)
    assert cephadm.sent[1] == "ceph orch upgrade start --ceph-version 20.2.5 --daemon-types mgr,mon"
    row = cephadm.get(STATUS)
    assert row["upgrade"]["left"][:3] == [ACTIVE_MGR, STANDBY_MGR, "mon.ceph1"]
    assert row["commands"] == ["pause_upgrade", "stop_upgrade", "update"]
    with pytest.raises(Conflict, match="cephadm is upgrading the cluster"):
        cephadm.act("daemon/osd.1", "restart")
