"""A host that leaves a job unanswered: nothing is called failed, and it can be cancelled."""

from __future__ import annotations

import pytest

from cthulhu.orchestrator import host_runner
from cthulhu.orchestrator.specs import PlacementSpec, ServiceSpec
from cthulhu.requests import driver, salt_runner
from cthulhu.requests.user_request import Plan
from cthulhu.resource import Caller
from tests.fixtures.orchestrator.model import FSID
from tests.fixtures.service.fake_hosts import wait_for


@pytest.fixture
def answers(there, monkeypatch):
    """By function; what is not in it gets none."""
    for name in ("RETURN_TIMEOUT", "QUERY_TIMEOUT", "RETRY"):
        monkeypatch.setattr(driver, name, 0.02)
    monkeypatch.setattr(host_runner, "TIMEOUT", 0.02)
    answers = {}

    def publish(minion_id, function, _arguments, jid, _keywords=None):
        if function in answers:
            there.manager.jobs.on_return(jid, {"id": minion_id, "return": answers[function]})

    there.manager.gateway.publish = publish
    return answers


def test_a_function_of_salt_s_is_unknown_unless_the_host_says_that_it_runs(there, answers):
    requests = there.manager.requests
    commands, note = [("ceph.selftest_wait", {"arg": [9]})], {"minion": "n1.demo"}
    plan = Plan(kind=salt_runner.KIND, headline="Waiting", commands=commands, note=note)
    request = requests.submit(None, plan, Caller())
    for told, phase in ((None, "unknown"), ({"pid": 7}, "submitted"), ({}, "unknown")):
        if told is not None:
            answers["saltutil.find_job"] = told
        wait_for(lambda phase=phase: requests.get(request).phase == phase)
    assert "The job is not running" in requests.get(request).status
    answers["saltutil.kill_job"] = ""
    assert requests.cancel(request).phase == "cancelled"


def test_a_monitor_waits_for_the_preflight_check_of_its_host_until_all_is_cancelled(there, request):
    api, requests = there.orchestrator, there.manager.requests
    wait_for(lambda: all(host.access for host in there.model.hosts.values()))
    wait_for(lambda: not requests.under_way(FSID))
    request.getfixturevalue("answers")
    there.result_of(api.apply([ServiceSpec("mon", placement=PlacementSpec(count=3))]))
    wait_for(lambda: bool(requests.under_way(FSID)))
    (made,) = requests.under_way(FSID)
    wait_for(lambda: "does not answer ceph_daemon.trial" in requests.get(made.id).status)
    api.pause()
    api.cancel_completions()
    assert requests.get(made.id).phase == "cancelled"
    assert len(there.model.mons()) == 1
