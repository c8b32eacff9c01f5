"""Accepting one risk under cephadm lifts only that check, ours or cephadm's. cephadm is scripted."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

import pytest

from cthulhu.errors import Conflict

from .scripted_cephadm import ACTIVE_MGR, STATUS

pytestmark = pytest.mark.thorough
ENTER = "ceph orch host maintenance enter ceph2"


def refused(cephadm, path, command, **body):
    """The codes of the refusal's risks."""
    with pytest.raises(Conflict) as refusal:
        cephadm.act(path, command, **body)
    assert cephadm.sent == []
    return [risk.code for risk in refusal.value.risks]


def sent(cephadm, path, command, **body):
    reply = cephadm.act(path, command, **body)
    cephadm.reaches(reply if isinstance(reply, str) else reply["request"], "verifying")
    return cephadm.sent[-1]


def test_accepting_the_only_grafana_sends_force_alone(cephadm):
    cephadm.add_daemon("grafana.ceph2", "ceph2", "grafana")
    (risk,) = cephadm.get("host/ceph2/ok_to_stop")["risks"]
    assert refused(cephadm, "host/ceph2", "enter_maintenance") == ["no_monitoring"]
    line = sent(cephadm, "host/ceph2", "enter_maintenance", accept_risks=risk["accept"])
    assert line == f"{ENTER} --force"


def test_an_osd_that_is_down_elsewhere_still_refuses(cephadm):
    cephadm.add_daemon("grafana.ceph2", "ceph2", "grafana")
    cephadm.set_running("osd.0", False)
    codes = refused(cephadm, "host/ceph2", "enter_maintenance", accept_risks=["no_monitoring"])
    assert codes == ["pgs_inactive"]


@pytest.mark.refuses("host enter_maintenance")
def test_cephadms_last_flag_is_sent_only_for_an_accepted_outage(cephadm):
    cephadm.set_running("osd.0", False)
    assert refused(cephadm, "host/ceph2", "enter_maintenance", force=True) == ["pgs_inactive"]
    line = sent(cephadm, "host/ceph2", "enter_maintenance", accept_risks=["pgs_inactive"])
    assert line == f"{ENTER} --force --yes-i-really-mean-it"


def test_an_accepted_outage_does_not_pass_cephadms_other_checks(cephadm):
    cephadm.set_running("osd.0", False)
    cephadm.add_daemon("rbd-mirror.a", "ceph2", "rbd-mirror")
    codes = refused(cephadm, "host/ceph2", "enter_maintenance", accept_risks=["pgs_inactive"])
    assert codes == ["no_mirroring"]


def test_a_risk_that_is_accepted_but_absent_sends_no_flag(cephadm):
    accepted = ["pgs_inactive", "no_monitoring"]
    assert sent(cephadm, "host/ceph2", "enter_maintenance", accept_risks=accepted) == ENTER


def test_accepting_a_running_upgrade_leaves_the_admission_check_on(cephadm):
    cephadm.replies["orch upgrade status"] = cephadm.others["upgrade status"]
    codes = refused(cephadm, "daemon/mon.ceph1", "stop", accept_risks=["upgrade_running"])
    assert codes == ["no_quorum"]


@pytest.mark.refuses("daemon stop", "daemon restart", "daemon redeploy")
@pytest.mark.parametrize("verb", ["stop", "restart", "redeploy"])
def test_force_accepts_only_what_it_overrides_in_ceph(cephadm, verb):
    cephadm.replies["orch upgrade status"] = cephadm.others["upgrade status"]
    assert refused(cephadm, "daemon/mon.ceph1", verb) == ["upgrade_running", "no_quorum"]
    assert refused(cephadm, "daemon/mon.ceph1", verb, force=True) == ["upgrade_running"]


