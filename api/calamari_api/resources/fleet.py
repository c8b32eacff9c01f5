"""All clusters, with what needs attention in each."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.clusters import LABEL
from calamari_api.declaration import Parameter, Resource
from calamari_api.formats import Time, one_of
from calamari_api.inputs import at_most
from calamari_api.resources import capacity, finding, incident, movement, problem, work
from calamari_api.scopes import Scope
from calamari_api.space_left import SpaceLeft
from calamari_api.unclean_pgs import StepFix, UncleanPgs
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
URGENCIES = "error", "warning", "unknown", "info"
ONE_CLUSTER = Parameter(
    "cluster",
    Annotated[str, at_most(256)],
    "Only the cluster with this name or fsid. Its rank is 1",
)


class Attention(msgspec.Struct):
    """Something that an operator should know about a cluster."""

    topic: Annotated[str, one_of(*TOPICS)]
    urgency: Annotated[str, one_of(*URGENCIES)]
    text: str
    """A sentence"""
    object: str | None = None
    """The id of the incident, alert, finding or request"""


class Concern(msgspec.Struct, kw_only=True):
    """A problem, a finding of the checkup, or something that could not be checked."""

    id: str
    """For a problem, this is its id in `problem` and in notifications"""
    topic: Annotated[str, one_of(*dict.fromkeys((*TOPICS, *problem.TOPICS)))]
    urgency: Annotated[str, one_of(*URGENCIES)]
    title: str
    details: list[str] = []
    since: Time | None = None
    page: str
    """The page of the web UI on which to act, below Calamari's URL"""
    hosts: list[str] = []
    """The hosts whose daemons are down"""
    check: str | None = None
    """The code of Ceph's health check, if it is only that check"""
    planned: str | None = None
    """The work that explains it"""
    silence: str | None = None
    """The id of the silence that covers it"""
    folded: Annotated[str, one_of("muted", "accepted", "over", "last_known", "note")] | None = None
    """Why it does not count for the verdict"""
    is_risk: bool = False
    """It says what could go wrong, so it counts for `verdict`, but not for `verdict_now`"""
    ends_by_itself: bool | None = None
    """Whether waiting helps; null if that is not known"""
    seconds_left: int | None = None
    """If it ends by itself: an estimate, as soon as there is one"""
    step: str | None = None
    """Otherwise: what to do"""
    fix: StepFix | None = None
    """The API call that does the step. Null if none does it safely"""
    unclean: list[UncleanPgs] = []
    """The PGs that it keeps from being clean, with their reasons"""


class StandingRisks(msgspec.Struct):
    """The checkup's warnings and errors that are not accepted."""

    count: int
    """The number of such `concerns`. Findings of one check, or with one remedy, are one, and a
    finding of which Ceph's health warns too is part of that problem"""
    worst: Annotated[str, one_of("error", "warning")] | None
    """null if there is none"""


class RunningWork(msgspec.Struct):
    """An entry of `work`."""

    id: str
    headline: str
    status: str
    needs_person: bool


class OsdCounts(msgspec.Struct):
    total: int
    up: int
    in_: int = msgspec.field(name="in")


class ClientRates(msgspec.Struct):
    """What all clients do in a second."""

    read_bytes: int
    write_bytes: int
    operations: int


class FleetRow(msgspec.Struct, kw_only=True):
    """A cluster. While it is `stale`, everything here is the last that was known."""

    id: str
    """The fsid"""
    name: str
    rank: int
    """1 is the worst. Lost contact, blocked I/O and open incidents come before other errors"""
    labels: dict[str, str]
    verdict: Verdict
    """The worst of `concerns` that is not folded, risks included. It is `unknown` whenever
    `verdict_now` is"""
    verdict_now: Verdict
    """How the cluster is doing now: the worst of `concerns` that is neither folded nor a risk.
    It is `unknown` without contact"""
    standing_risks: StandingRisks | None
    """null: the checkup has not run yet, or your role may not read it"""
    health: str | None
    """Ceph's own health, such as HEALTH_WARN; null while it is not known"""
    concerns: list[Concern]
    """One entry for each cause, by its effect: blocked I/O, damaged data, reduced redundancy, the
    rest, and then risks. There are up to 50, and then up to 50 that are folded"""
    work: list[RunningWork]
    """Up to ten, the most urgent first"""
    osds: OsdCounts | None
    """null: there is no usable OSD map, or your role may not read it"""
    io: ClientRates | None
    """null while the manager's figures are not current"""
    attention: list[Attention]
    """A sentence for each source, not grouped by cause. The most urgent comes first. Beyond three of
    a topic, one more sentence counts the rest"""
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
    space_left: SpaceLeft | None = None
    """As in `df`"""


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
    query=(LABEL, ONE_CLUSTER),
)
