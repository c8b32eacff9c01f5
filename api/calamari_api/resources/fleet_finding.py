"""The findings of all clusters."""

from __future__ import annotations

import msgspec

from calamari_api.clusters import LABEL
from calamari_api.declaration import Resource
from calamari_api.resources.finding import SCOPES, FindingSeverity
from calamari_api.scopes import Scope


class Occurrence(msgspec.Struct):
    """One `finding` of one cluster."""

    fsid: str
    cluster: str
    """Its name"""
    finding: str
    """The id of the finding"""
    evidence: str
    stale: bool
    """The cluster is out of contact"""


class FleetFindingRow(msgspec.Struct):
    """A risk, with all clusters that have it."""

    id: str
    """The name of the check"""
    severity: FindingSeverity
    """The highest of its occurrences"""
    title: str
    consequence: str
    clusters: list[str]
    """Their names"""
    occurrences: list[Occurrence]
    manual: str | None = None
    """The path of its section in the manual, below the server's address"""


RESOURCE = Resource(
    name="fleet_finding",
    scope=Scope.HEALTH,
    combines=SCOPES,
    help="The findings of all clusters that are not accepted, one row for each check, the most severe "
    "first. They are those of each cluster's last checkup; `fleet` tells where none has run.",
    row=FleetFindingRow,
    is_global=True,
    serves_limited=True,
    list_only=True,
    query=(LABEL,),
)
