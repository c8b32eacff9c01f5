"""The reply of a dry run for a Plan."""

from __future__ import annotations

from calamari_api.resources.preview import Warned

from ..wire import DryRun
from .detail import command_lines
from .plan import Plan


class PlanPreview(DryRun):
    warnings: list[Warned]


def dry_run_of(plan: Plan | None) -> DryRun:
    return PlanPreview(command_lines(plan), plan.warnings) if plan else DryRun([])
