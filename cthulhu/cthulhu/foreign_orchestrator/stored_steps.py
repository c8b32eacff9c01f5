"""Reads a step from the plan of its request."""

from __future__ import annotations

import msgspec

from ..requests.plan import Plan
from .host_steps import Drain, EnterMaintenance, ExitMaintenance, StopDraining
from .osd_steps import AddOsd, KeepOsd, RemoveOsds
from .spec_steps import AddHost, ApplySpecs, ChangeHost, RemoveHost, RemoveService
from .steps import NOTE, DaemonAction, Step, Switch
from .upgrade_steps import UpgradeStage

AnyStep = (
    DaemonAction
    | EnterMaintenance
    | ExitMaintenance
    | Drain
    | StopDraining
    | RemoveOsds
    | KeepOsd
    | AddOsd
    | Switch
    | ApplySpecs
    | RemoveService
    | AddHost
    | ChangeHost
    | RemoveHost
    | UpgradeStage
)


def step_of(plan: Plan) -> Step:
    step: Step = msgspec.convert(plan.note[NOTE], AnyStep)
    return step
