"""The OSDs, the CRUSH map and the pools are listed as they were, and two times are compared."""

from __future__ import annotations

from datetime import datetime
from random import Random
from urllib.parse import urlencode

import pytest

from calamari_api.scopes import Permission, Scope
from cthulhu.base.clock import now
from cthulhu.persistence import history as table
from cthulhu.persistence.models import PastStateRecord
from tests.fixtures.service.fake_hosts import wait_for
from tests.fixtures.web.in_process import client_of, make_role
from tests.fixtures.web.two_clusters import OURS, call, get

pytestmark = [pytest.mark.usefixtures("web_in_process"), pytest.mark.thorough]

LISTS = "osd", "pool", "crush_node", "crush_rule"


def path(resource, **times):
    return f"cluster/{OURS}/{resource}?{urlencode({k: it.isoformat() for k, it in times.items()})}"


def recorded(two):
    """The time after everything so far is stored."""
    two.report()
    wait_for(lambda: two.manager.cluster(OURS).view.osd_map.epoch == two.ours.epoch)
    wait_for(lambda: not any(two.manager.history._followed[OURS].workers.values()))
    return now()


def listed(two, **times):
    found = {it: get(two.admin, path(it, **times)) for it in LISTS}
    for row in found["osd"]:
        del row["valid_commands"], row["more_commands"]
    return found


@pytest.fixture
def changed(two, monkeypatch):
    """What the API listed after each of some random changes, by time."""
    monkeypatch.setattr("cthulhu.history.recorder.MOST_DELTAS", 3)
    chance, cluster, seen = Random(1), two.ours, {}
    for number in range(12):
        when = recorded(two)
        seen[when] = listed(two)
        [
            lambda: cluster.reweight([0], chance.random()),
            lambda: cluster.create_pool(f"new-{len(seen)}", 8),
            lambda: cluster.add_osd("own-2"),
            lambda: cluster.delete_pool(f"new-{len(seen) - 2}"),
        ][number % 4]()
    return seen


def test_each_past_state_is_what_was_listed_then(two, changed):
    for when, rows in changed.items():
        assert listed(two, at=when) == rows


def test_pruning_keeps_what_the_oldest_time_needs_unless_that_is_over_the_limit(two, changed):
    times, store = [*changed], two.manager.store

    def prune(before, most_bytes):
        first = store.run(table.first_needed, OURS, "osd_map", before, most_bytes)
        store.run_batches(table.forget_before, OURS, "osd_map", first)

    prune(times[6], 2**30)
    assert listed(two, at=times[6]) == changed[times[6]]
    reply = call(two.admin, "GET", path("osd", at=times[1])).json()
    assert (reply["code"], reply["field"]) == ("no_history", "at")
    prune(times[6], 1)
    assert listed(two, at=times[-1]) == changed[times[-1]]
    assert PastStateRecord.objects.filter(fsid=OURS, kind="osd_map", is_whole=True).count() == 1


def test_two_times_are_compared_field_by_field(two):
    since = recorded(two)
    two.ours.change_pool(two.ours.pool("own-pool"), min_size=1)
    two.ours.set_flag("noout", on=True)
    two.ours.reweight([1], 0)
    two.ours.create_pool("new", 8)
    until = recorded(two)
    two.ours.delete_pool("new")
    recorded(two)
    rows = get(two.admin, path("difference", since=since, until=until))
    found = {(it["name"], it["field"] or it["change"]): (it["before"], it["after"]) for it in rows}
    assert all(since < datetime.fromisoformat(it["when"]) < until for it in rows)
    assert "noout" in found.pop(("flags", "value"))[1]
    assert found == {
        ("osd.1", "in"): ("true", "false"),
        ("osd.1", "reweight"): ("1.0", "0.0"),
        ("own-pool", "min_size"): ("2", "1"),
        ("new", "added"): (None, None),
    }
    reading = frozenset({Permission.READ})
    client = client_of(make_role("pools", {Scope.CLUSTER: reading, Scope.POOL: reading}))
    assert [it["id"] for it in get(client, path("difference", since=since))] == ["pool:2:min_size"]


@pytest.mark.parametrize(
    ("query", "field"),
    [
        ("osd?at=yesterday", "at"),
        ("difference", "since"),
        ("difference?since=2999-01-01T00:00:00Z", "since"),
        ("difference?since=2020-01-01T00:00:00Z", "since"),
    ],
)
def test_a_wrong_time_is_refused_with_its_field(two, query, field):
    reply = call(two.admin, "GET", f"cluster/{OURS}/{query}")
    assert (reply.status_code, reply.json()["field"]) == (400, field)
