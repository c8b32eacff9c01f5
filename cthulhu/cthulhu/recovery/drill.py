"""A drill: take a snapshot of each primary, wait for its copy, and compare checksums of both.

waiting ─► copying ─► comparing ─► done | differs
An image that cannot be compared is skipped, with the reason. A copy that has more data than its
primary does not count as different, because Ceph does not mirror every discard.
"""

from __future__ import annotations

import time
from collections.abc import Iterator, Sequence

import gevent

from calamari_agent.protocol.rbd_copy_content import DRILL_SNAPSHOT
from calamari_api.resources.recovery_plan import Stage

from ..errors import CalamariError, listed
from ..requests.plan import Plan
from ..storage.rbd import mirror_copies
from ..storage.rbd.mirror_batches import Entry
from ..storage.rbd.mirror_copies import Copy, DrillSnapshot
from ..storage.rbd.mirror_pairs import has_own_writes, is_whole
from ..storage.rbd.mirror_sites import Site
from .drill_verdict import coverage, describe_difference, describe_discards
from .operation import Turn
from .plan import BLOCK, Verified
from .reading import PlanImage, Reading
from .run import Run, change_many, count_images, read_many

STEP_BYTES = 512 << 20
"""One pass reads this much in each cluster."""
AT_ONCE = 25
"""So many images have a snapshot at a time, which takes space and keeps them from being deleted."""
MIN_COPY_SECONDS = 600.0
KEPT_DIFFERENCES = 20


