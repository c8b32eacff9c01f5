"""What is wrong now, with one entry for each cause."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.clusters import LABEL
from calamari_api.declaration import Resource
from calamari_api.formats import Time, one_of
from calamari_api.resources import incident
from calamari_api.resources.alert_rule import AlertSeverity
from calamari_api.scopes import Scope
from calamari_api.unclean_pgs import StepFix, UncleanPgs

TOPICS = ("contact", "outage", "service", "health", "alert", "work", "schedule", "server")


class CurrentProblemRow(msgspec.Struct, kw_only=True):
    """One cause, with the health checks and alerts that follow from it."""

    id: str
    """It stays the same for as long as the problem lasts"""
    fsid: str | None
    """null: it is a problem of Calamari itself"""
    cluster: str | None
    """The name of the cluster"""
    topic: Annotated[str, one_of(*TOPICS)]
    """`contact`: the cluster is lost. `outage`: daemons are down. `service`: I/O is slow, blocked or
    at risk, and that follows from no outage. `server`: Calamari itself"""
    severity: AlertSeverity
    """It does not fall while the problem lasts"""
    title: str
    details: list[str]
    hosts: list[str]
    """The hosts whose daemons are down"""
    since: Time
    is_present: bool
    """false: its signs are gone, and it ends if they stay away"""
    is_known: bool
    """false: its cluster is out of contact, so this is the last known state"""
    planned: str | None
    """The work that explains it"""
    silence: str | None
    """The id of the silence that covers it"""
    incident: int | None
    """The open incident that examines it"""
    page: str
    """Its page in the web UI, below Calamari's URL"""
    recovery_plans: list[str]
    """The names of the recovery plans of a cluster that is out of contact. Empty for any other
    problem, and for a role that may not read `rbd`"""
    rank: int | None = None
    """Its place in the list, from 1. null in a notification"""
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


RESOURCE = Resource(
    name="problem",
    scope=Scope.HEALTH,
    combines=(*incident.RESOURCE.combines, Scope.CEPHFS),
    help="What is wrong now in all clusters and in Calamari itself, with one entry for each cause. "
    "The worst effect comes first. Notification targets get this list.",
    row=CurrentProblemRow,
    is_global=True,
    serves_limited=True,
    list_only=True,
    query=(LABEL,),
)
