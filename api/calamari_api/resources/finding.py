"""The findings of the checkup."""

from __future__ import annotations

from typing import Annotated, Any

import msgspec

from calamari_api.declaration import NEVER, UPDATE, Operation, Resource
from calamari_api.formats import PATH, Time, one_of
from calamari_api.inputs import Input, at_most
from calamari_api.scopes import Scope

FindingSeverity = Annotated[str, one_of("ERROR", "WARNING", "INFO")]
SCOPES = (
    Scope.POOL,
    Scope.OSD,
    Scope.PG,
    Scope.CONFIG,
    Scope.CEPHFS,
    Scope.CEPHX,
    Scope.S3,
    Scope.NFS,
)
"""Those that a check can ask of its readers."""


class Fix(msgspec.Struct):
    """The API call that removes the cause. `preview/commands` shows what it would run."""

    summary: str
    method: str
    path: str
    """Below `cluster/<fsid>`"""
    body: dict[str, Any] | None


class Acceptance(msgspec.Struct):
    """The decision to live with a finding."""

    reason: str
    until: Time
    user: str
    since: Time
    severity: FindingSeverity
    """Of the finding at that time. The acceptance does not cover a higher one"""


class FindingRow(msgspec.Struct):
    """A risk that the checkup has found."""

    id: str
    """The name of the check and, after a colon, what it is about"""
    check: str
    severity: FindingSeverity
    title: str
    evidence: str
    consequence: str
    advice: str
    source: str
    """A URL that explains the risk"""
    fix: Fix | None
    """Null if no single call is a safe fix"""
    accepted: Acceptance | None = None
    read_at: Time | None = None
    """When its oldest evidence was read. Null if it follows from the cluster's maps alone"""
    remedy: str | None = None
    """The beginning of `advice`, if other findings can share it. Show those that do as one"""
    manual: str | None = None
    """The path of its section in the manual, below the server's address"""


class FindingAccept(Input):
    reason: Annotated[str, at_most(1000)]
    """Why the risk is acceptable"""
    until: Time
    """When the acceptance ends"""


_HARMLESS = (
    "It decides only whether this finding causes an alert, and changes nothing in the cluster."
)

RESOURCE = Resource(
    name="finding",
    scope=Scope.HEALTH,
    combines=SCOPES,
    hides_objects=True,
    help="Risks that Ceph's health does not show, the most severe first. `checkup` tells which "
    "checks could not be run.",
    row=FindingRow,
    in_cluster=True,
    id_pattern=PATH,
    own_urls=True,
    written="accepted",
    commands={
        "accept": Operation(
            "Accept the finding for a time: it then causes no alert",
            UPDATE,
            NEVER,
            FindingAccept,
            replies={204: None},
            harmless=_HARMLESS,
        ),
        "reopen": Operation(
            "Stop accepting the finding, so that it can cause an alert again",
            UPDATE,
            NEVER,
            replies={204: None},
            harmless=_HARMLESS,
        ),
    },
)
