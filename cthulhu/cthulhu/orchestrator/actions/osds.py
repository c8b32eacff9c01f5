"""Creating, removing and replacing OSDs."""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager

import gevent
import msgspec

from calamari_api.resources.work import Kind
from calamari_api.risks import NOTHING_ACCEPTED, Override, Risk

from ...availability.guard import why_not_now
from ...base.clock import now
from ...errors import Conflict, Invalid, NotFound
from ...persistence.orchestrator import OsdRemoval
from ...rados.osds.changes import plan_marking
from ...requests.caller import Caller
from ...requests.plan import Command
from ...risk_check import require_accepted
from ...work.claims import HeldByWork, work_id
from .. import removal_risks
from ..drives import Device, NewOsd
from ..drives.layout import OsdLayout
from ..engine import Engine
from ..reports import identity_of
from ..snapshot import ClusterSnapshot, HostState
from ..specs import DriveGroupSpec
from ..steps.access import why_unavailable
from ..steps.osd_disks import has_room, service_on, why_not_released
from ..steps.osds import choice_on, create, hosts_of
from ..steps.packages import install
from ..steps.removals import changing_steps, is_gone
from ..steps.step import on_daemon
from .disks import disk_of
from .lookup import require_online

STEP_TIMEOUT = 10.0
"""Seconds that stopping a removal waits for its running step."""


def remove(
    engine: Engine,
    fsid: str,
    ids: Sequence[int | str],
    caller: Caller,
    *,
    replace: bool = False,
    zap: bool = False,
    override: Override = NOTHING_ACCEPTED,
) -> list[OsdRemoval]:
    """Drain OSDs, then remove them; with `replace`, id and CRUSH place wait for a new disk. All or
    none. Raises NotFound, Conflict."""
    snapshot = engine.snapshot(fsid)
    planned = [_removal(snapshot, it, caller) for it in dict.fromkeys(map(str, ids))]
    for removal, disk in planned:
        removal.replace, removal.zap = replace, zap
        removal.accepted_risks = list(override.accepted) or None
        if disk is not None and zap:
            # Otherwise its drive group would at once create the next OSD on it
            host = snapshot.hosts[removal.host].desired
            host.kept_empty = sorted({*host.kept_empty, identity_of(disk)})
            engine.hosts.save(host)
        engine.desired.save_removal(removal)
    return [removal for removal, _ in planned]


def require_drainable(snapshot: ClusterSnapshot, ids: Sequence[int], override: Override) -> None:
    """Raise Conflict if these OSDs could never be emptied, unless the caller accepts that."""
    require_accepted(override, risks_of_drain(snapshot, ids))


def risks_of_drain(snapshot: ClusterSnapshot, ids: Sequence[int]) -> list[Risk]:
    if snapshot.osd_map is None:
        return []
    leaving = {removal.osd_id for removal in snapshot.removals if not removal.replace}
    return [each.risk for each in removal_risks.of_drain(snapshot.osd_map, ids, leaving)]


def _removal(
    snapshot: ClusterSnapshot, given: str, caller: Caller
) -> tuple[OsdRemoval, Device | None]:
    fsid, osd_id = snapshot.fsid, int(given) if given.isdecimal() else -1
    osd = snapshot.osd(osd_id)
    if snapshot.osd_map is None or osd is None:
        raise NotFound(f"There is no osd.{given}")
    if any(removal.osd_id == osd_id for removal in snapshot.removals):
        raise Conflict(f"osd.{osd_id} is already being removed", field="osd")
    host = host_of(snapshot, osd_id)
    if host is None:
        raise Conflict(
            f"osd.{osd_id} is not on a host that Calamari manages: add its host first. If another"
            " tool deploys it, use `osd out`, `osd safe-to-destroy`, and then `osd destroy` or"
            " `osd purge`",
            field="osd",
        )
    report = host.report
    disk = (report.holder(osd.uuid, "block") or report.holder(osd.uuid, "data")) if report else None
    layout = next(
        (each for each in (report.osd_layouts if report else ()) if each.uuid == osd.uuid), None
    )
    if layout is None and disk and not disk.lvs:
        layout = OsdLayout(osd.uuid)
    daemon = snapshot.daemon(host.name, f"osd.{osd_id}")
    node = snapshot.osd_map.osd_node_by_id.get(osd_id)
    removal = OsdRemoval(
        fsid=fsid,
        osd_id=osd_id,
        uuid=osd.uuid,
        host=host.name,
        disk=disk.path if disk else "",
        started_at=now(),
        user=caller.user,
        known_disks=[identity_of(each) for each in host.report.disks] if host.report else [],
        device_class=node.device_class if node else "",
        service=(daemon.service if daemon else None) or service_on(snapshot, disk, osd.uuid),
        layout=msgspec.to_builtins(layout) if layout else {},
    )
    return removal, disk


