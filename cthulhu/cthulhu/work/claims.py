"""Work, what it claims, and who holds what. This is plain data."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from functools import cached_property

from calamari_api.resources.work import Kind, State
from calamari_api.risks import NOTHING_ACCEPTED, Override

from ..base.host_names import is_same_host
from ..cluster.osd_map import OsdMap
from ..errors import Conflict
from .objects import NO_OBJECTS, Objects

HOST = "host"
OSD = "OSD"
FLAG = "flag"
POOL = "pool"
FILE_SYSTEM = "file system"
OPTIONS = "section"
IMAGE = "image"


class HeldByWork(Conflict):
    """The change needs something that unfinished work holds."""

    code = "held_by_work"


@dataclass(frozen=True)
class Claim:
    """An object, or one of its settings, that other work has to leave alone."""

    type: str
    name: str = ""
    setting: str = ""
    tolerates: Collection[str] = field(default=(), compare=False)
    """The values that others may give the setting."""
    yields_to_people: bool = field(default=False, compare=False)
    """Only automatic changes have to respect it."""
    acts_on: Objects = field(default=NO_OBJECTS, compare=False)
    """What its holder thereby acts on, such as a flag."""

    def __str__(self) -> str:
        subject = f"{self.type} {self.name}".strip()
        return f"{self.setting} of {subject}" if self.setting else subject


VERSION = Claim("the version of Ceph")
"""An upgrade needs it alone. Reboots share it, because they start whatever version is installed."""
BALANCER = Claim("Ceph's balancer")
FULL_RATIO = Claim("the full ratio")


def weight_of(osd: int | str) -> Claim:
    """Return the claim that keeps an OSD out."""
    return Claim(OSD, str(osd), "the weight")


@dataclass(frozen=True)
class Absence:
    """A host that may go down at any moment, with all daemons that run there then."""

    host: str
    daemons: Sequence[str] = ()
    """Those that are known to belong to it."""
    override: Override = NOTHING_ACCEPTED
    """The risks that were accepted for it."""


@dataclass(frozen=True, kw_only=True)
class Work:
    kind: Kind
    object: str
    headline: str
    state: State = State.RUNNING
    status: str = ""
    user: str = ""
    started_at: datetime | None = None
    claims: Sequence[Claim] = ()
    acts_on: Objects = NO_OBJECTS
    """What it takes down, moves or flags at this moment. Only trouble with these is planned."""
    is_seen_late: bool = False
    """Another program does it, so its effects can be seen before it is."""
    absence: Absence | None = None
    progress: tuple[str | int, ...] | None = None
    """It changes as the work advances. None: a wait is intended, or has an alert of its own."""
    step_seconds: float = 0.0
    """For this long, it is normal that `progress` stays the same."""
    needs_ending: bool = True
    """If Calamari forgot this work, Ceph would keep a half-done change."""
    obeys_pause: bool = True

    @property
    def id(self) -> str:
        return work_id(self.kind, self.object)

    @property
    def name(self) -> str:
        """Return how a sentence names it."""
        return f"'{self.headline}' by {self.user}" if self.user else f"'{self.headline}'"

    def holding(self, claim: Claim) -> str:
        return f"{self.name} holds {claim}"

    def awaited_for(self, claim: Claim) -> str:
        return f"Waiting for {self.name}, which holds {claim}"


def work_id(kind: Kind, name: object) -> str:
    """Return an id that is unique within a cluster."""
    return f"{kind}.{name}"


@dataclass(frozen=True)
class Claims:
    """The work of one cluster that holds something or keeps a host in maintenance, at one moment."""

    work: Sequence[Work] = ()

    def holder_of(self, claim: Claim, besides: str = "") -> Work | None:
        """Return work with this claim, other than that with the id `besides`."""
        return next((work for work, _ in self.held_as(claim) if work.id != besides), None)

    def held_as(self, claim: Claim) -> Sequence[tuple[Work, Claim]]:
        """Return each holder, with its own terms of this claim."""
        return self._by_claim.get(claim, ())

    @cached_property
    def absences(self) -> list[tuple[Work, Absence]]:
        return [(work, work.absence) for work in self.work if work.absence]

    def reservation_of(self, host: str) -> Work | None:
        for work, absence in self.absences:
            if work.kind is Kind.RESERVATION and is_same_host(absence.host, host):
                return work
        return None

    def without(self, work_id: str) -> Claims:
        return Claims([work for work in self.work if work.id != work_id])

    def without_host(self, host: str) -> Claims:
        own = {work.id for work, absence in self.absences if is_same_host(absence.host, host)}
        return Claims([work for work in self.work if work.id not in own])

    def absent_daemons(self, osd_map: OsdMap | None) -> dict[str, str]:
        """Return the host of each daemon that may go down, including OSDs that are down now."""
        found: dict[str, str] = {}
        for _, absence in self.absences:
            found |= dict.fromkeys(absence.daemons, absence.host)
            if osd_map:
                found |= {f"osd.{osd}": absence.host for osd in osd_map.osds_on(absence.host)}
        return found

    def absent_osds(self, osd_map: OsdMap) -> set[int]:
        names = self.absent_daemons(osd_map)
        return {int(name.removeprefix("osd.")) for name in names if name.startswith("osd.")}

    def osds_in_maintenance(self, osd_map: OsdMap) -> set[int]:
        maintenances = (work for work in self.work if work.kind is Kind.MAINTENANCE)
        hosts = {host for work in maintenances for host in work.acts_on.hosts}
        return {osd for host in hosts for osd in osd_map.osds_on(host)}

    @cached_property
    def _by_claim(self) -> dict[Claim, list[tuple[Work, Claim]]]:
        found: dict[Claim, list[tuple[Work, Claim]]] = {}
        for work in self.work:
            for claim in work.claims:
                found.setdefault(claim, []).append((work, claim))
        return found
