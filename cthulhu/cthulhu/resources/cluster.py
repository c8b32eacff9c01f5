"""The clusters that agents have reported."""

from __future__ import annotations

from calamari_api.resources.cluster import ClusterCreate, ClusterRow, ClusterUpdate
from calamari_api.risks import CLUSTER_ALIVE, Risk
from cthulhu.base.clock import iso
from cthulhu.cluster.health_verdict import health_verdict
from cthulhu.cluster.maps import Health
from cthulhu.cluster.monitor import ClusterMonitor
from cthulhu.cluster.releases import note_on
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.errors import listed
from cthulhu.manager import Manager
from cthulhu.orchestrator.actions.clusters import bootstrap, forget
from cthulhu.resource import Caller, Query, Result
from cthulhu.resources.shared.ctl_commands import CtlResource
from cthulhu.risk_check import require_accepted


class ClusterListResource(CtlResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[ClusterRow]:
        return [_row(manager, cluster) for cluster in manager.clusters()]

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> ClusterRow:
        return _row(manager, manager.cluster(identifier))

    def create(
        self, manager: Manager, fsid: str | None, attributes: ClusterCreate, caller: Caller
    ) -> Result:
        """Bootstrap a cluster: its first monitor and manager on one host."""
        return Result.accepted(bootstrap(manager.orchestrator, attributes, caller))

    def update(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        given: ClusterUpdate,
        caller: Caller,
    ) -> Result:
        cluster = manager.cluster(identifier)
        manager.labels.change(cluster.view, given.labels)
        return Result(200, _row(manager, cluster))

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        """Forget what was observed. It comes back when an agent reports it again."""
        cluster = manager.cluster(identifier)
        running = [it for it in manager.requests.needing_monitor(identifier) if not it.finished]
        # Without contact they could not end anyway, and a lost cluster must remain removable
        if running and not cluster.stale:
            detail = (
                f"{cluster.name} is running, and these requests would be cancelled halfway: "
                f"{listed([it.plan.headline for it in running], 5)}"
            )
            risk = Risk.of(CLUSTER_ALIVE, detail, [it.id for it in running])
            require_accepted(caller.override, [risk])
        forget(manager.orchestrator, identifier)
        return Result(204)


def _row(manager: Manager, cluster: ClusterMonitor) -> ClusterRow:
    held = cluster.view.sync_objects.peek(SyncType.HEALTH)
    health: Health | None = held.data if held else None
    age, managers = cluster.age, cluster.view.manager_contact
    verdict, last_health = health_verdict(cluster.view), health.level or None if health else None
    return ClusterRow(
        id=cluster.fsid,
        name=cluster.view.conf_name,
        display_name=cluster.name,
        update_time=iso(cluster.update_time) if age is not None else None,
        age=age,
        stale=cluster.stale,
        health=None if verdict.is_unknown else last_health,
        health_verdict=verdict,
        last_health=last_health,
        error=cluster.error,
        orchestrated=bool(manager.hosts.all(cluster.fsid)),
        client_io=cluster.client_io.state,
        pg_summary_stale=managers.doubt is not None,
        pg_summary_cause=managers.doubt,
        pg_summary_age=managers.age if managers.doubt else None,
        release=cluster.view.release,
        release_note=note_on(cluster.view.release),
        labels=manager.labels.of(cluster.fsid),
        connected=cluster.view.connection is not None,
        read_only=cluster.read_only.reason if cluster.read_only else None,
        unusable_map=cluster.view.unusable_replies.why(*SyncType),
    )


RESOURCE = ClusterListResource()
