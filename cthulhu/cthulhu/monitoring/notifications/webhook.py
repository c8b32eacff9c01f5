"""Targets of kind `webhook`: a URL that receives JSON, in Calamari's or a chat service's format."""

from __future__ import annotations

import hashlib
import hmac
from typing import Any

import msgspec

from calamari_api.resources.event import EventRow
from calamari_api.resources.problem import CurrentProblemRow

from . import http
from .chat import BODIES, format_of
from .message import Message

SIGNATURE = "X-Calamari-Signature"


class WebhookBody(msgspec.Struct, omit_defaults=True):
    """`text` is what chat services display. `events` holds at most 100 of `count`."""

    id: str
    test: bool
    subject: str
    text: str
    count: int
    events: list[EventRow]
    link: str | None
    problems: list[CurrentProblemRow] | None = None
    """For a target that gets problems: those that have begun or got worse."""
    resolved: list[CurrentProblemRow] | None = None


def send(settings: dict[str, Any], secrets: dict[str, str], message: Message) -> str:
    """Raises as `http.post`. Returns "": there is no partial failure."""
    url, form = secrets["webhook_url"], settings.get("format", "json")
    if form == "json" and format_of(url) == "slack":  # targets from before that format existed
        form = "slack"
    body = msgspec.json.encode(BODIES[form](message) if form in BODIES else _own_body(message))
    if form == "discord":
        # Without this, Discord reports success before it validates the message.
        url += "&wait=true" if "?" in url else "?wait=true"
    key = secrets.get("webhook_secret")
    http.post(url, body, settings, secrets, {SIGNATURE: signature(key, body)} if key else {})
    return ""


def send_heartbeat(settings: dict[str, Any], secrets: dict[str, str], message: Message) -> str:
    http.post(secrets["webhook_url"], b"{}", settings, secrets)
    return ""


def _own_body(message: Message) -> WebhookBody:
    subject, news = f"[Calamari] {message.subject}", message.news
    return WebhookBody(
        message.id,
        message.is_test,
        subject,
        f"{subject}\n{message.text_with_link}",
        message.count,
        message.events,
        message.link or None,
        [it.row() for it in (*news.begun, *news.worse)] if news else None,
        [it.row() for it in news.ended] if news else None,
    )


def signature(secret: str, body: bytes) -> str:
    """`sha256=` and the HMAC of the body, in hexadecimal."""
    return f"sha256={hmac.new(secret.encode(), body, hashlib.sha256).hexdigest()}"
