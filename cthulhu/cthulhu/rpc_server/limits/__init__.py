"""What a caller that is limited to some clusters gets of each ServiceResource (docs/roles.md).

Outside `cluster/<fsid>`, a resource that is not in LIMITS is refused.
"""

from __future__ import annotations

from ...errors import ClusterLimited
from ...manager import Manager
from ...orchestrator.share import Share
from ...resource import ServiceResource
from . import clusters, hosts
from .base import Everything, Limit

LIMITS: dict[str, type[Limit]] = {
    "alert": clusters.OfCluster,
    "alert_mute": clusters.AlertMutes,
    "alert_rule": clusters.AlertRules,
    "async_command": clusters.Programs,
    "cli": clusters.Programs,
    "cluster": clusters.Clusters,
    "cluster_spec": clusters.ClusterSpecs,
    "connection": clusters.Connections,
    "connection_profile": Everything,
    "daemon_type": Everything,
    "disk": hosts.Disks,
    "event": hosts.Events,
    "event_count": hosts.Events,
    "fleet": clusters.FiltersItself,
    "fleet_finding": clusters.FiltersItself,
    "fleet_incident": clusters.FiltersItself,
    "host": hosts.Hosts,
    "key": hosts.Keys,
    "notification_target": clusters.NotificationTargets,
    "orchestrator": clusters.Orchestrators,
    "problem": clusters.FiltersItself,
    "recovery_plan": clusters.RecoveryPlans,
    "report": clusters.FiltersItself,
    "request": clusters.FiltersItself,
    "search": clusters.FiltersItself,
    "server": hosts.Servers,
    "silence": clusters.Silences,
    "work": clusters.FiltersItself,
    "work_pause": clusters.Clusters,
}


def limit_of(
    manager: Manager, resource: ServiceResource, fsid: str | None, own: frozenset[str] | None
) -> Limit | None:
    """None if the call needs none; `fsid` is one of `own`. Raises ClusterLimited."""
    if own is None:
        return None
    if resource.name in LIMITS:
        return LIMITS[resource.name](manager, resource, fsid, Share(manager.hosts, own))
    if fsid is None:
        raise ClusterLimited.of(resource.name)
    return None
