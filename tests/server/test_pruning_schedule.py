"""Pruning begins soon after a start, in short transactions, and is soon repeated if it fails."""

from __future__ import annotations

from datetime import timedelta
from unittest.mock import Mock

import gevent
import pytest
from django.db import OperationalError

from calamari_web import gunicorn_conf
from cthulhu.base.clock import now
from cthulhu.persistence import events, health, pruning, requests, retention
from cthulhu.persistence.models import (
    EventRecord,
    HealthCheckRecord,
    RowCountRecord,
    UserRequestRecord,
)
from tests.fixtures.service.rpc_calls import Service

MINUTE, HOUR = 60, 3600


class Enough(Exception):
    """Ends a loop that would run for ever."""


def test_cthulhu_prunes_a_minute_after_its_start_and_then_every_hour(monkeypatch):
    steps = Mock()
    steps.sleep.side_effect = [None, None, Enough]
    monkeypatch.setattr(retention, "gevent", steps)
    monkeypatch.setattr(retention.Retention, "prune", steps.prune)
    with pytest.raises(Enough):
        retention.Retention(Mock(), Mock(), Mock()).prune_forever()
    pauses = [call.args[0] if call.args else "prune" for call in steps.mock_calls]
    assert pauses == [MINUTE, "prune", HOUR, "prune", HOUR]


def test_pruning_stores_the_counts_of_events(calls: Service, monkeypatch):
    monkeypatch.setattr(pruning, "PAUSE_SECONDS", 0)
    for _ in range(3):
        EventRecord.objects.create(when=now(), fsid="a", severity=5)
    calls.manager.retention.prune()
    assert RowCountRecord.objects.get(fsid="a").rows == 3


def test_a_web_worker_repeats_a_failed_pruning_after_a_minute(monkeypatch):
    """The worker, its database and its other loops are fakes."""
    spawn, sleep = Mock(), Mock(side_effect=[None, Enough])
    rotate = Mock(side_effect=[OperationalError("database is locked"), 0])
    with monkeypatch.context() as patch:
        patch.setattr("calamari_rest.audit.rotate", rotate)
        patch.setattr("calamari_rest.sessions.SessionStore.clear_expired", Mock())
        patch.setattr("calamari_rest.sso.recheck.start", Mock())
        patch.setattr("calamari_rest.stream.hub", Mock())
        patch.setattr("django.db.connections.close_all", Mock())
        patch.setattr(gevent, "spawn", spawn)
        patch.setattr(gevent, "sleep", sleep)
        gunicorn_conf.post_worker_init(Mock(alive=True, cfg=Mock(is_ssl=False)))
        loops = {call.args[0].__name__: call.args[0] for call in spawn.call_args_list}
        with pytest.raises(Enough):
            loops["prune_tables"]()
    assert [call.args[0] for call in sleep.call_args_list] == [MINUTE, HOUR]


@pytest.mark.parametrize("table", [events, health, requests], ids=lambda it: it.__name__)
def test_one_transaction_deletes_only_a_batch_of_a_backlog(db, monkeypatch, table):
    monkeypatch.setattr(pruning, "BATCH_ROWS", 2)
    long_ago = now() - timedelta(days=400)
    times = {"requested_at": long_ago, "completed_at": long_ago}
    for name in "abc":
        EventRecord.objects.create(when=long_ago, severity=5)
        HealthCheckRecord.objects.create(since=long_ago, until=long_ago)
        UserRequestRecord.objects.create(id=name, state="complete", params={}, **times)
    assert [table.forget_before(365) for _ in range(3)] == [2, 1, 0]
