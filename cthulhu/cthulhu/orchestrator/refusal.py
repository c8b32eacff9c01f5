"""What the admission check answers if daemons may not stop."""

from __future__ import annotations

import shlex
from collections.abc import Collection, Iterable
from dataclasses import dataclass

from calamari_api import risks as codes
from calamari_api.resources.daemon import AdmissionRow
from calamari_api.risks import CANNOT_CHECK, NOTHING_ACCEPTED, PGS_INACTIVE, Override, Risk
from calamari_api.verdict import Verdict
from calamari_client.risks import advised

from ..work.pg_waits import NO_PROSPECT, Prospect

OF_LIVE_STATE = (CANNOT_CHECK, PGS_INACTIVE, codes.NO_QUORUM, codes.NO_MANAGER, codes.NO_MDS)
"""The risks that the check finds by asking the cluster."""
ANY_OUTAGE = Override(accepted=(*OF_LIVE_STATE, codes.NO_GATEWAY, codes.NODOWN))
"""All that the check can find. It is for daemons that a person has given up for good."""


def needs_live_state(override: Override) -> bool:
    """Return whether an answer of the cluster could still refuse the call."""
    return not all(map(override.accepts_kind, OF_LIVE_STATE))


@dataclass(frozen=True)
class Objection:
    """The result of one rule."""

    code: str
    what: str
    """What would be unavailable, or what is not known."""
    about: Collection[str]
    """As for `Risk.of`. It has both the daemons that would stop and those that are missing, so that
    a risk accepted for a whole host also covers its daemons when they stop one after the other."""
    waiting_for: str = ""
    known: bool = True
    """False: the cluster has not answered."""
    unavoidable: bool = False
    """No daemon is missing: the cluster has none to spare."""
    pending: bool = False
    """The cluster is about to be asked. Accepting this would skip all other rules."""
    is_brief: bool = False
    """The PGs only peer, or have yet to report."""
    prospect: Prospect = NO_PROSPECT
    """Of the PGs that it waits for."""

    @property
    def risk(self) -> Risk:
        waiting = f"{self.what}. Waiting for {self.waiting_for}" if self.waiting_for else self.what
        return Risk.of(self.code, self.prospect.status(waiting, self.what), self.about)

    @property
    def is_lasting(self) -> bool:
        """Return whether it follows from the cluster's layout, so that waiting would not help."""
        return self.known and not self.waiting_for

    @property
    def needs_person(self) -> bool:
        """Return whether it is about PGs, and holds until somebody acts."""
        return self.prospect.needs_person or (self.is_lasting and self.code == PGS_INACTIVE)

    def is_lifted_by(self, override: Override) -> bool:
        return not needs_live_state(override) if self.pending else override.accepts(self.risk)


@dataclass(frozen=True)
class Refusal:
    """The objections that the caller has not accepted; there is at least one."""

    objections: tuple[Objection, ...]

    @classmethod
    def of(
        cls, objections: Iterable[Objection], override: Override = NOTHING_ACCEPTED
    ) -> Refusal | None:
        remaining = tuple(each for each in objections if not each.is_lifted_by(override))
        return cls(remaining) if remaining else None

    @property
    def risks(self) -> list[Risk]:
        return [each.risk for each in self.objections]

    @property
    def known(self) -> bool:
        return any(each.known for each in self.objections)

    @property
    def unavoidable(self) -> bool:
        return all(each.unavoidable for each in self.objections)

    @property
    def needs_person(self) -> bool:
        return any(each.needs_person for each in self.objections)

    def __str__(self) -> str:
        return ". ".join(risk.detail for risk in self.risks)


def how_to_accept(command: str, risks: Iterable[Risk]) -> str:
    """Return the sentence that gives a command line with these risks accepted."""
    entries = advised((risk.code, risk.accept) for risk in risks)
    options = shlex.join(word for entry in entries for word in ("--accept-risk", entry))
    return f"To proceed anyway, run `{command} {options}`"


def admission_row(risks: list[Risk], beginning: str = "") -> AdmissionRow:
    reason = beginning + ". ".join(risk.detail for risk in risks) if risks else ""
    if not risks:
        verdict = Verdict.ok()
    elif all(risk.code == CANNOT_CHECK for risk in risks):
        verdict = Verdict.unknown(reason)
    else:
        verdict = Verdict.error(reason)
    return AdmissionRow(verdict.is_ok, reason, verdict, risks)
