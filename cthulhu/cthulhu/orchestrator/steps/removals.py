"""Drains, stops and removes OSDs, and optionally replaces them.

    draining ─► stopping ─► ending ─► cleaning ─► gone
                                         └─► waiting_for_disk ─► creating ─► gone   (replace)

The phase is not stored: it follows from the OSD map and the host's report, so a removal resumes
wherever it is. `replace` keeps the id and the CRUSH position. If exactly one disk was added to the
host since the removal began, it is used automatically; if none was, a spare of its service.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from calamari_api.resources.osd_removal import Phase

from ...availability.live_state import osd_ids
from ...cluster.maps import PgSummary
from ...persistence.orchestrator import OsdRemoval
from ...rados.osds.changes import plan_marking
from ...rados.osds.commands import plan_removal
from ...work.pg_waits import prospect_of, reasons_against_removal
from ..drives import Device
from ..refusal import ANY_OUTAGE
from ..reports import ACTIVE, DaemonReport, is_among
from ..snapshot import ClusterSnapshot, HostState
from .access import why_unavailable
from .osd_disks import layout_of, new_disks, why_not_released
from .replacements import replace_on
from .step import Finding, Finished, Wait, by_monitors, on_daemon, on_host


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    for removal in snapshot.removals:
        yield from _next(snapshot, removal)


def phase_of(snapshot: ClusterSnapshot, removal: OsdRemoval) -> Phase:
    """DRAINING while the OSD map is unknown."""
    osd = snapshot.osd(removal.osd_id)
    if snapshot.osd_map is None:
        return Phase.DRAINING
    if osd is not None and not osd.destroyed and osd.uuid == removal.uuid:
        if not removal.skips_drain and (osd.in_ or not _is_safe(snapshot, removal)):
            return Phase.DRAINING
        return Phase.STOPPING if osd.up or _runs(snapshot, removal) else Phase.ENDING
    if osd is not None and not osd.destroyed:
        is_done = osd.up and osd.in_ and not _is_unlisted(snapshot, removal, osd.uuid)
        return Phase.GONE if is_done else Phase.CREATING
    if (
        _left_on_host(snapshot, removal)
        or _to_wipe(snapshot, removal)
        or _why_wipe_unknown(snapshot, removal)
    ):
        return Phase.CLEANING
    if osd is None or not removal.replace:
        return Phase.GONE
    has_disk = _has_successor(snapshot, removal) or new_disks(snapshot, removal)
    return Phase.CREATING if has_disk else Phase.WAITING_FOR_DISK


def is_gone(snapshot: ClusterSnapshot, removal: OsdRemoval) -> bool:
    return phase_of(snapshot, removal) not in (Phase.DRAINING, Phase.STOPPING, Phase.ENDING)


def to_check(snapshot: ClusterSnapshot) -> Iterator[OsdRemoval]:
    """The removals that need `safe-to-destroy`, which is until the OSD is destroyed: the mgr takes
    back its consent for a stopped OSD while any PG is not clean."""
    for removal in snapshot.removals:
        if not removal.skips_drain and not is_gone(snapshot, removal):
            yield removal


def changing_steps(removal: OsdRemoval) -> set[str]:
    """Return the keys of the steps that change the OSD's state."""
    return {f"{verb} osd.{removal.osd_id}" for verb in ("out", "stop", "destroy", "purge")}


def _next(snapshot: ClusterSnapshot, removal: OsdRemoval) -> Iterator[Finding]:
    name = f"osd.{removal.osd_id}"
    host = snapshot.hosts.get(removal.host)
    match phase_of(snapshot, removal):
        case Phase.DRAINING:
            yield from _drain(snapshot, removal, name)
        case Phase.STOPPING:
            daemon = _runs(snapshot, removal)
            if host is not None and host.online and daemon is not None:
                step = on_daemon(snapshot, host, "stop", name, key=f"stop {name}")
                yield replace(step.on_behalf("removal", removal.user), override=removal.override)
            elif host is not None and daemon is not None:
                yield Wait(name, f"{name} cannot be stopped: {why_unavailable(host)}")
            else:
                yield Wait(name, f"{name} is still up in the OSD map")
        case Phase.ENDING:
            assert snapshot.osd_map is not None
            osd = snapshot.osd_map.osd_by_id[removal.osd_id]
            verb = "destroy" if removal.replace else "purge"
            plan = plan_removal(osd, f"{snapshot.name}-{name}", verb, removal.skips_drain)
            yield by_monitors(plan, key=f"{verb} {name}", about=name)
        case Phase.CLEANING:
            yield from _clean(snapshot, removal, host, name)
        case Phase.WAITING_FOR_DISK:
            yield Wait(name, _why_no_disk(removal, host, name), needs_person=True)
        case Phase.CREATING:
            yield from _create(snapshot, removal, host, name)
        case Phase.GONE:
            yield Finished(removal)


