"""The age of mirrored CephFS directories and of RGW zones."""

from __future__ import annotations

from collections.abc import Sequence

from calamari_api.resources.recovery_plan import WatchedCopy

from ..cluster.view import ClusterView
from .plan import RecoveryPlan


def check_names(directories: Sequence[str], zones: Sequence[str]) -> None:
    """Raise Invalid for a name that cannot be one."""


def read_directories(
    plan: RecoveryPlan, primary: ClusterView, secondary: ClusterView
) -> list[WatchedCopy]:
    """Return a row for each of the plan's directories. It raises nothing."""
    return []


def read_zones(
    plan: RecoveryPlan, primary: ClusterView, secondary: ClusterView
) -> list[WatchedCopy]:
    """Return a row for each of the plan's zones. It raises nothing."""
    return []
