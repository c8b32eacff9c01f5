"""The conditions of a declared cluster, computed from its snapshot."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

import msgspec

from calamari_api.resources.cluster_spec import PART_CONDITIONS, ConditionRow, PlannedRow
from calamari_api.verdict import Verdict

from ..orchestrator.scheduler import schedule
from ..orchestrator.snapshot import ClusterSnapshot
from ..orchestrator.steps import bootstrap, deletion
from ..orchestrator.steps.step import UPGRADE, Wait
from .storage.progress import StorageStatus

*_OF_DAEMONS, STORAGE_READY = PART_CONDITIONS
PARTS = dict(zip(("mon", "mgr", "osd", ""), _OF_DAEMONS, strict=True))
MAX_REASONS = 5
Reason = tuple[str, str]
"""A host (or empty) and a message."""


def conditions(
    snapshot: ClusterSnapshot,
    left: Sequence[PlannedRow],
    waits: Sequence[Wait],
    version: int,
    external: bool,
    storage: StorageStatus | None = None,
) -> list[ConditionRow]:
    """In the order in which they are declared. `snapshot` includes unmanaged hosts."""
    why = snapshot.why_unusable or "No host with a monitor reports this cluster"
    unreachable = [] if snapshot.current else [("", why)]
    rows = [_when("Connecting", unreachable), _unless("Connected", unreachable)]
    if external and storage is None:
        return rows
    waiting = [wait.why for wait in waits] + (storage.waits if storage else [])
    todo = [("", why) for why in waiting if left] + [(step.host, step.headline) for step in left]
    failures = [(_host_in(snapshot, key), why) for key, why in snapshot.failures.items()]
    failures += [("", why) for why in (storage.failures if storage else ())]
    stored = [_of_storage(storage)] if storage else []
    if external:
        return [_when("Failure", failures), _when("Progressing", todo), *rows, *stored]
    problems = {name: list(_problems(snapshot, left, kind)) for kind, name in PARTS.items()}
    parts = [_unless(name, reasons) for name, reasons in problems.items()] + stored
    ends, upgrade = deletion.is_due(snapshot), snapshot.cluster.upgrade
    ready = _unless(
        "Ready", [reason for reasons in problems.values() for reason in reasons] or todo
    )
    if unreachable and not bootstrap.is_due(snapshot):
        ready, *parts = (ConditionRow(row.type, None, unreachable[0][1]) for row in (ready, *parts))
    upgrading = [("", f"To Ceph {upgrade['version']}")] if upgrade else []
    upgrading += [("", wait.why) for wait in waits if upgrade and wait.about == UPGRADE]
    return [
        _when("Deleting", (todo or [("", "No steps are left")]) if ends else []),
        _when("Failure", failures),
        _when("Upgrading", upgrading),
        _when(
            "Updating", todo if version > 1 and not ends and not bootstrap.is_due(snapshot) else []
        ),
        _when("Progressing", [] if snapshot.paused else todo),
        ready,
        _when("Ignored", list(_ignored(snapshot))),
        *rows,
        *parts,
    ]


def verdict_of(rows: Sequence[ConditionRow]) -> Verdict:
    verdicts = []
    for row in rows:
        if row.holds is None or (row.type == "Connecting" and row.holds):
            verdicts.append(Verdict.unknown(row.reason))
        elif row.type == "Failure" and row.holds:
            verdicts.append(Verdict.error(row.reason))
        elif row.type in ("Ready", *PART_CONDITIONS) and not row.holds:
            verdicts.append(Verdict.warning(row.reason))
        else:
            verdicts.append(Verdict.ok())
    return Verdict.worst(verdicts, if_none="It has no conditions")


def _of_storage(storage: StorageStatus) -> ConditionRow:
    pending = [*storage.failures, *storage.waits, *(f"Pending: {s.headline}" for s in storage.left)]
    row = _unless(STORAGE_READY, [("", why) for why in pending or storage.unknown])
    return msgspec.structs.replace(row, holds=None) if storage.unknown and not pending else row


def _problems(snapshot: ClusterSnapshot, left: Sequence[PlannedRow], part: str) -> Iterator[Reason]:
    def belongs(service: str) -> bool:
        kind = service.partition(".")[0]
        return bool(kind) and (kind if kind in PARTS else "") == part

    osds = snapshot.osd_map.osd_by_id if snapshot.osd_map else {}
    quorum = {mon.name for mon in snapshot.mons if mon.in_quorum}
    mons = {daemon.id for _, daemon in snapshot.daemons("mon")}
    for host, daemon in snapshot.all_daemons():
        if not belongs(daemon.type):
            continue
        # The maps are more reliable than an offline host's last report
        if daemon.type == "mon":
            wrong = "is not in the quorum" if daemon.id in mons - quorum else ""
        elif daemon.type == "osd":
            wrong = "" if (osd := osds.get(int(daemon.id))) and osd.up else "is down"
        elif not host.online:
            wrong = "may be down: its host does not report"
        else:
            wrong = {"running": "", "error": "has failed"}.get(daemon.state, f"is {daemon.state}")
        if wrong:
            yield (
                host.name,
                f"{daemon.name} on {host.name} {wrong}"
                + (f" ({daemon.why})" if daemon.why else ""),
            )
    yield from ((step.host, f"Pending: {step.headline}") for step in left if belongs(step.service))
    for applied in snapshot.services:
        is_counted = part != "osd" and applied.is_managed
        if belongs(applied.name) and is_counted and (why := schedule(snapshot, applied.spec).why):
            yield "", f"{applied.name}: {why}"
    if part == "osd":
        yield from (
            (each.host, f"osd.{each.osd_id} on {each.host} is being replaced")
            for each in snapshot.removals
            if each.replace
        )
        if not osds and any(belongs(applied.name) for applied in snapshot.services):
            yield "", "There is no OSD yet"


def _ignored(snapshot: ClusterSnapshot) -> Iterator[Reason]:
    if snapshot.paused:
        yield "", "The orchestrator is paused"
    for host in snapshot.hosts.values():
        if not host.desired.clusters:
            yield host.name, f"{host.name} is not managed"


def _host_in(snapshot: ClusterSnapshot, key: str) -> str:
    return next((word for word in key.split() if word in snapshot.hosts), "")


def _when(name: str, reasons: Sequence[Reason]) -> ConditionRow:
    texts = list(dict.fromkeys(text for _, text in reasons))
    more = f"; and {len(texts) - MAX_REASONS} more" if len(texts) > MAX_REASONS else ""
    return ConditionRow(
        name,
        bool(reasons),
        "; ".join(texts[:MAX_REASONS]) + more,
        sorted({host for host, _ in reasons if host}),
    )


def _unless(name: str, reasons: Sequence[Reason]) -> ConditionRow:
    return msgspec.structs.replace(_when(name, reasons), holds=not reasons)
