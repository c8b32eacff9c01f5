"""Who submitted a request, and with which API call (without secrets)."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any
from urllib.parse import quote

import msgspec

from calamari_api.resources.request import RequestCall
from calamari_api.risks import NOTHING_ACCEPTED, Override, Risk

from ..base.redaction import redacted

MAX_KEPT = 64 * 1024
"""Maximum bytes of a stored body; a CRUSH map's text can be megabytes."""


@dataclass(frozen=True)
class Caller:
    """The origin of a change, for the journal. `fingerprint` is a digest of the API call."""

    user: str = ""
    remote: str = ""
    idempotency_key: str | None = None
    fingerprint: str = ""
    call: RequestCall | None = None
    dry_run: bool = False
    """Change nothing, and return the commands that would run."""
    clusters: frozenset[str] | None = None
    """The fsids that it is limited to; None: all clusters."""
    if_match: str | None = None
    override: Override = NOTHING_ACCEPTED
    """The risks that its call has accepted."""
    covered: tuple[str, ...] = ()
    """The members of an object that its ETag covers; none: all."""
    bulk_risks: tuple[Risk, ...] | None = None
    """For a part of a bulk call that was judged as a whole: the risks of all its parts."""

    def has(self, fsid: str | None) -> bool:
        return self.clusters is None or fsid in self.clusters


def call_of(method: str, parts: list[str], attributes: dict[str, Any]) -> RequestCall:
    """`parts` are the segments of the path, `attributes` the body."""
    path = "/".join(quote(part, safe="~:") for part in parts)
    if len(msgspec.json.encode(attributes)) > MAX_KEPT:
        return RequestCall(method, path, None, False)
    shown = redacted({"path": path, "body": attributes})["body"]
    return RequestCall(method, path, shown or None, shown == attributes)
