"""The snapshot schedules that fail."""

from __future__ import annotations

import time
from collections.abc import Iterator

from ..monitoring.notifications.problem import Problem
from ..storage.cephfs.schedule_watch import ScheduleWatch
from ..storage.rbd.schedules import Schedules
from .signs import shortened


def of_schedules(of_images: Schedules, of_files: ScheduleWatch, fsid: str) -> Iterator[Problem]:
    """Yield one problem for RBD and one for CephFS, because one cause often stops all schedules."""
    errors = [
        f"Schedule {schedule.id}: {schedule.last_run.error}"
        for schedule in of_images.all(fsid)
        if schedule.enabled and schedule.last_run and schedule.last_run.error
    ]
    for name, lines, page in (
        ("RBD", errors, "images"),
        ("CephFS", of_files.failing(fsid), "filesystems"),
    ):
        if lines:
            yield Problem(
                name=f"schedules/{name}",
                topic="schedule",
                title=f"Snapshot schedules of {name} fail",
                details=shortened(lines),
                subjects=frozenset([f"schedules of {name}"]),
                since=time.time(),
                page=page,
            )
