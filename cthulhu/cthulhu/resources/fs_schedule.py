"""Snapshot schedules of CephFS directories and subvolumes."""

from __future__ import annotations

import time
from collections.abc import Sequence

from cthulhu.cephfs import paths, ranks, schedules
from cthulhu.cephfs.schedule_changes import FsScheduleRequestFactory
from cthulhu.cephfs.schedules import FsScheduleRow as FsScheduleRow
from cthulhu.cluster.view import ClusterView
from cthulhu.resource import Fetched, FetchedResource, Query


class FsScheduleResource(FetchedResource):
    name = "fs_schedule"
    maps = ()
    factory = FsScheduleRequestFactory

    def rows(self, view: ClusterView) -> Sequence[FsScheduleRow]:
        rows: list[FsScheduleRow] = self.fetch(view, {}).value
        return rows

    def fetch(self, view: ClusterView, query: Query) -> Fetched:
        read = {
            name: schedules.recent(view, system)
            for name, system in ranks.by_name(ranks.mirrored(view)).items()
            if not ranks.never_started(system.mdsmap)
        }
        rows = [row for name, cached in read.items() for row in cached.value.rows(name)]
        when = min((cached.when for cached in read.values()), default=time.time())
        stale = any(cached.stale for cached in read.values())
        return Fetched(sorted(rows, key=self.id_of), lambda: (when, stale))

    def fetch_one(self, view: ClusterView, identifier: str) -> Fetched:
        name, path = paths.split(identifier)
        cached = schedules.recent(view, ranks.named(ranks.mirrored(view), name), path)
        return Fetched(cached.value.row(name, path), cached.age)

    def check(self, view: ClusterView, identifier: str) -> None:
        """The factory looks at the cluster itself."""

    def parse_id(self, text: str) -> str:
        return text


RESOURCE = FsScheduleResource()
