"""Types that cross the RPC between the web process and cthulhu."""

from __future__ import annotations

from typing import Any, Literal

import msgspec

ETAG = "ETag"
IF_NONE_MATCH = "If-None-Match"
IDEMPOTENCY_KEY = "Idempotency-Key"
USER = "X-Calamari-User"
REMOTE = "X-Calamari-Remote"
ONLY_ASKS = "X-Calamari-Only-Asks"
"""On a call that changes something: it changes nothing, and is answered with CommandsTold."""
VERSION = "X-Calamari-Version"
AGE = "X-Calamari-Age"
STALE = "X-Calamari-Stale"

FRESHNESS_HEADERS = (ETAG, VERSION, AGE, STALE)

LIST_WORDS = ("sort", "fields", "limit", "cursor", "page", "page_size")
MAX_PAGE_SIZE = 10_000
"""The original had no bound. More is refused: who got less than asked for would take it for all."""
LIST_OPERATORS = ("eq", "ne", "in", "lt", "lte", "gt", "gte", "contains", "startswith")
"""A filter is `<field>__<operator>=<value>`."""
MAX_BULK = 1000
"""Objects that one bulk call may name."""


class Problem(msgspec.Struct, kw_only=True, omit_defaults=False):
    """An error as it crosses the RPC and as the REST API shows it (RFC 9457).

    `code` is stable and meant for programs, `detail` is for people. `field` names the one
    offending input field, `errors` maps every offending field to its messages.
    """

    status: int
    code: str
    title: str
    detail: str
    type: str = "about:blank"
    field: str | None = None
    errors: dict[str, list[str]] | None = None


class RequestAccepted(msgspec.Struct):
    """The 202 reply to a write: the UserRequest has been committed to the journal."""

    request_id: str


class CommandsTold(msgspec.Struct):
    """What a call would run, line by line, as one would type it; nothing when all is so already."""

    commands: list[str]


class BulkCall(msgspec.Struct):
    """The body of `POST …/<resource>/bulk`: each object has an `id`, for PATCH also attributes."""

    verb: Literal["PATCH", "DELETE"]
    objects: list[dict[str, Any]]


class BulkResult(msgspec.Struct, kw_only=True, omit_defaults=True):
    """What the verb on this one object would have answered by itself."""

    id: int | str
    status: int
    request_id: str | msgspec.UnsetType = msgspec.UNSET
    error: Problem | msgspec.UnsetType = msgspec.UNSET


class BulkSummary(msgspec.Struct):
    count: int
    accepted: int
    unchanged: int
    failed: int
    results: list[BulkResult]


class StreamMessage(msgspec.Struct):
    """One message of the stream (docs/wire.md, section 5)."""

    id: str
    type: str
    fsid: str | None
    data: dict[str, Any]


class GatewayStatus(msgspec.Struct):
    connected: bool
    error: str | None


class MasterStatus(msgspec.Struct):
    """What a host must know of the salt-master to trust and to find it."""

    fingerprint: str
    publish_port: int
    ret_port: int


class HubStatus(msgspec.Struct):
    """The longest that a greenlet of cthulhu had to wait for its turn, in seconds: ever, and in the
    last minute. An idle cthulhu shows 0.01. `recent_cpu` is the longest that cthulhu itself computed
    between two turns; where `recent` is much more, other processes had the processor. `longest_cpu`
    is that of all its life, and `where` the functions in which it was seen then."""

    longest: float
    longest_at: str
    recent: float
    recent_cpu: float
    longest_cpu: float = 0.0
    where: str = ""


class ServiceStatus(msgspec.Struct):
    """Reply to `GET /v1/status`. `started` is ISO 8601, `instance` changes at each start."""

    version: str
    started: str
    instance: str
    gateway: GatewayStatus
    resources: list[str]
    hub: HubStatus | None = None
    """None from a cthulhu that does not tell."""
    master: MasterStatus | None = None
    """None while the gateway or the master cannot be asked."""
