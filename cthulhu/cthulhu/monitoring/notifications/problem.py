"""Problem: the one record of what is wrong, from which lists, overviews and messages are derived."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from enum import IntEnum
from typing import Protocol

import msgspec
from msgspec.structs import replace

from calamari_api.resources.problem import CurrentProblemRow
from calamari_api.scopes import Scope
from calamari_api.unclean_pgs import StepFix, UncleanPgs

from ...base.clock import from_epoch, iso
from ...events.event import Severity
from ...unclean.words import duration
from ...work.objects import NO_OBJECTS, Objects


class Impact(IntEnum):
    """What a problem does to clients or data. The worst comes first."""

    BLOCKED = 1
    FILE_SYSTEM_DOWN = 2
    DAMAGED = 3
    REDUCED_REDUNDANCY = 4
    SLOW = 5
    NONE = 6


class Problem(msgspec.Struct, kw_only=True, omit_defaults=True):
    """A sign is a problem with one subject. The signs of one cause are merged into one problem.

    A target's record has those that it was told of, so a new field needs a default.
    """

    name: str
    """It is unique within the cluster, such as `host/node1`. Signs with one name may be merged."""
    fsid: str | None = None
    cluster: str | None = None
    topic: str
    severity: Severity = Severity.WARNING
    impact: Impact = Impact.NONE
    title: str
    details: list[str] = []
    subjects: frozenset[str] = frozenset()
    """What is wrong, such as `osd.3` or `check OSD_NEARFULL osd.3`."""
    recoveries: frozenset[str] = frozenset()
    """The subjects that only stand for the recovery of an OSD that is up again."""
    objects: Objects = NO_OBJECTS
    checks: frozenset[str] = frozenset()
    """The codes of Ceph's health checks that show it or its effects."""
    hosts: list[str] = []
    """Those whose daemons are down."""
    since: float = 0.0
    """In epoch seconds. A sign has 0 if only the tracker can tell."""
    planned: str | None = None
    incident: int | None = None
    page: str = ""
    plan_advice: dict[str, str] = {}
    """By the name of each recovery plan of a lost cluster: its sentence among the details."""
    is_present: bool = True
    gone_at: float | None = None
    """When it was last seen, if it is not present."""
    has_returned: bool = False
    """The problem flaps: it has gone away and come back, so it ends only after a longer absence."""
    is_known: bool = True
    settle_seconds: float | None = None
    """How long it must last to count; None: the default."""
    is_unchecked: bool = False
    """It says that something could not be checked."""
    is_risk: bool = False
    """It says what could go wrong, and not what is wrong now."""
    ends_by_itself: bool | None = None
    """None if that is not known."""
    seconds_left: int | None = None
    step: str = ""
    """What to do, in whole sentences."""
    fix: StepFix | None = None
    unclean: list[UncleanPgs] = []

    # For a role that lacks a scope

    plain_title: str = ""
    """It replaces a title that can name an object of any scope."""
    scoped_details: frozenset[str] = frozenset()
    """The details that can name such an object."""
    details_by_scope: dict[str, str] = {}
    """Further details, each for the roles that may read its scope. No message has them."""

    # Only for a sign

    causes: list[Objects] = []
    """The daemons, each with its host, whose absence brings it about according to the maps."""
    summary: str = ""
    """The title for all signs of its health check or alert rule."""
    is_host_down: bool = False
    """No OSD or monitor runs on its host."""

    # Only in lists

    source_id: str | None = None
    """That of the incident, alert, finding or request that it states."""
    folded: str | None = None
    """Why it does not count for the cluster's verdict."""
    silence: str | None = None
    """The id of the silence that covers it."""

    @property
    def key(self) -> str:
        return f"{self.fsid or 'calamari'}/{self.name}"

    @property
    def headline(self) -> str:
        return f"{self.cluster}: {self.title}" if self.cluster else self.title

    @property
    def details_with_step(self) -> list[str]:
        """Return the details for a message, which has no fields for the step and the time left."""
        waiting = {True: "This ends by itself.", False: "Waiting does not help.", None: ""}
        first = waiting[self.ends_by_itself]
        if self.ends_by_itself and self.seconds_left is not None:
            first = f"This ends by itself in {duration(self.seconds_left)}."
        line = f"{first} {self.step}".strip()
        return [*self.details, line] if line else self.details

    @property
    def linked_page(self) -> str:
        """Return the page that a message links to."""
        return page_of_plans(self.plan_advice) or self.page

    def with_plan_advice(self, advice: dict[str, str]) -> Problem:
        """Return it with this advice in place of the one that it has."""
        own = [detail for detail in self.details if detail not in self.plan_advice.values()]
        return replace(self, details=[*own, *advice.values()], plan_advice=advice)

    def readable(self, hidden: Collection[str]) -> Problem:
        """Return it for a role that may not read the scopes `hidden`."""
        further = [line for scope, line in self.details_by_scope.items() if scope not in hidden]
        shown = replace(self, details=[*self.details, *further]) if further else self
        if not hidden:
            return shown
        if Scope.RBD.value in hidden:
            shown = shown.with_plan_advice({})
        return replace(
            shown,
            title=self.plain_title or self.title,
            details=[detail for detail in shown.details if detail not in self.scoped_details],
            planned=self.planned and "running work",
        )

    def row(self, rank: int | None = None) -> CurrentProblemRow:
        return CurrentProblemRow(
            id=self.key,
            fsid=self.fsid,
            cluster=self.cluster,
            topic=self.topic,
            severity=self.severity.name,
            title=self.title,
            details=self.details,
            hosts=self.hosts,
            since=iso(from_epoch(round(self.since))),
            is_present=self.is_present,
            is_known=self.is_known,
            planned=self.planned,
            silence=self.silence,
            incident=self.incident,
            page=self.page,
            recovery_plans=[*self.plan_advice],
            rank=rank,
            ends_by_itself=self.ends_by_itself,
            seconds_left=self.seconds_left,
            step=self.step or None,
            fix=self.fix,
            unclean=self.unclean,
        )


def page_of_plans(names: Collection[str]) -> str:
    """Return the UI's page of one recovery plan, or the list for several. Empty without a plan."""
    if len(names) > 1:
        return "recovery"
    return f"recovery/{min(names)}" if names else ""


class ProblemSource(Protocol):
    """What the notifier needs of the feature above it. Nothing of it blocks or uses the database."""

    def open(self) -> Sequence[Problem]: ...

    def is_over(self, told: Problem) -> bool:
        """Return whether it is known to have ended, given that it is not open."""

    def labels_of(self, fsid: str | None) -> dict[str, str]: ...

    def plan_advice(self, fsid: str) -> dict[str, str]:
        """Return a sentence for each recovery plan of a cluster, if that is out of contact."""

    def why_not_working(self) -> str:
        """Return why Calamari would not notice or report a failure now; empty if it would."""

    def has_database(self) -> bool: ...
