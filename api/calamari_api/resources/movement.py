"""Paced movements of data."""

from __future__ import annotations

from enum import StrEnum
from typing import Annotated

import msgspec

from calamari_api.declaration import NEVER, UPDATE, Operation, Resource
from calamari_api.formats import FSID, Time, Uuid, one_of
from calamari_api.inputs import UNSET, Input, InvalidInput, Name, Unset, at_most, between
from calamari_api.resources.movement_plan import BALANCE, KINDS, Goal
from calamari_api.risks import AcceptedRisks, AcceptsRisks, Override, Risk, accepted_in
from calamari_api.scopes import Scope
from calamari_api.verdict import Verdict

PerOsd = Annotated[int, between(1, 64)]
Windows = Annotated[list[Name], at_most(50)]
Milliseconds = Annotated[float, between(0.01, 600_000)]
AUTOMATIC, FIXED = "automatic", "fixed"
Pace = Annotated[str, one_of(AUTOMATIC, FIXED)]


class Stage(StrEnum):
    STARTING = "starting"
    AWAITING_OSDS = "awaiting_osds"
    PINNING = "pinning"
    MOVING = "moving"
    IDLE = "idle"
    RESTORING = "restoring"
    COMPLETE = "complete"
    FAILED = "failed"
    CANCELLED = "cancelled"


class OsdPace(msgspec.Struct, kw_only=True):
    """An OSD that has data to send or to receive."""

    osd: int
    backfills: int
    """Those that it takes part in, as primary or target. It is above `limit` shortly before one
    ends, and after the limit was lowered"""
    limit: int
    has_clients: bool | None
    """Clients use its pools; null if that is not known"""
    latency_ms: float | None
    """Its mean commit latency in the last seconds; null if it has committed nothing"""
    usual_latency_ms: float | None
    """The same with clients and without a backfill; null until that has been seen"""
    share_percent: int | None = None
    """With `spare_clients`: the share of its capacity that backfills may take; null without a limit"""


class AutomaticPace(msgspec.Struct, kw_only=True):
    """What the automatic pace has found at `checked_at`."""

    bytes_per_second: int | None
    """Of the running backfills; null until their speed has been measured"""
    limited_by: Annotated[str, one_of("latency", "unknown_latency", "ceph")] | None
    """Why no more PGs are released: the latency of OSDs with clients, that it is not known, or
    Ceph's `osd_max_backfills`. It is null if no PG waits for a place; see `status` then"""
    osds_slowed: int
    """The number of OSDs that may run fewer backfills at once than Ceph allows"""
    osds: list[OsdPace]
    """The 20 that will take longest, in that order"""


class MovementRow(msgspec.Struct, kw_only=True):
    """A paced movement of data. A cluster has at most one that has not ended."""

    id: Uuid
    kind: Annotated[str, one_of(*KINDS)]
    headline: str
    continuous: bool
    """Balance again whenever that gains enough space, until the movement is cancelled"""
    stage: Annotated[str, one_of(*map(str, Stage))]
    paused: bool
    is_window_closed: bool
    """It waits for its next time window"""
    status: str
    """What it is doing or waiting for. At the end: why it has ended, and what differs from the
    start or from the request"""
    verdict: Verdict
    """Whether Ceph has shown the goal: `unknown` until the end, `error` if it has failed, and
    `warning` if it was cancelled or something else differs"""
    user: str
    started_at: Time
    ended_at: Time | None
    checked_at: Time | None
    """When the progress was last read from the cluster"""
    pgs_moving: int
    """PGs that are backfilling, whoever has caused that"""
    pgs_left: int
    """PGs that wait for their turn"""
    bytes_moved: int
    bytes_left: int
    seconds_left: int | None
    """At the measured speed, including the hours outside its windows; null while it is paused, and
    until a speed is known"""
    pgs_unpinned: int
    """PGs that could not be held in place, and backfill beyond the limit"""
    unpinned: list[str]
    """The ids of the first 1,000"""
    backfills_per_osd: int
    """At the fixed pace: the most backfills that an OSD may have at once, as source or target"""
    pace: Pace = FIXED
    """`automatic` sets the number of backfills for each OSD by its latency"""
    automatic: AutomaticPace | None = None
    """It is null at the fixed pace, and outside the stage `moving`"""
    spare_clients: bool = False
    """Each backfill is slowed as far as the clients' latency needs it"""
    windows: list[str]
    """When PGs are released, such as `Mon-Fri 20:00-06:00` or `Sat,Sun`. Empty: always"""
    time_zone: str
    """The time zone of the windows, such as Europe/Berlin"""
    max_latency_ms: float | None
    """While the clients' mean latency is above this, fewer PGs move at once, down to one"""
    latency_ms: float | None
    """The last measurement; null without `max_latency_ms`, or if there is none"""
    holds: list[str]
    """The flags and settings that it has changed and will restore"""
    turns_balancer_on: bool
    """At its end. Ceph's balancer then moves PGs, also back onto an OSD that is half drained"""
    warnings: list[str]
    risks: list[Risk] = []
    """The risks that have arisen since its start, and for which it waits. `resume` accepts them"""


