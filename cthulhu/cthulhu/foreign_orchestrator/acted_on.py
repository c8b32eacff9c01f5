"""The objects that cephadm acts on for a request, a maintenance or an OSD's removal."""

from __future__ import annotations

from collections.abc import Iterable

from ..availability.live_state import osd_ids
from ..cluster.monitor import ClusterMonitor
from ..cluster.sync_objects import SyncType
from ..requests.user_request import UserRequest
from ..work.objects import NO_OBJECTS, Objects, flag_name
from . import steps
from .cluster import ADMITTED
from .host_steps import Drain, EnterMaintenance, ExitMaintenance
from .osd_progress import pgs_on
from .osd_steps import RemoveOsds
from .spec_steps import DesiredChange, RemoveService
from .state import short
from .steps import DaemonAction, Step
from .stored_steps import step_of
from .upgrade_steps import UpgradeStage


def request_objects(monitor: ClusterMonitor, request: UserRequest) -> Objects:
    """Return what cephadm acts on for a request, from its last check on."""
    if not request.record.progress.get(ADMITTED):
        return NO_OBJECTS
    step = step_of(request.plan)
    objects = removal_objects(monitor, _removed_osds(step))
    # A request may wait for ever, but a daemon that is not back by now has failed
    if request.age <= steps.PATIENCE:
        objects |= _interrupted_objects(step)
    return objects


def maintenance_objects(host: str, daemons: Iterable[str] = ()) -> Objects:
    """Return the host, and the flag that cephadm sets on its CRUSH bucket."""
    return Objects.of(hosts=[host], daemons=daemons, flags=[flag_name("noout", short(host))])


def removal_objects(monitor: ClusterMonitor, osds: list[int]) -> Objects:
    """Return the pools whose PGs leave these OSDs, and those of the OSDs that are empty.

    cephadm stops an OSD only then. One that fails earlier takes replicas with it."""
    if not osds or not monitor.sync_objects.peek(SyncType.OSD_MAP):
        return NO_OBJECTS
    osd_map = monitor.view.osd_map
    pool_ids = {pool for osd in osds for pool in osd_map.pools_by_osd.get(osd, ())}
    return Objects.of(
        daemons=[f"osd.{osd}" for osd in osds if pgs_on(monitor, osd) == 0],
        pools=[osd_map.pool_by_id[pool].name for pool in pool_ids],
    )


def _removed_osds(step: Step) -> list[int]:
    if isinstance(step, RemoveOsds):
        return [osd.id for osd in step.osds]
    return list(osd_ids(step.osds)) if isinstance(step, Drain) else []


def _interrupted_objects(step: Step) -> Objects:
    match step:
        case DaemonAction():
            return Objects.of(daemons=[step.daemon])
        case EnterMaintenance() | ExitMaintenance():
            return maintenance_objects(step.host, step.interrupts)
        case DesiredChange():
            # cephadm's log names the daemons that it chooses or replaces
            return Objects.of(daemons=step.certain_removals)
        case Drain() | RemoveService() | UpgradeStage():
            return Objects.of(daemons=step.interrupts)
    return NO_OBJECTS
