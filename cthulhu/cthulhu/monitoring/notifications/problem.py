"""Problem: one cause of trouble, as the notifier gets it, and when two of them are the same."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Protocol

import msgspec

from calamari_api.resources.problem import CurrentProblemRow

from ...base.clock import from_epoch, iso
from ...events.event import Severity

LEAD_SECONDS = 120.0
"""A sign that began longer than this before an outage does not follow from it."""


class Problem(msgspec.Struct, kw_only=True):
    """A target's record has those that it was told of, so a new field needs a default."""

    name: str
    """It is unique within the cluster, such as `host/node1`."""
    fsid: str | None = None
    cluster: str | None = None
    topic: str
    severity: Severity = Severity.WARNING
    title: str
    details: list[str] = []
    subjects: frozenset[str]
    """What is wrong, such as `osd.3` or `check PG_DAMAGED`."""
    effects: frozenset[str] = frozenset()
    """The subjects that follow from it, and would otherwise be problems of their own."""
    hosts: list[str] = []
    since: float = 0.0
    planned: str | None = None
    incident: int | None = None
    page: str = ""
    is_present: bool = True
    is_known: bool = True
    settle_seconds: float | None = None
    """How long it must last to count; None: the default."""

    @property
    def key(self) -> str:
        return f"{self.fsid or 'calamari'}/{self.name}"

    @property
    def headline(self) -> str:
        return f"{self.cluster}: {self.title}" if self.cluster else self.title

    def continues(self, former: Problem) -> bool:
        """Return whether this is what has become of `former`.

        A dead OSD can turn into a dead host, a slow disk into a dead one, and each of them into the
        recovery that follows.
        """
        if self.fsid != former.fsid:
            return False
        if self.name == former.name or self.subjects & former.subjects:
            return True
        is_recent = former.topic == "contact" or self.since - former.since <= LEAD_SECONDS
        return bool(
            self.subjects & former.effects or (is_recent and former.subjects & self.effects)
        )

    def row(self, silence: str | None = None) -> CurrentProblemRow:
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
            silence=silence,
            incident=self.incident,
            page=self.page,
        )


class ProblemSource(Protocol):
    """What the notifier needs of the feature above it. Nothing of it blocks or uses the database."""

    def open(self) -> Sequence[Problem]: ...

    def is_over(self, told: Problem) -> bool:
        """Return whether it is known to have ended, given that no open problem continues it."""

    def labels_of(self, fsid: str | None) -> dict[str, str]: ...

    def why_not_working(self) -> str:
        """Return why Calamari would not notice or report a failure now; empty if it would."""

    def has_database(self) -> bool: ...
