"""Who submitted a request, and with which API call (without secrets)."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any
from urllib.parse import quote

import msgspec

from ..redaction import redacted

MAX_KEPT = 64 * 1024
"""Bytes of a body; the text of a CRUSH map can have megabytes."""


class RequestCall(msgspec.Struct):
    """The call of the API that asked for a request; secrets read `(hidden)`."""

    method: str
    path: str
    """Below `/api/v2/`"""
    body: Any
    """As JSON; None when there was none, or it is not kept."""
    complete: bool
    """Nothing was left out: the same call can be sent again"""


@dataclass(frozen=True)
class Caller:
    """Who asks, for the journal: user name, remote address, Idempotency-Key and body digest; and
    the call, when it was one of the API."""

    user: str = ""
    remote: str = ""
    idempotency_key: str | None = None
    fingerprint: str = ""
    call: RequestCall | None = None
    dry_run: bool = False
    """Nothing is changed: the answer is the commands that the call would run."""


def call_of(method: str, parts: list[str], attributes: dict[str, Any]) -> RequestCall:
    """The call on `parts`, the segments of its path, with what its body said."""
    path = "/".join(quote(part, safe="~:") for part in parts)
    if len(msgspec.json.encode(attributes)) > MAX_KEPT:
        return RequestCall(method, path, None, False)
    shown = redacted(attributes)
    return RequestCall(method, path, shown or None, shown == attributes)
