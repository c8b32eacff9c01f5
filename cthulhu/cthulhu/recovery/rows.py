"""The rows of recovery plans. They wait for no cluster."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TypeVar

from msgspec.structs import replace

from calamari_api.resources.recovery_plan import (
    NOT_READ,
    ReadinessCheck,
    RecoveryImageRow,
    RecoveryPlanRow,
    WatchedCopy,
)
from calamari_api.verdict import Verdict

from ..base.clock import optional_iso
from ..storage.rbd.mirror_sites import is_in_contact
from . import next_step, takeover
from .plan_loop import PlanLoop

T = TypeVar("T", ReadinessCheck, RecoveryImageRow, WatchedCopy)


def verdict_of(loop: PlanLoop) -> Verdict:
    if loop.readiness is None:
        return NOT_READ
    why = _why_outdated(loop)
    return loop.readiness.verdict.outdated(why) if why else loop.readiness.verdict


def _why_outdated(loop: PlanLoop) -> str:
    if loop.readiness is None:
        return NOT_READ.reason
    for site in loop.readiness.reading.sites.values():
        if not site.error and not is_in_contact(site.view):
            return f"There is no contact with {site.name}"
    return loop.readiness.why_outdated


def _as_of_now(loop: PlanLoop, rows: Sequence[T]) -> list[T]:
    why = _why_outdated(loop)
    return [replace(row, verdict=row.verdict.outdated(why)) if why else row for row in rows]


def images_of(loop: PlanLoop) -> list[RecoveryImageRow]:
    return _as_of_now(loop, loop.readiness.images if loop.readiness else [])


def _lost_cluster(loop: PlanLoop) -> str | None:
    lost = loop.clusters.lost
    return loop.plan.active if loop.plan.active in lost else next(iter(lost), None)


def _takeover(loop: PlanLoop, fsid: str) -> Verdict:
    """Judge this cluster alone, so the loss of the other one does not outdate the verdict."""
    readiness = loop.readiness
    if readiness is None:
        return NOT_READ
    reading = readiness.reading
    of_users = (check.verdict for check in readiness.checks if check.name == "cephx_users")
    verdict = takeover.judge(
        reading, reading.sites[fsid], readiness.holdings[fsid], next(of_users, Verdict.ok())
    )
    return verdict.outdated(readiness.why_outdated) if readiness.why_outdated else verdict


def row_of(loop: PlanLoop) -> RecoveryPlanRow:
    plan, readiness = loop.plan, loop.readiness
    images = readiness.images if readiness else []
    operations = loop.stored_operations(1)
    lost = _lost_cluster(loop)
    takeover_by = plan.other(lost or plan.active)
    can_take_over = _takeover(loop, takeover_by)
    advice = (
        next_step.advise(readiness, loop.operations, lost, can_take_over) if readiness else None
    )
    return RecoveryPlanRow(
        id=plan.name,
        primary=plan.fsid,
        secondary=plan.secondary,
        primary_name=plan.cluster_names[plan.fsid],
        secondary_name=plan.cluster_names[plan.secondary],
        active=plan.active,
        namespaces=plan.namespaces,
        excluded=plan.excluded,
        directories=plan.directories,
        zones=plan.zones,
        target_age=plan.target_age,
        mirrors_new_images=plan.mirrors_new_images,
        drill_every=plan.drill_every,
        drill_budget=plan.drill_budget,
        verdict=verdict_of(loop),
        checks=_as_of_now(loop, readiness.checks if readiness else []),
        images=sum(bool(image.global_id and not image.left_out) for image in images),
        oldest_copy=optional_iso(readiness.oldest_copy if readiness else None),
        directory_copies=_as_of_now(loop, plan.directory_copies),
        zone_copies=_as_of_now(loop, plan.zone_copies),
        last_drill=optional_iso(plan.drilled_at),
        operation=operations[0].row(with_images=False) if operations else None,
        read_at=optional_iso(readiness.reading.at if readiness else None),
        takeover_verdict=can_take_over,
        takeover_by=takeover_by,
        lost_cluster=lost,
        contact_lost_at=optional_iso(loop.clusters.lost_at(lost) if lost else None),
        next_step=advice,
    )
