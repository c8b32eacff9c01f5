"""The pause of all automatic changes of a cluster."""

from __future__ import annotations

from calamari_api.inputs import UNSET
from calamari_api.resources.work_pause import WorkPauseRow, WorkPauseUpdate
from cthulhu.base.clock import from_epoch, iso
from cthulhu.manager import Manager
from cthulhu.resource import Caller, Query, Result
from cthulhu.resources.shared.bases import ListedResource


class WorkPauseResource(ListedResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[WorkPauseRow]:
        names = {known: known for known in manager.work.fsids()}
        names |= {cluster.fsid: cluster.name for cluster in manager.clusters()}
        return [_row(manager, known, name) for known, name in sorted(names.items())]

    def update(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        given: WorkPauseUpdate,
        caller: Caller,
    ) -> Result:
        row = self.get(manager, fsid, identifier)
        paused = row.paused if given.paused is UNSET else given.paused
        reason = row.reason if given.reason is UNSET else given.reason
        if not paused:
            manager.work.pauses.resume(identifier)
        elif not row.paused or reason != row.reason:
            manager.work.pauses.pause(identifier, caller.user, reason)
        return Result(200, self.get(manager, fsid, identifier))


def _row(manager: Manager, fsid: str, name: str) -> WorkPauseRow:
    pause = manager.work.pauses.of(fsid)
    if pause is None:
        return WorkPauseRow(id=fsid, cluster=name, paused=False)
    return WorkPauseRow(
        id=fsid,
        cluster=name,
        paused=True,
        reason=pause.reason,
        user=pause.user or None,
        since=iso(from_epoch(pause.created_at)),
        after_restore=pause.after_restore,
    )


RESOURCE = WorkPauseResource()
