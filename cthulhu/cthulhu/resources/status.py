"""`ceph status`, as the monitors report it."""

from __future__ import annotations

from calamari_api.resources.status import StatusRow
from cthulhu.cluster.command_output import typed
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.resource import ClusterResource


class StatusResource(ClusterResource):
    maps = (SyncType.PG_SUMMARY,)
    """Without this map, a cached reply could contradict the PG states that the stream has just announced."""
    max_age = 2.0

    def rows(self, view: ClusterView) -> StatusRow:
        return typed(view.ask([("status", {})])[0], StatusRow)


RESOURCE = StatusResource()
