"""Space: of the cluster, of each device class, of each pool (`ceph df detail`)."""

from __future__ import annotations

import msgspec

from calamari_api.resources.df import DfRow
from cthulhu.cluster.space_watch import SpaceWatch
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.resource import ClusterResource


class DfResource(ClusterResource):
    maps = ()
    also_follows = (SyncType.OSD_MAP,)
    max_age = 5.0
    from_osd_reports = True

    def rows(self, view: ClusterView) -> DfRow:
        return view.state(SpaceWatch).read(view)

    def judged(self, view: ClusterView, row: DfRow, is_stale: bool) -> DfRow:
        # Without a manager the reply is stale too, but the OSD map still tells what is full
        is_lost = is_stale and not view.manager_contact.lacks_reports
        left = view.state(SpaceWatch).last_known(view, is_stale=is_lost)
        return msgspec.structs.replace(row, space_left=left)


RESOURCE = DfResource()