@contextmanager
def halted(
    engine: Engine, fsid: str, removals: Sequence[OsdRemoval], wait: bool = True
) -> Iterator[None]:
    """Block steps on these OSDs, so that the map shows what to undo. Raises Conflict."""
    keys = {key for removal in removals for key in changing_steps(removal)}
    deadline = time.monotonic() + STEP_TIMEOUT
    with engine.reconciler(fsid).passing:
        for request in engine.requests.under_way(fsid):
            while request.plan.note.get("step") in keys and not request.finished:
                if not wait or time.monotonic() > deadline:
                    raise Conflict(
                        f"The request '{request.plan.headline}' is in progress: wait for it or"
                        " cancel it, then try again"
                    )
                gevent.sleep(0.05)
        yield


def stop_removal(engine: Engine, removal: OsdRemoval, caller: Caller) -> str | None:
    """Start the OSD and mark it in again; return the latter request. Raises Conflict if the OSD is
    already removed, or a step on it does not finish."""
    engine.before_keeping_osd(removal)
    with halted(engine, removal.fsid, [removal]):
        snapshot = engine.snapshot(removal.fsid)
        gone = is_gone(snapshot, removal)
        if gone and not removal.replace:
            raise Conflict(
                f"osd.{removal.osd_id} is already removed: its removal cannot be stopped"
            )
        if (osd := snapshot.osd(removal.osd_id)) and not (osd.destroyed or osd.in_):
            others = snapshot.claims.without(work_id(Kind.OSD_REMOVAL, osd.id))
            marking = "osd in", {"ids": [str(osd.id)]}
            _require_harmless(dataclasses.replace(snapshot, claims=others), [marking])
        engine.desired.drop_removal(removal)
    host = snapshot.hosts.get(removal.host)
    if removal.zap and not gone and host and host.report:
        own = {identity_of(disk) for disk in host.report.devices() if disk.roles_of(removal.uuid)}
        host.desired.kept_empty = sorted(set(host.desired.kept_empty) - own)
        engine.hosts.save(host.desired)
    if host and not gone:
        _start_again(engine, snapshot, host, f"osd.{removal.osd_id}", caller)
    osd = snapshot.osd(removal.osd_id)
    if osd is None or osd.destroyed or osd.in_:
        return None
    plan = plan_marking(osd, f"{snapshot.name}-osd.{osd.id}", True)
    plan.about = ["osd", str(osd.id)]
    return engine.requests.submit(removal.fsid, plan, caller)


def _start_again(
    engine: Engine, snapshot: ClusterSnapshot, host: HostState, name: str, caller: Caller
) -> None:
    """Start an OSD that is stopped. One that has failed is left alone."""
    daemon = snapshot.daemon(host.name, name)
    if daemon is None or host.desired.maintenance:
        return
    # The host's report may be older than the stop
    if daemon.state == "stopped" or (daemon.state == "running" and f"stop {name}" in snapshot.done):
        plan = on_daemon(snapshot, host, "start", name, key="").plan
        engine.requests.submit(snapshot.fsid, plan, Caller(user=caller.user))


