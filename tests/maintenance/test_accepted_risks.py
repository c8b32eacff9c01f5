"""An accepted risk lifts one rule of the admission check, for the daemons that were named."""

from __future__ import annotations

from dataclasses import replace

import pytest

from calamari_api.risks import Override
from cthulhu.availability.live_state import PENDING
from cthulhu.errors import Conflict
from cthulhu.orchestrator import host_runner
from cthulhu.orchestrator.admission import Admission
from cthulhu.persistence import orchestrator as stored
from tests.fixtures.orchestrator.model import FSID
from tests.fixtures.service.fake_hosts import wait_for

from .lagging import Placed
from .test_admission_of_calls import ended
from .test_admission_of_calls import three as three

ENTER = "host/n1/command/enter_maintenance"


def risks_of(there, path, *fsid, **body):
    with pytest.raises(Conflict) as refusal:
        there.service.write("POST", path, *fsid, **body)
    return {risk.code: risk.accept for risk in refusal.value.risks}


def state(there, host, name):
    return there.model.hosts[host].daemons[name].state


@pytest.mark.thorough
def test_maintenance_lists_all_risks_and_begins_once_each_is_accepted(there):
    shown = risks_of(there, ENTER)
    assert shown == {"no_quorum": ["no_quorum:mon.a"], "no_manager": ["no_manager:mgr.n1"]}
    assert {risk["code"] for risk in there.service.get("host/n1/ok_to_stop")["risks"]} == {*shown}
    assert [*risks_of(there, ENTER, accept_risks=["no_manager"])] == ["no_quorum"]
    there.service.write("POST", ENTER, accept_risks=[*shown["no_quorum"], *shown["no_manager"]])
    wait_for(lambda: state(there, "n1", "mon.a") == state(there, "n1", "mgr.n1") == "stopped")


@pytest.mark.thorough
def test_a_risk_that_appears_during_a_maintenance_holds_back_only_its_daemon(three):
    engine = three.manager.orchestrator
    reconciler = engine.reconciler(FSID)
    three.service.write("POST", ENTER, accept_risks=risks_of(three, ENTER)["no_manager"])
    three.model.silent_mons.add("c")
    wait_for(lambda: any("lose quorum" in wait.why for wait in reconciler.waits))
    assert (state(three, "n1", "mgr.n1"), state(three, "n1", "mon.a")) == ("stopped", "running")
    three.service.write("POST", ENTER, accept_risks=["no_quorum"])
    wait_for(lambda: state(three, "n1", "mon.a") == "stopped")
    three.service.write("POST", "host/n1/command/exit_maintenance")
    assert not [key for key in engine.cluster(FSID).annotations if key.startswith("risks of")]


@pytest.mark.thorough
def test_the_repeated_check_passes_what_was_shown_but_no_further_missing_daemon(three, monkeypatch):
    monkeypatch.setattr(host_runner, "CHECK_AGAIN_AFTER", 0)
    stop = "daemon/mon.b/command/stop"
    three.model.silent_mons.add("c")
    (shown,) = risks_of(three, stop, FSID).values()
    assert shown == ["no_quorum:mon.b", "no_quorum:mon.c"]

    def outcome(*then_silent):
        three.service.write("POST", stop, FSID, accept_risks=shown)
        three.model.silent_mons.update(then_silent)
        under_way = three.manager.requests.under_way(FSID)
        (request,) = (each for each in under_way if "Stopping" in each.plan.headline)
        assert request.plan.note["accepted_risks"] == shown  # which is journalled
        return ended(three, request.id).error_code

    assert outcome("a") == "not_ok_to_stop"
    three.model.silent_mons.remove("a")
    assert not outcome()


@pytest.mark.thorough
def test_a_removal_that_skips_the_drain_is_stored_with_that_risk_alone(there):
    disk = next(row["id"] for row in there.service.get("disk", FSID) if row["host"] == "n2")
    there.service.write("POST", f"disk/{disk}/command/make_osd", FSID)
    wait_for(lambda: there.manager.orchestrator.snapshot(FSID).osd(0))
    wait_for(lambda: not there.service.get(f"orchestrator/{FSID}")["working"])
    there.manager.orchestrator.reconciler(FSID).stop()
    there.service.write(
        "POST", "osd_removal", FSID, osd=0, accept_risks=["not_safe_to_destroy:osd.7"]
    )
    assert there.service.get("osd_removal/0", FSID)["phase"] == "draining"
    there.service.write("PATCH", "osd_removal/0", FSID, accept_risks=["not_safe_to_destroy:osd.0"])
    assert there.service.get("osd_removal/0", FSID)["phase"] == "stopping"
    (removal,) = there.manager.store.run(stored.load, stored.OsdRemoval)
    assert (removal.skips_drain, removal.override.force) == (True, False)


def test_accepting_that_it_cannot_be_checked_does_not_skip_a_check_that_can_be_made():
    model = Placed(2, 2, 1)
    unasked, override = replace(model.snapshot(), live=None), Override(accepted=("cannot_check",))
    assert Admission(unasked).refusal(["osd.0"], override=override)
    outdated = replace(model.snapshot(), live_error=PENDING)
    assert Admission(outdated).refusal(["osd.0"], override=override)
    unanswered = Admission(replace(unasked, live_error="No answer"))
    assert [risk.code for risk in unanswered.refusal(["osd.0"]).risks] == ["cannot_check"]
    assert unanswered.refusal(["osd.0"], override=override) is None
    assert unanswered.refusal(["osd.0"], override=Override(accepted=("cannot_check:osd.0",)))
