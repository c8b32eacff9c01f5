"""An alert or an incident that has seen the cause of a health check gets no row of its own."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from cthulhu.events.event import Severity
from cthulhu.fleet.notes import quiet_incident_note
from cthulhu.fleet.repeats import repeats_a_check
from cthulhu.monitoring.notifications.problem import Problem
from cthulhu.problems.merging import with_context
from cthulhu.work.objects import Objects


def problem_of(code, **objects):
    checks = frozenset([code])
    return Problem(
        name=code, topic="health", title=code, checks=checks, objects=Objects.of(**objects)
    )


@pytest.mark.parametrize(
    ("osd", "severity", "is_repeated"),
    [("3", Severity.WARNING, True), ("4", Severity.WARNING, False), ("3", Severity.ERROR, False)],
)
def test_an_alert_on_a_nearly_full_osd_stays_only_if_it_says_more(osd, severity, is_repeated):
    rule = SimpleNamespace(scope="osd", measure="fill", severity=severity)
    problems = [problem_of("OSD_NEARFULL", daemons=["osd.3"])]
    assert repeats_a_check(rule, SimpleNamespace(object=osd), problems, None) is is_repeated


def test_an_incident_belongs_to_the_check_that_has_opened_it():
    incident = SimpleNamespace(id=7, suspects=[], signs=["PG_BACKFILL_FULL: Low space"])
    problems = [problem_of("PG_BACKFILL_FULL"), problem_of("TELEMETRY_CHANGED")]
    assert [problem.incident for problem in with_context(problems, incident)] == [7, None]


def test_an_open_incident_denies_problems_only_if_there_is_none():
    incident = SimpleNamespace(id=7, conclusion="", opened_at="2027-01-08T11:00:00+00:00")
    alone = quiet_incident_note("fsid", incident, [])
    assert alone.title == "Incident 7 is still open, although no problem shows now"
    beside_a_warning = quiet_incident_note("fsid", incident, [problem_of("RECENT_CRASH")])
    assert beside_a_warning.title == "Incident 7 is still open"
