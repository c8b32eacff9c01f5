"""A copy that falls behind raises an alert while nobody reads the images.

The agent's answers are scripted, so that hours can pass.
"""

from __future__ import annotations

import time
from types import SimpleNamespace

import gevent
import pytest

from cthulhu.errors import NoReply
from cthulhu.storage.rbd import mirror_copies, mirror_watch
from tests.fixtures.service.rpc_calls import messages
from tests.fixtures.service.world import FSID, osd_map

pytestmark = pytest.mark.thorough

START = int(time.time())
IMAGE = {"pool": 1, "namespace": "", "id": "a", "name": "disk", "global_id": "g"}
LATE = ["rbd/disk"]


@pytest.fixture
def at(calls, monkeypatch):
    """One round at that minute, with this report. Returns the images whose alert fires."""
    found = osd_map({"node1": [0]}, pools={1: "rbd"})
    found["pools"][0] |= {"type": 1, "tier_of": -1, "application_metadata": {"rbd": {}}}
    calls.cluster_says("node1", osd_map=found)
    for rule in calls.get("alert_rule"):
        calls.write("DELETE", f"alert_rule/{rule['id']}")
    rule = {"scope": "rbd_image", "measure": "mirror_overdue", "threshold": 30, "lasting": 0}
    calls.write("POST", "alert_rule", name="Late", **rule)
    view, watch = calls.manager.cluster(FSID).view, calls.manager.mirrors
    monkeypatch.setattr(mirror_watch, "EVERY", 0)

    def run(minute, answer=None, **report):
        now = START + minute * 60
        usual = {"mode": "snapshot", "primary": True, "interval": 900, "replaying_at": now}

        def ask(*_, **__):
            if isinstance(answer, Exception):
                raise answer
            return [answer or {"images": [IMAGE | usual | report], "unread": []}]

        clock = SimpleNamespace(time=lambda: now, monotonic=time.monotonic)
        for module in (mirror_copies, mirror_watch):
            monkeypatch.setattr(module, "time", clock)
        monkeypatch.setattr(view.asker, "ask", ask)
        view.changes += 1
        watch._tick()
        gevent.joinall([watch._rounds[FSID].running], raise_error=True)
        calls.manager.alerts.evaluate_all()
        return [row["object"] for row in calls.get("alert")]

    return run


def test_it_fires_beyond_the_interval_and_ends_with_a_new_copy(at):
    assert at(44, copy_time=START) == []
    assert at(46, copy_time=START) == LATE
    assert at(47, copy_time=START + 45 * 60) == []
    assert at(1400, copy_time=START + 45 * 60, interval=86400) == []


def test_an_image_that_is_never_copied_fires_with_the_reason(at, calls):
    report = {"interval": None, "is_scheduled": False}
    assert (at(0, **report), at(31, **report)) == ([], LATE)
    calls.manager.eventer.flush(5)
    (told,) = (each for each in messages(calls.get("event")) if "rbd/disk" in each)
    assert "the age of the copy is not known; it has no mirror snapshot schedule" in told
    assert at(32, {"images": [], "unread": []}) == []


def test_schedules_that_cannot_be_read_do_not_end_the_alert(at, calls):
    report = {"interval": None, "is_scheduled": False}
    assert (at(0, **report), at(31, **report)) == ([], LATE)
    assert calls.get("alert")[0]["verdict"]["state"] == "warning"
    assert at(32, interval=None, is_scheduled=None) == LATE
    assert calls.get("alert")[0]["verdict"]["state"] == "unknown"


@pytest.mark.parametrize("unknown", [NoReply("silent"), {"images": [], "unread": ["1/"]}])
@pytest.mark.parametrize(("minute", "firing"), [(1, []), (60, LATE)])
def test_a_cluster_that_cannot_be_read_changes_no_alert(at, unknown, minute, firing):
    assert at(minute, copy_time=START) == at(600, unknown) == firing


def test_a_journal_is_late_when_it_is_not_replayed(at):
    journal = {"mode": "journal", "interval": None}
    assert at(0, **journal) == at(100, **journal) == []
    assert at(131, **journal, replaying_at=0) == LATE


@pytest.mark.parametrize(
    ("was_primary", "report", "kept"),
    [
        (False, {"primary": False}, START),
        (False, {"primary": False, "copy_time": START + 3600}, START),
        (False, {"primary": False, "global_id": "other"}, 0),
        (False, {"primary": True}, 0),
        (True, {"primary": True}, 0),
    ],
    ids=["kept", "in the future", "another image", "promoted", "primary"],
)
def test_only_a_copy_in_this_cluster_keeps_its_last_time(at, calls, was_primary, report, kept):
    view = calls.manager.cluster(FSID).view
    at(1, primary=was_primary, copy_time=START)
    view.state(mirror_copies.Known).copies = None
    calls.manager.mirrors._restore()
    at(2, **report)
    assert mirror_copies.known(view)["1//a"].copy_time == kept
