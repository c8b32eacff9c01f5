"""A role that lacks a scope learns of each problem, but reads no name from that scope."""

from __future__ import annotations

from types import SimpleNamespace

import msgspec
import pytest

from calamari_api.resources.work import Kind, State
from cthulhu.base.clock import now
from cthulhu.monitoring.alerts.messages import FindingTexts
from cthulhu.monitoring.notifications.news import Told, open_problems
from cthulhu.monitoring.notifications.problem import Problem
from cthulhu.persistence.alerts import Alert, Rule
from cthulhu.problems.schedules import schedule_signs
from cthulhu.work.claims import Work
from cthulhu.work.objects import Objects
from cthulhu.work.register import Source
from tests.fixtures.orchestrator.model import FSID

pytestmark = pytest.mark.thorough


def add_work(pager, **fields):
    work = Work(kind=Kind.MOVEMENT, object="1", headline="Moving payroll", **fields)
    pager.site.manager.work.sources.append(Source(work.kind, lambda _: [work], lambda: [FSID]))


def findings(pager):
    measure = {"scope": "finding", "measure": "severity", "condition": "above", "threshold": 2}
    rule = Rule(id=1, name="Risk", severity=2, lasting=0, fsid=None, enabled=True, **measure)
    for name in "ab":
        pager.cluster.view.state(FindingTexts)[name] = f"payroll {name} is public"
        alert = Alert(rule=1, fsid=FSID, object=name, since=now(), value=3, seen=now())
        pager.alerts.append((rule, alert))


def stuck_work(pager):
    add_work(pager, state=State.NEEDS_PERSON, status="payroll is full")


def a_schedule(pager):
    images = SimpleNamespace(all=lambda _: [])
    files = SimpleNamespace(failing=lambda _: ["payroll is full"])
    pager.watch._others = [lambda fsid: schedule_signs(images, files, fsid)]


def a_failure_beside_work(pager):
    add_work(pager, acts_on=Objects.of(daemons=["osd.8"]))
    pager.report.down |= {"osd.8", "osd.9"}


def a_suspect(pager):
    found = {"kind": "osd", "name": "osd.9", "confidence": "strong", "is_current": True}
    suspect = SimpleNamespace(**found, reasons=["It has payroll"])
    pager.watch._incidents.open_row = lambda *_: SimpleNamespace(id=1, suspects=[suspect])
    pager.report.down.add("osd.9")


def assert_hidden(problems):
    assert "payroll" in str([problem.readable(()).row() for problem in problems])
    assert "payroll" not in str([problem.readable(["s3"]).row() for problem in problems])


@pytest.mark.parametrize(
    "cause", [findings, stuck_work, a_schedule, a_failure_beside_work, a_suspect]
)
def test_the_name_is_left_out_only_for_such_a_role(pager, cause):
    cause(pager)
    pager.wait(40)
    assert_hidden(pager.watch.open())


def test_so_it_is_in_a_problem_that_an_earlier_release_has_stored():
    problem = Problem(name="n", topic="work", title="'Moving payroll'", details=["payroll"])
    stored = msgspec.to_builtins([Told(problem, 0.0, frozenset())])
    assert_hidden(
        open_problems([SimpleNamespace(enabled=True, failing_since=None, problems=stored)])
    )
