"""Types that cross the RPC between the web process and cthulhu."""

from __future__ import annotations

from typing import Any, Literal

import msgspec

from calamari_api.common import RequestAccepted as RequestAccepted
from calamari_api.risks import Risk

ETAG = "ETag"
ETAG_FIELDS = "X-Calamari-ETag-Fields"
"""The members of an object that its ETag should cover (in a call) or covers (in a reply)."""
IF_MATCH = "If-Match"
IF_NONE_MATCH = "If-None-Match"
IDEMPOTENCY_KEY = "Idempotency-Key"
USER = "X-Calamari-User"
REMOTE = "X-Calamari-Remote"
CLUSTERS = "X-Calamari-Clusters"
"""A JSON list of the fsids that the caller is limited to; absent: all clusters."""
DRY_RUN = "X-Calamari-Only-Asks"
"""A dry run: the write changes nothing and returns a DryRun."""
VERSION = "X-Calamari-Version"
AGE = "X-Calamari-Age"
STALE = "X-Calamari-Stale"
DETAILS = "X-Calamari-Details"
"""`200/10000`: how many of a list's rows have their details."""
BEHIND = "X-Calamari-Behind"
"""`true` if cached rows predate a change that is known already."""

FRESHNESS_HEADERS = (ETAG, ETAG_FIELDS, VERSION, AGE, STALE, DETAILS, BEHIND)

HIDDEN_SCOPES = "hidden_scope"
"""A query parameter, once for each scope whose data the caller may not read."""
LIST_WORDS = ("sort", "fields", "limit", "cursor", "page", "page_size")
MAX_PAGE_SIZE = 10_000
"""The original had no limit. More is rejected, since a truncated page would look complete."""
LIST_OPERATORS = ("eq", "ne", "in", "lt", "lte", "gt", "gte", "contains", "startswith")
"""A filter is `<field>__<operator>=<value>`."""
MAX_BULK = 1000


class Problem(msgspec.Struct, kw_only=True, omit_defaults=False):
    """An error (RFC 9457). `code` is stable and meant for programs, `detail` is for people.

    `field` names one invalid input field, `errors` maps every invalid field to its messages.
    `risks` are those that the caller would have to accept.
    """

    status: int
    code: str
    title: str
    detail: str
    type: str = "about:blank"
    field: str | None = None
    errors: dict[str, list[str]] | None = None
    risks: list[Risk] | msgspec.UnsetType = msgspec.UNSET


class DryRun(msgspec.Struct):
    """The command lines that a call would run; empty if nothing would change."""

    commands: list[str]


class BulkCall(msgspec.Struct):
    """The body of `POST …/<resource>/bulk`: objects with `id` and, for PATCH, attributes."""

    verb: Literal["PATCH", "DELETE"]
    objects: list[dict[str, Any]]


class BulkResult(msgspec.Struct, kw_only=True, omit_defaults=True):
    """The outcome for one object, as if it had been a separate call."""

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
    """One message of the stream (docs/api.md)."""

    id: str
    type: str
    fsid: str | None
    data: dict[str, Any]


class GatewayStatus(msgspec.Struct):
    connected: bool
    error: str | None


class MasterStatus(msgspec.Struct):
    """What a minion needs to find and trust salt-master."""

    fingerprint: str
    publish_port: int
    ret_port: int
    interface: str = ""


class HubStatus(msgspec.Struct):
    """Stalls of cthulhu's event loop, in seconds.

    `longest` is the maximum since the start, `recent` that of the last minute. `longest_cpu` and
    `recent_cpu` count only cthulhu's own CPU time; if `recent` is much larger, other processes had
    the CPU. `where` is the stack during `longest_cpu`.
    """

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
    """None from an older cthulhu."""
    master: MasterStatus | None = None
    """None while salt-gateway or salt-master is unreachable."""
