"""Conditions: how a declared cluster stands, each computed anew from the World."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Annotated

import msgspec

from ..formats import Time, one_of
from ..orchestrator.outlook import PlannedRow
from ..orchestrator.scheduler import schedule
from ..orchestrator.steps import birth, deletion
from ..orchestrator.steps.step import UPGRADE, Wait
from ..orchestrator.world import World

PARTS = {"mon": "MonsReady", "mgr": "MgrReady", "osd": "OsdsReady", "": "ServicesReady"}
TYPES = (
    "Deleting",
    "Failure",
    "Upgrading",
    "Updating",
    "Progressing",
    "Ready",
    "Ignored",
    "Connecting",
    "Connected",
    *PARTS.values(),
)
MOST_TOLD = 5
Reason = tuple[str, str]
"""A host or nothing, and words."""


class ConditionRow(msgspec.Struct):
    """Something that holds for a cluster, or not."""

    type: Annotated[str, one_of(*TYPES)]
    holds: bool | None
    """null: it is not known"""
    reason: str = ""
    hosts: list[str] = []
    """Those that the reason is about"""
    since: Time | None = None


def conditions(
    world: World, left: Sequence[PlannedRow], waits: Sequence[Wait], version: int, external: bool
) -> list[ConditionRow]:
    """In the order of TYPES. `world` has the hosts that only report, too."""
    unheard = [] if world.current else [("", "No host with a monitor reports this cluster")]
    rows = [_when("Connecting", unheard), _unless("Connected", unheard)]
    if external:
        return rows
    lacking = {name: list(_lacking(world, left, kind)) for kind, name in PARTS.items()}
    parts = [_unless(name, reasons) for name, reasons in lacking.items()]
    ends, upgrade = deletion.is_due(world), world.cluster.upgrade
    todo = (
        [("", wait.why) for wait in waits] + [(step.host, step.headline) for step in left]
        if left
        else []
    )
    ready = _unless("Ready", [reason for reasons in lacking.values() for reason in reasons] or todo)
    if unheard and not birth.is_due(world):
        ready, *parts = (ConditionRow(row.type, None, unheard[0][1]) for row in (ready, *parts))
    upgrading = [("", f"To Ceph {upgrade['version']}")] if upgrade else []
    upgrading += [("", wait.why) for wait in waits if upgrade and wait.about == UPGRADE]
    return [
        _when("Deleting", (todo or [("", "Nothing is left")]) if ends else []),
        _when("Failure", [(_host_in(world, key), why) for key, why in world.troubles.items()]),
        _when("Upgrading", upgrading),
        _when("Updating", todo if version > 1 and not ends and not birth.is_due(world) else []),
        _when("Progressing", [] if world.cluster.paused else todo),
        ready,
        _when("Ignored", list(_ignored(world))),
        *rows,
        *parts,
    ]


def _lacking(world: World, left: Sequence[PlannedRow], part: str) -> Iterator[Reason]:
    def belongs(service: str) -> bool:
        kind = service.partition(".")[0]
        return bool(kind) and (kind if kind in PARTS else "") == part

    osds = world.osd_map.osd_by_id if world.osd_map else {}
    quorum = {mon.name for mon in world.mons if mon.in_quorum}
    mons = {daemon.id for _, daemon in world.daemons("mon")}
    for host in world.hosts.values():
        for daemon in host.daemons(world.fsid):
            if not belongs(daemon.type):
                continue
            # The maps know better than a host that is silent
            if daemon.type == "mon":
                wrong = "is not in the quorum" if daemon.id in mons - quorum else ""
            elif daemon.type == "osd":
                wrong = "" if (osd := osds.get(int(daemon.id))) and osd.up else "is down"
            elif not host.online:
                wrong = "may be down: its host does not report"
            else:
                wrong = {"running": "", "error": "has failed"}.get(
                    daemon.state, f"is {daemon.state}"
                )
            if wrong:
                yield (
                    host.name,
                    f"{daemon.name} on {host.name} {wrong}"
                    + (f" ({daemon.why})" if daemon.why else ""),
                )
    yield from (
        (step.host, f"Still to do: {step.headline}") for step in left if belongs(step.service)
    )
    for wish in world.services:
        is_counted = part != "osd" and not wish.spec.unmanaged and not wish.service.leaving
        if belongs(wish.name) and is_counted and (why := schedule(world, wish.spec).why):
            yield "", f"{wish.name}: {why}"
    if part == "osd":
        yield from (
            (each.host, f"osd.{each.osd_id} on {each.host} is being replaced")
            for each in world.removals
            if each.replace
        )
        if not osds and any(belongs(wish.name) for wish in world.services):
            yield "", "There is no OSD yet"


def _ignored(world: World) -> Iterator[Reason]:
    if world.cluster.paused:
        yield "", "The orchestrator is paused"
    for host in world.hosts.values():
        if not host.wanted.clusters:
            yield host.name, f"{host.name} only reports"


def _host_in(world: World, key: str) -> str:
    return next((word for word in key.split() if word in world.hosts), "")


def _when(name: str, reasons: Sequence[Reason]) -> ConditionRow:
    words = list(dict.fromkeys(text for _, text in reasons))
    more = f"; and {len(words) - MOST_TOLD} more" if len(words) > MOST_TOLD else ""
    return ConditionRow(
        name,
        bool(reasons),
        "; ".join(words[:MOST_TOLD]) + more,
        sorted({host for host, _ in reasons if host}),
    )


def _unless(name: str, reasons: Sequence[Reason]) -> ConditionRow:
    return msgspec.structs.replace(_when(name, reasons), holds=not reasons)
