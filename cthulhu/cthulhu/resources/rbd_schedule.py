"""Snapshot schedules of RBD images, with retention."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress

from calamari_api.resources.rbd_schedule import RbdScheduleCreate, RbdScheduleRow, RbdScheduleUpdate
from cthulhu.base.clock import iso, now
from cthulhu.errors import CalamariError
from cthulhu.manager import Manager
from cthulhu.persistence.rbd_schedules import Run, Schedule
from cthulhu.resource import Caller, Query, Result, ServiceResource
from cthulhu.storage.rbd import cache
from cthulhu.storage.rbd.inventory import RbdInventory
from cthulhu.storage.rbd.reports import Image
from cthulhu.storage.rbd.schedule_owners import warning_of
from cthulhu.storage.rbd.specs import Spec


class RbdScheduleResource(ServiceResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[RbdScheduleRow]:
        return _rows(manager, fsid or "", manager.rbd_schedules.all(fsid or ""))

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> RbdScheduleRow:
        return _rows(manager, fsid or "", [manager.rbd_schedules.get(fsid or "", identifier)])[0]

    def create(
        self, manager: Manager, fsid: str | None, new: RbdScheduleCreate, caller: Caller
    ) -> Result:
        schedule = manager.rbd_schedules.create(fsid or "", new, caller.user)
        return Result(201, _rows(manager, fsid or "", [schedule], fresh=True)[0])

    def update(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        change: RbdScheduleUpdate,
        caller: Caller,
    ) -> Result:
        manager.rbd_schedules.update(manager.rbd_schedules.get(fsid or "", identifier), change)
        return Result(200, self.get(manager, fsid, identifier))

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        manager.rbd_schedules.delete(manager.rbd_schedules.get(fsid or "", identifier))
        return Result(204)


def _rows(
    manager: Manager, fsid: str, schedules: Sequence[Schedule], *, fresh: bool = False
) -> list[RbdScheduleRow]:
    """With today's names, or else the last known."""
    view, pools, inventory = manager.cluster(fsid).view, {}, RbdInventory({}, [], {})
    with suppress(CalamariError):
        pools = cache.rbd_pools(view)
        inventory = cache.last_known(view)
        if fresh or any(each.image_id for each in schedules):
            inventory = cache.listed(view, in_background=False).inventory
    return [_row(manager, each, pools, inventory) for each in schedules]


def _row(
    manager: Manager, schedule: Schedule, pools: dict[int, str], inventory: RbdInventory
) -> RbdScheduleRow:
    pool, namespace = pools.get(schedule.pool_id, schedule.pool), schedule.namespace or ""
    stored = Image(schedule.pool_id, namespace, schedule.image_id or "", schedule.image_name)
    image = inventory.images.get(stored.key, stored)
    run = schedule.last_run or Run(now())
    state = "new" if schedule.last_run is None else "failed" if run.error else "ok"
    return RbdScheduleRow(
        id=schedule.id,
        pool=pool,
        namespace=schedule.namespace,
        image=schedule.image_id and str(Spec(pool, namespace, image.name)),
        image_id=schedule.image_id,
        interval=schedule.interval,
        start=iso(schedule.start),
        keep=schedule.keep,
        enabled=schedule.enabled,
        include_owned=schedule.include_owned,
        warning=warning_of(schedule, inventory),
        snapshot_prefix=schedule.prefix,
        created_by=schedule.created_by,
        state="running" if manager.rbd_schedules.is_running(schedule) else state,
        next_run=iso(schedule.next_run(now())),
        last_run=iso(run.began) if schedule.last_run else None,
        created=run.created,
        deleted=run.deleted,
        error=run.error,
        problems=run.problems,
        problem_count=run.problem_count,
    )


RESOURCE = RbdScheduleResource()