def choose(reading: Reading, specs: Sequence[str], budget: int) -> list[Turn]:
    """Share the budget among the images that were verified longest ago. Raises Invalid."""

    def urgency(image: PlanImage) -> tuple[bool, float]:
        verified = reading.verified(image)
        return not (verified and verified.differs_at), verified.at if verified else 0.0

    chosen = [image for image in reading.select(specs) if specs or image.global_id]
    turns = []
    for image in sorted(chosen, key=urgency):
        turn = Turn(spec=image.spec, global_id=image.global_id)
        if why := _why_not_comparable(image):
            turn.move(Stage.SKIPPED, why)
        elif budget < BLOCK:
            turn.move(Stage.SKIPPED, "The budget is used up; a later drill begins with it")
        else:
            size = max(copy.size for copy in image.copies.values())
            verified = reading.verified(image)
            if verified and verified.next_offset < size and size > budget:
                turn.start = verified.next_offset
            turn.offset = turn.start
            turn.end = min(size, turn.start + budget // BLOCK * BLOCK)
            budget -= turn.end - turn.start
        turns.append(turn)
    return turns


def _why_not_comparable(image: PlanImage | None) -> str:
    if image is None or not image.global_id:
        return "It is not mirrored"
    if image.left_out:
        return image.left_out
    copies = [*image.copies.values()]
    if sum(copy.primary for copy in copies) != 1:
        return "It does not have exactly one primary"
    if len(copies) < 2 or not all(copy.primary or is_whole(copy) for copy in copies):
        return "It has no complete copy yet"
    if any(copy.resync_requested for copy in copies):
        return "Its copy is about to be replaced"
    return ""


def clean_up(reading: Reading, spared: Sequence[Turn] = ()) -> Iterator[tuple[Site, Plan]]:
    """Yield the plans that remove the snapshots of drills. rbd-mirror then removes their copies."""
    needed = {turn.global_id for turn in spared}
    for site in reading.sites.values():
        images = [image for image in reading.mirrored.values() if image.global_id not in needed]
        copies = [image.copies.get(site.fsid) for image in images]
        entries = [
            _snapshots(copy, [], [snapshot.name for snapshot in copy.drill_snapshots])
            for copy in copies
            if copy and copy.primary and copy.drill_snapshots
        ]
        if entries and not site.error:
            plan = change_many(site, "snapshot", "Removing the drill's snapshots of", entries)
            plan.is_routine = True
            yield site, plan


def _snapshots(copy: Copy, create: list[str], remove: list[str]) -> Entry:
    return copy, {"create": create, "remove": remove, "by_snapshots": copy.mode == "snapshot"}


class Drilling:
    """One pass of a drill."""

    def __init__(self, run: Run) -> None:
        self._run = run
        self._operation = run.operation
        self._reading = run.reading
        self._snapshot = DRILL_SNAPSHOT + run.operation.id[:8]

    def advance(self) -> bool:
        """Return whether the next pass can do more at once."""
        operation = self._operation
        if operation.cancelled:  # the keeper removes the snapshots
            operation.end(operation.cancelled)
            return False
        for site in self._reading.sites.values():
            if site.why_unread:
                operation.status = site.why_unread
                return False
        if operation.requests:
            return False
        begun = [turn for turn in operation.open_turns if turn.stage is not Stage.WAITING]
        for turn in begun:
            self._follow_snapshot(turn)
        ready = [turn for turn in begun if turn.stage is Stage.COMPARING]
        self._compare(ready)
        if not begun:
            self._next_images()
        self._sum_up()
        return bool(ready)

    def _next_images(self) -> None:
        for site, plan in clean_up(self._reading):
            self._run.submit(site, plan)
        if self._operation.requests:
            return
        for turn in self._operation.open_turns:
            if why := _why_not_comparable(self._reading.mirrored.get(turn.global_id)):
                turn.move(Stage.SKIPPED, why)
        turns = self._operation.open_turns[:AT_ONCE]
        for turn in turns:
            turn.move(Stage.COPYING, "Waiting for the copy of its snapshot")
            turn.snapshot_at = time.time()
        for site in self._reading.sites.values():
            own = [turn for turn in turns if site.copies[turn.global_id].primary]
            entries = [
                _snapshots(site.copies[turn.global_id], [self._snapshot], []) for turn in own
            ]
            if entries:
                plan = change_many(site, "snapshot", "Taking a drill's snapshots of", entries)
                plan.is_routine = True
                self._run.submit(site, plan, own)

    def _snapshot_of(self, copy: Copy) -> DrillSnapshot | None:
        return next((found for found in copy.drill_snapshots if found.name == self._snapshot), None)

    def _follow_snapshot(self, turn: Turn) -> None:
        image = self._reading.mirrored.get(turn.global_id)
        if why := _why_not_comparable(image):
            turn.move(Stage.SKIPPED, why)
            return
        assert image
        copy, primary = sorted(image.copies.values(), key=lambda side: side.primary)
        original, copied = self._snapshot_of(primary), self._snapshot_of(copy)
        patience = max(MIN_COPY_SECONDS, self._reading.plan.target_age)
        if primary.flattening and primary.flattening.seen_at > turn.snapshot_at:
            turn.move(Stage.SKIPPED, "It was flattened during the drill")
        elif original is None:
            turn.move(Stage.SKIPPED, "Its snapshot could not be taken, or was removed")
        elif copied and _has_data_of(copy, copied):
            turn.end = min(turn.end, original.size)
            turn.move(Stage.COMPARING, "Comparing")
            if copied.size != original.size:
                turn.differs_at = [min(copied.size, original.size) // BLOCK * BLOCK]
                turn.end = min(turn.end, copied.size)
        elif time.time() - turn.snapshot_at > patience:
            turn.move(Stage.SKIPPED, f"Its snapshot was not copied within {patience:.0f} seconds")

    def _compare(self, turns: Sequence[Turn]) -> None:
        ranges = []
        left = STEP_BYTES
        for turn in turns:
            if left >= BLOCK and turn.stage is Stage.COMPARING:
                end = min(turn.end, turn.offset + left // BLOCK * BLOCK)
                ranges.append((turn, end))
                left -= max(0, end - turn.offset)
        readers = [
            gevent.spawn(self._checksums, site, ranges) for site in self._reading.sites.values()
        ]
        first, second = (reader.get() for reader in readers)
        for answer in (first, second):
            if isinstance(answer, CalamariError):
                raise answer
        assert isinstance(first, list)
        assert isinstance(second, list)
        for (turn, end), ours, theirs in zip(ranges, first, second, strict=True):
            if ours is None or theirs is None:
                turn.move(Stage.SKIPPED, "Its snapshot cannot be read in both clusters")
                continue
            blocks = zip(range(turn.offset, end, BLOCK), ours, theirs, strict=True)
            unequal = [offset for offset, one, other in blocks if one != other]
            discarded = self._find_discards(turn, unequal, end)
            differing = sorted({*unequal} - {*discarded})
            turn.differs_at = [*turn.differs_at, *differing][:KEPT_DIFFERENCES]
            turn.discarded_at = [*turn.discarded_at, *discarded][:KEPT_DIFFERENCES]
            turn.offset = end
            if turn.offset >= turn.end:
                self._conclude(turn)

    def _find_discards(self, turn: Turn, offsets: list[int], end: int) -> list[int]:
        """Return the blocks that differ only where the primary has zeros. Raises CalamariError."""
        if not offsets:
            return []
        sides = [(site, site.copies[turn.global_id]) for site in self._reading.sites.values()]
        (target, copy), (source, primary) = sorted(sides, key=lambda side: side[1].primary)
        given = {"snapshot": self._snapshot, "block": BLOCK, "offsets": offsets, "end": end}
        (zeros,) = read_many(source, "zeros", [(primary, given)])
        if zeros is None:
            return []
        (wanted,), (found,) = (
            read_many(site, "checksums_with_zeros", [(side, given | {"zeros": zeros})])
            for site, side in ((source, primary), (target, copy))
        )
        if wanted is None or found is None:
            return []
        blocks = zip(offsets, wanted, found, strict=True)
        return [offset for offset, one, other in blocks if one == other]

    def _checksums(
        self, site: Site, ranges: Sequence[tuple[Turn, int]]
    ) -> list[list[str] | None] | CalamariError:
        common = {"snapshot": self._snapshot, "block": BLOCK}
        entries = [
            (site.copies[turn.global_id], common | {"start": turn.offset, "end": end})
            for turn, end in ranges
        ]
        try:
            return read_many(site, "checksums", entries)
        except CalamariError as error:
            return error

    def _conclude(self, turn: Turn) -> None:
        image, plan = self._reading.mirrored[turn.global_id], self._reading.plan
        size = max(copy.size for copy in image.copies.values())
        former = self._reading.verified(image) or Verified([], 0.0)

        def with_unseen(found: list[int], earlier: list[int]) -> list[int]:
            unseen = (at for at in earlier if at < size and not turn.start <= at < turn.end)
            return sorted({*unseen, *found})[:KEPT_DIFFERENCES]

        differs_at = with_unseen(turn.differs_at, former.differs_at)
        discarded_at = with_unseen(turn.discarded_at, former.discarded_at)
        compared_to = former.compared_bytes
        if turn.start <= compared_to:  # otherwise the earlier results have become outdated
            compared_to = max(compared_to, turn.end)
        next_offset = differs_at[0] if differs_at else min(turn.end, compared_to)
        plan.verified[turn.global_id] = Verified(
            image.image_ids, time.time(), next_offset, differs_at, compared_to, discarded_at
        )
        plan.drilled_at = time.time()
        if differs_at or compared_to >= size:
            for fsid, copy in image.copies.items():
                view, other = self._reading.sites[fsid].view, image.copies[plan.other(fsid)]
                mirror_copies.note_comparison(view, copy, other, is_equal=not differs_at)
        if turn.differs_at:
            turn.move(Stage.DIFFERS, describe_difference(turn.differs_at))
        elif turn.discarded_at:
            turn.move(Stage.DONE, describe_discards(turn.discarded_at))
        elif turn.start or turn.end < size:
            turn.move(
                Stage.DONE, f"It is equal from {turn.start >> 20} MiB to {turn.end >> 20} MiB"
            )
        else:
            turn.move(Stage.DONE, "It is equal")

    def _sum_up(self) -> None:
        operation = self._operation
        equal = operation.count(Stage.DONE)
        sentences = [f"It has found {equal} of {count_images(len(operation.turns))} equal"]
        if differing := [turn.spec for turn in operation.turns if turn.stage is Stage.DIFFERS]:
            sentences.append(f"The copy differs for {listed(differing, 5)}")
        if discarded := [turn.spec for turn in operation.turns if turn.discarded_at]:
            sentences.append(
                f"The copy of {listed(discarded, 5)} still has data that was discarded"
            )
        if skipped := operation.count(Stage.SKIPPED):
            sentences.append(f"It has not compared {count_images(skipped)}")
        operation.status = ". ".join(sentences)
        has_snapshots = bool(operation.requests) or any(clean_up(self._reading))
        if not operation.open_turns and not has_snapshots:
            operation.end(f"{operation.status}. {coverage(self._reading)}")


def _has_data_of(copy: Copy, snapshot: DrillSnapshot) -> bool:
    """Return whether the snapshot is filled. rbd-mirror lists it before it copies its data."""
    if copy.mode != "snapshot":
        return True
    later = [mark for mark in copy.marks if mark.id > snapshot.id]
    return not has_own_writes(copy) and any(mark.is_complete for mark in later)
