"""The snapshot schedules that fail."""

from __future__ import annotations

from collections.abc import Iterator

from ..monitoring.notifications.problem import Problem
from ..storage.cephfs.schedule_watch import ScheduleWatch
from ..storage.rbd.schedules import Schedules
from .merging import shortened


def schedule_signs(images: Schedules, files: ScheduleWatch, fsid: str) -> Iterator[Problem]:
    """Yield one sign for RBD and one for CephFS, because one cause often stops all schedules."""
    errors = [
        f"Schedule {schedule.id}: {schedule.last_run.error}"
        for schedule in images.all(fsid)
        if schedule.enabled and schedule.last_run and schedule.last_run.error
    ]
    for name, lines, page in (
        ("RBD", errors, "images"),
        ("CephFS", files.failing(fsid), "filesystems"),
    ):
        if lines:
            yield Problem(
                name=f"schedules/{name}",
                topic="schedule",
                title=f"Snapshot schedules of {name} fail",
                details=shortened(lines),
                scoped_details=frozenset(shortened(lines)),
                subjects=frozenset([f"schedules of {name}"]),
                page=page,
            )
