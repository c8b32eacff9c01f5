"""All unfinished work of all clusters."""

from __future__ import annotations

from calamari_api.resources.work import OpenWorkRow, State
from cthulhu.base.clock import iso
from cthulhu.manager import Manager
from cthulhu.resource import ONLY_CLUSTERS, Query, ServiceResource
from cthulhu.wire import HIDDEN_SCOPES
from cthulhu.work.claims import Work


class WorkResource(ServiceResource):
    def id_of(self, row: OpenWorkRow) -> str:
        """Return the key of the default order."""
        return f"{[*State].index(State(row.state))} {row.cluster} {row.started_at} {row.id}"

    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[OpenWorkRow]:
        fsids = manager.work.fsids()
        allowed = query.get(ONLY_CLUSTERS, fsids)
        rows = [
            _row(manager, cluster, work)
            for cluster in fsids
            if cluster in allowed and _is_known_cluster(manager, cluster)
            for work in manager.work.of(cluster, query.get(HIDDEN_SCOPES, ()))
        ]
        return sorted(rows, key=self.id_of)


def _is_known_cluster(manager: Manager, fsid: str) -> bool:
    """Return False for a removed cluster. Its work stays stored, because it may be added again."""
    return manager.cluster_table.find(fsid) is not None or fsid in manager.orchestrator.desired


def _row(manager: Manager, fsid: str, work: Work) -> OpenWorkRow:
    cluster = manager.cluster_table.find(fsid)
    return OpenWorkRow(
        id=f"{fsid}.{work.id}",
        fsid=fsid,
        cluster=cluster.name if cluster else fsid,
        kind=str(work.kind),
        object=work.object,
        headline=work.headline,
        state=str(work.state),
        status=work.status,
        claims=[str(claim) for claim in work.claims],
        user=work.user or None,
        started_at=iso(work.started_at),
    )


RESOURCE = WorkResource()
