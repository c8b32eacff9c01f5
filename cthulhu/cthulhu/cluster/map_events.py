"""Turns changes of a cluster's maps into events.

Messages and severities are the original Calamari's, so that existing filters keep working.
Additions: OSDs marked in and out, and individual health checks.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any

from ..base.yielding import Pause, no_yield, yielding
from ..events.event import Severity
from ..events.eventer import Eventer
from .maps import Health, MonStatus
from .osd_map import Osd, OsdMap
from .sync_objects import SyncObject, SyncType
from .view import ClusterView

HEALTH_LEVELS = {"HEALTH_OK": 0, "HEALTH_WARN": 1, "HEALTH_ERR": 2}


@dataclass(frozen=True)
class Finding:
    """The arguments of `Eventer.emit`."""

    severity: Severity
    message: str
    fqdn: str | None = None
    service_type: str | None = None
    service_id: str | None = None
    topic: str | None = None
    ends: Severity | None = None
    matter: str | None = None


def _osd_map(view: ClusterView, old: OsdMap, new: OsdMap) -> Iterator[Finding]:
    yield from _osds(view, old, new)
    yield from _pools(view, old, new)


def _osds(view: ClusterView, old: OsdMap, new: OsdMap) -> Iterator[Finding]:
    before, after = old.osd_by_id, new.osd_by_id
    for osd_id in sorted(before.keys() | after.keys()):
        was, is_ = before.get(osd_id), after.get(osd_id)
        if was is is_ or was == is_:  # most are the same object: cluster/decoding.py
            continue
        fqdn = _fqdn_of_osd(view, osd_id, old, new)
        name = f"OSD {view.name}.{osd_id}"
        for severity, message in _osd_changes(name, _on(view, fqdn), was, is_, old.epoch):
            yield Finding(
                severity,
                message,
                fqdn,
                "osd",
                str(osd_id),
                "ceph/osd/propertyChanged",
                matter=None if severity is Severity.INFO else f"osd.{osd_id}",
            )


def _osd_changes(
    name: str, on: str, was: Osd | None, is_: Osd | None, since: int
) -> Iterator[tuple[Severity, str]]:
    if was is None:
        yield Severity.INFO, f"{name}{on} added to the cluster map"
        return
    if is_ is None:
        yield Severity.INFO, f"{name}{on} removed from the cluster map"
        return
    down = Severity.WARNING, f"{name} went down{on}"
    up = Severity.RECOVERY, f"{name} came up{on}"
    # A skipped epoch after `since` may have had another state.
    if was.up and (not is_.up or is_.down_at > since):
        yield from (down, up) if is_.up else (down,)
    elif not was.up and (is_.up or is_.up_from > since):
        yield from (up,) if is_.up else (up, down)
    if was.in_ and not is_.in_:
        yield Severity.INFO, f"{name} marked out{on}"
    elif is_.in_ and not was.in_:
        yield Severity.INFO, f"{name} marked in{on}"


def _fqdn_of_osd(view: ClusterView, osd_id: int, old: OsdMap, new: OsdMap) -> str | None:
    fqdn = view.servers.fqdn_of_service(view.fsid, "osd", str(osd_id))
    if fqdn is not None:
        return fqdn
    # ServerMonitor has forgotten an OSD that is gone; the maps still know its host.
    metadata = new.metadata_by_id.get(osd_id) or old.metadata_by_id.get(osd_id)
    if metadata is None or not metadata.hostname:
        return None
    return view.servers.fqdn_of_host(metadata.hostname, view.fsid) or metadata.hostname


def _pools(view: ClusterView, old: OsdMap, new: OsdMap) -> Iterator[Finding]:
    before, after = old.pool_by_id, new.pool_by_id
    for pool_id in sorted(after.keys() - before.keys()):
        text = (
            f"pool {view.name}.{pool_id} added to cluster {view.name} (name: {after[pool_id].name})"
        )
        yield Finding(Severity.INFO, text, topic="ceph/pool/added")
    for pool_id in sorted(before.keys() - after.keys()):
        text = f"pool {view.name}.{pool_id} removed from cluster {view.name} (name: {before[pool_id].name})"
        yield Finding(Severity.INFO, text, topic="ceph/pool/deleted")


def _mon_status(view: ClusterView, old: MonStatus, new: MonStatus) -> Iterator[Finding]:
    before, after = old.quorum_names, new.quorum_names
    for name in sorted(after - before):
        yield _about_mon(view, name, Severity.RECOVERY, "joined quorum")
    for name in sorted(before - after):
        yield _about_mon(view, name, Severity.WARNING, "left quorum")


def _quorum_status(
    view: ClusterView, old: dict[str, Any], new: dict[str, Any]
) -> Iterator[Finding]:
    leader = new.get("quorum_leader_name")
    if leader and leader != old.get("quorum_leader_name"):
        topic = "ceph/mon/leaderChanged"
        yield _about_mon(view, str(leader), Severity.INFO, "now quorum leader", topic)


def _about_mon(
    view: ClusterView,
    name: str,
    severity: Severity,
    words: str,
    topic: str = "ceph/mon/propertyChanged",
) -> Finding:
    fqdn = view.servers.fqdn_of_service(view.fsid, "mon", name)
    message = f"Mon '{view.name}.{name}' {words}{_on(view, fqdn)}"
    matter = None if severity is Severity.INFO else f"mon.{name}"
    return Finding(severity, message, fqdn, "mon", name, topic, matter=matter)


def _health(view: ClusterView, old: Health, new: Health) -> Iterator[Finding]:
    was, is_ = HEALTH_LEVELS.get(old.level), HEALTH_LEVELS.get(new.level)
    if was is not None and is_ is not None and was != is_:
        if is_ < was:
            severity, turn, ends = Severity.RECOVERY, "recovered", _severity_of_level(old.level)
        else:
            severity, turn, ends = _severity_of_level(new.level), "degraded", None
        message = f"Health of cluster '{view.name}' {turn} from {old.level} to {new.level}"
        matter = "health.worse" if was and is_ else "health"
        yield Finding(
            severity, message, topic="ceph/cluster/health/changed", ends=ends, matter=matter
        )
    yield from _checks(view, old, new)


def _checks(view: ClusterView, old: Health, new: Health) -> Iterator[Finding]:
    """Checks that were raised, worsened, unmuted or cleared. Muted checks emit no event."""
    before = {code: check.severity for code, check in old.unmuted.items()}
    for code, check in sorted(new.unmuted.items()):
        if HEALTH_LEVELS.get(check.severity, 0) > HEALTH_LEVELS.get(before.get(code, ""), 0):
            message = f"Health check {code} of cluster '{view.name}': {check.summary.message}"
            matter = f"health.{code}.worse" if code in before else f"health.{code}"
            yield Finding(_severity_of_level(check.severity), message, matter=matter)
    for code, level in sorted(before.items()):
        if code.startswith("MON_DISK_") and code not in new.checks and "MON_DOWN" in new.checks:
            # Ceph drops the checks of a monitor that has left the quorum
            why = "is no longer reported, perhaps only because a monitor is down"
            yield Finding(Severity.INFO, f"Health check {code} of cluster '{view.name}' {why}")
        elif code not in new.checks:
            message = f"Health check {code} of cluster '{view.name}' is over"
            ends = _severity_of_level(level)
            yield Finding(Severity.RECOVERY, message, ends=ends, matter=f"health.{code}")


def _severity_of_level(level: str) -> Severity:
    return Severity.ERROR if level == "HEALTH_ERR" else Severity.WARNING


def _on(view: ClusterView, fqdn: str | None) -> str:
    """Name the host, without the fsid that tells hosts of the same name in two clusters apart."""
    host = (fqdn or "").removesuffix(f".{view.fsid}")
    return f" (on {host})" if host else ""


_RULES: dict[SyncType, Callable[[ClusterView, Any, Any], Iterator[Finding]]] = {
    SyncType.OSD_MAP: _osd_map,
    SyncType.MON_STATUS: _mon_status,
    SyncType.QUORUM_STATUS: _quorum_status,
    SyncType.HEALTH: _health,
}


def emit_changes(
    eventer: Eventer,
    view: ClusterView,
    old: SyncObject | None,
    new: SyncObject,
    pause: Pause = no_yield,
) -> bool:
    """Emit what `new` changed; returns whether that was anything. A first map changes nothing."""
    rule, found = _RULES.get(new.type), False
    for finding in yielding(rule(view, old.data, new.data), pause) if rule and old else ():
        eventer.emit(fsid=view.fsid, **vars(finding))
        found = True
    return found


def emit_contact(
    eventer: Eventer, name: str, fsid: str, late: bool, why: str | None = None
) -> None:
    if late:
        severity, what, topic = Severity.WARNING, "is late reporting in", "lateReporting"
    else:
        severity, what, topic = Severity.RECOVERY, "regained contact", "regainedContact"
    message = f"Cluster '{name}' {what}" + (f": {why}" if late and why else "")
    eventer.emit(severity, message, fsid=fsid, topic=f"ceph/cluster/{topic}", matter="contact")
