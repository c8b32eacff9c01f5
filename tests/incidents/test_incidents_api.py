"""Incidents through the API: when they open and end, and what each role sees of them."""

from __future__ import annotations

from datetime import timedelta

import gevent
import pytest

from calamari_api.scopes import Permission, Scope
from cthulhu.base.clock import now
from cthulhu.incidents import incidents, investigation
from cthulhu.incidents.causes import outages
from cthulhu.incidents.clues import clue
from cthulhu.incidents.hypothesis import Depth, Hypothesis
from cthulhu.incidents.symptoms import SLOW
from cthulhu.persistence import incidents as table
from cthulhu.persistence.models import EvidenceRecord
from tests.fixtures.service.fake_hosts import wait_for
from tests.fixtures.web.in_process import client_of, make_role
from tests.fixtures.web.two_clusters import OURS, THEIRS, call, get

pytestmark = [pytest.mark.usefixtures("web_in_process"), pytest.mark.thorough]

LIST = f"cluster/{OURS}/incident"


@pytest.fixture
def path(two):
    return f"{LIST}/{two.open_incident(OURS)}"


def test_a_healthy_cluster_has_none(two):
    assert get(two.admin, LIST) == []


def test_a_further_sign_joins_the_open_incident_until_that_is_old(two, path, monkeypatch):
    two.fail_osd(OURS, 1)
    assert len(get(two.admin, LIST)) == 1
    two.fail_osd(OURS, 1, up=True)
    monkeypatch.setattr(incidents, "APART", 0)
    two.ours.set_flag("pause", True)
    two.report()
    wait_for(lambda: [bool(it["ended_at"]) for it in get(two.admin, LIST)] == [False, True])


def test_a_page_and_the_open_one_are_parts_of_the_whole_list(two, path):
    for _ in range(3):
        data = {"opened_at": 1.0, "ended_at": 2.0}
        two.manager.store.run(
            table.save, two.manager.store.run(table.add, OURS, data), now(), data, {}
        )
    numbers = [row["id"] for row in get(two.admin, LIST)]
    page = get(two.admin, f"{LIST}?limit=2")
    assert (page["count"], [row["id"] for row in page["results"]]) == (4, numbers[:2])
    rest = get(two.admin, f"{LIST}?{page['next'].partition('?')[2]}")
    assert [row["id"] for row in rest["results"]] == numbers[2:]
    assert get(two.admin, f"{LIST}?ended_at=null&fields=id") == [{"id": numbers[-1]}]


def test_it_ends_once_its_signs_have_gone_and_not_before(two, path, monkeypatch):
    monkeypatch.setattr(incidents, "QUIET", 0)
    two.manager.hooks.on_tick()
    assert get(two.admin, path)["ended_at"] is None
    two.fail_osd(OURS, 0, up=True)
    two.manager.hooks.on_tick()
    wait_for(lambda: get(two.admin, path)["ended_at"])


def test_a_closed_incident_is_not_opened_again_by_the_same_sign(two, path):
    two.do("POST", f"{path}/close")
    two.manager.hooks.on_tick()
    (row,) = get(two.admin, LIST)
    assert row["closed_by"]
    assert call(two.admin, "POST", f"{path}/close").status_code == 409


@pytest.mark.parametrize(
    ("subject", "verb"),
    [(lambda case: case.disk(1), "stop"), (lambda case: case.link("own-2"), "enter_maintenance")],
)
def test_the_step_on_a_managed_host_goes_through_the_admission_check(
    two, monkeypatch, subject, verb
):
    """The hypothesis is made up. Another host's OSD is down, so a second outage is not safe."""
    for name in ("pool-0", "own-pool"):
        two.ours.change_pool(two.ours.pool(name), min_size=1)
    two.do("POST", "cluster_spec/own/adopt", {"fsid": OURS})
    two.do("PATCH", f"orchestrator/{OURS}", {"paused": True})
    clues = [clue("no_pings"), clue("at_quota")]

    def hypotheses(case, seen):
        return [Hypothesis(subject(case), Depth.OBSERVED, {SLOW}, clues=clues)]

    monkeypatch.setattr(outages, "hypotheses", hypotheses)
    monkeypatch.setattr(investigation, "PAUSES", (0.1, 0.1, 300))
    path = f"{LIST}/{two.open_incident(OURS)}"
    wait_for(lambda: get(two.admin, path)["suspects"][0]["step"])
    step = get(two.admin, path)["suspects"][0]["step"]
    assert step["path"].endswith(verb)
    reply = call(two.admin, step["method"], step["path"], step["body"])
    assert reply.status_code == 409
    assert "Without osd.1, I/O could stop" in reply.json()["accept_risks"][0]


def test_of_two_calls_at_once_one_closes_it(two, path):
    calls = [
        gevent.spawn(two.manager.incidents.close, OURS, int(path.split("/")[-1]), it) for it in "ab"
    ]
    gevent.joinall(calls)
    assert [it.successful() for it in calls] == [True, False]
    assert get(two.admin, path)["closed_by"] == "a"


def test_another_cluster_does_not_show_it(two, path):
    for rest in ("", "/timeline", "/report", "/evidence"):
        assert call(two.admin, "GET", path.replace(OURS, THEIRS) + rest).status_code == 404


def test_a_role_sees_only_the_parts_that_it_may_read(two, path):
    client = client_of(make_role("health", {Scope.HEALTH: frozenset({Permission.READ})}))
    assert get(two.admin, f"{path}/timeline")
    assert get(two.admin, f"{path}/evidence")
    assert get(client, f"{path}/timeline") == get(client, f"{path}/evidence") == []
    assert get(client, path)["suspects"] == []
    assert "own-1" not in get(client, f"{path}/report")["markdown"]
    assert call(client, "POST", f"{path}/close").status_code == 403


def test_the_evidence_is_deleted_with_an_old_incident_but_never_with_an_open_one(two, path):
    def prune():
        two.manager.store.run(table.forget_before, now() + timedelta(days=1))
        return two.manager.store.run(EvidenceRecord.objects.count)

    assert prune()
    two.do("POST", f"{path}/close")
    assert not prune()
    assert get(two.admin, LIST) == []
