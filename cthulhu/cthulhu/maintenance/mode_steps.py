"""Stops the daemons of a host in maintenance, dependent ones first, and starts them afterwards.

Its OSDs have `noout` from before they stop until they are up again; otherwise the monitors would
mark them out and data would move. A flag that was set before the maintenance stays set.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import replace

from calamari_api.resources.work import Kind
from calamari_api.risks import NO_MANAGER, Override

from ..availability.live_state import osd_ids
from ..orchestrator.reports import ACTIVE
from ..orchestrator.snapshot import ClusterSnapshot, HostState
from ..orchestrator.steps import maintenance
from ..orchestrator.steps.step import Finding, Finished, Holding, Step, Wait, on_daemon, until_held
from ..persistence.orchestrator import DesiredCluster, DesiredHost
from ..rados.holds.hold import Holder
from ..rados.holds.settings import Flag
from ..work.claims import work_id
from .noout import noout_for

STOPPED_LAST = ("mgr", "osd", "mon")
"""These stop in this order, and start in the reverse order."""
STARTED = "started"
"""A daemon's annotation until the maintenance has ended."""


def register() -> None:
    maintenance.REGISTERED.add(steps)


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    unfinished = set()
    for host in snapshot.hosts.values():
        names = stopped_on(host.desired, snapshot.fsid)
        if not host.online and (names or host.desired.maintenance):
            yield Wait(host.name, f"{host.name} does not report")
        if not names:
            continue
        unfinished.add(_holder(host).work)
        if host.desired.maintenance:
            yield from _enter(snapshot, host, names)
        elif host.online:
            yield from _exit(snapshot, host, names)
    for hold in snapshot.holds:
        for holder in hold.holders:
            if holder.kind == Kind.MAINTENANCE and holder.work not in unfinished:
                yield Holding(holder)  # its host has been removed


def stopped_on(host: DesiredHost, fsid: str) -> list[str]:
    """Return the daemons that the maintenance stops, in their order."""
    return sorted((name for cluster, name in host.stopped if cluster == fsid), key=_rank)


def force_key(host: str) -> str:
    """Return the annotation of a maintenance in which a release up to 2.5.0 accepted all risks."""
    return f"maintenance {host} forced"


def accepted_key(host: str) -> str:
    """Return the annotation with the risks that were accepted for a maintenance, as a JSON list."""
    return f"risks of the maintenance of {host}"


def override_for(cluster: DesiredCluster, host: str) -> Override:
    annotations = cluster.annotations
    accepted = json.loads(annotations.get(accepted_key(host), "[]"))
    return Override(force_key(host) in annotations, tuple(accepted))


def user_key(host: str) -> str:
    """Return the annotation that names who began the maintenance."""
    return f"maintenance of {host} by"


def _enter(snapshot: ClusterSnapshot, host: HostState, names: list[str]) -> Iterator[Finding]:
    has_contact = snapshot.current or snapshot.why_unusable
    if has_contact and snapshot.osd_map and osd_ids(names):
        osds = osd_ids([*names, *(daemon.name for daemon in host.daemons(snapshot.fsid))])
        flags = noout_for(snapshot.osd_map, osds)
        if found := until_held(snapshot, _holder(host), flags, host.name):
            yield found
            return
    override = override_for(snapshot.cluster, host.name)
    if any(entry.partition(":")[0] == NO_MANAGER for entry in override.accepted):
        # Without a manager, the OSDs could no longer be checked
        names = sorted(names, key=lambda name: name.startswith(("mgr.", "mon.")))
    for name in names if host.online else ():
        if _state(snapshot, host, name) in ACTIVE:
            user = snapshot.cluster.annotations.get(user_key(host.name), "")
            step = _step(snapshot, host, "stop", name).on_behalf("maintenance", user)
            yield replace(step, about=host.name, override=override)
            if step.key not in snapshot.failures:
                return  # if the admission check refuses it, the order still holds


def _exit(snapshot: ClusterSnapshot, host: HostState, names: list[str]) -> Iterator[Finding]:
    annotations = snapshot.cluster.annotations
    # Waiting for one OSD can take days: what somebody stops meanwhile is not started again
    starts = [
        _step(snapshot, host, "start", name)
        for name in reversed(names)
        if _state(snapshot, host, name) == "stopped"
        if STARTED not in annotations.get(_daemon_key(host, name), "").split()
    ]
    yield from starts
    if osd_ids(names) and not snapshot.current:
        if snapshot.osd_map:
            yield Wait(host.name, snapshot.why_unusable or "No monitor is in contact")
        return
    if findings := _until_flags_are_unset(snapshot, host, names):
        yield from findings
        return
    # A step from during the maintenance may still stop a daemon
    if host.name in snapshot.in_progress.values():
        return
    # An OSD that fails to start, and has no flag, is not waited for
    if all(step.about.startswith("osd.") and step.key in snapshot.failures for step in starts):
        yield Finished(host.desired)
        keys = [user_key(host.name), *(_daemon_key(host, name) for name in names)]
        yield from (Finished(key) for key in keys if key in annotations)


def _until_flags_are_unset(
    snapshot: ClusterSnapshot, host: HostState, names: list[str]
) -> list[Finding]:
    holder = _holder(host)
    holds = [hold for hold in snapshot.holds if hold.holder(holder.work)]
    own = [hold.setting for hold in holds if hold.has_changed_value]
    waits: list[Finding] = []
    if own and isinstance(own[0], Flag):
        waits += _osds_not_back(snapshot, host, names, own[0])
    kept = [hold.setting for hold in holds] if waits else []
    found = until_held(snapshot, holder, kept, host.name)
    return [*waits, found] if found else waits


def _osds_not_back(
    snapshot: ClusterSnapshot, host: HostState, names: list[str], flag: Flag
) -> Iterator[Wait]:
    """Yield a wait for each. The map alone is not enough: it may be from before the OSD stopped."""
    for number in osd_ids(names):
        osd = snapshot.osd(number)
        daemon = snapshot.daemon(host.name, f"osd.{number}")
        if osd is None or not osd.in_ or (osd.up and (not daemon or daemon.state == "running")):
            continue
        why = f" ({daemon.why})" if daemon and daemon.why else ""
        yield Wait(
            host.name,
            f"{flag.scoped.label} stays until osd.{number} is up{why}. If it will not come back,"
            f" mark it out (`ceph osd out {number}`), or replace it",
            needs_person=bool(daemon and daemon.state == "error"),
        )


def _holder(host: HostState) -> Holder:
    work = work_id(Kind.MAINTENANCE, host.name)
    return Holder(work, "calamari", "Maintenance of the host", is_needed=host.desired.maintenance)


def _state(snapshot: ClusterSnapshot, host: HostState, name: str) -> str | None:
    daemon = snapshot.daemon(host.name, name)
    return daemon.state if daemon else None


def _step(snapshot: ClusterSnapshot, host: HostState, verb: str, name: str) -> Step:
    step = on_daemon(snapshot, host, verb, name, key=f"{verb} {host.name} {name}")
    step.annotating(_daemon_key(host, name), STARTED if verb == "start" else None)
    return replace(step, is_maintenance=True)


def _daemon_key(host: HostState, name: str) -> str:
    return f"maintenance {host.name} {name}"


def _rank(name: str) -> int:
    kind = name.partition(".")[0]
    return STOPPED_LAST.index(kind) + 1 if kind in STOPPED_LAST else 0
