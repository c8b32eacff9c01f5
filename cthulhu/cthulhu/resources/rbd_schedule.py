"""Snapshot schedules of RBD images, with retention."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from typing import Annotated, Any

import msgspec

from cthulhu.base.clock import iso, now
from cthulhu.errors import CalamariError
from cthulhu.formats import Time, one_of
from cthulhu.manager import Manager
from cthulhu.persistence.rbd_schedules import RbdScheduleProblem, Run, Schedule
from cthulhu.resource import Caller, Query, Result, ServiceResource
from cthulhu.storage.rbd import cache
from cthulhu.storage.rbd.inventory import Inventory
from cthulhu.storage.rbd.reports import Image
from cthulhu.storage.rbd.schedule_owners import warning_of
from cthulhu.storage.rbd.specs import Spec


class RbdScheduleRow(msgspec.Struct):
    """A snapshot schedule for one image, or for all images of a pool or namespace."""

    id: str
    pool: str
    """Name of the pool"""
    namespace: str | None
    """Empty for the default namespace; null: all namespaces"""
    image: str | None
    """Id in `rbd_image`, which follows a rename; null: all images"""
    image_id: str | None
    """Ceph's id of that image"""
    interval: int
    """Seconds between two runs, from 300 to 366 days"""
    start: Time
    """It runs at this time plus any number of intervals"""
    keep: int
    """How many of its snapshots each image keeps, from 1 to 500. Older ones are deleted unless
    they are protected or have clones"""
    enabled: bool
    """false: paused"""
    include_owned: bool
    """It also covers the volumes of Kubernetes and OpenStack, which cannot delete a volume while
    it has scheduled snapshots"""
    warning: str | None
    """How it affects such volumes; null: the last list of images had none"""
    snapshot_prefix: str
    """The name of each snapshot is this and the time in UTC, such as 20300131T020000Z"""
    created_by: str
    state: Annotated[str, one_of("new", "running", "ok", "failed")]
    """`ok` and `failed` describe the last run"""
    next_run: Time | None
    """In the past while a run is due or running; null while paused"""
    last_run: Time | None
    """When the last run that has ended began"""
    created: int
    """Snapshots that it made"""
    deleted: int
    """Snapshots that it deleted"""
    error: str | None
    """Why it failed"""
    problems: list[RbdScheduleProblem]
    """The first 20 images that it failed on or skipped"""
    problem_count: int


class RbdScheduleResource(ServiceResource):
    name = "rbd_schedule"

    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[RbdScheduleRow]:
        return _rows(manager, fsid or "", manager.rbd_schedules.all(fsid or ""))

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> RbdScheduleRow:
        return _rows(manager, fsid or "", [manager.rbd_schedules.get(fsid or "", identifier)])[0]

    def create(
        self, manager: Manager, fsid: str | None, attributes: dict[str, Any], caller: Caller
    ) -> Result:
        schedule = manager.rbd_schedules.create(fsid or "", attributes, caller.user)
        return Result(201, _rows(manager, fsid or "", [schedule], fresh=True)[0])

    def update(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        attributes: dict[str, Any],
        caller: Caller,
    ) -> Result:
        manager.rbd_schedules.update(manager.rbd_schedules.get(fsid or "", identifier), attributes)
        return Result(200, self.get(manager, fsid, identifier))

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        manager.rbd_schedules.delete(manager.rbd_schedules.get(fsid or "", identifier))
        return Result(204)


def _rows(
    manager: Manager, fsid: str, schedules: Sequence[Schedule], *, fresh: bool = False
) -> list[RbdScheduleRow]:
    """With today's names, or else the last known."""
    view, pools, inventory = manager.cluster(fsid).view, {}, Inventory({}, [], {})
    with suppress(CalamariError):
        pools = cache.rbd_pools(view)
        inventory = cache.last_known(view)
        if fresh or any(each.image_id for each in schedules):
            inventory = cache.listed(view, in_background=False).inventory
    return [_row(manager, each, pools, inventory) for each in schedules]


def _row(
    manager: Manager, schedule: Schedule, pools: dict[int, str], inventory: Inventory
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
