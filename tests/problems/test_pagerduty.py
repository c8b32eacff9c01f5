"""PagerDuty gets each event once. It is a mock that follows the published Events API v2."""

from __future__ import annotations

import json
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from msgspec.structs import replace

from cthulhu.events.event import Severity
from tests.fixtures.receivers import listening

from .installation import Installation, problem

pytestmark = pytest.mark.thorough


class _Event(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        event = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.send_response(self.server.take(event["event_action"], event["dedup_key"]))
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_) -> None:
        pass


class PagerDuty(ThreadingHTTPServer):
    """It accepts `allowance` more events, and none whose key ends with `invalid`."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Event)
        self.allowance = 1000
        self.accepted: list[tuple[str, str]] = []
        self.incidents: set[str] = set()
        self.on_event = lambda: None

    def take(self, action: str, key: str) -> int:
        self.on_event()
        if key.endswith("invalid"):
            return 400
        if not self.allowance:
            return 429
        self.allowance -= 1
        self.accepted.append((action, key.rpartition("/")[2]))
        if action == "trigger":
            self.incidents.add(key)
        else:
            self.incidents.discard(key)
        return 202


@pytest.fixture
def pagerduty():
    with listening(PagerDuty()) as server:
        yield server


@pytest.fixture
def install(store, tmp_path, pagerduty):
    url = f"http://127.0.0.1:{pagerduty.server_address[1]}"
    given = {"kind": "pagerduty", "webhook_url": url, "routing_key": "R" * 32}
    return lambda name: Installation(store, tmp_path, name, **given)


@pytest.fixture
def berlin(install):
    return install("berlin")


def hosts(count):
    return [problem(f"node{number}") for number in range(count)]


def test_a_throttle_and_a_restart_repeat_no_event_and_lose_none(berlin, pagerduty):
    berlin.problems = hosts(131)
    pagerduty.allowance = 120
    berlin.step()
    assert "429" in berlin.target.error
    berlin.restart()
    pagerduty.allowance = 120
    berlin.step()
    assert (len(pagerduty.accepted), len(pagerduty.incidents)) == (131, 131)
    assert (berlin.target.error, berlin.target.failing_since) == ("", None)
    berlin.problems = []
    for _ in range(3):
        pagerduty.allowance = 120
        berlin.step()
    assert (len(pagerduty.accepted), pagerduty.incidents) == (262, set())


def test_the_worst_problem_and_a_resolution_do_not_wait_for_the_rest(berlin, pagerduty):
    berlin.problems = [problem("disk")]
    berlin.step()
    berlin.problems = [*hosts(10), problem("rack", Severity.CRITICAL)]
    pagerduty.allowance = 2
    berlin.step()
    assert pagerduty.accepted[1:] == [("trigger", "rack"), ("resolve", "disk")]


def test_a_rise_in_severity_that_is_throttled_is_sent_later(berlin, pagerduty):
    berlin.problems = hosts(2)
    berlin.step()
    berlin.problems = [replace(host, severity=Severity.CRITICAL) for host in berlin.problems]
    for _ in range(3):
        pagerduty.allowance = 1
        berlin.step()
    assert sorted(pagerduty.accepted[2:]) == [("trigger", "node0"), ("trigger", "node1")]


def test_slow_answers_repeat_no_event_and_hold_up_no_worse_problem(berlin, pagerduty):
    def take_nine_seconds():
        berlin.now += 9

    pagerduty.on_event = take_nine_seconds
    berlin.problems = hosts(5)
    berlin.step()
    berlin.problems.append(problem("rack", Severity.CRITICAL))
    berlin.step(2)
    names = [name for _, name in pagerduty.accepted]
    assert names == ["node0", "node1", "node2", "rack", "node3", "node4"]
    assert berlin.target.error == ""


def test_an_event_that_is_refused_holds_up_no_other_and_is_not_delivered(berlin, pagerduty):
    berlin.problems = [problem("invalid", Severity.CRITICAL), problem("disk")]
    berlin.step()
    berlin.step()
    assert pagerduty.accepted == [("trigger", "disk")]
    assert "400" in berlin.target.error


def test_an_installation_resolves_only_its_own_problem(berlin, install, pagerduty):
    munich = install("munich")
    for site in (berlin, munich):
        site.problems = [problem("disk")]
        site.step()
    munich.restart()
    munich.problems = []
    munich.step()
    assert len(pagerduty.incidents) == 1


def test_a_problem_from_2_4_0_keeps_its_key_until_it_ends(berlin, pagerduty):
    disk = problem("disk")
    pagerduty.incidents = {"calamari/disk"}
    berlin.upgrade_from_2_4_0(disk)
    berlin.problems = [replace(disk, severity=Severity.CRITICAL)]
    berlin.step()
    assert (pagerduty.accepted, pagerduty.incidents) == ([("trigger", "disk")], {"calamari/disk"})
    berlin.restart()
    berlin.problems = []
    berlin.step()
    assert pagerduty.incidents == set()
    berlin.problems = [problem("disk")]
    berlin.step()
    (key,) = pagerduty.incidents
    assert key.endswith("/calamari/disk")
