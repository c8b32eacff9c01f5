"""Keys of minions that begin to wait are told of once, however often their minions come."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.events.event import Severity
from cthulhu.events.keys import KeyWatch


class Told:
    """Stands for Eventer and Stream: what would have been told."""

    def __init__(self) -> None:
        self.events: list[tuple[Severity, str]] = []
        self.messages: list[dict[str, Any]] = []

    def emit(self, severity: Severity, message: str) -> None:
        self.events.append((severity, message))

    def publish(self, kind: str, fsid: str | None, data: dict[str, Any]) -> None:
        assert (kind, fsid) == ("key", None)
        self.messages.append(data)


@pytest.fixture
def told() -> Told:
    return Told()


@pytest.fixture
def keys(told: Told) -> KeyWatch:
    return KeyWatch(told, told)  # type: ignore[arg-type]


def test_a_pending_key_emits_one_event(keys: KeyWatch, told: Told) -> None:
    keys.on_list([])
    for _ in range(3):
        keys.on_event({"act": "pend", "id": "node9.example.com", "result": True})
    assert told.events == [
        (Severity.INFO, "Key of minion node9.example.com is pending acceptance"),
    ]
    assert told.messages == [{"id": "node9.example.com", "status": "pre"}]


def test_the_first_list_of_keys_emits_nothing(keys: KeyWatch, told: Told) -> None:
    keys.on_list([{"id": "old", "status": "pre"}, {"id": "one", "status": "accepted"}])
    keys.on_event({"act": "pend", "id": "old"})
    keys.on_event({"act": "accept", "id": "one"})
    assert told.messages == []


def test_the_next_list_reports_missed_changes(keys: KeyWatch, told: Told) -> None:
    keys.on_list([{"id": "one", "status": "accepted"}])
    keys.on_list([{"id": "two", "status": "pre"}])
    assert told.messages == [
        {"id": "two", "status": "pre"},
        {"id": "one", "status": "deleted"},
    ]
    assert len(told.events) == 1


def test_a_key_that_is_accepted_and_deleted_changes_the_list(keys: KeyWatch, told: Told) -> None:
    keys.on_list([{"id": "one", "status": "pre"}])
    keys.on_event({"act": "accept", "id": "one"})
    keys.on_event({"act": "delete", "id": "one"})
    assert [message["status"] for message in told.messages] == ["accepted", "deleted"]
    assert told.events == []


def test_two_hosts_with_one_id_emit_one_event(keys: KeyWatch, told: Told) -> None:
    keys.on_list([{"id": "one", "status": "accepted"}])
    for _ in range(3):
        keys.on_event({"act": "denied", "id": "one"})
        keys.on_event({"act": "accept", "id": "one"})
    assert [severity for severity, _ in told.events] == [Severity.WARNING]
    assert len(told.messages) == 1


@pytest.mark.parametrize(
    "data",
    [{}, {"act": "pend"}, {"act": "pend", "id": 3}, {"act": "pend", "id": "../x"}, {"id": "x"}],
)
def test_invalid_events_are_ignored(keys: KeyWatch, told: Told, data: dict[str, Any]) -> None:
    keys.on_event(data)
    assert told.messages == []
