"""`calamari recovery` shows a move before it sends it, and its exit status tells how it has ended."""

from __future__ import annotations

import json

import pytest

RISK = {"code": "writes_lost", "detail": "Writes may be lost", "accept": ["writes_lost:vms/a"]}
STEP = {"id": "vms/a", "stage": "promoting", "status": "", "lost_since": None, "kept_as": None}
LOSING = STEP | {"lost_since": "2026-01-31T02:00:00+00:00", "status": "2 minutes may be lost"}
PREVIEW = 200, {"headline": "Failing over", "to": "f", "images": [LOSING], "risks": [RISK]}
IS_UP = 200, {}
"""The client asks whether the server is up before a call that it cannot repeat."""
REFUSAL = 409, {"code": "conflict", "detail": RISK["detail"], "field": None, "risks": [RISK]}


def operation(state, kind="failover", stage="done"):
    ended_at = "2026-01-31T03:00:00+00:00" if state not in ("running", "halted") else None
    row = {
        "id": "1a",
        "kind": kind,
        "headline": "Doing",
        "state": state,
        "status": f"It is {state}",
    }
    return row | {"ended_at": ended_at, "images": [STEP | {"stage": stage}]}


def ending_as(last):
    return (201, operation("running")), (200, {"operation": last}), (200, [last])


@pytest.fixture(autouse=True)
def _no_waiting(scripted, monkeypatch):
    monkeypatch.setattr("calamari_client.commands.recovery.time", scripted.clock)


@pytest.fixture
def _terminal(monkeypatch):
    monkeypatch.setattr("calamari_client.commands.recovery.is_interactive", lambda: True)


def test_a_dry_run_shows_the_loss_and_the_risks_and_sends_nothing_else(scripted, typed):
    scripted.listen(PREVIEW)
    ran = typed("calamari recovery failover vms --dry-run")
    assert ran.status == 0
    assert "vms/a  promoting  2 minutes may be lost" in ran.out
    assert "Risk writes_lost: Writes may be lost" in ran.out
    assert [call.path for call in scripted.calls] == ["/api/v2/recovery_plan/vms/preview"]


def test_a_risk_links_to_the_manual_of_the_server(scripted, typed):
    risk = RISK | {"manual": "/manual/risks.html#writes_lost"}
    scripted.listen((200, PREVIEW[1] | {"risks": [risk]}))
    ran = typed("calamari recovery failover vms --dry-run")
    assert f"Manual: {scripted.url}/manual/risks.html#writes_lost\n" in ran.out


def test_a_script_accepts_no_risk_and_is_told_the_option(scripted, typed):
    scripted.listen(PREVIEW, REFUSAL)
    ran = typed("calamari recovery failover vms --yes")
    assert ran.status == 1
    assert "add --accept-risk writes_lost" in ran.err
    assert json.loads(scripted.calls[-1].body) == {"to": "f"}


@pytest.mark.usefixtures("_terminal")
def test_a_terminal_accepts_only_what_it_has_shown(scripted, typed):
    scripted.listen(PREVIEW, *ending_as(operation("complete")))
    ran = typed("calamari --json recovery failover vms", stdin="y\n")
    assert ran.status == 0
    assert ran.err.index("Risk writes_lost") < ran.err.index("Accept this risk, and go on?")
    assert json.loads(scripted.sent("POST")[1].body) == {
        "to": "f",
        "accept_risks": ["writes_lost:vms/a"],
    }
    assert ran.json["results"][0]["state"] == "complete"


@pytest.mark.usefixtures("_terminal")
def test_a_declined_move_is_not_sent(scripted, typed):
    scripted.listen(PREVIEW)
    assert typed("calamari recovery switch vms", stdin="n\n").status == 1
    assert len(scripted.calls) == 1


@pytest.mark.parametrize(
    ("verb", "last", "status", "message"),
    [
        ("drill", operation("complete", "drill"), 0, ""),
        ("drill", operation("complete", "drill", "differs"), 1, "It is complete"),
        ("drill", operation("complete", "drill", "skipped"), 1, "has proved nothing"),
        ("set-up", operation("incomplete", "set_up", "skipped"), 1, "incomplete"),
        ("resume", operation("halted"), 1, "`calamari recovery resume vms`"),
        ("resume", operation("cancelled"), 1, "It is cancelled"),
        ("cancel", operation("cancelled"), 0, ""),
    ],
)
def test_the_exit_status_tells_the_outcome(scripted, typed, verb, last, status, message):
    scripted.listen(IS_UP, *ending_as(last))
    ran = typed(f"calamari recovery {verb} vms")
    assert ran.status == status
    assert message in ran.err


def test_ctrl_c_and_a_timeout_leave_the_operation_running(scripted, typed):
    def interrupt():
        raise KeyboardInterrupt

    running = IS_UP, (201, operation("running")), (200, {"operation": operation("running")})
    scripted.listen(*running)
    late = typed("calamari recovery drill vms --timeout 3 --detailed-exitcode")
    scripted.listen(*running)
    scripted.clock.on_sleep = interrupt
    interrupted = typed("calamari recovery drill vms")
    assert (late.status, interrupted.status) == (4, 130)
    assert "goes on in the background" in late.err
    assert "goes on in the background" in interrupted.err
    assert {call.path for call in scripted.sent("POST")} == {"/api/v2/recovery_plan/vms/drill"}
