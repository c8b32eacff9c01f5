"""Snapshot schedules of RBD images."""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import Any

import msgspec

from calamari_api.resources.rbd_schedule import RbdScheduleProblem

from .models import RbdScheduleRecord
from .storable import storable


class Run(msgspec.Struct):
    """`problems` are the first of `problem_count`, failures before the others."""

    began: datetime
    created: int = 0
    deleted: int = 0
    error: str | None = None
    problems: list[RbdScheduleProblem] = []
    problem_count: int = 0


class Schedule(msgspec.Struct, kw_only=True):
    """Its slots are the times `start + n * interval`. Pool and image are identified by their ids;
    the names are the last known."""

    id: str
    fsid: str
    pool_id: int
    pool: str
    namespace: str | None
    """None: all of the pool."""
    image_id: str | None = None
    """None: all of the namespace."""
    image_name: str = ""
    interval: int
    start: datetime
    keep: int
    enabled: bool = True
    include_owned: bool = False
    created_by: str
    done_until: datetime
    """Slots up to this time have run, or are not to be run."""
    last_run: Run | None = None

    @property
    def prefix(self) -> str:
        return f"scheduled-{self.id}-"

    def last_slot(self, when: datetime) -> datetime:
        """Of those up to `when`, as if there were some before `start`."""
        return when - (when - self.start) % timedelta(seconds=self.interval)

    def slot_after(self, when: datetime) -> datetime:
        return max(self.start, self.last_slot(when) + timedelta(seconds=self.interval))

    def next_run(self, now: datetime) -> datetime | None:
        """In the past while it is due. A clock that was ahead does not delay it."""
        return self.slot_after(min(self.done_until, now)) if self.enabled else None


def load() -> list[Schedule]:
    return msgspec.convert(list(RbdScheduleRecord.objects.values()), list[Schedule])


def insert(schedule: Schedule) -> None:
    RbdScheduleRecord.objects.create(**_columns(msgspec.structs.asdict(schedule)))


def update(identifier: str, changes: dict[str, Any]) -> None:
    """One that was deleted meanwhile stays deleted."""
    RbdScheduleRecord.objects.filter(id=identifier).update(**_columns(changes))


def delete(identifier: str) -> None:
    RbdScheduleRecord.objects.filter(id=identifier).delete()


def _columns(values: dict[str, Any]) -> Any:
    return storable(
        {
            name: msgspec.to_builtins(value) if name == "last_run" else value
            for name, value in values.items()
        }
    )
