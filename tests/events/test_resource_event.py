"""Events, as the RPC answers them."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.errors import Invalid, NotFound
from cthulhu.events.eventer import Severity
from tests.fixtures.service.rpc_calls import Service, messages
from tests.fixtures.service.world import FSID, OTHER_FSID

pytestmark = pytest.mark.thorough


def _happen(calls: Service) -> None:
    emit = calls.manager.eventer.emit
    emit(Severity.INFO, "One", fsid=FSID)
    emit(Severity.ERROR, "Two", fsid=FSID, fqdn="node1")
    emit(Severity.WARNING, "Three", fqdn="node1")
    emit(Severity.RECOVERY, "Four")
    calls.manager.eventer.flush(5)


def test_events_are_listed_newest_first(calls: Service) -> None:
    _happen(calls)
    rows = calls.get("event")
    assert messages(rows) == ["Four", "Three", "Two", "One"]
    assert calls.get(f"event/{rows[2]['id']}") == rows[2]
    assert rows[2]["severity"] == "ERROR"


@pytest.mark.parametrize(
    ("severity", "expected"),
    [
        ("CRITICAL", []),
        ("ERROR", ["Two"]),
        ("WARNING", ["Three", "Two"]),
        ("RECOVERY", ["Four", "Three", "Two"]),
        ("INFO", ["Four", "Three", "Two", "One"]),
    ],
)
def test_a_severity_selects_what_is_that_or_more_severe(
    calls: Service, severity: str, expected: list[str]
) -> None:
    _happen(calls)
    assert messages(calls.get("event", severity=severity)) == expected


def test_events_of_a_cluster_and_of_a_server(calls: Service) -> None:
    calls.cluster_says("node1")
    _happen(calls)
    assert messages(calls.get("event", FSID)) == ["Two", "One"]
    assert messages(calls.get("event", fqdn="node1")) == ["Three", "Two"]
    assert messages(calls.get("event", FSID, fqdn="node1")) == ["Two"]


def test_a_server_that_never_was_has_no_list_of_events(calls: Service) -> None:
    calls.server_says("node2")
    assert calls.get("event", fqdn="node2", severity="WARNING") == []
    with pytest.raises(NotFound):
        calls.get("event", fqdn="nosuch")


def test_an_event_of_one_cluster_is_not_found_below_another(calls: Service) -> None:
    for fsid in (FSID, OTHER_FSID):
        calls.cluster_says("node1", fsid)
    _happen(calls)
    identifier = calls.get("event", FSID)[0]["id"]
    assert calls.get(f"event/{identifier}", FSID)["message"] == "Two"
    with pytest.raises(NotFound):
        calls.get(f"event/{identifier}", OTHER_FSID)


def test_events_come_in_pages(calls: Service) -> None:
    _happen(calls)
    page = calls.get("event", page=2, page_size=3)
    assert (page["count"], messages(page["results"])) == (4, ["One"])


@pytest.mark.parametrize(
    "query", [{"page": 9}, {"page": "x"}, {"page_size": 0}, {"severity": "LOUD"}, {"severity": ""}]
)
def test_a_query_that_makes_no_sense_is_invalid(calls: Service, query: dict[str, Any]) -> None:
    _happen(calls)
    with pytest.raises(Invalid):
        calls.get("event", **query)


@pytest.mark.parametrize("identifier", ["0", "-1", "x", "9" * 30])
def test_an_unknown_event_is_not_found(calls: Service, identifier: str) -> None:
    with pytest.raises(NotFound):
        calls.get(f"event/{identifier}")
