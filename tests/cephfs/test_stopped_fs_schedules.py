"""Missed runs and the events about them. The agent's answers are scripted: this takes days."""

from __future__ import annotations

from datetime import timedelta
from functools import cache
from unittest.mock import Mock

import gevent
import msgspec
import pytest

from cthulhu.base.clock import now
from cthulhu.base.hooks import Hooks
from cthulhu.cluster.maps import MdsMap
from cthulhu.errors import NoReply
from cthulhu.storage.cephfs import schedule_room, schedule_watch, schedules


def ago(hours):
    return f"{now() - timedelta(hours=hours):%Y-%m-%dT%H:%M:%S}"


@pytest.fixture
def look(monkeypatch):
    """One round of the watch over a daily schedule that was last due 2 hours ago: its events."""
    monkeypatch.setattr(schedule_watch, "EVERY", 0)
    cluster, eventer, hooks = Mock(), Mock(), Hooks()
    cluster.view.state = cache(lambda kind: kind())
    system = {"id": 1, "mdsmap": {"fs_name": "home", "in": [0]}}
    cluster.view.object().data = msgspec.convert({"epoch": 1, "filesystems": [system]}, MdsMap)
    schedule_watch.ScheduleWatch(eventer, lambda: [cluster]).register(hooks)

    def run(last=2, active=True, snapshots=None, silent=()):
        entry = {"path": "/a", "schedule": "1d", "start": ago(98), "last": ago(last)}
        module = {"enabled": True, "can_run": True, "version": "20.2.0"}
        counted = {"/a": snapshots} if snapshots else {}
        answers = {
            schedules.LIST: module | {"schedules": [entry | {"active": active}]},
            schedule_room.COMMAND: {"limit": 100, "retentions": {"/a": ""}, "snapshots": counted},
        }

        def ask(commands, timeout=None, *, resume):
            if commands[0][0] in silent:
                raise NoReply("No answer")
            return [answers[commands[0][0]]]

        cluster.view.asker.ask = ask
        eventer.reset_mock()
        hooks.on_tick()
        gevent.idle()
        return [call.args[0].name for call in eventer.emit.call_args_list]

    return run


def test_a_missed_run_is_told_once_and_so_is_the_next_snapshot(look):
    assert [look(), look(last=26), look(last=26), look()] == [[], ["WARNING"], [], ["RECOVERY"]]


def test_runs_during_a_pause_are_not_missed(look):
    assert [look(last=50, active=False), look(last=50)] == [[], []]


def test_the_limit_is_told_before_and_when_it_is_reached(look):
    assert look(snapshots={"own": 100}) == []  # between a run and its pruning
    assert look(snapshots={"own": 50, "other": 1}) == ["WARNING"]
    assert look(snapshots={"own": 99, "other": 1}) == ["WARNING"]


def test_what_cannot_be_read_has_not_recovered(look):
    assert look(snapshots={"own": 99, "above": 1}) == ["WARNING"]
    assert look() == look(silent=[schedules.LIST]) == look(silent=[schedule_room.COMMAND]) == []
    assert look(snapshots={"own": 99}) == ["RECOVERY"]
