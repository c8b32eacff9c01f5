"""Chat servers are told in their own formats.

None of them is asked here: servers on loopback stand for them, which are as strict as Microsoft's,
Google's and Discord's documentation says that they are.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from cthulhu.errors import NotDelivered
from cthulhu.events.event import Severity
from cthulhu.monitoring.notifications.chat import BODIES, format_of
from cthulhu.monitoring.notifications.message import Message
from tests.fixtures.receivers import WebServer, listening
from tests.fixtures.service.rpc_calls import Service

LINK = "https://calamari.example.com/cluster/5c3a/osds/3"
MARKUP = "pool *a_b* <users/all> [x](https://evil.example.com) ```@everyone"


def message(lines: int) -> Message:
    text = "\n".join([f"2026-12-17 10:03:12 UTC  {Severity.WARNING.name}  {MARKUP}"] * lines)
    return Message("1.2", f"WARNING: {MARKUP}", f"{text}\n", lines, [], LINK)


def shown_in_teams(body: dict[str, Any]) -> str:
    """A workflow answers 202 to anything, but posts only what is an Adaptive Card in an attachment."""
    assert len(json.dumps(body, ensure_ascii=False).encode()) < 28_000
    assert body["type"] == "message"
    (attachment,) = body["attachments"]
    assert attachment["contentType"] == "application/vnd.microsoft.card.adaptive"
    card = attachment["content"]
    assert (card["type"], card["version"]) == ("AdaptiveCard", "1.2")
    # Markdown is read in a TextBlock, and not in a TextRun.
    runs = [run for block in card["body"] for run in block["inlines"]]
    assert {run["type"] for run in runs} == {"TextRun"}
    (action,) = card["actions"]
    assert action["type"] == "Action.OpenUrl"
    return "\n".join([*(run["text"] for run in runs), action["url"]])


def shown_in_google_chat(body: dict[str, Any]) -> str:
    assert body.keys() == {"text"}, "400: Unknown name"
    assert len(json.dumps(body, ensure_ascii=False).encode()) < 32_000
    assert "<users/" not in body["text"]
    return str(body["text"])


def shown_in_discord(body: dict[str, Any]) -> str:
    assert 0 < len(body["content"]) <= 2000, "400: Must be 2000 or fewer in length."
    assert body["allowed_mentions"] == {"parse": []}
    return str(body["content"])


SHOWN: dict[str, Callable[[dict[str, Any]], str]] = {
    "teams": shown_in_teams,
    "google_chat": shown_in_google_chat,
    "discord": shown_in_discord,
}


@pytest.mark.parametrize("lines", [1, 100])
@pytest.mark.parametrize("name", SHOWN)
def test_each_shows_the_text_and_the_link_however_long_it_is(name: str, lines: int) -> None:
    shown = SHOWN[name](BODIES[name](message(lines)))
    assert "pool *a_b* " in shown
    assert shown.endswith(LINK)
    if name != "teams":
        assert shown.count("```") == 2, "nothing of it leaves the block of code"


@pytest.fixture
def web() -> Iterator[WebServer]:
    with listening(WebServer()) as server:
        yield server


@pytest.mark.parametrize("name", SHOWN)
def test_a_target_is_sent_its_configured_format(calls: Service, web: WebServer, name: str) -> None:
    row = json.loads(
        calls.write(
            "POST",
            "notification_target",
            name="chat",
            kind="webhook",
            webhook_url=f"{web.url}/hook?key=1",
            format=name,
            calamari_url=LINK,
        ).body
        or b""
    )
    assert row["format"] == name
    web.status = 202
    calls.write("POST", f"notification_target/{row['id']}/command/test")
    ((path, _, body),) = web.posts
    assert "This is a test from Calamari" in SHOWN[name](json.loads(body))
    assert path == ("/hook?key=1&wait=true" if name == "discord" else "/hook?key=1")
    web.status = 400
    with pytest.raises(NotDelivered, match="400 Bad Request"):
        calls.write("POST", f"notification_target/{row['id']}/command/test")


@pytest.mark.parametrize(
    ("url", "expected"),
    [
        ("https://prod-12.westeurope.logic.azure.com:443/workflows/1/triggers/manual", "teams"),
        ("https://1.2.environment.api.powerplatform.com/powerautomate/x", "teams"),
        ("https://chat.googleapis.com/v1/spaces/A/messages?key=1&token=2", "google_chat"),
        ("https://discord.com/api/webhooks/1/abc", "discord"),
        ("https://discord.com/api/webhooks/1/abc/slack", "json"),
        ("https://hooks.slack.com/services/T/B/X", "slack"),
        ("https://chat.example.com/hooks/1", "json"),
    ],
)
def test_the_format_is_guessed_from_the_url(url: str, expected: str) -> None:
    assert format_of(url) == expected
