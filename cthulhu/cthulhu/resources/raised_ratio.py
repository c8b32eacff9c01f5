"""The full ratio, raised for a while so that data can be deleted."""

from __future__ import annotations

from collections.abc import Sequence

from calamari_api.resources.raised_ratio import FULL, RaisedRatioCreate, RaisedRatioRow
from cthulhu.base.clock import from_epoch, iso
from cthulhu.cluster.monitor import ClusterMonitor
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.errors import MethodNotAllowed
from cthulhu.manager import Manager
from cthulhu.rados.holds import full_ratio
from cthulhu.resource import Caller, Query, Result
from cthulhu.resources.shared.bases import ListedResource


class RaisedRatioResource(ListedResource):
    maps = (SyncType.OSD_MAP,)

    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[RaisedRatioRow]:
        raised = full_ratio.raised_in(manager.holds, _cluster(manager, fsid).fsid)
        return [_row(raised)] if raised else []

    def create(
        self, manager: Manager, fsid: str | None, body: RaisedRatioCreate, caller: Caller
    ) -> Result:
        cluster = _cluster(manager, fsid)
        cluster.view.asker.minion()
        return Result.accepted(
            full_ratio.raise_ratio(manager.holds, cluster, body.expires_in, body.reason, caller)
        )

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        cluster = _cluster(manager, fsid)
        cluster.view.asker.minion()
        return Result.accepted(full_ratio.restore_ratio(manager.holds, cluster, caller))

    def commands_for(
        self,
        manager: Manager,
        fsid: str | None,
        method: str,
        rest: Sequence[str],
        body: RaisedRatioCreate | None,
    ) -> Sequence[str]:
        value_of = full_ratio.next_ratio if method == "POST" else full_ratio.value_to_restore
        return [f"ceph osd set-full-ratio {value_of(manager.holds, _cluster(manager, fsid))}"]


def _cluster(manager: Manager, fsid: str | None) -> ClusterMonitor:
    if fsid is None:
        raise MethodNotAllowed("Ratios exist only below a cluster")
    return manager.cluster(fsid)


def _row(raised: full_ratio.Raised) -> RaisedRatioRow:
    return RaisedRatioRow(
        id=FULL,
        ratio=raised.ratio,
        before=raised.before,
        set_by=raised.user,
        reason=raised.reason or None,
        since=iso(from_epoch(raised.since)),
        expires_at=iso(from_epoch(raised.expires_at)),
        state="restoring" if raised.is_restoring else "raised",
    )


RESOURCE = RaisedRatioResource()
