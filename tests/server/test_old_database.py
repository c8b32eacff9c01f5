"""Reading a page, and pruning, cost SQLite no more on an old server than on a new one.

The cost is the number of instructions that SQLite executes, which the machine's load does not change.
"""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime, timedelta
from functools import partial
from itertools import count
from urllib.parse import parse_qs

import pytest
from django.db import connection
from django.db.models import Model, Q

from calamari_rest import audit
from calamari_rest.views.audit import TABLE as AUDIT
from cthulhu.base.clock import now
from cthulhu.listing.parameters import Listing, parse
from cthulhu.persistence import events, health, history, incidents, pruning, reports, requests
from cthulhu.persistence.audit import AuditRecord
from cthulhu.persistence.listing import Table, query_table
from cthulhu.persistence.models import (
    EventRecord,
    HealthCheckRecord,
    IncidentRecord,
    PastStateRecord,
    ReportActivityRecord,
    UserRequestRecord,
)

pytestmark = pytest.mark.django_db

NEW_DAYS, OLD_DAYS = 5, 100
MOST = 2
"""The cost on the old server over that on the new one. It has 20 times as many days."""
LABELLED = events.Only(["a", "b"], ["host"])

Day = Callable[[datetime, bool], list[Model]]
"""Returns the rows of one day. The flag marks the last days, which have the rare rows too."""


def day_of_events(when: datetime, is_recent: bool) -> list[Model]:
    rows = [{"fsid": fsid, "severity": severity} for fsid in "abc" for severity in (3, 5)]
    rows.append({"fsid": "a", "severity": 5, "service_type": "osd", "service_id": "1"})
    if is_recent:
        rows.append({"fqdn": "host", "severity": 2})
        rows.append({"fsid": "a", "severity": 5, "service_type": "osd", "service_id": "3"})
        rows.append({"fsid": "quiet", "severity": 1, "when": when - timedelta(2 * OLD_DAYS)})
    return [EventRecord(**{"when": when} | row) for row in rows]


def day_of_requests(when: datetime, is_recent: bool) -> list[Model]:
    rows = [("a", "complete"), ("b", "complete"), ("b", "failed")]
    if is_recent:
        rows += [("a", "failed"), ("a", "submitted")]
    return [
        UserRequestRecord(
            id=f"{fsid}{state}{when:%j}",
            fsid=fsid,
            state=state,
            params={},
            requested_at=when,
            completed_at=None if state == "submitted" else when,
        )
        for fsid, state in rows
    ]


def day_of_health(when: datetime, is_recent: bool) -> list[Model]:
    rows = [{"code": "SLOW_OPS", "severity": "HEALTH_WARN", "until": when}] * 3
    if is_recent:
        rows.append({"code": "OSD_FULL", "severity": "HEALTH_ERR", "until": None})
    return [HealthCheckRecord(fsid="a", since=when, **row) for row in rows]


def day_of_calls(when: datetime, is_recent: bool) -> list[Model]:
    return [AuditRecord(when=when, status=status) for status in (200, 200, 202, 403)]


def day_of_states(when: datetime, is_recent: bool) -> list[Model]:
    return [
        PastStateRecord(fsid="a", kind="osd_map", when=when, is_whole=is_whole, size=0, data=b"")
        for is_whole in (True, False, False, False)
    ]


def day_of_incidents(when: datetime, is_recent: bool) -> list[Model]:
    return [IncidentRecord(fsid="a", ended_at=when, data={}) for _ in range(3)]


def day_of_activities(when: datetime, is_recent: bool) -> list[Model]:
    times = {"month": f"{when:%Y-%m}", "started_at": when, "ended_at": when}
    return [ReportActivityRecord(fsid="a", name=name, data={}, **times) for name in "xyz"]


