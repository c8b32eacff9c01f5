"""The rows of recovery plans. They wait for no cluster."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TypeVar

from msgspec.structs import replace

from calamari_api.resources.recovery_plan import (
    ReadinessCheck,
    RecoveryImageRow,
    RecoveryPlanRow,
    WatchedCopy,
)
from calamari_api.verdict import Verdict

from ..base.clock import optional_iso
from ..storage.rbd.mirror_sites import is_in_contact
from .plan_loop import PlanLoop

NOT_READ = "The clusters have not been read yet"
T = TypeVar("T", ReadinessCheck, RecoveryImageRow, WatchedCopy)


def verdict_of(loop: PlanLoop) -> Verdict:
    if loop.readiness is None:
        return Verdict.unknown(NOT_READ)
    why = _why_outdated(loop)
    return loop.readiness.verdict.outdated(why) if why else loop.readiness.verdict


def _why_outdated(loop: PlanLoop) -> str:
    if loop.readiness is None:
        return NOT_READ
    for site in loop.readiness.reading.sites.values():
        if not site.error and not is_in_contact(site.view):
            return f"There is no contact with {site.name}"
    return loop.readiness.why_outdated


def _as_of_now(loop: PlanLoop, rows: Sequence[T]) -> list[T]:
    why = _why_outdated(loop)
    return [replace(row, verdict=row.verdict.outdated(why)) if why else row for row in rows]


def images_of(loop: PlanLoop) -> list[RecoveryImageRow]:
    return _as_of_now(loop, loop.readiness.images if loop.readiness else [])


def row_of(loop: PlanLoop) -> RecoveryPlanRow:
    plan, readiness = loop.plan, loop.readiness
    images = readiness.images if readiness else []
    operations = loop.stored_operations(1)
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
    )
