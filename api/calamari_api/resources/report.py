"""The monthly report."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.clusters import LABEL
from calamari_api.declaration import Parameter, Resource
from calamari_api.formats import Time
from calamari_api.inputs import at_most
from calamari_api.resources import finding, incident, work
from calamari_api.resources.finding import FindingSeverity
from calamari_api.scopes import Scope


class ReportGrowth(msgspec.Struct, kw_only=True):
    """The first and the last reading of the month. Sizes are raw: they include all replicas."""

    first_at: Time
    first_used_bytes: int
    last_at: Time
    last_used_bytes: int
    grown_bytes: int
    """It is negative if the usage has shrunk"""
    total_bytes: int
    """The capacity at the last reading"""


class ReportForecast(msgspec.Struct, kw_only=True):
    """A linear fit of the raw usage of up to 90 days."""

    made_at: Time
    bytes_per_day: int
    nearfull_at: Time | None
    """When the cluster as a whole reaches nearfull_ratio. Null: not within ten years"""
    full_at: Time | None
    """The same for full_ratio"""
    has_first_osd: bool = False
    """Whether the usage of each OSD was known, and with it the next two fields"""
    first_osd_nearfull_at: Time | None = None
    """When the first OSD reaches nearfull_ratio, and Ceph warns. Null: not within ten years"""
    first_osd_full_at: Time | None = None
    """When it reaches full_ratio, and Ceph refuses writes"""


class ReportActivity(msgspec.Struct, kw_only=True):
    """An incident, a loss of contact or a piece of work. It may reach into other months."""

    kind: str
    """`incident`, `contact`, or a kind of `work`"""
    object: str
    """Its id among those of its kind. That object may have expired"""
    headline: str
    started_at: Time
    ended_at: Time | None = None
    user: str | None = None
    outcome: str | None = None
    """The conclusion of an incident, or the result of a recovery plan's operation"""
    failed: bool = False
    """A recovery plan's operation has halted, or has found that copies differ"""
    is_failover: bool = False
    loss: str | None = None
    """The writes that a failover has given up"""


class ReportFinding(msgspec.Struct):
    """A finding of the checkup that was not accepted."""

    id: str
    severity: FindingSeverity
    title: str
    evidence: str


class ReportRow(msgspec.Struct, kw_only=True):
    """One month of one cluster. Available, blocked and unobserved time add up to `total_seconds`."""

    id: str
    """The fsid"""
    name: str
    month: str
    is_complete: bool
    """The month is over"""
    total_seconds: int
    """The length of the month, or what has passed of it"""
    available_seconds: int
    """Calamari saw that no I/O was blocked"""
    blocked_seconds: int
    """Some or all clients could not read or write"""
    unobserved_seconds: int
    """Calamari has no proof of either"""
    before_connection_seconds: int
    """The part of `unobserved_seconds` before Calamari first had contact with the cluster. It is 0
    for a cluster that release 2.4.0 or an earlier one knew"""
    reduced_redundancy_seconds: int
    """PGs were seen to be degraded or undersized. This overlaps the other times"""
    blocked_by: dict[str, int]
    """The seconds of each cause of `blocked_io`. Causes can overlap"""
    growth: ReportGrowth | None
    """Null without a reading"""
    forecast: ReportForecast | None
    """The last one of the month. Null with less than an hour of metrics"""
    incidents: list[ReportActivity]
    """The longest first"""
    contact_losses: list[ReportActivity]
    """Each lasts from the last heartbeat before it to the first after it. The longest first"""
    maintenance: list[ReportActivity]
    """It includes the failovers. Those that failed come first, and then the longest"""
    drills: list[ReportActivity]
    """In the same order"""
    findings: list[ReportFinding] | None
    """Those that were open at `findings_at`, the most severe first. Null: not known"""
    findings_at: Time | None
    hidden: list[str]
    """The scopes that the caller may not read. Their data is left out"""


_COMBINED = {
    *(Scope.CLUSTER, Scope.METRICS, Scope.TASK),
    *finding.SCOPES,
    *incident.RESOURCE.combines,
    *work.RESOURCE.combines,
}
MONTH = Parameter(
    "month",
    Annotated[str, at_most(20)],
    "A calendar month in UTC, such as 2027-01, or `last`. The default is the current month",
)

RESOURCE = Resource(
    name="report",
    scope=Scope.HEALTH,
    combines=tuple(sorted(_COMBINED - {Scope.HEALTH})),
    help="One month of each cluster: availability, growth, incidents, maintenance, drills and open "
    "findings. The figures are kept for two years.",
    row=ReportRow,
    is_global=True,
    serves_limited=True,
    list_only=True,
    query=(MONTH, LABEL),
)