def test_force_on_a_removal_skips_the_drain_and_not_the_admission_check(cephadm):
    cephadm.set_running("osd.0", False)
    with pytest.raises(Conflict, match=r"accept_risks: pgs_inactive$"):
        cephadm.send("POST", "osd_removal", osd=2, force=True)
    cephadm.set_running("osd.0", True)
    row = cephadm.send("POST", "osd_removal", osd=2, force=True)
    cephadm.reaches(row["request"], "verifying")
    assert (row["force"], cephadm.sent) == (True, ["ceph orch osd rm 2 --force"])


@pytest.mark.parametrize("line", ["Schedule restart daemon osd.0", "Restart service osd.default"])
def test_a_restart_that_somebody_else_has_scheduled_counts_until_it_has_happened(cephadm, line):
    started = datetime.now(UTC) - timedelta(hours=1)
    for daemon in cephadm.replies["orch ps"][1]:
        daemon["started"] = started.isoformat()
    cephadm.logs(line)
    assert refused(cephadm, "daemon/osd.1", "stop") == ["pgs_inactive"]
    cephadm.daemon("osd.0")["started"] = (started + timedelta(hours=2)).isoformat()
    assert sent(cephadm, "daemon/osd.1", "stop") == "ceph orch daemon stop osd.1"


@pytest.mark.refuses("host delete")
def test_the_last_admin_host_is_not_removed(cephadm):
    cephadm.host("ceph1")["labels"] = []
    cephadm.replies["orch host ls"][1].append({"hostname": "ceph3", "labels": ["_admin"]})
    with pytest.raises(Conflict, match=r"accept_risks: last_admin_host$"):
        cephadm.send("DELETE", "host/ceph3")
    assert cephadm.sent == []
    reply = cephadm.send("DELETE", "host/ceph3", accept_risks=["last_admin_host"])
    assert not cephadm.ended(reply["request_id"]).error
    assert cephadm.sent == ["ceph orch host rm ceph3 --force"]


def test_a_drain_names_the_placements_and_the_last_admin_host(cephadm):
    assert refused(cephadm, "host/ceph1", "drain") == [
        "no_quorum",
        "never_clean",
        "last_admin_host",
        "named_in_placement",
        "io_blocked",
    ]
    cephadm.add_osd_service("fast", "ceph2", data_devices={"all": True})
    accepted = ["never_clean", "named_in_placement:osd.fast"]
    line = sent(cephadm, "host/ceph2", "drain", accept_risks=accepted)
    assert line == "ceph orch host drain ceph2 --force"


def test_an_older_cephadm_that_has_no_such_check_refuses_nothing_new(cephadm):
    cephadm.add_daemon("grafana.ceph2", "ceph2", "grafana")
    assert refused(cephadm, "daemon/grafana.ceph2", "restart") == ["no_monitoring"]
    for daemon in cephadm.replies["orch ps"][1]:
        daemon["version"] = "18.2.7"
    line = sent(cephadm, "daemon/grafana.ceph2", "restart")
    assert line == "ceph orch daemon restart grafana.ceph2"


def test_a_refusal_after_a_managers_failover_does_not_say_that_nothing_was_done(
    cephadm, monkeypatch
):
    request = cephadm.act(f"daemon/{ACTIVE_MGR}", "redeploy")
    cephadm.reaches(request, "Waiting for another manager")
    cephadm.replies["orch status"] = cephadm.others["paused"]
    monkeypatch.setattr("cthulhu.foreign_orchestrator.steps.PATIENCE", 0)
    message = cephadm.ended(request).error_message
    assert cephadm.sent == ["ceph mgr fail ceph1.eityqr"]
    assert message.startswith(f"{ACTIVE_MGR} was told to hand over to a standby, but nothing else")


def test_a_partial_upgrade_takes_all_types_that_cephadm_upgrades(cephadm):
    types = ["nvmeof", "smb", "grafana"]
    cephadm.act(STATUS, "start_upgrade", version="20.2.5", types=types, accept_risks=["no_quorum"])
    assert cephadm.sent[0].endswith("--daemon-types nvmeof,smb,grafana")
