"""A limited caller's stream has only messages about its clusters."""

from __future__ import annotations

import msgspec
import pytest
from django.test import Client

from calamari_rest.stream import StreamHub
from cthulhu.wire import StreamMessage
from tests.fixtures.web.two_clusters import MARK, OURS, SHARED_HOST, THEIRS, TwoClusters, call

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]


@pytest.mark.parametrize("two", [True], indirect=True)
@pytest.mark.parametrize("caller", ["member", "root_token"])
def test_neither_new_nor_missed_messages_tell_of_the_other(
    two: TwoClusters, caller: str, request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch
) -> None:
    client: Client = request.getfixturevalue(caller)
    two.fill()
    two.manager.stream.publish("key", None, {"id": f"{MARK}-new.sim", "status": "pre"})
    two.manager.stream.publish("server", None, {"fqdn": f"{MARK}-old.sim", "removed": True})
    lines = two.manager.stream._backlog(None)
    messages = [msgspec.json.decode(line, type=StreamMessage) for line in lines]
    hub = StreamHub(None)
    monkeypatch.setattr("calamari_rest.views.stream.hub", lambda: hub)
    monkeypatch.setattr("django.db.connections.close_all", lambda: None)
    for message in messages:
        hub.publish(message)
    reply = call(client, "GET", "stream", **{"Last-Event-ID": messages[0].id})
    for message in messages:
        hub.publish(message)
    chunks = iter(reply.streaming_content)
    told = (next(chunks) + next(chunks)).decode()
    assert [word for word in (MARK, THEIRS) if word in told] == []
    for word in (OURS, SHARED_HOST, *(f"event: {kind}" for kind in ("map", "request", "server"))):
        assert word in told

    if caller == "member":
        two.do("PATCH", "role/team", {"clusters": []})
        hub.publish(messages[-1])
        hub.publish(StreamMessage("", "status", OURS, {}))
        assert list(chunks) == []
