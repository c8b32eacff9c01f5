"""A custom role gets stream messages only about what it may read."""

from __future__ import annotations

from typing import Any

import msgspec
import pytest

from calamari_api.scopes import Permission, Scope
from calamari_rest.roles import GrantedRole, Role
from calamari_rest.stream import StreamHub, frame
from calamari_rest.stream_permissions import filter_for
from cthulhu.wire import StreamMessage

KINDS = ("event", "request", "output", "contact", "status", "server", "key", "log", "something_new")
NEW_MAP = {
    "map": "osd_map",
    "version": 7,
    "resources": ["osd", "pool", "crush_node"],
    "summary": {"num_up": 3},
}


def reader_of(*scopes: Scope) -> GrantedRole:
    return GrantedRole("made", {scope: frozenset({Permission.READ}) for scope in scopes})


def seen(role: Any, kind: str, data: dict[str, Any]) -> dict[str, Any] | None:
    shown = filter_for(role)
    assert shown is not None
    encoded = shown(frame(StreamMessage("inst-1", kind, "fsid", data)))
    return encoded and msgspec.json.decode(encoded.partition(b"\ndata: ")[2])["data"]


@pytest.mark.parametrize(
    ("scope", "kinds"),
    [
        (Scope.LOG, {"event", "log"}),
        (Scope.TASK, {"request", "output"}),
        (Scope.CLUSTER, {"contact", "status"}),
        (Scope.HOST, {"server"}),
        (Scope.KEY, {"key"}),
        (Scope.POOL, set()),
    ],
)
def test_a_message_is_for_readers_of_its_scope(scope: Scope, kinds: set[str]) -> None:
    role = reader_of(scope)
    assert {kind for kind in KINDS if seen(role, kind, {"n": 1}) is not None} == kinds
    assert seen(role, "resync", {}) == {}


def test_a_new_map_is_told_without_what_the_role_may_not_read() -> None:
    pools = seen(reader_of(Scope.POOL), "map", NEW_MAP)
    assert pools == {**NEW_MAP, "resources": ["pool"], "summary": {}}
    osds = seen(reader_of(Scope.OSD), "map", NEW_MAP)
    assert osds == {**NEW_MAP, "resources": ["osd"]}
    assert seen(reader_of(Scope.LOG), "map", NEW_MAP) is None


def test_a_permission_to_change_is_none_to_be_told() -> None:
    role = GrantedRole("made", {Scope.TASK: frozenset({Permission.UPDATE})})
    assert seen(role, "request", {}) is None


def test_the_built_in_roles_get_everything() -> None:
    assert filter_for(Role.READONLY) is None


def test_what_was_missed_is_cut_down_too(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(StreamHub, "start", lambda hub: None)
    client: Any = None
    hub = StreamHub(client)
    for number, kind in enumerate(("event", "key", "event", "key")):
        hub.publish(StreamMessage(f"inst-{number}", kind, None, {}))
    subscription = hub.subscribe("inst-0", filter_for(reader_of(Scope.KEY)))
    hub.publish(StreamMessage("inst-4", "event", None, {}))
    chunks = iter(subscription)
    next(chunks)
    told = next(chunks)
    assert told.count(b"event: key") == 2
    assert b"event: event" not in told
