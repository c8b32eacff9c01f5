"""Pair: a mirrored image in two clusters, and what follows from comparing their histories.

Ceph compares them only inside rbd-mirror, after the fact: it promotes any demoted image, and resyncs
either side. These functions are pure, and serve single images and recovery plans alike.
"""

from __future__ import annotations

import math
import time
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import takewhile

from calamari_agent.protocol.rbd_copy_content import KEPT, NOT_KNOWN, NOWHERE
from calamari_agent.protocol.rbd_history import Mark, Role
from calamari_api.risks import DISCARDS_NEWEST, MIRRORED_CLONE, TWO_PRIMARIES, WRITES_LOST, Risk

from ...base.clock import from_epoch
from .mirror_copies import Copy

CLONE_FAULT = (
    "Ceph corrupts the copy of a clone that it mirrors by snapshots: a write turns the rest of its "
    "object into zeros there"
)


@dataclass(frozen=True)
class Side:
    """What is known of the image in the other cluster."""

    name: str
    copy: Copy | None
    """None: that cluster does not have it, or was never read."""
    is_current: bool
    """Otherwise the cluster has not answered, and `copy` is what it last showed."""


@dataclass(frozen=True)
class Pair:
    spec: str
    here: str
    """The name of the cluster that has `own`."""
    own: Copy
    peer: Side | None
    """None: Calamari does not know the other cluster."""

    @property
    def other(self) -> Copy | None:
        return self.peer.copy if self.peer else None

    @property
    def reversed(self) -> Pair:
        """Return the pair as the other cluster sees it, which must have the image."""
        assert self.peer
        assert self.peer.copy
        return Pair(self.spec, self.peer.name, self.peer.copy, Side(self.here, self.own, True))

    @property
    def is_simultaneous(self) -> bool:
        """Return whether both sides had their roles at one time. A switch can lie between two readings."""
        own, other = self.own, self.other
        return bool(
            other and own.read_at >= other.role_seen_at and other.read_at >= own.role_seen_at
        )

    @property
    def has_two_primaries(self) -> bool:
        return bool(self.own.primary and self.other and self.other.primary and self.is_simultaneous)

    @property
    def is_superseded(self) -> bool:
        """Return whether this demoted image has writes that the other side lacks, beside its own."""
        other = self.other
        if other is None or self.own.role != Role.DEMOTED or not has_own_writes(other):
            return False
        return not has_all_of(other, self.own) and not has_all_of(self.own, other)

    # Promotions

    @property
    def is_proved_complete(self) -> bool:
        """Return whether this side has every write of the other, which can get no further ones."""
        if not is_demoted(self.own) or self.own.resync_requested:
            return False
        if self.peer is None or not self.peer.is_current:
            return False
        if self.other is None:
            # A resync deletes an image for a moment, but never a primary
            return True
        return has_all_of(self.own, self.other)

    @property
    def complete_until(self) -> int:
        """Return the time before which this side has all writes of the other; 0 if it is not known."""
        own, other = self.own, self.other
        if own.primary:  # the question is then about its copy
            is_copied = other is not None and not has_own_writes(other)
            return self.reversed.complete_until if is_copied else own.copy_time
        if has_own_writes(own):
            if other is None:
                return 0
            if has_all_of(other, own):
                return own.marks[-1].time
            return next((mark.time for mark in _own_marks(other)), 0)
        if own.last_complete_in in (NOT_KNOWN, NOWHERE):
            return own.earlier_copy_time
        copied = last_complete(own)
        times = [own.copy_time]
        if copied and other and own.mode == "snapshot":
            times += [mark.time for mark in _own_marks(other) if mark.id <= (copied.source or 0)]
        return max(when for when in (0, *times) if when <= time.time())

    def risks_of_promotion(self) -> list[Risk]:
        risks = []
        if not self.is_proved_complete:
            detail = f"{self.spec} in {self.here} {self._why_not_proved()}. {self.loss}"
            risks.append(Risk.of(WRITES_LOST, detail, [self.spec]))
        if self.peer and self.peer.is_current and self.other and self.other.primary:
            detail = (
                f"{self.peer.name} works, and would also have {self.spec} as primary: demote it"
            )
            risks.append(Risk.of(TWO_PRIMARIES, detail, [self.spec]))
        # A side that is promoted again has its own data
        if self.own.is_corruptible_clone and not has_own_writes(self.own):
            detail = f"{self.spec} is a clone. {CLONE_FAULT}"
            risks.append(Risk.of(MIRRORED_CLONE, detail, [self.spec]))
        return risks

    @property
    def loss(self) -> str:
        since = self.complete_until
        text = "The age of the copy is not known: any number of writes may be lost"
        if since:
            age = duration(math.ceil(time.time() - since))
            text = f"Writes since {moment(since)} may be lost (up to {age})"
        if self.own.last_complete_in == NOT_KNOWN:
            verb = "was" if is_interrupted(self.own) else "may have been"
            text += (
                f". A copy {verb} interrupted, and the one before it is not proved to be intact. If it "
                "stays so, the image gets an older state, and keeps the other as a snapshot. "
                + other_state_advice(f"{self.spec}@{KEPT}…")
            )
        return text

    def _why_not_proved(self) -> str:
        if self.own.resync_requested:
            return "is about to be replaced by a resync"
        if self.peer is None:
            return (
                "is not proved to have the last demotion of the other site, which is not connected"
            )
        if not self.peer.is_current:
            return f"cannot be compared with {self.peer.name}, which does not answer"
        if self.other is None or not has_own_writes(self.other):
            return "has not received a demotion"
        if self.other.primary:
            return f"is only a copy of the primary in {self.peer.name}"
        if self.is_superseded:
            # It may have had that demotion: Ceph removes the old tags of a journal
            return (
                f"is not proved to have the last demotion in {self.peer.name}, "
                "and both sides have writes of their own"
            )
        advice = "wait until rbd-mirror has copied it"
        if not is_following(self.own):
            advice = f"promote it in {self.peer.name} again, so that rbd-mirror can copy it"
        return f"does not have the last demotion in {self.peer.name}: {advice}"

    # Resyncs

    @property
    def is_promoted_last(self) -> bool | None:
        """Return whether this side became primary after the other; None if that is not known."""
        own, other = self.own, self.other
        if not has_own_writes(own) or (other and has_all_of(other, own)):
            return False
        if other and promoted_at(own) and promoted_at(other):
            return promoted_at(own) >= promoted_at(other)
        if other and not has_own_writes(other):
            return True
        return True if _was_forced(own) else None

    @property
    def last_promotion(self) -> str:
        """Return a sentence that names the side which was promoted last."""
        if self.is_promoted_last is None:
            return "It is not known which side was promoted last"
        name, copy = self.here, self.own
        if not self.is_promoted_last:
            name = self.peer.name if self.peer else "The other site"
            copy = self.other or copy
        when = promoted_at(copy) if has_own_writes(self.own) else 0
        return f"{name} was promoted last" + (f", by {moment(when)}" if when else "")

    def risks_of_resync(self, keep: bool) -> list[Risk]:
        risks = []
        if self.is_promoted_last:
            detail = (
                f"{self.last_promotion}. A resync there replaces the newest writes to {self.spec}"
            )
            risks.append(Risk.of(DISCARDS_NEWEST, detail, [self.spec]))
        is_copied = self.other is not None and has_all_of(self.other, self.own)
        if not keep and has_own_writes(self.own) and not is_copied:
            detail = f"Writes to {self.spec} that only {self.here} has would be lost for good"
            risks.append(Risk.of(WRITES_LOST, detail, [self.spec]))
        return risks


