"""How many events there were over time is counted in the database."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from typing import Any

import pytest

from cthulhu.errors import Invalid
from cthulhu.persistence import events as table
from tests.fixtures.service.rpc_calls import Service
from tests.fixtures.service.world import FSID

pytestmark = pytest.mark.thorough

START = datetime(2026, 11, 21, 12, 0, tzinfo=UTC)
RANGE = {"since": START.isoformat(), "until": (START + timedelta(hours=1)).isoformat()}


@pytest.fixture
def events(calls: Service) -> Service:
    """One each ten minutes, from noon on; every other one is a warning about osd.3."""
    rows = [
        table.NewEvent(
            when=START + timedelta(minutes=10 * number, microseconds=7),
            severity=3 if number % 2 else 5,
            message=f"Message {number}",
            fsid=FSID if number else None,
            fqdn=None,
            service_type="osd" if number % 2 else None,
            service_id="3" if number % 2 else None,
        )
        for number in range(8)
    ]
    calls.manager.store.run(table.insert, rows)
    return calls


def counted(calls: Service, **query: Any) -> dict[str, dict[str, int]]:
    """When a slot begins, to its numbers by severity, without those that are 0."""
    reply = calls.get("event_count", **{**RANGE, **query})
    slots = {
        slot["from"][11:16]: {name: n for name, n in slot["severities"].items() if n}
        for slot in reply["slots"]
    }
    assert all(len(slot["severities"]) == 5 for slot in reply["slots"])
    assert reply["total"] == sum(slot["total"] for slot in reply["slots"])
    return slots


def test_slots_begin_at_multiples_of_their_width_and_empty_ones_are_left_out(
    events: Service,
) -> None:
    assert counted(events, width=1800) == {
        "12:00": {"WARNING": 1, "INFO": 2},
        "12:30": {"WARNING": 2, "INFO": 1},
    }
    one = counted(events, width=60)
    assert list(one) == ["12:00", "12:10", "12:20", "12:30", "12:40", "12:50"]


def test_the_range_ends_before_until(events: Service) -> None:
    until = (START + timedelta(minutes=10, microseconds=7)).isoformat()
    assert counted(events, until=until, width=600) == {"12:00": {"INFO": 1}}


@pytest.mark.parametrize(
    ("query", "total"),
    [
        ({}, 6),
        ({"severity": "WARNING"}, 3),
        ({"service_type": "osd", "service_id": "3"}, 3),
        ({"service_type": "null"}, 3),
        ({"service_id": "4"}, 0),
        ({"message__contains": "mEsSaGe 4"}, 1),
        ({"fqdn": "node1"}, 0),
    ],
)
def test_only_those_are_counted_that_the_filters_keep(
    events: Service, query: dict[str, str], total: int
) -> None:
    assert sum(sum(one.values()) for one in counted(events, **query).values()) == total


def test_without_a_range_it_is_the_last_day(events: Service) -> None:
    reply = events.get("event_count")
    since, until = (datetime.fromisoformat(reply[name]) for name in ("since", "until"))
    assert until - since == timedelta(days=1)
    assert reply["width"] == 1440


@pytest.mark.parametrize(
    ("query", "field"),
    [
        ({"width": "0"}, "width"),
        ({"width": "3"}, "width"),
        ({"width": "wide"}, "width"),
        ({"since": RANGE["until"]}, "since"),
        ({"until": "tomorrow"}, "until"),
        ({"severity": "LOUD"}, "severity"),
    ],
)
def test_what_makes_no_sense_is_refused_by_its_name(
    events: Service, query: dict[str, str], field: str
) -> None:
    with pytest.raises(Invalid) as refused:
        counted(events, **query)
    assert refused.value.field == field


def test_the_first_day_there_is_has_a_range_too(events: Service) -> None:
    reply = events.get("event_count", until="0001-01-01T06:00:00+00:00")
    assert reply["total"] == 0
