"""Incident: what is stored beside its evidence, and what a caller may see of it."""

from __future__ import annotations

import zlib
from collections.abc import Collection, Sequence
from typing import TypeVar

import msgspec
from msgspec.structs import replace

from calamari_api.resources.incident import (
    Clue,
    DamagedPg,
    IncidentRow,
    NextStep,
    RuledOut,
    Suspect,
    TakenStep,
)
from calamari_api.scopes import Scope

from ..base.clock import from_epoch, iso
from .advice import ON_WEAK_EVIDENCE
from .signs import BLOCKED, Sign

T = TypeVar("T")

TIMELINE, GRAPHS, ROUND = "timeline", "graphs", "round"
"""The names of its evidence; a round has a number too."""
PLANNED = "stopped"
"""The topic of the note about OSDs that were stopped in an orderly way."""
SCOPES = {
    **dict.fromkeys(("pool", "object"), Scope.POOL),
    **dict.fromkeys(("crush", "rule", "item"), Scope.CRUSH),
    **dict.fromkeys(("crush_changed_host", "crush_changed_osds"), Scope.CRUSH),
    **{"option": Scope.CONFIG, "daemon": Scope.HEALTH, "image": Scope.RBD, "s3_bucket": Scope.S3},
    **{"user": Scope.LOG, "ceph_logs": Scope.LOG},
}
"""By the kind of a suspect, and by the code of a clue or the name of one of its values. Other
suspects need `osd`."""


class Standing(msgspec.Struct):
    """Of a suspect."""

    rounds: int = 0
    """Those in which it has stood."""
    doubts: int = 0
    """The last rounds in a row that have ruled it out."""
    gravity: int = 0
    depth: int = 0
    about: list[tuple[str, int | str]] = []
    explains: list[tuple[str, int | str]] = []
    """These are those of its last hypothesis; `depth` and `about` of the last of its deepest."""
    seen_at: float = 0


class Offer(msgspec.Struct):
    suspect: str
    effect: str
    """`out`, `stop`, `option` or `limit`."""
    step: NextStep
    undo: NextStep
    osds: list[int] = []
    beside: list[str] = []
    """The other suspects with strong evidence."""
    oldest: float | None = None
    """That of the round in which it was offered."""


class Attempt(msgspec.Struct):
    """See `attempts`."""

    offer: Offer
    noticed_at: float
    effective_at: float | None = None
    outcome: str = "watching"
    is_undone: bool = False

    def row(self, is_open: bool) -> TakenStep:
        outcome = "unknown" if self.outcome == "watching" and not is_open else self.outcome
        undo = self.offer.undo if is_open and outcome != "helped" and not self.is_undone else None
        when = iso(from_epoch(self.noticed_at))
        return TakenStep(self.offer.suspect, self.offer.step.summary, when, outcome, undo)


class Incident(msgspec.Struct):
    """Times are in epoch seconds. It is stored, so a new field needs a default."""

    opened_at: float
    signs: dict[str, str] = {}
    first_checks: dict[str, list[str]] = {}
    ended_at: float | None = None
    closed_by: str | None = None
    suspects: list[Suspect] = []
    damaged: list[DamagedPg] = []
    notes: dict[str, str] = {}
    """The latest of each topic."""
    gaps: list[str] = []
    rounds: int = 0
    collected_at: float | None = None
    announced: list[str] = []
    """The ids of the suspects for which there was an event."""
    names: dict[str, str] = {}
    """What an anonymous report replaces, with the kind of each: the cluster may have lost them."""
    standings: dict[str, Standing] = {}
    ruled_out: list[RuledOut] = []
    offer: Offer | None = None
    attempts: list[Attempt] = []

    def add_sign(self, sign: Sign) -> None:
        """That clients are blocked comes first."""
        if sign.key.startswith(BLOCKED):
            self.signs = {sign.key: sign.text} | self.signs
        else:
            self.signs.setdefault(sign.key, sign.text)

    def row(self, number: int, hidden: Collection[str] = ()) -> IncidentRow:
        """`hidden` are scopes that the caller may not read."""
        is_open = self.ended_at is None

        def is_shown(identifier: str) -> bool:
            return SCOPES.get(identifier.partition(":")[0], Scope.OSD) not in hidden

        def may_read(clue: Clue) -> bool:
            return not any(SCOPES.get(name) in hidden for name in (clue.code, *clue.values))

        def visible(it: Suspect) -> Suspect:
            unread = {
                reason
                for reason, clue in zip(it.reasons, it.clues, strict=False)
                if not may_read(clue)
            }
            return replace(
                it,
                advice=ON_WEAK_EVIDENCE if it.confidence == "weak" else it.advice,
                step=it.step if is_open else None,
                is_current=it.is_current and is_open,
                reasons=[reason for reason in it.reasons if reason not in unread],
                clues=[*filter(may_read, it.clues)],
            )

        suspects = [visible(it) for it in self.suspects if is_shown(it.id)]
        damaged = [it if is_open else replace(it, step=None) for it in self.damaged]
        notes = [*self.notes.values(), *(f"{it.removesuffix('.')}." for it in self.gaps)]
        is_partial = len(suspects) < len(self.suspects)
        return IncidentRow(
            id=number,
            opened_at=iso(from_epoch(self.opened_at)),
            ended_at=_time(self.ended_at),
            closed_by=self.closed_by,
            signs=[*self.signs.values()],
            conclusion="Your role may not read all suspects."
            if is_partial
            else conclusion(suspects, self.rounds > 1 or not is_open, PLANNED in self.notes),
            suspects=suspects,
            damaged=[] if Scope.PG in hidden else damaged,
            notes=[] if Scope.OSD in hidden else notes,
            collected_at=_time(self.collected_at),
            ruled_out=[it for it in self.ruled_out if is_shown(it.id) and may_read(it.clue)],
            steps=[it.row(is_open) for it in self.attempts if is_shown(it.offer.suspect)],
        )


def conclusion(suspects: Sequence[Suspect], is_collected: bool, is_planned: bool = False) -> str:
    if is_planned and all(it.id == "work:backfill" for it in suspects):
        return "This looks planned: OSDs were stopped in an orderly way, and no fault was found."
    if not suspects:
        return (
            "The evidence points to no cause." if is_collected else "Evidence is being collected."
        )
    first, *others = suspects
    if first.confidence == "weak":
        return f"The evidence is weak. If anything, it points to {first.name}."
    text = f"The leading suspect is {first.name}, on {first.confidence} evidence."
    if others and others[0].confidence == first.confidence:
        text += f" The evidence against {others[0].name} is {first.confidence} too."
    return text


def _time(seconds: float | None) -> str | None:
    return None if seconds is None else iso(from_epoch(seconds))


def packed(evidence: object) -> bytes:
    return zlib.compress(msgspec.json.encode(evidence))


def unpacked(data: bytes, kind: type[T]) -> T:
    return msgspec.json.decode(zlib.decompress(data), type=kind)
