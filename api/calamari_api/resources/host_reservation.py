"""Reservations of hosts for maintenance."""

from __future__ import annotations

from enum import StrEnum
from typing import Annotated

import msgspec

from calamari_api.declaration import ALWAYS, CREATE, DELETE, NEVER, UPDATE, Operation, Resource
from calamari_api.formats import FSID, HOST, Time, Uuid, one_of
from calamari_api.inputs import BLANK, Input, Seconds, at_most, between, matching
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope
from calamari_api.verdict import Verdict

HostName = Annotated[str, matching(HOST)]
Duration = Annotated[Seconds, between(1, 30 * 86400)]


class State(StrEnum):
    QUEUED = "queued"
    PREPARING = "preparing"
    GRANTED = "granted"
    RETURNING = "returning"
    RESTORING = "restoring"
    COMPLETE = "complete"
    CANCELLED = "cancelled"


class HostReservationRow(msgspec.Struct, kw_only=True):
    """A reservation, which asks for permission to take one host down."""

    id: Uuid
    host: str
    state: Annotated[str, one_of(*map(str, State))]
    """The host may go down only while this is `granted`. It is `returning` after the release, and
    `complete` when the daemons are back and their PGs have recovered"""
    status: str
    """What it waits for, or how it has ended"""
    verdict: Verdict
    """Whether the host may go down now. It may with `ok` and `warning`. It is `unknown` unless the
    reservation is granted, and was checked within the last 15 s"""
    sees_reboot: bool
    """False under cephadm, whose maintenance restarts the daemons even without a reboot"""
    reason: str
    user: str
    daemons: list[str]
    """Those that have run on the host since its turn came"""
    flags: list[str]
    """The flags that Calamari keeps set for it, and unsets when nothing needs them any more"""
    created_at: Time
    granted_at: Time | None
    expires_at: Time | None
    """When the daemons should be back; null until it is granted"""
    is_overdue: bool
    """It has expired. That raises an alert, and no other host is granted until it is extended or
    its daemons are back"""
    released_at: Time | None
    ended_at: Time | None


class HostReservationCreate(AcceptsRisks, kw_only=True):
    host: HostName
    """The host's name, as Ceph's daemons report it"""
    reason: Annotated[str, BLANK, at_most(200)] = ""
    """Why the host goes down"""
    expires_in: Duration = 7200
    """The time from the grant until the daemons should be back"""


class HostRelease(Input):
    finished: bool = False
    """No reboot is pending: it is over, or none is needed. Without this, the reservation waits
    until the host's daemons have restarted"""


class HostExtension(Input):
    expires_in: Duration
    """The time from now until the daemons should be back"""


_ROW = {200: HostReservationRow}

RESOURCE = Resource(
    name="host_reservation",
    scope=Scope.RESERVATION,
    help="The reservations of hosts for patching or a reboot. A reservation is granted when "
    "the cluster can do without the host and all other reserved ones. The list has those that have "
    "not ended and the last 100 others, newest first.",
    row=HostReservationRow,
    in_cluster=True,
    id_pattern=FSID,
    bulk=False,
    own_urls=True,
    timeout=120,
    written="released_at",
    create=Operation(
        "Queue a reservation of a host",
        CREATE,
        NEVER,
        HostReservationCreate,
        replies={201: HostReservationRow},
    ),
    commands={
        "release": Operation(
            "Let the reservation end when the host is back, or withdraw it if it is not yet granted",
            UPDATE,
            NEVER,
            HostRelease,
            replies=_ROW,
            harmless="It stops nothing, and the host counts as absent until its daemons are back.",
        ),
        "check": Operation(
            "Check again whether the host may go down",
            UPDATE,
            ALWAYS,
            replies=_ROW,
            harmless="It only repeats the admission check.",
        ),
        "extend": Operation(
            "Give the host more time",
            UPDATE,
            NEVER,
            HostExtension,
            replies=_ROW,
            harmless="It only moves the time of the expiry.",
        ),
        "cancel": Operation(
            "End the reservation and unset its flags, even if the host is not back",
            DELETE,
            NEVER,
            replies=_ROW,
            harmless="It stops nothing, and the admission check does not count on a daemon that is down.",
        ),
    },
)
