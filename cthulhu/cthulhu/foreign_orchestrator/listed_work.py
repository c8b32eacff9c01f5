"""Lists cephadm's own work for the register, by its lists, its log and Ceph's health."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from functools import partial

from calamari_api.resources import work as api

from ..cluster.monitor import ClusterMonitor
from ..cluster.sync_objects import SyncType
from ..monitoring.health.affected import host_in_maintenance
from ..requests.user_request import UserRequest
from ..work.claims import Claims, Work
from ..work.objects import NO_OBJECTS, Objects
from ..work.register import Source
from . import acted_on, osd_progress
from .cluster import last_state
from .clusters import ForeignClusters
from .logged_actions import logged_actions
from .state import State
from .steps import KIND

Lister = Callable[[ClusterMonitor, State], Iterable[Work]]
_cephadm_work = partial(
    Work, user="cephadm", needs_ending=False, obeys_pause=False, is_seen_late=True
)


@dataclass(frozen=True)
class CephadmWork:
    """It has no claims, because each check reads cephadm's present state itself.

    `CephadmWatch` keeps the lists current."""

    foreign: ForeignClusters

    def register(self) -> None:
        work = self.foreign.engine.work
        listers: dict[api.Kind, Lister] = {
            api.Kind.UPGRADE: _upgrades,
            api.Kind.OSD_REMOVAL: partial(_removals, work.claims),
            api.Kind.MAINTENANCE: _maintenances,
            api.Kind.DEPLOYMENT: _deployments,
        }
        for kind, lister in listers.items():
            listed = partial(self._list, lister)
            is_maintenance = kind is api.Kind.MAINTENANCE
            work.sources.append(Source(kind, listed, self._fsids, has_claims=is_maintenance))
        work.request_objects.append(self._request_objects)

    def _fsids(self) -> list[str]:
        return [cluster.fsid for cluster in self.foreign.engine.monitors.all()]

    def _list(self, lister: Lister, fsid: str) -> list[Work]:
        monitor = self.foreign.engine.monitors.find(fsid)
        if monitor is None:
            return []
        return list(lister(monitor, last_state(monitor.view) or State()))

    def _request_objects(self, request: UserRequest) -> Objects:
        monitor = self.foreign.engine.monitors.find(request.record.fsid or "")
        if monitor is None or request.plan.kind != KIND:
            return NO_OBJECTS
        return acted_on.request_objects(monitor, request)


def _upgrades(monitor: ClusterMonitor, state: State) -> Iterator[Work]:
    if upgrade := state.upgrade:
        yield _cephadm_work(
            kind=api.Kind.UPGRADE,
            object="ceph",
            headline=f"Upgrade to {upgrade.target_image}",
            state=api.State.PAUSED if upgrade.is_paused else api.State.RUNNING,
            status=upgrade.message or upgrade.progress or "",
            acts_on=Objects.of(daemons=logged_actions(monitor).on_daemons),
        )


def _deployments(monitor: ClusterMonitor, state: State) -> Iterator[Work]:
    """List the daemons that cephadm acts on, unless a known upgrade declares them."""
    if state.upgrade:
        return
    for daemon, action in logged_actions(monitor).on_daemons.items():
        yield _cephadm_work(
            kind=api.Kind.DEPLOYMENT,
            object=daemon,
            headline=f"{action.verb} {daemon}",
            acts_on=Objects.of(daemons=[daemon]),
        )


def _removals(
    claims_of: Callable[[str], Claims], monitor: ClusterMonitor, state: State
) -> Iterator[Work]:
    claims = claims_of(monitor.fsid) if state.removals else Claims()
    for removal in state.removals:
        name = f"osd.{removal.osd_id}"
        objects = acted_on.removal_objects(monitor, [removal.osd_id])
        if removal.force:  # cephadm does not wait until it is empty
            objects |= Objects.of(daemons=[name])
        prospect = osd_progress.prospect(monitor, [] if removal.force else [removal.osd_id], claims)
        yield _cephadm_work(
            kind=api.Kind.OSD_REMOVAL,
            object=str(removal.osd_id),
            headline=f"Removal of {name}",
            state=api.State.NEEDS_PERSON if prospect.needs_person else api.State.RUNNING,
            status=prospect.status("cephadm removes it", f"{name} is not safe to destroy"),
            acts_on=objects,
        )


def _maintenances(monitor: ClusterMonitor, state: State) -> Iterator[Work]:
    hosts = {host.name for host in state.hosts if host.maintenance}
    hosts.update(_hosts_in_health_check(monitor))
    hosts.update(_hosts_entering_maintenance(monitor))
    for host in sorted(hosts):
        daemons = [daemon.name for daemon in state.on(host)]
        yield _cephadm_work(
            kind=api.Kind.MAINTENANCE,
            object=host,
            headline=f"Maintenance of {host}",
            acts_on=acted_on.maintenance_objects(host, daemons),
        )


def _hosts_in_health_check(monitor: ClusterMonitor) -> Iterator[str]:
    if not monitor.sync_objects.peek(SyncType.HEALTH):
        return
    check = monitor.view.health.checks.get("HOST_IN_MAINTENANCE")
    for line in check.detail if check else ():
        if host := host_in_maintenance(line.message):
            yield host


def _hosts_entering_maintenance(monitor: ClusterMonitor) -> Iterator[str]:
    """Yield the hosts whose daemons cephadm is stopping. It records the maintenance only afterwards.

    That all OSDs of the host are down shows that the command was not refused. Ceph may not log their
    stop as orderly, because the host's monitor stops at the same time."""
    if not monitor.sync_objects.peek(SyncType.OSD_MAP):
        return
    osd_map = monitor.view.osd_map
    for host in logged_actions(monitor).maintenance_commands:
        osds = [osd_map.osd_by_id[osd] for osd in osd_map.osds_on(host)]
        if osds and not any(osd.up for osd in osds):
            yield host