def _drain(snapshot: ClusterSnapshot, removal: OsdRemoval, name: str) -> Iterator[Finding]:
    if snapshot.osd_map is None or not snapshot.current:
        yield Wait(name, "No monitor is in contact")
        return
    osd = snapshot.osd_map.osd_by_id[removal.osd_id]
    if osd.in_:
        plan = plan_marking(osd, f"{snapshot.name}-{name}", False)
        yield by_monitors(plan, key=f"out {name}", about=name)
        return
    verdict = snapshot.safe.get(removal.osd_id)
    why = (verdict.reason if verdict else None) or "Checking safe-to-destroy"
    summary = snapshot.pg_summary or PgSummary()
    awaited = reasons_against_removal(snapshot.reasons, snapshot.osd_map, summary, [osd.id])
    restarting = set(osd_ids(snapshot.disrupted))
    prospect = prospect_of(awaited, snapshot.osd_map, snapshot.claims, restarting)
    yield Wait(
        name,
        prospect.status(why, f"{name} is not safe to destroy"),
        left=(snapshot.pgs_on(osd.id) or 0) + snapshot.unclean_pgs,
        needs_person=prospect.needs_person,
    )


def _clean(
    snapshot: ClusterSnapshot, removal: OsdRemoval, host: HostState | None, name: str
) -> Iterator[Finding]:
    if host is None or not host.online:
        yield Wait(name, f"{removal.host} does not report: {name} cannot be cleaned up there yet")
    elif _left_on_host(snapshot, removal):
        headline = f"Removing what {name} left on {host.name}"
        given = {"name": name, "uuid": removal.uuid}
        step = on_host(snapshot, host, "remove", given, headline, key=f"remove {name}", about=name)
        yield replace(step, override=ANY_OUTAGE)  # it is no longer in the map
    elif disks := _to_wipe(snapshot, removal):
        disk = disks[0]
        step = on_host(
            snapshot,
            host,
            "zap",
            {"path": disk.path, "identity": disk.identity, "uuid": removal.uuid},
            f"Wiping {disk.path} on {host.name}"
            if len(disk.holds) < 2
            else f"Wiping what {name} had on {disk.path} on {host.name}",
            key=f"zap {host.name} {name}",
            about=f"{host.name}:{disk.path}",
            resource="disk",
        )
        yield replace(step, about=name)
    else:
        yield Wait(name, f"{name} is not wiped: {_why_wipe_unknown(snapshot, removal)}")


def _create(
    snapshot: ClusterSnapshot, removal: OsdRemoval, host: HostState | None, name: str
) -> Iterator[Finding]:
    osd = snapshot.osd_map.osd_by_id[removal.osd_id] if snapshot.osd_map else None
    if osd is not None and (not osd.destroyed or _has_successor(snapshot, removal)):
        if (
            osd.up and not osd.in_ and "noin" in osd.state
        ):  # as a movement sets it, to pace the refill
            yield Wait(name, f"{name} is up, and stays out while it has the flag noin")
        elif osd.up and not osd.in_:
            plan = plan_marking(osd, f"{snapshot.name}-{name}", True)
            yield by_monitors(plan, key=f"in {name}", about=name)
        else:
            yield Wait(name, _why_not_up(snapshot, removal, host, name))
        return
    disks = new_disks(snapshot, removal)
    if host is None or not disks:
        yield Wait(name, _why_no_disk(removal, host, name), needs_person=True)
    elif len(disks) > 1 and not removal.new_disk:
        paths = ", ".join(disk.path for disk in disks)
        yield Wait(name, f"{removal.host} has several new disks ({paths}): choose one for {name}")
    else:
        yield replace_on(snapshot, removal, host, disks[0])


