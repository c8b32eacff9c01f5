"""All clusters, with what needs attention in each."""

from __future__ import annotations

from calamari_api.resources.fleet import ONE_CLUSTER, FleetRow
from cthulhu.listing.cluster_names import fsid_of
from cthulhu.manager import Manager
from cthulhu.resource import Query, ServiceResource
from cthulhu.resources.shared.bases import chosen_clusters
from cthulhu.wire import HIDDEN_SCOPES


class FleetResource(ServiceResource):
    def id_of(self, row: FleetRow) -> int:
        return row.rank

    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[FleetRow]:
        clusters = chosen_clusters(manager, query)
        if given := query.get(ONE_CLUSTER.name):
            names = {cluster.fsid: cluster.name for cluster in clusters}
            fsid = fsid_of(given[-1], lambda: names, ONE_CLUSTER.name)
            clusters = [cluster for cluster in clusters if cluster.fsid == fsid]
        return manager.fleet.rows(clusters, query.get(HIDDEN_SCOPES, ()))


RESOURCE = FleetResource()
