"""Targets of kind `webhook`: a URL that receives JSON, in Calamari's or a chat service's format."""

from __future__ import annotations

import hashlib
import hmac
import urllib.request
from typing import Any

import msgspec

from calamari_api.resources.event import EventRow

from ... import __version__
from .chat import BODIES
from .message import Message
from .tls import tls

TIMEOUT = 10.0
SIGNATURE = "X-Calamari-Signature"


class WebhookBody(msgspec.Struct):
    """`text` is what chat services display. `events` holds at most 100 of `count`."""

    id: str
    test: bool
    subject: str
    text: str
    count: int
    events: list[EventRow]
    link: str | None


class _NoRedirect(urllib.request.HTTPRedirectHandler):
    """A redirect would turn the POST into an empty GET, which would look like a delivery."""

    def redirect_request(self, *arguments: Any, **keywords: Any) -> None:
        return None


def send(settings: dict[str, Any], secrets: dict[str, str], message: Message) -> str:
    """Raises OSError, HTTPException. Returns "": there is no partial failure."""
    url, to_chat = secrets["webhook_url"], BODIES.get(settings.get("format", ""))
    body = msgspec.json.encode(to_chat(message) if to_chat else _own_body(message))
    if settings.get("format") == "discord":
        # Without this, Discord reports success before it validates the message.
        url += "&wait=true" if "?" in url else "?wait=true"
    headers = {"Content-Type": "application/json", "User-Agent": f"Calamari/{__version__}"}
    if secrets.get("webhook_secret"):
        headers[SIGNATURE] = signature(secrets["webhook_secret"], body)
    request = urllib.request.Request(url, body, headers, method="POST")
    opener = urllib.request.build_opener(_NoRedirect, urllib.request.HTTPSHandler(context=tls()))
    with opener.open(request, timeout=TIMEOUT):
        return ""


def _own_body(message: Message) -> WebhookBody:
    subject = f"[Calamari] {message.subject}"
    return WebhookBody(
        message.id,
        message.is_test,
        subject,
        f"{subject}\n{message.text_with_link}",
        message.count,
        message.events,
        message.link or None,
    )


def signature(secret: str, body: bytes) -> str:
    """`sha256=` and the HMAC of the body, in hexadecimal."""
    return f"sha256={hmac.new(secret.encode(), body, hashlib.sha256).hexdigest()}"
