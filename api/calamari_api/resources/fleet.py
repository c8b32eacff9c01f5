"""All clusters, with what needs attention in each."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.clusters import LABEL
from calamari_api.declaration import Resource
from calamari_api.formats import Time, one_of
from calamari_api.resources import capacity, finding, incident, movement, work
from calamari_api.scopes import Scope
from calamari_api.verdict import Verdict

TOPICS = (
    "contact",
    "blocked_io",
    "incident",
    "health",
    "alert",
    "finding",
    "recovery",
    "connection",
    "movement",
    "work",
    "request",
)


class Attention(msgspec.Struct):
    """Something that an operator should know about a cluster."""

    topic: Annotated[str, one_of(*TOPICS)]
    urgency: Annotated[str, one_of("error", "warning", "unknown", "info")]
    text: str
    """A sentence"""
    object: str | None = None
    """The id of the incident, alert, finding or request"""


class FleetRow(msgspec.Struct, kw_only=True):
    """A cluster. While it is `stale`, everything here is the last that was known."""

    id: str
    """The fsid"""
    name: str
    rank: int
    """1 is the worst. Blocked I/O, lost contact and open incidents come before other errors"""
    labels: dict[str, str]
    verdict: Verdict
    """The worst of `attention`; `unknown` without contact"""
    attention: list[Attention]
    """The most urgent first. Beyond three of a topic, one more sentence counts the rest"""
    stale: bool
    versions: list[str]
    """Those of Ceph that its daemons run, the oldest first; empty if they are not known"""
    version_risks: list[str]
    """What the checkup says about them"""
    raw_used_bytes: int | None
    raw_bytes: int | None
    """Of all OSDs. Both are null while the manager's figures are not current"""
    stored_bytes: int | None
    safe_bytes: int | None
    safe_reached_at: Time | None
    host_verdict: Verdict
    """Whether it survives the loss of a host. These four fields are those of `capacity`"""
    analysed_at: Time | None
    """When they were calculated"""


_PARTS = capacity.RESOURCE, finding.RESOURCE, incident.RESOURCE, movement.RESOURCE, work.RESOURCE
_SCOPES = {scope for part in _PARTS for scope in (part.scope, *part.combines) if scope}

RESOURCE = Resource(
    name="fleet",
    scope=Scope.CLUSTER,
    combines=tuple(sorted(_SCOPES - {Scope.CLUSTER})),
    help="All clusters, the worst first, with what needs attention in each. It waits for no cluster.",
    row=FleetRow,
    is_global=True,
    serves_limited=True,
    list_only=True,
    query=(LABEL,),
)
