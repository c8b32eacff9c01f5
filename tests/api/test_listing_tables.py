"""Events and requests are filtered, sorted and paged in the database."""

from __future__ import annotations

from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest

from cthulhu.errors import Invalid
from cthulhu.listing.parameters import Cursor
from cthulhu.persistence import events as event_table
from cthulhu.persistence.models import UserRequestRecord
from tests.fixtures.service.rpc_calls import Service, messages
from tests.fixtures.service.world import FSID

pytestmark = pytest.mark.thorough

START = datetime(2026, 11, 21, 12, 0, tzinfo=UTC)
SEVERITIES = (5, 2, 3, 4, 5, 5, 3)
MOMENT = START.isoformat()


def cursor_of(order: str, *key: Any) -> str:
    return Cursor(order, key).encode()


@pytest.fixture
def events(calls: Service) -> Service:
    """Seven events, the last three at the same moment."""
    rows = [
        event_table.NewEvent(
            when=START + timedelta(minutes=min(number, 4)),
            severity=severity,
            message=f"Message {number}",
            fsid=FSID if number % 2 else None,
            fqdn="node1" if number > 3 else None,
            service_type=None,
            service_id=None,
        )
        for number, severity in enumerate(SEVERITIES)
    ]
    calls.manager.store.run(event_table.insert, rows)
    return calls


def numbers(calls: Service, **query: Any) -> list[int]:
    rows = calls.get("event", **query)
    rows = rows["results"] if isinstance(rows, dict) else rows
    return [int(row["message"].split()[1]) for row in rows]


@pytest.mark.parametrize(
    ("query", "expected"),
    [
        ({}, [6, 5, 4, 3, 2, 1, 0]),
        ({"sort": "when"}, [0, 1, 2, 3, 4, 5, 6]),
        ({"sort": "-when,-id"}, [6, 5, 4, 3, 2, 1, 0]),
        ({"sort": "-when,id"}, [4, 5, 6, 3, 2, 1, 0]),
        ({"sort": "severity"}, [1, 6, 2, 3, 5, 4, 0]),
        ({"sort": "-severity,when"}, [0, 4, 5, 3, 2, 6, 1]),
        ({"sort": "fqdn,-severity"}, [5, 4, 6, 0, 3, 2, 1]),
        ({"sort": "-fsid,id"}, [1, 3, 5, 0, 2, 4, 6]),
        ({"severity__in": "ERROR,RECOVERY"}, [3, 1]),
        ({"severity__eq": "WARNING"}, [6, 2]),
        ({"severity__ne": "INFO", "severity": "WARNING"}, [6, 2, 1]),
        ({"message__contains": "MESSAGE 3"}, [3]),
        ({"message__startswith": "message"}, [6, 5, 4, 3, 2, 1, 0]),
        ({"fsid__eq": "null"}, [6, 4, 2, 0]),
        ({"fsid__ne": "null"}, [5, 3, 1]),
        ({"fqdn__eq": "node1"}, [6, 5, 4]),
        ({"fqdn__ne": "node1"}, [3, 2, 1, 0]),
        ({"when__gt": "2026-11-21T12:03:00Z"}, [6, 5, 4]),
        ({"since": "2026-11-21T12:03:00+00:00", "until": "2026-11-21T14:04:00+02:00"}, [3]),
        ({"until": "2026-11-21T12:01:00"}, [0]),
        ({"page": 2, "page_size": 3, "sort": "when"}, [3, 4, 5]),
    ],
)
def test_events_can_be_queried(events: Service, query: dict[str, Any], expected: list[int]) -> None:
    assert numbers(events, **query) == expected


@pytest.mark.parametrize(
    "sort", ["when", "-when", None, "id", "severity", "-severity", "fqdn,severity", "-fsid,-fqdn"]
)
@pytest.mark.parametrize("limit", [1, 2, 3, 7, 8])
def test_cursors_lead_through_events_and_back(
    events: Service, sort: str | None, limit: int
) -> None:
    words: dict[str, Any] = {"limit": limit} | ({"sort": sort} if sort else {})
    whole = numbers(events, **({"sort": sort} if sort else {}))
    assert sorted(whole) == list(range(7))
    seen: list[list[int]] = []
    page: dict[str, Any] = {"next": None}
    while page["next"] or not seen:
        more = {"cursor": page["next"]} if page["next"] else {}
        page = events.get("event", **words, **more)
        assert page["count"] == 7
        seen.append([int(row["message"].split()[1]) for row in page["results"]])
    assert [number for each in seen for number in each] == whole
    for expected in reversed(seen[:-1]):
        page = events.get("event", **words, cursor=page["previous"])
        assert [int(row["message"].split()[1]) for row in page["results"]] == expected
    assert page["previous"] is None