@pytest.fixture(autouse=True)
def _no_pauses(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(pruning, "PAUSE_SECONDS", 0)


def cost(day: Day, days: int, call: Callable[[], object]) -> int:
    """Fill a table with these days, and return the number of instructions that the call takes."""
    today = now() - timedelta(hours=2)
    rows = [
        row for age in reversed(range(days)) for row in day(today - timedelta(age), age < NEW_DAYS)
    ]
    table = type(rows[0]).objects
    table.bulk_create(rows)
    pruning.repeat(events.count_new)
    audit.rotate(days=365, most=10**6)
    instructions = count()
    connection.connection.set_progress_handler(lambda: next(instructions) < 0, 1)
    try:
        call()
    finally:
        connection.connection.set_progress_handler(None, 1)
    table.all().delete()
    events.COUNTS.reset()
    AUDIT.counts.reset()
    return next(instructions)


def growth(day: Day, call: Callable[[], object]) -> float:
    """Return the call's cost on the old server over that on the new one."""
    return cost(day, OLD_DAYS, call) / cost(day, NEW_DAYS, call)


def first_page(query: str = "") -> Listing | None:
    return parse(parse_qs(f"limit=3&{query}"))


@pytest.mark.parametrize(
    ("fsid", "fqdn", "severity", "query"),
    [
        (None, None, "INFO", ""),
        (None, None, "WARNING", ""),
        (None, None, "ERROR", ""),
        (None, None, "CRITICAL", ""),
        ("a", None, "INFO", ""),
        ("a", None, "WARNING", ""),
        ("a", None, "ERROR", ""),
        ("a", None, "INFO", "service_type__eq=osd&service_id__eq=3"),
        ("quiet", None, "INFO", ""),
        (None, "host", "INFO", ""),
    ],
)
def test_a_page_of_events_costs_no_more(fsid, fqdn, severity, query):
    page = partial(events.page, fsid, fqdn, events.SEVERITIES[severity], first_page(query))
    assert growth(day_of_events, page) < MOST


def test_a_page_of_the_events_of_a_label_or_a_limited_role_costs_no_more():
    page = partial(events.page, None, None, 5, first_page(), LABELLED)
    assert growth(day_of_events, page) < MOST


def test_a_search_for_a_text_costs_more_because_it_counts_every_row():
    """Shows the limit that the manual names, and that `growth` notices such a read."""
    page = partial(events.page, "a", None, 5, first_page("message__contains=down"))
    assert growth(day_of_events, page) > MOST


@pytest.mark.parametrize("condition", [Q(), Q(status__gte=400, status__lt=500)], ids=["all", "4xx"])
def test_a_page_of_the_audit_trail_costs_no_more(condition):
    assert growth(day_of_calls, partial(query_table, first_page(), AUDIT, condition)) < MOST


@pytest.mark.parametrize(
    ("fsid", "finished", "query"),
    [(None, False, ""), ("a", False, ""), ("a", None, "phase__eq=failed")],
)
def test_a_page_of_unfinished_or_failed_requests_costs_no_more(fsid, finished, query):
    assert growth(day_of_requests, partial(requests.page, fsid, finished, first_page(query))) < MOST


def test_apart_from_its_count_a_page_of_a_clusters_requests_costs_no_more(monkeypatch):
    """Requests have no stored counts, because they are kept for only 30 days."""
    monkeypatch.setattr(Table, "count", lambda *_: 1)
    assert growth(day_of_requests, partial(requests.page, "a", None, first_page())) < MOST


@pytest.mark.parametrize("query", ["code__eq=OSD_FULL", "severity__eq=HEALTH_ERR", "to__eq=null"])
def test_a_filtered_page_of_health_checks_costs_no_more(query):
    assert growth(day_of_health, partial(health.page, "a", first_page(query))) < MOST


def test_a_past_state_costs_no_more():
    assert growth(day_of_states, partial(history.up_to, "a", "osd_map", now())) < MOST


def test_the_latest_incidents_of_the_fleet_cost_no_more():
    assert growth(day_of_incidents, partial(incidents.latest, ["a"], 3)) < MOST


def test_the_report_of_a_period_costs_no_more():
    since = now() - timedelta(days=2)
    assert growth(day_of_activities, partial(reports.activities, "a", since, now())) < MOST


@pytest.mark.parametrize(
    ("day", "load"),
    [
        (day_of_requests, requests.unfinished),
        (day_of_incidents, incidents.still_open),
    ],
)
def test_loading_what_has_not_ended_at_the_start_costs_no_more(day, load):
    assert growth(day, load) < MOST


@pytest.mark.parametrize(
    ("day", "prune"),
    [
        (day_of_events, partial(events.forget_before, 365)),
        (day_of_requests, partial(requests.forget_before, 365)),
        (day_of_health, partial(health.forget_before, 365)),
        (day_of_calls, partial(audit.rotate, 365, 10**6)),
        (day_of_incidents, partial(incidents.forget_before, now() - timedelta(days=365))),
    ],
)
def test_finding_that_nothing_has_expired_costs_no_more(day, prune):
    assert growth(day, prune) < MOST
