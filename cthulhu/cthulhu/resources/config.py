"""The configuration of the cluster, as one of its monitors has it."""

from __future__ import annotations

from collections.abc import Sequence

from calamari_api.resources.config import ConfigRow
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import NotReady
from cthulhu.resource import ClusterResource


class ConfigResource(ClusterResource):
    id_field = "key"
    maps = (SyncType.CONFIG,)

    def rows(self, view: ClusterView) -> Sequence[ConfigRow]:
        if view.version(SyncType.CONFIG) is None:
            # The original's text.
            raise NotReady("Cluster configuration unavailable")
        return [ConfigRow(key, str(value)) for key, value in sorted(view.config.items())]


RESOURCE = ConfigResource()
