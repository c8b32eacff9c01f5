"""Eventer: from an event to the database and the stream."""

from __future__ import annotations

import gevent
import msgspec
import pytest
from django.db import DatabaseError, DataError, OperationalError

from cthulhu.cluster.map_events import emit_contact
from cthulhu.events import eventer as module
from cthulhu.events.eventer import Severity
from cthulhu.listing.parameters import parse
from cthulhu.persistence import events as table
from tests.fixtures.service.world import FSID, World

pytestmark = pytest.mark.thorough


def test_an_event_is_stored_and_streamed_with_the_id_that_it_has_in_the_database(
    world: World,
) -> None:
    world.eventer.emit(
        Severity.WARNING,
        "OSD ceph.3 went down",
        fsid=FSID,
        fqdn="node1",
        service_type="osd",
        service_id="3",
    )
    (streamed,) = world.messages("event")
    (stored,) = world.store.run(table.page, None, None, 5, None).records
    assert streamed == {
        "id": stored.id,
        "when": stored.when.isoformat(),
        "severity": "WARNING",
        "message": "OSD ceph.3 went down",
        "fsid": FSID,
        "fqdn": "node1",
        "service_type": "osd",
        "service_id": "3",
    }


def test_a_burst_of_events_keeps_its_order_and_is_stored_as_a_whole(world: World) -> None:
    for number in range(1200):
        world.eventer.emit(Severity.INFO, str(number))
    streamed = world.messages("event")
    assert [event["message"] for event in streamed] == [str(number) for number in range(1200)]
    identifiers = [event["id"] for event in streamed]
    assert identifiers == sorted(set(identifiers))
    one_a_page = parse({"page": ["1"], "page_size": ["1"]})
    assert world.store.run(table.page, None, None, 5, one_a_page).count == 1200


def test_emitting_neither_blocks_nor_lets_other_greenlets_in(world: World) -> None:
    others: list[str] = []
    gevent.spawn(others.append, "somebody else ran")
    for _ in range(100):
        world.eventer.emit(Severity.INFO, "A burst")
    assert others == []


def test_an_event_that_the_database_refuses_at_first_is_written_again(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    failures = [DatabaseError("database is locked"), DatabaseError("database is locked")]
    insert = table.insert

    def failing(events: list[table.NewEvent]) -> list[int]:
        if failures:
            raise failures.pop()
        return insert(events)

    monkeypatch.setattr(table, "insert", failing)
    monkeypatch.setattr(module, "RETRY", 0.01)
    world.eventer.emit(Severity.INFO, "Kept")
    assert world.events() == [("INFO", "Kept")]


def test_events_are_queued_and_streamed_during_a_database_outage(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    def failing(events: list[table.NewEvent]) -> list[int]:
        raise OperationalError("the server is restarting")

    def streamed() -> list[tuple[str, int]]:
        lines = [msgspec.json.decode(line)["data"] for line in world.stream._backlog(None)]
        return [(event["message"], event["id"]) for event in lines]

    monkeypatch.setattr(module, "RETRY", 0.01)
    monkeypatch.setattr(module, "MAX_QUEUED", 3)
    with monkeypatch.context() as patch:
        patch.setattr(table, "insert", failing)
        world.eventer.emit(Severity.ERROR, "1")
        world.eventer.emit(Severity.ERROR, "2")
        with gevent.Timeout(20):
            while not streamed():
                gevent.sleep(0.01)
        world.eventer.emit(Severity.INFO, "3")
        world.eventer.emit(Severity.INFO, "4")
        assert streamed() == [("1", -1), ("2", -2), ("3", -3), ("4", -4)]
    world.eventer.flush(20)
    stored = world.store.run(table.page, None, None, 5, None).records
    messages = [event.message for event in reversed(stored)]
    assert messages[:3] == ["1", "2", "3"]
    assert messages[3].startswith("Events not stored while the database was unavailable: 1.")
    world.eventer.emit(Severity.INFO, "5")
    assert world.events()[-1] == ("INFO", "5")
    assert len(world.events()) == 6  # nothing twice


def test_an_event_that_the_database_refuses_is_lost_alone_and_in_the_log(
    world: World, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    insert = table.insert

    def refusing(events: list[table.NewEvent]) -> list[int]:
        if any(event.message == "Bad" for event in events):
            raise DataError("no such character")
        return insert(events)

    monkeypatch.setattr(module, "RETRY", 0.01)
    monkeypatch.setattr(table, "insert", refusing)
    for message in ("First", "Bad", "Last"):
        world.eventer.emit(Severity.INFO, message)
    assert world.events() == [("INFO", "First"), ("INFO", "Last")]
    assert "Dropped an event that cannot be stored: Bad" in caplog.text


@pytest.mark.parametrize(
    ("late", "expected"),
    [
        (True, ("WARNING", "Cluster 'ceph' is late reporting in")),
        (False, ("RECOVERY", "Cluster 'ceph' regained contact")),
    ],
)
def test_losing_and_regaining_contact_are_events(
    world: World, late: bool, expected: tuple[str, str]
) -> None:
    emit_contact(world.eventer, "ceph", FSID, late)
    assert world.events() == [expected]
    assert world.messages("event")[0]["fsid"] == FSID


def test_severities_have_the_numbers_of_the_original() -> None:
    assert {severity.name: int(severity) for severity in Severity} == {
        "CRITICAL": 1,
        "ERROR": 2,
        "WARNING": 3,
        "RECOVERY": 4,
        "INFO": 5,
    }
