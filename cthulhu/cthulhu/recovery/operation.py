"""Operation: a set-up, drill, switch, failover or failback. Times are epoch seconds."""

from __future__ import annotations

import time
from collections import Counter

import msgspec

from calamari_api.resources import work
from calamari_api.resources.recovery_plan import (
    MOVES,
    Kind,
    RecoveryOperationRow,
    RecoveryStepRow,
    Stage,
    State,
)
from calamari_api.risks import IO_BLOCKED, Override, Risk

from ..base.clock import from_epoch, iso, optional_iso
from ..errors import listed
from ..work.claims import IMAGE, Claim, Work
from ..work.table import Stored

AUTOMATIC = "calamari"
"""The user of the operations that nobody has asked for. A person can have this name too."""
FINAL_STAGES = Stage.DONE, Stage.DIFFERS, Stage.SKIPPED
COPY_SECONDS = 6 * 3600.0
"""For this long, it is normal that rbd-mirror copies an image."""


class Turn(msgspec.Struct, kw_only=True):
    """One image of an operation. Each pass derives its stage again, until that is final."""

    spec: str
    global_id: str = ""
    owner: str | None = None
    stage: Stage = Stage.WAITING
    status: str = ""
    request: str = ""
    """The id of the last request that was to change it."""
    was_demoted: bool = False
    """The operation may have demoted it, so a cancellation promotes it again."""
    lost_since: int = 0
    kept_as: str | None = None
    # Of a drill
    start: int = 0
    offset: int = 0
    end: int = 0
    differs_at: list[int] = []
    discarded_at: list[int] = []
    snapshot_at: float = 0.0

    @property
    def is_over(self) -> bool:
        return self.stage in FINAL_STAGES

    def move(self, stage: Stage, status: str) -> None:
        if self.is_over:
            raise ValueError(f"An image cannot go from {self.stage} to {stage}")
        self.stage = stage
        self.status = status

    def row(self) -> RecoveryStepRow:
        return RecoveryStepRow(
            id=self.spec,
            owner=self.owner,
            stage=str(self.stage),
            status=self.status,
            lost_since=optional_iso(self.lost_since),
            kept_as=self.kept_as,
        )


class Operation(Stored, kw_only=True):
    """Its `fsid` is the cluster that the images move to, or else the plan's primary.

    running ◄──► halted      after repeated failures, until it is resumed
       ├──► complete | incomplete
       └──► cancelling ──► cancelled

    `state` derives these from the fields, and nothing changes after `ended_at`.
    """

    plan: str
    """The id of its plan."""
    other: str
    """The fsid of the plan's other cluster."""
    kind: Kind
    headline: str
    user: str
    is_automatic: bool | None = None
    """Nobody has asked for it. Earlier releases did not store this, so it is derived on loading."""
    accepted: list[str] = []
    turns: list[Turn] = []
    status: str = ""
    needs_person: bool = False
    requests: list[str] = []
    """Those whose end has not been seen yet. An id is stored before its request is submitted."""
    failures: int = 0
    retry_at: float = 0.0
    halted: str = ""
    """Why it waits for an operator."""
    cancelled: str = ""
    """Why it is to end early."""
    outcome: str = ""
    is_incomplete: bool = False
    """A set-up has ended, and a person has to do the rest."""

    def __post_init__(self) -> None:
        if self.is_automatic is None:
            self.is_automatic = self.user == AUTOMATIC and self.kind not in MOVES

    @property
    def state(self) -> State:
        if self.cancelled:
            return State.CANCELLED if self.ended_at else State.CANCELLING
        if self.ended_at:
            return State.INCOMPLETE if self.is_incomplete else State.COMPLETE
        return State.HALTED if self.halted else State.RUNNING

    @property
    def has_failed(self) -> bool:
        return self.state is State.HALTED or self.count(Stage.DIFFERS) > 0

    @property
    def summary(self) -> str:
        return self.outcome or self.halted or self.status

    @property
    def override(self) -> Override:
        return Override(accepted=tuple(self.accepted))

    @property
    def open_turns(self) -> list[Turn]:
        return [turn for turn in self.turns if not turn.is_over]

    @property
    def changed_clusters(self) -> tuple[str, ...]:
        """Return the fsids in which a role needs its rights, and whose pause it obeys."""
        return (self.fsid,) if self.kind is Kind.FAILOVER else (self.fsid, self.other)

    def risks_of_abandoning(self) -> list[Risk]:
        """Return the risk that images stay without a primary if it ends at once."""
        specs = [turn.spec for turn in self.open_turns if turn.was_demoted]
        detail = (
            "The operation is already being cancelled. If it ends at once, no client can write to "
            f"{listed(specs, 5)} until a switch or a failover promotes them"
        )
        return [Risk.of(IO_BLOCKED, detail, specs)] if specs else []

    def count(self, stage: Stage) -> int:
        return sum(turn.stage is stage for turn in self.turns)

    def end(self, status: str) -> None:
        """End the operation, unless a call has ended it during the present pass."""
        if self.ended_at is None:
            self.outcome = status
            self.ended_at = time.time()

    def as_work(self) -> Work:
        stages = Counter(turn.stage for turn in self.turns)
        is_move = self.kind in MOVES
        needs_person = bool(self.halted) or self.needs_person
        compared = sum(turn.offset for turn in self.turns)
        return Work(
            kind=work.Kind.RECOVERY,
            object=self.id,
            headline=self.headline,
            state=work.State.NEEDS_PERSON if needs_person else work.State.RUNNING,
            status=self.summary,
            user=self.user,
            started_at=from_epoch(self.created_at),
            claims=[Claim(IMAGE, turn.spec) for turn in self.open_turns if is_move],
            progress=(*(stages[stage] for stage in Stage), compared),
            step_seconds=COPY_SECONDS if stages[Stage.RESYNCING] and not needs_person else 0.0,
            needs_ending=is_move,
            obeys_pause=self.kind is not Kind.FAILOVER,
        )

    def row(self, with_images: bool = True) -> RecoveryOperationRow:
        return RecoveryOperationRow(
            id=self.id,
            kind=str(self.kind),
            headline=self.headline,
            to=self.fsid if self.kind in MOVES else None,
            state=str(self.state),
            status=self.summary,
            images=[turn.row() for turn in self.turns] if with_images else [],
            user=self.user,
            started_at=iso(from_epoch(self.created_at)),
            ended_at=optional_iso(self.ended_at),
        )
