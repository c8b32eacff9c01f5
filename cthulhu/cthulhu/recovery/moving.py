"""One pass of a switch, a failover or a failback."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence

from msgspec.structs import replace

from calamari_agent.protocol.rbd_copy_content import NOT_KNOWN, kept_name
from calamari_api.resources.recovery_plan import Kind, Stage
from calamari_api.risks import (
    DAMAGED_COPY,
    DISCARDS_NEWEST,
    IN_USE,
    MIRRORED_CLONE,
    TWO_PRIMARIES,
    WRITES_LOST,
    Override,
)

from ..errors import Conflict, listed
from ..requests.caller import Caller
from ..requests.plan import Plan
from ..requests.user_request import State as RequestState
from ..requests.user_request import UserRequest
from ..storage.rbd import mirror_gate, resync
from ..storage.rbd.kinds import ImageChange
from ..storage.rbd.mirror_copies import Copy, Peering
from ..storage.rbd.mirror_pairs import Pair, is_demoted, other_state_advice
from ..storage.rbd.mirror_sites import Site
from ..storage.rbd.mirror_verdicts import judge_daemons
from ..storage.rbd.specs import Spec
from ..storage.rbd.targets import Target
from . import obstacles
from .move_steps import Action, next_step, unread_step
from .obstacles import Obstacle
from .operation import Operation, Turn
from .pool_steps import schedule_command
from .run import Run, change_many, count_images, read_many

MAX_RESYNCS_PER_PASS = 8
"""Each needs a query of its own."""
CLOCK_SKEW_SECONDS = 60
"""The name of a kept snapshot has the time of the agent's host."""
_AFTER_DEMOTION = Stage.DEMOTING, Stage.COPYING, Stage.PROMOTING


def note_wait_for_request(
    operation: Operation, request: UserRequest, blocking: Sequence[Obstacle]
) -> None:
    """Say in the status which request the operation waits for, and what holds that up."""
    wait = f"Waiting for the request '{request.plan.headline}'"
    if blocking:
        wait += f", which may not end before this is repaired: {obstacles.in_words(blocking)}"
    elif request.record.status:
        wait += f": {request.record.status}"
    operation.status = f"{_progress(operation)}. {wait}"
    operation.needs_person = bool(blocking)


def _progress(operation: Operation) -> str:
    skipped = operation.count(Stage.SKIPPED)
    there = sum(turn.stage is Stage.DONE and not turn.request for turn in operation.turns)
    total = count_images(len(operation.turns) - skipped - there)
    rest = f", and skipped {skipped} more" if skipped else ""
    if there:
        rest += f". The target was already primary for {count_images(there)}"
    return f"It has moved {operation.count(Stage.DONE) - there} of {total}{rest}"


