"""Every wait of the orchestrator has its real reason and its age, and raises an alert if it stalls."""

from __future__ import annotations

import errno
import time
from types import SimpleNamespace

import pytest

from cthulhu.orchestrator import reconciler, safety_checks, waits
from cthulhu.orchestrator.steps.step import Wait
from cthulhu.orchestrator.waits import Waits
from tests.fixtures.orchestrator.model import FSID
from tests.fixtures.service.fake_hosts import wait_for
from tests.fixtures.service.rpc_calls import messages

pytestmark = pytest.mark.thorough

UNKNOWN = "1 pgs have unknown state; cannot draw any conclusions"


@pytest.fixture
def clock(monkeypatch):
    """`clock.ahead` is added to the time of the waits."""
    clock = SimpleNamespace(ahead=0.0)
    monkeypatch.setattr(waits, "time", SimpleNamespace(time=lambda: time.time() + clock.ahead))
    return clock


def minutes_after(book, clock, *rounds):
    """Without progress, after a pass a minute with each of these waits."""
    for wait in rounds:
        clock.ahead += 60
        book.update([wait], {})
    return round(book.stalls()["osd.3"].minutes)


def test_another_error_text_is_no_progress_but_a_falling_count_is(clock):
    book = Waits()
    assert minutes_after(book, clock, *(Wait("osd.3", f"error {n}") for n in range(4))) == 3
    since = book.of("osd.3").since
    assert minutes_after(book, clock, *(Wait("osd.3", "", left=n) for n in (5, 9, 8, 8))) == 1
    assert book.of("osd.3").since == since


def test_the_time_of_an_intended_wait_does_not_count(clock):
    book = Waits()
    assert minutes_after(book, clock, *[Wait("osd.3", "paused", intended=True)] * 5) == 0
    assert minutes_after(book, clock, *[Wait("osd.3", "stuck")] * 2) == 1


def test_a_retry_keeps_the_age_and_a_success_ends_it(clock):
    book = Waits()
    minutes_after(book, clock, *[Wait("osd.3", "failed")] * 3)
    book.update([], {"osd.3": "Creating osd.3: Waiting for contact"})
    assert book.stalls() == {"osd.3": (2, "Creating osd.3: Waiting for contact")}
    book.on_success("osd.3")
    assert minutes_after(book, clock, Wait("osd.3", "the next")) == 0


def test_a_restart_keeps_the_age(clock):
    book = Waits()
    minutes_after(book, clock, *[Wait("osd.3", "stuck")] * 4)
    restarted = Waits(book.stored())
    assert restarted.stalls() == {"osd.3": None}
    assert minutes_after(restarted, clock, Wait("osd.3", "stuck")) == 4


@pytest.fixture
def removing(there, monkeypatch):
    """osd.0 is out, and the manager answers `safe-to-destroy` with this error."""
    monkeypatch.setattr(safety_checks, "CHECK_INTERVAL", 0.05)
    run = there._run

    def begin(code, text):
        def answer(minion_id, function, arguments, jid):
            if "safe-to-destroy" not in str(arguments):
                return run(minion_id, function, arguments, jid)
            value = {"error": True, "error_code": code, "error_status": text, "results": []}
            data = {"id": minion_id, "jid": jid, "return": value, "success": True, "retcode": 0}
            return there.manager.jobs.on_return(jid, data)

        monkeypatch.setattr(there, "_run", answer)
        there.service.write("POST", "disk/n2:sdb/command/make_osd", FSID)
        wait_for(lambda: there.model.osds and not state(there)["working"])
        there.service.write("POST", "osd_removal", FSID, osd=0)
        wait_for(lambda: text in there.service.get("osd_removal/0", FSID)["status"])
        return there.service.get("osd_removal/0", FSID)

    return begin


def state(there):
    return there.service.get(f"orchestrator/{FSID}")


def test_a_removal_tells_why_the_manager_cannot_be_asked(removing):
    row = removing(errno.EACCES, "access denied")
    assert row["status"].startswith("It is not known if osd.0 is safe to destroy")
    assert row["phase"] == "draining"


def test_a_stalled_removal_raises_an_alert_with_the_managers_reason(
    there, removing, clock, monkeypatch
):
    def alerts():
        there.manager.alerts.evaluate_all()
        return [row["object"] for row in there.service.get("alert")]

    for rule in there.service.get("alert_rule"):
        there.service.write("DELETE", f"alert_rule/{rule['id']}")
    rule = {"name": "Stall", "scope": "wait", "measure": "stalled", "threshold": 30, "lasting": 0}
    there.service.write("POST", "alert_rule", **rule)
    row = removing(errno.EAGAIN, UNKNOWN)
    (wait,) = (it for it in state(there)["waiting"] if it["about"] == "osd.0")
    assert (wait["why"], wait["since"]) == (row["status"], row["waiting_since"])
    assert alerts() == []

    monkeypatch.setattr(waits, "GAP", 3600)
    clock.ahead = 31 * 60
    assert "osd.0" in alerts()
    there.manager.eventer.flush(5)
    (told,) = (it for it in messages(there.service.get("event")) if "wait of osd.0" in it)
    assert told.startswith("Stall: the wait of osd.0, no progress for 31")
    assert told.endswith(UNKNOWN)

    monkeypatch.setattr(waits, "GAP", 0)
    there.service.write("DELETE", "osd_removal/0", FSID)
    wait_for(lambda: "osd.0" not in alerts())


def test_a_pass_that_fails_is_shown_as_a_wait(there, monkeypatch):
    monkeypatch.setattr(reconciler, "decide", lambda *_: 1 / 0)
    there.manager.orchestrator.wake([FSID])
    wait_for(lambda: any("ZeroDivisionError" in it["why"] for it in state(there)["waiting"]))
