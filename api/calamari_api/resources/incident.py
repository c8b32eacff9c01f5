"""Incidents, with their suspects and their evidence."""

from __future__ import annotations

from typing import Annotated, Any

import msgspec

from calamari_api.declaration import NEVER, UPDATE, Detail, Operation, Parameter, Resource
from calamari_api.formats import Time, one_of
from calamari_api.scopes import Scope

SUSPECTS = (
    "disk",
    "db_device",
    "osd",
    "link",
    "host",
    "bucket",
    "daemon",
    "option",
    "pool",
    "flag",
    "setting",
    "crush",
    "client",
    "image",
    "object",
    "s3_bucket",
    "work",
)
ENTRIES = ("event", "request", "command", "map", "option", "log", "kernel", "crash")


class NextStep(msgspec.Struct):
    """An API call, which passes the same permissions and safety checks as any other."""

    summary: str
    method: str
    path: str
    """Below `/api/v2`"""
    body: dict[str, Any] | None = None


class Clue(msgspec.Struct):
    """A reason, as fields."""

    code: str
    source: str
    """The kind of evidence, such as `latency` or `pings`. `context` proves nothing"""
    values: dict[str, Any]


class Suspect(msgspec.Struct):
    """A possible cause."""

    id: str
    kind: Annotated[str, one_of(*SUSPECTS)]
    name: str
    host: str | None
    osds: list[int]
    """The OSDs that depend on it, at most 100"""
    score: int
    """It only serves to rank the suspects"""
    confidence: Annotated[str, one_of("strong", "moderate", "weak")]
    reasons: list[str]
    advice: str
    step: NextStep | None
    """Only one suspect has one: on strong evidence, if a single call is safe, and while no other
    step is being watched"""
    clues: list[Clue] = []
    """One for each reason; none in incidents of 2.2.0"""
    unchecked: list[str] = []
    """What is open, and keeps the evidence from being strong"""
    is_current: bool = False
    """The last round of an open incident still shows it"""


class RuledOut(msgspec.Struct):
    """A possible cause that the evidence contradicts, or that another one explains."""

    id: str
    kind: str
    """As that of a suspect"""
    name: str
    reason: str
    clue: Clue


class TakenStep(msgspec.Struct):
    """A step that was offered, and that the cluster has then shown."""

    suspect: str
    summary: str
    noticed_at: Time
    outcome: Annotated[
        str, one_of("watching", "helped", "helped_partly", "did_not_help", "unknown")
    ]
    undo: NextStep | None
    """Null if it has helped or has been undone, and once the incident has ended"""


class DamagedShard(msgspec.Struct):
    """A replica or an erasure-coded shard of an object."""

    object: str
    osd: int
    shard: int | None
    """Its number, in an erasure-coded pool"""
    errors: list[str]
    host: str | None
    disk: str | None
    image: str | None = None
    """The RBD image that the object is a part of"""
    owner: str | None = None
    """The owner of that image"""


class DamagedPg(msgspec.Struct):
    """An inconsistent placement group."""

    id: str
    shards: list[DamagedShard]
    """At most 20"""
    repair_is_safe: bool | None
    """Null if that is not known"""
    verdict: str
    step: NextStep | None = None


class IncidentRow(msgspec.Struct):
    """A time in which the cluster's health was worse, or its latency had jumped."""

    id: int
    opened_at: Time
    ended_at: Time | None
    closed_by: str | None
    """The user, if it has not ended by itself"""
    signs: list[str]
    """What has opened it, and what has followed. Blocked I/O comes first"""
    conclusion: str
    suspects: list[Suspect]
    """The most likely first"""
    damaged: list[DamagedPg]
    notes: list[str]
    """What was noticed but is no fault, and what could not be collected"""
    collected_at: Time | None
    """When the last evidence was saved"""
    ruled_out: list[RuledOut]
    """At most 12"""
    steps: list[TakenStep]


class TimelineChange(msgspec.Struct, frozen=True):
    """The same change of one or more objects. Its fields are those of `difference`, with rules by name."""

    kind: str
    names: tuple[str, ...]
    change: str
    field: str | None
    before: str | None
    after: str | None


class TimelineEntry(msgspec.Struct, frozen=True):
    """Something that happened in the hour before an incident, or during it."""

    when: Time
    kind: Annotated[str, one_of(*ENTRIES)]
    """A `request` came through Calamari, and a `command` is from Ceph's audit log"""
    text: str
    who: str | None = None
    """Calamari's user, or the cephx user and its address, or the daemon or host that reports it"""
    topic: str | None = None
    """Of a command, its words without arguments, such as `osd set`. Of an event, what it is about"""
    change: TimelineChange | None = None
    """Of the kinds `map` and `option`. Incidents of 2.2.0 have neither this nor `topic`"""


class SavedSeries(msgspec.Struct):
    name: str
    points: list[tuple[float, float]]
    """Seconds since 1970, and the value"""


class SavedGraph(msgspec.Struct):
    """A graph around an incident, at the resolution at which it was collected."""

    title: str
    unit: str
    series: list[SavedSeries]


class IncidentReport(msgspec.Struct):
    """A document that can be read without Calamari."""

    filename: str
    markdown: str


RESOURCE = Resource(
    name="incident",
    scope=Scope.HEALTH,
    combines=(
        Scope.OSD,
        Scope.PG,
        Scope.POOL,
        Scope.CONFIG,
        Scope.LOG,
        Scope.TASK,
        Scope.METRICS,
        Scope.CRUSH,
        Scope.RBD,
        Scope.S3,
    ),
    help="Incidents of worse health or slow I/O, the newest first. Calamari opens one when health worsens or latency jumps, "
    "saves the evidence, and ranks the suspects.",
    row=IncidentRow,
    in_cluster=True,
    own_urls=True,
    written="ended_at",
    details={
        "timeline": Detail("What happened before and during the incident", list[TimelineEntry]),
        "graphs": Detail("The graphs around the incident", list[SavedGraph]),
        "evidence": Detail("Each saved round of evidence", list[dict[str, Any]]),
        "report": Detail(
            "The incident as a document, without secrets",
            IncidentReport,
            query=(Parameter("anonymize", bool, "Replace names and addresses"),),
        ),
    },
    commands={
        "close": Operation(
            "End the incident now. Further trouble opens a new one",
            UPDATE,
            NEVER,
            replies={204: None},
            harmless="It ends only Calamari's collection of evidence, and keeps what was "
            "collected.",
        ),
    },
)