def _require_harmless(snapshot: ClusterSnapshot, commands: Sequence[Command]) -> None:
    """Raise HeldByWork if the commands could break a grant."""
    if why := why_not_now(snapshot.osd_map, snapshot.claims, commands):
        raise HeldByWork(why)


def choose_disk(engine: Engine, removal: OsdRemoval, path: str) -> OsdRemoval:
    """Raises Invalid, Conflict."""
    if not removal.replace:
        raise Conflict(f"osd.{removal.osd_id} is being removed without replacement")
    snapshot = engine.snapshot(removal.fsid)
    disk = disk_of(_reporting(snapshot, removal.host), path)
    if not has_room(snapshot, removal, disk):
        raise _cannot_be_used(removal.host, disk)
    removal.new_disk, removal.new_identity = disk.path, disk.identity
    engine.desired.save_removal(removal)
    return removal


def create_osd(
    engine: Engine, fsid: str, host_name: str, new: NewOsd, service: str, caller: Caller
) -> str:
    """Returns the request. Raises NotFound, Invalid, Conflict."""
    snapshot = engine.snapshot(fsid)
    host = _reporting(snapshot, host_name)
    require_online(host)
    disk = disk_of(host, new.data)
    if not disk.available and not (new.slots > 1 and disk.free):
        raise _cannot_be_used(host.name, disk)
    if missing := install(snapshot, host, "osd"):
        raise Conflict(
            f"The step '{missing.plan.headline}' must run first: apply an OSD service, or install"
            " the packages"
        )
    step = create(snapshot, host, service, new)
    with engine.work.lock(fsid):
        _require_harmless(engine.snapshot(fsid), step.plan.commands)
        return engine.requests.submit(fsid, step.plan, caller)


def create_from(
    engine: Engine, fsid: str, group: DriveGroupSpec, report: list[str], caller: Caller
) -> list[str]:
    """Create the OSDs of a drive group once; returns the requests, and appends to `report` what
    becomes of each disk. Raises Invalid, Conflict."""
    group.validate()
    group.validate_new()
    snapshot, requests, found = engine.snapshot(fsid), [], False
    replaced = {removal.osd_id: removal for removal in snapshot.removals if removal.replace}
    for host in hosts_of(snapshot, group):
        if why := why_unavailable(host):
            report.append(why)
            continue
        choice = choice_on(snapshot, group, host)
        report += [f"{host.name}: {note}" for note in choice.notes]
        for new in choice.osds:
            found = True
            report.append(f"Creating an OSD on {host.name}:{new.data}")
            if new.id is not None and new.id in replaced:  # the replacement uses this disk
                choose_disk(engine, replaced[new.id], new.data)
            else:
                requests.append(
                    create_osd(engine, fsid, host.name, new, group.service_name(), caller)
                )
    if not found:
        raise Invalid("\n".join(["No OSD can be created", *(report or ["No host matches"])]))
    return requests


def _reporting(snapshot: ClusterSnapshot, host_name: str) -> HostState:
    host = snapshot.hosts.get(host_name)
    if host is None or host.report is None:
        raise NotFound.of("host", host_name)
    return host


def _cannot_be_used(host: str, disk: Device) -> Conflict:
    if disk.needs_release:
        return Conflict(why_not_released(host, disk), field="disk")
    return Conflict(f"{disk.path} cannot be used: {', '.join(disk.rejected_reasons)}", field="disk")


def host_of(snapshot: ClusterSnapshot, osd_id: int) -> HostState | None:
    """The host that reports the OSD, or whose CRUSH bucket holds it."""
    for host, daemon in snapshot.all_daemons():
        if daemon.name == f"osd.{osd_id}":
            return host
    nodes = snapshot.osd_map.tree.nodes if snapshot.osd_map else ()
    names = [node.name for node in nodes if osd_id in node.children]
    return next((snapshot.hosts[name] for name in names if name in snapshot.hosts), None)