class Moving:
    def __init__(self, run: Run) -> None:
        self._run = run
        self._operation = run.operation
        self._target = run.reading.sites[run.operation.fsid]
        self._source = run.reading.other(self._target)
        self._waits: list[str] = []
        """What a person has to do."""

    def advance(self) -> None:
        operation = self._operation
        if why := self._why_not_read():
            operation.status = why
            operation.needs_person = bool(self._blocking())
            return
        if operation.cancelled:
            self._undo()
            return
        begun = operation.open_turns
        due = self._derive_steps()
        self._promote(self._target, due[Action.PROMOTE_TARGET])
        self._promote(self._source, due[Action.PROMOTE_SOURCE])
        self._schedule(due[Action.SCHEDULE])
        if operation.kind is Kind.FAILOVER:
            self._schedule_in_background([turn for turn in begun if turn.stage is Stage.DONE])
        if self._may_demote():
            if self._are_unused(self._target, due[Action.DEMOTE_TARGET]):
                self._demote(self._target, due[Action.DEMOTE_TARGET])
            for turn in due[Action.RESYNC][:MAX_RESYNCS_PER_PASS]:
                self._resync(turn)
        self._note_missing_daemons()
        # The disks of one machine must not stay apart for as long as a resync takes
        are_ready = all(turn.stage in _AFTER_DEMOTION for turn in operation.open_turns)
        leaving = due[Action.DEMOTE_SOURCE]
        if are_ready and not self._waits and self._are_unused(self._source, leaving):
            self._demote(self._source, leaving)
        self._sum_up()

    def _why_not_read(self) -> str:
        for fsid in self._operation.changed_clusters:
            site = self._run.reading.sites[fsid]
            # A failover promotes what it can read
            if site.error or (site.why_unread and self._operation.kind is not Kind.FAILOVER):
                cause = obstacles.in_words(obstacles.in_maps(self._run.reading.plan, site.view))
                return f"Waiting until {site.name} can be read. {cause or site.why_unread}"
        return ""

    def _blocking(self) -> list[Obstacle]:
        """Return what blocks I/O in the clusters that the operation changes."""
        reading = self._run.reading
        views = [reading.sites[fsid].view for fsid in self._operation.changed_clusters]
        return [obstacle for view in views for obstacle in obstacles.in_maps(reading.plan, view)]

    def _may_demote(self) -> bool:
        """Return whether the target is ready, or that risk is accepted. Otherwise note the wait."""
        if self._operation.kind is Kind.FAILOVER:  # it demotes nothing
            return False
        plan = self._run.reading.plan
        if not self._operation.override.remaining(obstacles.risks_of_target(plan, self._target)):
            return True
        cause = obstacles.in_words(obstacles.of_site(plan, self._target))
        self._waits.append(f"Waiting until {self._target.name} can serve the images. {cause}")
        return False

    def _derive_steps(self) -> dict[Action, list[Turn]]:
        """Bring each image's stage up to date, and return those for which a request is due."""
        operation, reading = self._operation, self._run.reading
        due = defaultdict(list)
        for turn in operation.open_turns:
            image = reading.mirrored.get(turn.global_id)
            step = next_step(operation.kind, reading, operation.fsid, image)
            if self._run.is_busy(turn):
                continue
            if self._target.survey.unread and step.stage is Stage.SKIPPED:
                turn.status = unread_step(self._target.name).status
                continue
            turn.move(step.stage, step.status)
            if operation.kind is Kind.FAILOVER and image:
                self._note_loss(turn, reading.pair_in(operation.fsid, image))
            if step.action:
                due[step.action].append(turn)
        return due

    def _note_loss(self, turn: Turn, pair: Pair | None) -> None:
        """Correct the loss that the preview has shown, and name a snapshot that keeps another state."""
        if pair and pair.own.last_complete_in == NOT_KNOWN:
            turn.lost_since = min(turn.lost_since, pair.complete_until)
        if pair is None or turn.stage is not Stage.DONE:
            return
        kept = pair.own.kept_snapshot
        if kept >= kept_name(self._operation.created_at - CLOCK_SKEW_SECONDS):
            turn.kept_as = f"{turn.spec}@{kept}"
            turn.status += f", with an older state. {other_state_advice(turn.kept_as)}"
        if names := pair.own.incomplete_snapshots:
            turn.status += f". These snapshots were not copied completely: {listed(names, 5)}"

    def _copies(self, site: Site, turns: Sequence[Turn]) -> list[Copy]:
        return [site.copies[turn.global_id] for turn in turns]

    def _accepted(self, *codes: str) -> Override:
        """Return the accepted risks of these kinds. A switch must not accept a loss by mistake."""
        entries = self._operation.accepted
        return Override(accepted=tuple(text for text in entries if text.partition(":")[0] in codes))

    def _promote(self, site: Site, turns: Sequence[Turn]) -> None:
        if not turns:
            return
        is_failover = self._operation.kind is Kind.FAILOVER
        override = self._accepted(MIRRORED_CLONE, DAMAGED_COPY)
        if is_failover:
            # If the lost cluster returns meanwhile, half a failover is worse than a whole one
            accepted = self._accepted(MIRRORED_CLONE, DAMAGED_COPY, WRITES_LOST).accepted
            override = Override(accepted=(*accepted, TWO_PRIMARIES))
        copies = self._copies(site, turns)
        entries = [(copy, {"force": is_failover and not is_demoted(copy)}) for copy in copies]
        images = {copy.global_id: copy.id for copy in copies}
        checked = mirror_gate.Checked(self._run.reading.plan.pools, images, override)
        plan = change_many(site, "promote", "Promoting", entries)
        plan = replace(plan, kind=mirror_gate.PROMOTION, note=checked.as_note())
        self._run.submit(site, plan, turns)

    def _schedule(self, turns: Sequence[Turn]) -> None:
        """Give the namespaces of the new primaries a schedule, because Ceph mirrors none."""
        if turns:
            self._run.submit(self._target, self._plan_of_schedules(turns), turns)

    def _schedule_in_background(self, promoted: Sequence[Turn]) -> None:
        """Add the schedules that are not known to exist. A failover does not wait for the manager."""
        site, turns = self._target, []
        for turn, copy in zip(promoted, self._copies(site, promoted), strict=True):
            intervals = site.survey.pools.get(copy.pool, Peering()).intervals or {}
            if copy.mode == "snapshot" and not (copy.is_scheduled or intervals.get(copy.namespace)):
                turns.append(turn)
        if turns:
            caller = Caller(user=self._operation.user)
            self._run.requests.submit(site.fsid, self._plan_of_schedules(turns), caller)

    def _plan_of_schedules(self, turns: Sequence[Turn]) -> Plan:
        site = self._target
        target_age = self._run.reading.plan.target_age
        places = sorted({(copy.pool, copy.namespace) for copy in self._copies(site, turns)})
        commands = [schedule_command(site, *place, target_age) for place in places]
        headline = f"Scheduling mirror snapshots of {count_images(len(turns))} in {site.name}"
        return Plan(kind=ImageChange.name, headline=headline, commands=commands)

    def _accepted_clients(self, turn: Turn) -> list[str] | None:
        """Return the addresses that may have the image open; None for all."""
        override = self._operation.override
        if override.accepts_kind(IN_USE):
            return None
        beginning = f"{turn.spec} by "
        uses = [text for text in override.objects_of(IN_USE) if text.startswith(beginning)]
        return [text.removeprefix(beginning) for text in uses]

    def _are_unused(self, site: Site, turns: Sequence[Turn]) -> bool:
        """Return whether all of these images may be demoted. Otherwise note who uses them."""
        if self._operation.override.accepts_kind(IN_USE):
            return True
        found = read_many(site, "clients", [(copy, {}) for copy in self._copies(site, turns)])
        used = []
        for turn, clients in zip(turns, found, strict=True):
            others = sorted({*(clients or ())} - {*(self._accepted_clients(turn) or ())})
            if clients is None:
                turn.status = f"Its clients in {site.name} cannot be read"
            elif others:
                turn.status = f"It is in use in {site.name} by {listed(others, 3)}"
            if clients is None or others:
                used.append(turn.spec)
        if used:
            self._waits.append(f"Stop the clients of {listed(used, 5)} in {site.name}")
        return not used

    def _demote(self, site: Site, turns: Sequence[Turn]) -> None:
        if not turns:
            return
        entries = []
        for turn, copy in zip(turns, self._copies(site, turns), strict=True):
            entries.append((copy, {"accepted_clients": self._accepted_clients(turn)}))
            turn.was_demoted |= site is self._source
        self._run.submit(site, change_many(site, "demote", "Demoting", entries), turns)

    def _resync(self, turn: Turn) -> None:
        site = self._target
        copy = site.copies[turn.global_id]
        target = Target.find(site.view, Spec(site.pools[copy.pool], copy.namespace, copy.name))
        if target.image.id != copy.id:
            raise Conflict(f"{turn.spec} has just been replaced")
        pair = site.pair(copy, self._source)
        plan = resync.plan_of(target, pair, self._accepted(DISCARDS_NEWEST), keep=True)
        turn.kept_as = plan.note[resync.KEPT_AS]
        self._run.submit(site, plan, [turn])

    def _note_missing_daemons(self) -> None:
        waiting = [turn for turn in self._operation.open_turns if turn.stage is not Stage.PROMOTING]
        for pool in sorted({turn.spec.partition("/")[0] for turn in waiting}):
            if problem := judge_daemons(self._target.name, self._target.peering(pool)):
                self._waits.append(problem.verdict.reason)

    def _sum_up(self) -> None:
        operation = self._operation
        if not operation.open_turns:
            operation.end(_progress(operation))
            return
        first = min(operation.open_turns, key=lambda turn: [*Stage].index(turn.stage))
        wait = f"{first.spec}: {self._status_of(first)}"
        blocking = self._blocking()
        if self._waits:
            wait = self._waits[0]
        elif blocking:
            wait += f". {obstacles.in_words(blocking)}"
        operation.status = f"{_progress(operation)}. {wait}"
        operation.needs_person = bool(self._waits or blocking)

    def _status_of(self, turn: Turn) -> str:
        """Return the image's status, or that of its resync while this waits for rbd-mirror."""
        for request in self._run.requests.unfinished():
            if request.id == turn.request and request.state is RequestState.VERIFYING:
                return request.record.status or turn.status
        return turn.status

    def _undo(self) -> None:
        """Promote in the source what the operation has left without a primary, and then end."""
        operation = self._operation
        due = []
        for turn in operation.open_turns:
            image = self._run.reading.mirrored.get(turn.global_id)
            pair = self._run.reading.pair_in(self._source.fsid, image) if image else None
            if turn.was_demoted and pair and pair.is_proved_complete:
                due.append(turn)
        if operation.requests:
            operation.status = "Waiting for the requests that were sent"
        elif due:
            operation.status = f"Promoting {count_images(len(due))} in {self._source.name} again"
            self._promote(self._source, due)
        else:
            moved = [self._target.copies.get(turn.global_id) for turn in operation.turns]
            count = sum(bool(copy and copy.primary) for copy in moved)
            operation.end(
                f"{operation.cancelled}. {self._target.name} is primary for {count_images(count)}"
            )