class MovementCreate(Goal, kw_only=True):
    continuous: bool = False
    new_osds: Annotated[int, at_most(10_000)] = 0
    """Wait for this many OSDs to be created, by any tool, and then add them. Until then, new OSDs
    get the CRUSH weight 0"""
    pace: Pace | None = None
    """`automatic` moves data as fast as the clients allow. It is the default unless a limit for
    backfills or latency is given"""
    backfills_per_osd: PerOsd | None = None
    """For the fixed pace: the most backfills that an OSD may have at once; 2 by default"""
    windows: Windows = []
    time_zone: Name = "UTC"
    max_latency_ms: Milliseconds | None = None
    spare_clients: bool = False
    """Slow each backfill until clients hardly feel it, which can take four times as long. Under
    mClock this also slows scrubs and snapshot trimming. It needs the automatic pace"""
    accept_risks: AcceptedRisks = []
    """Start despite these risks: codes, or the entries `accept` of the plan's `risks`. Any other
    risk still refuses, and one that arises later makes the movement wait"""

    @property
    def override(self) -> Override:
        return accepted_in(self)

    def check(self) -> None:
        AcceptsRisks(accept_risks=self.accept_risks).check()  # a Struct has one base with fields
        self.check_kind(new_osds=self.new_osds)
        _check_pace(self.pace, self.backfills_per_osd, self.spare_clients)
        if self.continuous and self.kind != BALANCE:
            raise InvalidInput.of("continuous", "This needs the kind balance")


class MovementUpdate(Input):
    pace: Pace | Unset = UNSET
    backfills_per_osd: PerOsd | Unset = UNSET
    windows: Windows | Unset = UNSET
    time_zone: Name | Unset = UNSET
    max_latency_ms: Milliseconds | Unset | None = UNSET
    spare_clients: bool | Unset = UNSET

    def check(self) -> None:
        _check_pace(self.pace, self.backfills_per_osd, self.spare_clients)


def _check_pace(pace: object, backfills_per_osd: object, spare_clients: object) -> None:
    if spare_clients is True and (pace == FIXED or isinstance(backfills_per_osd, int)):
        field = "pace" if pace == FIXED else "backfills_per_osd"
        raise InvalidInput.of(field, "Only the automatic pace can spare the clients")
    if pace == AUTOMATIC and isinstance(backfills_per_osd, int):
        raise InvalidInput.of("backfills_per_osd", "The automatic pace sets this by itself")


def _command(text: str, harmless: str = "") -> Operation:
    return Operation(text, UPDATE, NEVER, replies={200: MovementRow}, harmless=harmless)


RESOURCE = Resource(
    name="movement",
    scope=Scope.CRUSH,
    help="Movements of data at a set pace: to balance the OSDs, to add or drain them, or after a change "
    "of weights or rules. PGs are held in place by upmaps and released a few at a time. The list "
    "has the last 20, newest first.",
    row=MovementRow,
    in_cluster=True,
    id_pattern=FSID,
    bulk=False,
    own_urls=True,
    timeout=300,
    written="paused",
    create=Operation("Start a movement", UPDATE, NEVER, MovementCreate, replies={201: MovementRow}),
    update=Operation(
        "Change the movement's pace",
        UPDATE,
        NEVER,
        MovementUpdate,
        replies={200: MovementRow},
        harmless="It changes only when and how fast PGs move, within Ceph's own limit of backfills.",
    ),
    commands={
        "pause": _command(
            "Pause the movement, so that no new backfills start; those that are backfilling finish",
            "Each PG keeps its replicas where they are, and degraded PGs still recover.",
        ),
        "resume": _command(
            "Resume the movement, or let it go on despite the risks for which it waits"
        ),
        "cancel": _command(
            "End the movement, and restore the settings that it has changed. The PGs stay where they are, unless Ceph's balancer "
            "is turned on again"
        ),
    },
)