def other_state_advice(snapshot: str) -> str:
    """Return how to get at the state that a forced promotion has kept in a snapshot."""
    return (
        f"{snapshot} has newer writes, and may be inconsistent: check a duplicate that `rbd copy` "
        "makes of it, and then roll back to it or remove it"
    )


def has_own_writes(copy: Copy) -> bool:
    """Return whether it was primary, and has received nothing from the other side since."""
    return copy.primary or copy.role == Role.DEMOTED


def is_demoted(copy: Copy) -> bool:
    """Return whether Ceph would promote it without force."""
    return copy.role in (Role.DEMOTED, Role.DEMOTED_COPY) and copy.marks[-1].is_complete


def is_following(copy: Copy) -> bool:
    """Return whether rbd-mirror would copy a demotion. It ignores one if it has missed the promotion."""
    return copy.role == Role.COPY or (copy.role == Role.DEMOTED_COPY and not is_demoted(copy))


def last_complete(copy: Copy) -> Mark | None:
    """Return the state that a forced promotion would restore; None before the first whole copy."""
    usable = (mark for mark in reversed(copy.marks) if mark.role != Role.ORPHAN)
    return next((mark for mark in usable if mark.is_complete), None)


def is_interrupted(copy: Copy) -> bool:
    """Return whether a forced promotion would have to roll it back to a complete copy."""
    complete = last_complete(copy)
    later = [mark for mark in copy.marks if complete and mark.id > complete.id]
    return not all(mark.is_complete for mark in later)


def is_whole(copy: Copy) -> bool:
    """Return whether it has a complete copy of the image, which a promotion can restore."""
    if copy.last_complete_in == NOWHERE:
        return False
    if copy.mode == "snapshot":
        # Once a forced promotion has begun, rbd-mirror removes the snapshots before the orphan
        return last_complete(copy) is not None or copy.role == Role.ORPHAN
    return bool(copy.replaying_at) or is_demoted(copy) or copy.primary


def has_all_of(copy: Copy, other: Copy) -> bool:
    """Return whether `copy` has received all that was written to `other`."""
    if other.primary or other.role == Role.ORPHAN:
        return False
    if other.role != Role.DEMOTED:
        return True
    received = [mark for mark in copy.marks if mark.role == Role.DEMOTED_COPY and mark.is_complete]
    return bool(received) and received[-1].source == other.marks[-1].id


def promoted_at(copy: Copy) -> int:
    """Return the time of the oldest mark since its last promotion; 0 if it is not known."""
    if not copy.marks or not has_own_writes(copy):
        return 0
    earlier = takewhile(lambda mark: mark.role == Role.PRIMARY, reversed(copy.marks[:-1]))
    return [copy.marks[-1], *earlier][-1].time


def _own_marks(copy: Copy) -> Sequence[Mark]:
    """Return its marks since it last received something, oldest first."""
    return [*takewhile(lambda mark: mark.is_own, reversed(copy.marks))][::-1]


def _was_forced(copy: Copy) -> bool:
    before = copy.marks[: len(copy.marks) - len(_own_marks(copy))]
    return bool(before) and before[-1].role in (Role.ORPHAN, Role.COPY)


def moment(seconds: float) -> str:
    return f"{from_epoch(seconds):%Y-%m-%d %H:%M:%S} UTC"


def duration(seconds: float) -> str:
    """Return the time span in words, rounded up."""
    for unit, length in (("days", 86400), ("hours", 3600), ("minutes", 60)):
        if seconds >= 2 * length:
            return f"{math.ceil(seconds / length)} {unit}"
    return f"{math.ceil(seconds)} seconds"