def test_a_newer_event_does_not_shift_the_pages(events: Service) -> None:
    page = events.get("event", limit=3)
    event = event_table.NewEvent(START + timedelta(hours=1), 5, "Message 9", None, None, None, None)
    events.manager.store.run(event_table.insert, [event])
    assert numbers(events, limit=3, cursor=page["next"]) == [3, 2, 1]


def test_fields_of_events_can_be_chosen(events: Service) -> None:
    assert events.get("event", fields="message", limit=1)["results"] == [{"message": "Message 6"}]


@pytest.mark.parametrize(
    ("query", "field"),
    [
        ({"sort": "message"}, "sort"),
        ({"sort": "nosuch"}, "sort"),
        ({"fields": "nosuch"}, "fields"),
        ({"nosuch__eq": "1"}, "nosuch"),
        ({"id__eq": "x"}, "id"),
        ({"id__eq": "9" * 30}, "id"),
        ({"severity__eq": "LOUD"}, "severity"),
        ({"severity__lt": "INFO"}, "severity__lt"),
        ({"id__contains": "1"}, "id__contains"),
        ({"when__lt": "yesterday"}, "when__lt"),
        ({"when__lt": "0001-01-01T00:00:00+14:00"}, "when__lt"),
        ({"page": 2}, "page"),
        ({"limit": 1, "page": 1}, "page"),
        ({"limit": 1, "cursor": "WyIiLFsxXSxmYWxzZV0"}, "cursor"),
        ({"sort": "severity,message"}, "sort"),
        ({"limit": 1, "sort": "fqdn", "cursor": cursor_of("fqdn", 7, MOMENT, 1)}, "cursor"),
        ({"limit": 1, "sort": "fqdn", "cursor": cursor_of("fqdn", None, MOMENT)}, "cursor"),
        ({"limit": 1, "sort": "id", "cursor": cursor_of("id", None, MOMENT)}, "cursor"),
        ({"limit": 1, "sort": "id", "cursor": cursor_of("id", "x", MOMENT)}, "cursor"),
        ({"limit": 1, "sort": "id", "cursor": cursor_of("id", 10**30, MOMENT)}, "cursor"),
    ],
)
def test_what_makes_no_sense_is_refused(events: Service, query: dict[str, Any], field: str) -> None:
    with pytest.raises(Invalid) as caught:
        events.get("event", **query)
    assert caught.value.field == field


Submit = Callable[..., None]


@pytest.fixture
def submit(calls: Service) -> Submit:
    def submit(name: str, minute: int, **columns: Any) -> None:
        record = UserRequestRecord(
            id=name,
            fsid=FSID,
            kind="rados",
            headline=f"Doing {name}",
            requested_at=START + timedelta(minutes=minute),
            **({"state": "complete", "params": {}, "user": "ann"} | columns),
        )
        calls.manager.store.run(lambda: record.save(force_insert=True))

    return submit


def test_requests_can_be_queried(calls: Service, submit: Submit) -> None:
    submit("a", 1)
    submit("b", 2, state="failed", minion_id="node1")
    submit("c", 3, state="verifying", user="bob")
    submit("d", 3, state="cancelled")

    def ids(**query: Any) -> list[str]:
        rows = calls.get("request", **query)
        return [row["id"] for row in (rows["results"] if isinstance(rows, dict) else rows)]

    assert ids() == ["d", "c", "b", "a"]
    assert ids(sort="requested_at") == ["a", "b", "c", "d"]
    assert ids(sort="-user") == ["c", "d", "b", "a"]
    assert ids(sort="phase,id") == ["d", "a", "b", "c"]
    assert ids(sort="server") == ids(sort="-server") == ["b", "d", "c", "a"]
    assert ids(state="submitted") == ["c"]
    assert ids(state__eq="complete") == ["d", "b", "a"]
    assert ids(phase__in="failed,verifying") == ["c", "b"]
    assert ids(error__eq="true") == ["d", "b"]
    assert ids(user__eq="bob") == ["c"]
    assert ids(headline__contains="doing B") == ["b"]
    assert ids(server__eq="node1") == ["b"]
    assert ids(server__eq="null") == ["d", "c", "a"]
    assert ids(completed_at__eq="null") == ["d", "c", "b", "a"]
    assert ids(since="2026-11-21T12:02:00Z", until="2026-11-21T12:03:00Z") == ["b"]
    page = calls.get("request", limit=2)
    assert ids(limit=2, cursor=page["next"]) == ["b", "a"]
    with pytest.raises(Invalid):
        ids(phase__eq="sleeping")


def test_messages_of_pages_are_those_of_the_list(events: Service) -> None:
    assert messages(events.get("event", limit=7)["results"]) == messages(events.get("event"))