def _why_no_disk(removal: OsdRemoval, host: HostState | None, name: str) -> str:
    waits = f"{name} waits for a new disk in {removal.host}"
    if host is None or host.report is None:
        return waits
    if why := why_unavailable(host) or host.report.disks_error:
        return f"{waits}: {why}"
    if not removal.new_disk:
        added = (disk for disk in host.report.disks if not is_among(disk, removal.known_disks))
        used = [why_not_released(host.name, disk) for disk in added if disk.needs_release]
        return ". ".join([waits, *used])
    chosen = host.report.device(removal.new_disk, removal.new_identity)
    why = f"cannot be used ({', '.join(chosen.rejected_reasons)})" if chosen else "is missing"
    return f"{waits}: the chosen {removal.new_disk} {why}"


def _why_not_up(
    snapshot: ClusterSnapshot, removal: OsdRemoval, host: HostState | None, name: str
) -> str:
    daemon = _daemon(snapshot, removal)
    if host is not None and (why := why_unavailable(host)):
        return f"{name} is not up: {why}"
    if daemon is None or daemon.state == "starting" or _is_creating(snapshot, removal):
        return f"{name} is starting"
    if daemon.state == "running":
        return f"{name} runs, but the OSD map does not show it as up"
    return f"{name} has failed ({daemon.why})" if daemon.state == "error" else f"{name} is stopped"


def _is_creating(snapshot: ClusterSnapshot, removal: OsdRemoval) -> bool:
    return snapshot.has_step(f"osd {removal.host} ")


def _is_unlisted(snapshot: ClusterSnapshot, removal: OsdRemoval, uuid: str) -> bool:
    """The new OSD is up before its step ends, and only then does the host read its disks again."""
    host = snapshot.hosts.get(removal.host)
    if not removal.replace or host is None or host.report is None:
        return False
    return _is_creating(snapshot, removal) and host.report.holder(uuid, "block") is None


def _is_safe(snapshot: ClusterSnapshot, removal: OsdRemoval) -> bool:
    verdict = snapshot.safe.get(removal.osd_id)
    return verdict is not None and verdict.safe


def _daemon(snapshot: ClusterSnapshot, removal: OsdRemoval) -> DaemonReport | None:
    return snapshot.daemon(removal.host, f"osd.{removal.osd_id}")


def _runs(snapshot: ClusterSnapshot, removal: OsdRemoval) -> DaemonReport | None:
    daemon = _daemon(snapshot, removal)
    return daemon if daemon is not None and daemon.state in ACTIVE else None


def _left_on_host(snapshot: ClusterSnapshot, removal: OsdRemoval) -> bool:
    """Whether the host still has the OSD's unit and directory."""
    daemon = _daemon(snapshot, removal)
    return daemon is not None and daemon.controllable and not _has_successor(snapshot, removal)


def _has_successor(snapshot: ClusterSnapshot, removal: OsdRemoval) -> bool:
    """The host may report the next OSD with this id before the map shows it."""
    daemon = _daemon(snapshot, removal)
    return daemon is not None and daemon.uuid not in (None, removal.uuid)


def _to_wipe(snapshot: ClusterSnapshot, removal: OsdRemoval) -> list[Device]:
    """The disks with parts of the OSD. The data disk is last, since only its tags may identify
    the others. A replacement reuses the DB and WAL space itself."""
    host = snapshot.hosts.get(removal.host)
    disks = host.report.disks if removal.zap and host and host.report else ()
    kept = {"db", "wal"} if removal.replace else set()
    found = [disk for disk in disks if disk.roles_of(removal.uuid) - kept]
    return sorted(found, key=lambda disk: bool(disk.roles_of(removal.uuid) - {"db", "wal"}))


def _why_wipe_unknown(snapshot: ClusterSnapshot, removal: OsdRemoval) -> str:
    host = snapshot.hosts.get(removal.host)
    if not removal.zap or host is None or host.report is None:
        return ""
    if not host.report.knows_disks:
        return host.report.disks_error or f"{host.name} has not yet read its disks"
    layout = layout_of(snapshot, removal)
    for identity in filter(
        None, (layout.data, *(p.identity for p in (layout.db, layout.wal) if p))
    ):
        disk = host.report.device("", identity)
        if disk and any(content.kind == "unreadable" for content in disk.holds):
            return f"{disk.path} cannot be read. Pull it out, or set `zap` of this removal to false"
    return ""
