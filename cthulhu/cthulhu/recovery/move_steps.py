"""The next step of one image in a switch, a failover or a failback. These functions are pure."""

from __future__ import annotations

from enum import Enum, auto
from typing import NamedTuple

from calamari_api.resources.recovery_plan import Kind, Stage

from ..storage.rbd.mirror_copies import Copy
from ..storage.rbd.mirror_pairs import Pair, has_own_writes, is_following, is_whole
from .outdated_images import have_diverged, is_outdated_in
from .reading import PlanImage, Reading


class Action(Enum):
    """The target is the cluster in which the image becomes primary, and the source is the other."""

    DEMOTE_TARGET = auto()
    RESYNC = auto()
    DEMOTE_SOURCE = auto()
    PROMOTE_TARGET = auto()
    PROMOTE_SOURCE = auto()
    SCHEDULE = auto()


class Step(NamedTuple):
    stage: Stage
    status: str
    action: Action | None = None


def next_step(kind: Kind, reading: Reading, to: str, image: PlanImage | None) -> Step:
    if image is None or not image.global_id:
        return Step(Stage.SKIPPED, "It is not mirrored")
    if image.left_out:
        return Step(Stage.SKIPPED, image.left_out)
    target = reading.sites[to]
    pair = reading.pair_in(to, image)
    if pair and pair.own.primary and pair.own.is_read_only and not _conflicts(kind, pair):
        return Step(Stage.PROMOTING, "Its promotion was interrupted", Action.PROMOTE_TARGET)
    if kind is Kind.FAILOVER:
        return _of_failover(pair, target.name)
    if pair and pair.own.primary and pair.own.is_scheduled is False and not _conflicts(kind, pair):
        return Step(Stage.PROMOTING, "It will get a mirror snapshot schedule", Action.SCHEDULE)
    if pair is None:
        source = image.copies[reading.plan.other(to)]
        if not source.primary:
            return Step(Stage.SKIPPED, f"It has no primary, and no copy in {target.name}")
        return Step(Stage.RESYNCING, f"Waiting for its first copy in {target.name}")
    if _conflicts(kind, pair):
        return _of_conflict(kind, pair)
    source_name = reading.other(target).name
    if returns_outdated(kind, reading, to, image):
        status = f"It was deleted in {source_name}, and returns with its content from before the failover"
        return Step(Stage.DONE, status)
    return _of_switch(pair, source_name)


def unread_step(target: str) -> Step:
    return Step(Stage.WAITING, f"Waiting until its copy in {target} can be read")


def is_promotable(copy: Copy) -> bool:
    """Return whether a failover would promote this side, which is not primary."""
    return is_whole(copy) and not copy.resync_requested


def returns_outdated(kind: Kind, reading: Reading, to: str, image: PlanImage) -> bool:
    """Return whether only the side that a failover has left behind still has this image's writes."""
    pair = reading.pair_in(to, image)
    if kind is Kind.FAILOVER or pair is None or not pair.own.primary:
        return False
    return is_outdated_in(reading.plan, to, image) and not _conflicts(kind, pair)


def _of_failover(pair: Pair | None, target: str) -> Step:
    if pair and pair.own.primary:
        status = f"It is primary in {target}"
        if pair.peer and pair.peer.is_current and pair.other and pair.other.primary:
            status += f", and also in {pair.peer.name}. {pair.last_promotion}: it needs a failback"
        return Step(Stage.DONE, status)
    if pair is None or not is_promotable(pair.own):
        return Step(Stage.SKIPPED, f"{target} has no complete copy of it")
    status = "Nothing is lost" if pair.is_proved_complete else pair.loss
    return Step(Stage.PROMOTING, status, Action.PROMOTE_TARGET)


def _conflicts(kind: Kind, pair: Pair) -> bool:
    """Return whether both sides have writes that the other lacks."""
    own, other = pair.own, pair.other
    if kind is Kind.FAILOVER or other is None or own.resync_requested:
        return False
    return have_diverged(own, other)


def _of_conflict(kind: Kind, pair: Pair) -> Step:
    assert pair.peer
    assert pair.other
    if kind is not Kind.FAILBACK:
        return Step(Stage.SKIPPED, "Both clusters have writes of their own: it needs a failback")
    if not pair.other.primary:
        why = f"Both clusters have writes of their own, and it is not primary in {pair.peer.name}"
        return Step(Stage.SKIPPED, f"{why}: promote it there first")
    status = f"Its content in {pair.here} will be kept as another image, and then replaced"
    return Step(
        Stage.RESYNCING, status, Action.DEMOTE_TARGET if pair.own.primary else Action.RESYNC
    )


def _of_switch(pair: Pair, source: str) -> Step:
    own, other = pair.own, pair.other
    if own.primary:
        return Step(Stage.DONE, f"It is primary in {pair.here}")
    if pair.is_proved_complete:
        return Step(Stage.PROMOTING, f"{pair.here} has all writes", Action.PROMOTE_TARGET)
    if other is None or not has_own_writes(other):
        return Step(Stage.SKIPPED, f"{source} does not have its primary")
    if own.resync_requested or not is_whole(own):
        if not other.primary and not is_following(own):
            return Step(Stage.WAITING, "rbd-mirror needs a primary to copy", Action.PROMOTE_SOURCE)
        return Step(Stage.RESYNCING, f"Waiting for a complete copy in {pair.here}")
    if other.primary and is_following(own):
        return Step(
            Stage.DEMOTING,
            f"It will be demoted in {source}, and promoted in {pair.here}",
            Action.DEMOTE_SOURCE,
        )
    if other.primary:
        return Step(Stage.WAITING, f"Waiting until rbd-mirror of {pair.here} copies it")
    if is_following(own):
        return Step(Stage.COPYING, f"Waiting for its last writes to reach {pair.here}")
    status = "rbd-mirror has missed its last promotion, and needs a primary to copy"
    return Step(Stage.WAITING, status, Action.PROMOTE_SOURCE)
