"""What a switch, a failover or a failback would do now, and its risks. It changes nothing."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from calamari_agent.protocol.rbd_copy_content import NOT_KNOWN
from calamari_api.resources.recovery_plan import Kind, RecoveryPreviewRow, Stage
from calamari_api.risks import (
    DAMAGED_COPY,
    DISCARDS_NEWEST,
    IN_USE,
    IO_BLOCKED,
    LEFT_BEHIND,
    MIRRORED_CLONE,
    NO_MIRRORING,
    TWO_PRIMARIES,
    WRITES_LOST,
    Risk,
)

from ..base.clock import optional_iso
from ..errors import listed
from ..storage.rbd import mirror_damage
from ..storage.rbd.mirror_pairs import CLONE_FAULT, Pair, moment
from ..storage.rbd.mirror_verdicts import judge_daemons
from . import drill_verdict, obstacles
from .move_steps import Action, Step, next_step, returns_outdated, unread_step
from .operation import Turn
from .reading import PlanImage, Reading
from .room import Room
from .run import count_images, read_many

NAMED = 5
_VERBS = {Kind.SWITCH: "Switching", Kind.FAILOVER: "Failing over", Kind.FAILBACK: "Failing back"}


@dataclass(frozen=True)
class Preview:
    headline: str
    to: str
    turns: list[Turn]
    risks: list[Risk]
    returning: list[str]
    """The global ids of the deleted images that would return with outdated content."""
    lost_at: float
    """When the cluster that the images leave last reported, if it has no contact; otherwise 0."""

    def row(self) -> RecoveryPreviewRow:
        images = [turn.row() for turn in self.turns]
        return RecoveryPreviewRow(
            headline=self.headline,
            to=self.to,
            images=images,
            risks=self.risks,
            contact_lost_at=optional_iso(self.lost_at),
        )


def preview(kind: Kind, reading: Reading, to: str, specs: Sequence[str], lost_at: float) -> Preview:
    """Plan a move. Raises Invalid, and ClusterUnavailable without a cluster that it needs."""
    reading = reading.with_last_known(to)
    target = reading.sites[to]
    # A target that has contact and does not answer is the risk `target_not_ready`
    if not obstacles.of_site(reading.plan, target):
        advice = ""
        if kind is Kind.FAILOVER and not reading.other(target).error:
            advice = f". To promote the images in {reading.other(target).name}, name it in `to`"
        target.require_read(advice)
    if kind is not Kind.FAILOVER:
        reading.other(target).require_read(". If it is lost, use a failover")
    check = _Check(kind, reading, to, reading.select(specs))
    headline = f"{_VERBS[kind]} {count_images(len(check.moving))} of the plan {reading.plan.name}"
    returning = [image.global_id for image in check.returning]
    risks = [*check.risks()]
    return Preview(f"{headline} to {target.name}", to, check.turns(), risks, returning, lost_at)


class _Check:
    def __init__(self, kind: Kind, reading: Reading, to: str, images: list[PlanImage]) -> None:
        self._kind = kind
        self._reading = reading
        self._target = reading.sites[to]
        self._source = reading.other(self._target)
        # What only the target has is there already
        own = {*reading.not_mirrored_specs(self._target)} - {
            *reading.not_mirrored_specs(self._source)
        }
        chosen = [image for image in images if image.global_id or image.spec not in own]
        self._steps = [(image, self._first_step(image)) for image in chosen]
        self.moving = [
            image for image, step in self._steps if step.stage not in (Stage.DONE, Stage.SKIPPED)
        ]
        self.returning = [image for image in chosen if returns_outdated(kind, reading, to, image)]

    def _first_step(self, image: PlanImage) -> Step:
        target = self._target
        is_planned = image.global_id and not image.left_out
        if is_planned and target.why_unread and target.fsid not in image.copies:
            return unread_step(target.name)
        step = next_step(self._kind, self._reading, target.fsid, image)
        if self._kind is Kind.SWITCH and step.stage is Stage.RESYNCING:
            # The clients are stopped, and would wait for hours
            return Step(Stage.SKIPPED, f"{self._target.name} has no complete copy of it yet")
        return step

    def _pairs(self, *actions: Action) -> list[Pair]:
        chosen = [image for image, step in self._steps if step.action in actions]
        pairs = [self._reading.pair_in(self._target.fsid, image) for image in chosen]
        return [pair for pair in pairs if pair]

    def turns(self) -> list[Turn]:
        losing = [
            pair for pair in self._pairs(Action.PROMOTE_TARGET) if not pair.is_proved_complete
        ]
        lost_since = {pair.own.global_id: pair.complete_until for pair in losing}
        return [
            Turn(
                spec=image.spec,
                global_id=image.global_id,
                owner=self._reading.owner_of(image.spec),
                stage=step.stage,
                status=step.status,
                lost_since=lost_since.get(image.global_id, 0),
            )
            for image, step in self._steps
        ]

    def risks(self) -> Iterator[Risk]:
        source, target = self._source.name, self._target.name
        yield from obstacles.risks_of_target(self._reading.plan, self._target)
        skipped = [(image, step) for image, step in self._steps if step.stage is Stage.SKIPPED]
        behind = {image.spec: step.status for image, step in skipped if not image.left_out}
        if behind:
            reasons = listed([f"{spec} ({why})" for spec, why in behind.items()], NAMED)
            yield Risk.of(LEFT_BEHIND, f"These would not move to {target}: {reasons}", behind)
        yield from self._of_content()
        if self._kind is Kind.FAILOVER:
            yield from self._of_failover()
            return
        replaced = self._pairs(Action.DEMOTE_TARGET, Action.RESYNC)
        newest = [pair.spec for pair in replaced if pair.is_promoted_last]
        what = f"{target} was promoted after {source}, so a failback replaces the newest writes to"
        yield from _risk(DISCARDS_NEWEST, what, newest)
        what = f"These were deleted in {source}, and would return with their content from before the failover:"
        yield from _risk(WRITES_LOST, what, [image.spec for image in self.returning])
        yield from self._of_room(replaced)
        yield from self._of_daemons()
        if self._kind is Kind.SWITCH:
            yield from self._of_clients()

    def _of_content(self) -> Iterator[Risk]:
        clones = [
            image.spec
            for image in self.moving
            if any(copy.is_corruptible_clone for copy in image.copies.values())
        ]
        yield from _risk(MIRRORED_CLONE, f"{CLONE_FAULT}. These are clones:", clones)
        damaged = {image.spec: why for image in self.moving if (why := self._damage_of(image))}
        if damaged:
            reasons = listed([f"{spec} ({why})" for spec, why in damaged.items()], NAMED)
            detail = f"These are damaged in {self._target.name}: {reasons}"
            yield Risk.of(DAMAGED_COPY, detail, damaged)

    def _damage_of(self, image: PlanImage) -> str:
        why = drill_verdict.why_damaged(self._reading, self._target.fsid, image)
        copy = image.copies.get(self._target.fsid)
        # Only the mirror snapshot of a demotion would detach it from its parent
        keeps_parent = self._kind is Kind.FAILOVER and copy and copy.is_clone
        return "" if keeps_parent and why != mirror_damage.DIFFERS else why

    def _of_failover(self) -> Iterator[Risk]:
        pairs = [pair for pair in self._pairs(Action.PROMOTE_TARGET) if not pair.is_proved_complete]
        since = min((pair.complete_until for pair in pairs), default=0)
        what = f"Writes since {moment(since)}" if since else "Any number of writes"
        if doubtful := [pair.spec for pair in pairs if pair.own.last_complete_in == NOT_KNOWN]:
            what = (
                f"The last copy of {listed(doubtful, NAMED)} may be overwritten, so an older one "
                f"is promoted, and the newer data is kept as a snapshot. {what}"
            )
        yield from _risk(WRITES_LOST, f"{what} may be lost in", [pair.spec for pair in pairs])
        alive = [pair.spec for pair in pairs if pair.other and pair.other.primary]
        source = self._source
        if not source.error:
            cause = obstacles.in_words(obstacles.of_site(self._reading.plan, source))
            state = cause or f"{source.name} works, so a switch loses nothing"
            what = f"{state}. {source.name} would stay primary for"
            yield from _risk(TWO_PRIMARIES, what, alive)

    def _of_room(self, replaced: Sequence[Pair]) -> Iterator[Risk]:
        """Yield the risk that the resyncs fill the target.

        Each writes a duplicate of the outdated image and a new copy, while the trash has the old one.
        """
        room = Room(self._reading, self._source, versions=2)
        lacking = {
            pair.spec: why for pair in replaced if (why := room.take(pair.other or pair.own))
        }
        if lacking:
            reasons = listed([f"{spec} ({why})" for spec, why in lacking.items()], NAMED)
            detail = f"{self._target.name} could become full, which blocks its writes: {reasons}"
            yield Risk.of(IO_BLOCKED, detail, lacking)

    def _of_daemons(self) -> Iterator[Risk]:
        """Yield the pools in which nothing would copy the last writes."""
        copied = [image for image, step in self._steps if step.action is not Action.PROMOTE_TARGET]
        moving = {image.spec for image in self.moving}
        for pool in sorted(
            {image.spec.partition("/")[0] for image in copied if image.spec in moving}
        ):
            if problem := judge_daemons(self._target.name, self._target.peering(pool)):
                detail = (
                    f"{problem.verdict.reason} {pool}, so nothing would be demoted until one does"
                )
                if problem.problem != "no_daemon":
                    detail = (
                        f"{problem.verdict.reason}. Nothing in {pool} would be demoted meanwhile"
                    )
                yield Risk.of(NO_MIRRORING, detail, [pool])

    def _of_clients(self) -> Iterator[Risk]:
        source = self._source
        copies = [image.copies.get(source.fsid) for image in self.moving]
        primaries = [copy for copy in copies if copy and copy.primary]
        clients = read_many(source, "clients", [(copy, {}) for copy in primaries])
        uses = [
            f"{source.spec_of(copy)} by {address}"
            for copy, addresses in zip(primaries, clients, strict=True)
            for address in addresses or ()
        ]
        yield from _risk(IN_USE, f"Stop the clients in {source.name} first. In use are", uses)


def _risk(code: str, beginning: str, objects: Sequence[str]) -> list[Risk]:
    return [Risk.of(code, f"{beginning} {listed(objects, NAMED)}", objects)] if objects else []
