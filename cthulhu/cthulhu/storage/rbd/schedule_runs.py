"""ScheduleRun: one slot of one snapshot schedule, as one request after the other."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable
from datetime import timedelta

import gevent
from gevent.lock import Semaphore

from calamari_api.resources.rbd_schedule import RbdScheduleProblem

from ...availability.guard import ChangeGuard
from ...base.clock import now
from ...cluster.monitor import ClusterMonitor
from ...errors import Conflict, NotFound
from ...persistence.rbd_schedules import Run, Schedule
from ...requests.caller import Caller
from ...requests.collection import RequestCollection
from ...requests.plan import Command
from ...requests.user_request import State, UserRequest
from . import cache, schedule_owners, schedule_plans, snapshots
from .owners import blocked_by_snapshots
from .targets import Target

MAX_COMMANDS = 200
"""A request takes no further image once it has these: 100 images that each lose a snapshot."""
MAX_PROBLEMS = 20
REQUEST_LIMIT = timedelta(hours=1)
"""A request whose host is gone never ends by itself."""
POLL = 0.5
STALE = "The list of images is stale: no snapshot was deleted, and images may have been missed"
RESTORED = (
    "Its old snapshots are kept, because a backup was restored. Check `keep`, and then run "
    "`calamari work resume`"
)


class ScheduleRun:
    """It stores nothing: after a crash the slot is run again, and its snapshots have its name.

    `turns` is shared by the runs of a cluster. The schedule may change between two requests.
    """

    def __init__(
        self,
        schedule: Schedule,
        cluster_of: Callable[[str], ClusterMonitor],
        requests: RequestCollection,
        guard: ChangeGuard,
        turns: Semaphore,
    ) -> None:
        self._schedule = schedule
        self._cluster_of = cluster_of
        self._requests = requests
        self._guard = guard
        self._turns = turns
        self._run = Run(now())
        self._slot = schedule.last_slot(self._run.began)
        self._left: deque[str] | None = None
        """The keys of the images that no request has had yet."""
        self._needs_each = False
        """Skipping is a failure: the schedule would do nothing, and somebody relies on it."""
        self.has_warned = False
        """One of its requests has failed, which is an event."""

    def carry_out(self) -> None:
        """Raises CalamariError if the remaining images cannot be tried."""
        for request in self._under_way():  # from before a restart
            self._await(request)
        while self._left is None or self._left:
            with self._turns:
                commands = self._next_commands() if self._schedule.enabled else None
                if commands is None or not self._schedule.enabled:
                    return
                if commands:
                    self._execute(commands)

    def outcome(self, error: str | None = None) -> Run:
        run = self._run
        problems = sorted(run.problems, key=lambda each: not each.failed)
        if failed := [each for each in problems if each.failed]:
            more = f" (and {len(failed) - 1} more images)" if failed[1:] else ""
            error = error or f"{failed[0].image}: {failed[0].message}{more}"
        shown = problems[:MAX_PROBLEMS]
        return Run(run.began, run.created, run.deleted, error or run.error, shown, len(problems))

    def _next_commands(self) -> list[Command]:
        schedule, commands = self._schedule, list[Command]()
        cluster = self._cluster_of(schedule.fsid)
        cluster.require_contact()
        cluster.require_writable()
        view = cluster.view
        found = cache.readable(view, in_background=False)
        if schedule.pool_id not in cache.rbd_pools(view):
            raise NotFound(f"Pool {schedule.pool} was deleted, or has lost the application rbd")
        pool, images = view.osd_map.pool_by_id[schedule.pool_id], found.inventory.images
        schedule.pool = pool.name
        if found.stale:
            self._run.error = STALE
        if self._left is None:
            self._left = self._covered(found)
        while self._left and len(commands) < MAX_COMMANDS:
            image = images.get(self._left.popleft())
            if image is None or (image.trash and not blocked_by_snapshots(image)):
                continue
            target = Target(view, pool, image)
            if schedule.image_id:
                schedule.image_name = image.name
            try:
                commands += self._commands_for(target, found)
            except Conflict as refusal:
                self._note(str(target.spec), refusal.detail)
        return commands

    def _commands_for(self, target: Target, found: cache.Listed) -> list[Command]:
        schedule, image = self._schedule, target.image
        if image.trash:
            deletions = schedule_plans.commands_in_trash(schedule, self._slot, target, found)
            return self._allowed_now(target, deletions)
        if why := schedule_plans.why_skipped(schedule, image, found.inventory):
            self._note(str(target.spec), why, failed=self._needs_each)
            return []
        commands = schedule_plans.commands_for(schedule, self._slot, target, found)
        commands = self._allowed_now(target, commands)
        growth = sum(1 if arguments["present"] else -1 for _, arguments in commands)
        if schedule_owners.has_too_many(image, len(image.snapshots) + growth):
            self._note(str(target.spec), schedule_owners.TOO_MANY)
            return [] if growth > 0 else commands
        # The risk of one image is no reason to hold back the request for the others
        if growth > 0 and (risks := snapshots.risks_of_one_more(target)):
            self._note(str(target.spec), risks[0].detail)
            return []
        return commands

    def _allowed_now(self, target: Target, commands: list[Command]) -> list[Command]:
        """Leave out the deletions while `keep` may be the outdated one of a restored backup."""
        if not self._guard.work.pauses.is_restored(self._schedule.fsid):
            return commands
        creations = [command for command in commands if command[1]["present"]]
        if len(creations) < len(commands):
            self._note(str(target.spec), RESTORED, failed=False)
        return creations

    def _covered(self, found: cache.Listed) -> deque[str]:
        schedule, inventory = self._schedule, found.inventory
        keys = [key for key, it in inventory.images.items() if schedule_plans.covers(schedule, it)]
        if not keys and found.stale:
            raise cache.Unreadable(f"The images of pool {schedule.pool} cannot be listed")
        if not keys and schedule.image_id:
            self._run.error = f"Image {schedule.image_name} is in the trash, or no longer exists"
        places = {(each.pool, each.name) for each in inventory.namespaces}
        if not keys and (schedule.pool_id, schedule.namespace or "") not in places:
            raise NotFound(f"Pool {schedule.pool} has no namespace {schedule.namespace}")
        owned = {each.key: each for each in inventory.owned}
        skips_all = not schedule.include_owned and owned.keys() >= set(keys)
        self._needs_each = skips_all or schedule.image_id is not None
        keys += [key for key in owned if schedule_plans.covers(schedule, owned[key], in_trash=True)]
        return deque(sorted(keys))

    def _execute(self, commands: list[Command]) -> None:
        plan = schedule_plans.plan_of(self._schedule, commands)
        with self._guard.admitting(self._cluster_of(self._schedule.fsid).view, plan):
            self._requests.submit(self._schedule.fsid, plan, Caller(user="calamari"))
        (request,) = self._under_way()
        self._await(request)
        self.has_warned |= request.state is State.FAILED
        changes, errors = [*schedule_plans.changes_of(request)], schedule_plans.errors_of(request)
        self._run.created += changes.count(True)
        self._run.deleted += changes.count(False)
        for image, error in errors.items():
            self._note(image, error)
        if request.state is not State.COMPLETE and not errors:
            raise Conflict(f"Request {request.id} did not finish: {request.record.error_message}")

    def _under_way(self) -> list[UserRequest]:
        about = [schedule_plans.RESOURCE, self._schedule.id]
        return [
            it for it in self._requests.under_way(self._schedule.fsid) if it.plan.about == about
        ]

    def _await(self, request: UserRequest) -> None:
        deadline = now() + REQUEST_LIMIT
        while request in self._under_way():
            if now() > deadline and not request.finished:
                self._requests.cancel(request.id)
            gevent.sleep(POLL)

    def _note(self, image: str, message: str, failed: bool = True) -> None:
        self._run.problems.append(RbdScheduleProblem(image, message, failed))
