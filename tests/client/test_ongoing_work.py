"""Commands say what goes on after them, and what the server cannot know. The server is scripted."""

from __future__ import annotations

from argparse import Namespace

import pytest

from calamari_client.commands import checkup, declared, ongoing
from calamari_client.commands.calls import Calls
from calamari_client.connection import Reply
from calamari_client.errors import OutcomeUnknown

FSID = "0" * 8 + "-0000" * 3 + "-" + "0" * 12
DRAINING = {"id": "n1", "name": "n1", "status": "draining", "labels": ["_no_schedule"], "why": ""}


def run(command, operation, replies, **options):
    """`replies` has those of each resource, in their order."""

    def transport(call):
        if call.resource == "cluster":
            return Reply(200, [{"id": FSID, "name": "ceph"}])
        return Reply(200, replies[call.resource].pop(0))

    given = Namespace(shared=Namespace(operation=operation), fields={}, **options)
    command(given, Calls(given, transport, "calamari"))
    assert not any(replies.values())


@pytest.fixture(autouse=True)
def _no_pause(monkeypatch):
    monkeypatch.setattr(ongoing, "POLL_INTERVAL", 0)


def test_a_drain_names_its_request(capsys):
    row = DRAINING | {"request": "r1"}
    run(ongoing.host_drain, "drain", {"host": [row]}, id=["n1"], wait=False)
    said = capsys.readouterr().err
    assert "`calamari request wait r1`" in said


def test_a_drain_is_waited_for_until_no_daemon_is_left(capsys):
    rows = [DRAINING | {"daemons": daemons} for daemons in (["osd.1"], ["osd.1"], [])]
    run(ongoing.host_drain, "drain", {"host": rows}, id=["n1"], wait=True)
    assert capsys.readouterr().out == "n1: draining\nn1 still has osd.1\nn1 is drained\n"


def test_ctrl_c_during_a_drain_says_that_it_goes_on(monkeypatch):
    def interrupt(seconds):
        raise KeyboardInterrupt

    monkeypatch.setattr(ongoing.time, "sleep", interrupt)
    rows = [DRAINING | {"daemons": ["osd.1"]}] * 2
    with pytest.raises(OutcomeUnknown, match="goes on in the background: see `calamari work`"):
        run(ongoing.host_drain, "drain", {"host": rows}, id=["n1"], wait=True)


def test_a_rolling_restart_is_waited_for_until_its_work_is_gone(capsys):
    work = {
        "fsid": FSID,
        "kind": "rolling_restart",
        "object": "mon",
        "headline": "H",
        "status": "S",
    }
    replies = {"service": [{"daemons": ["mon.a"]}], "work": [[work], []]}
    run(ongoing.service_roll, "restart", replies, id="mon", wait=True)
    assert capsys.readouterr().out.endswith("H: S\n")


def test_an_upgrade_that_cannot_be_read_is_not_reported_as_none():
    replies = {"orchestrator": [{"upgrade": None, "why_upgrade_unknown": "No cap"}]}
    with pytest.raises(OutcomeUnknown, match=r"an upgrade is in progress\. No cap"):
        run(declared.upgrade, "get", replies)


def test_the_checkup_folds_the_command_that_adds_a_cap(capsys):
    note = "No cap (fix: ceph auth get a | sed -e '(x)' | ceph auth import -i -  # here). Other"
    checks = [{"id": "admin_key", "state": "not_checked", "note": note}]
    checkup.print_checkup([], checks)
    assert "Not checked (No cap. Other): admin_key\n--all prints" in capsys.readouterr().out
    checkup.print_checkup([], checks, everything=True)
    assert note in capsys.readouterr().out
