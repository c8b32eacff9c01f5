"""The advice that fits the case, where the maps show more than a health check's code."""

from __future__ import annotations

from collections.abc import Callable

from calamari_api.resources.blocked_io import BlockedIoRow

from ...cluster.service_io import FILE_SYSTEM, OBJECT_STORE
from ...cluster.sync_objects import SyncType
from ...cluster.view import ClusterView
from . import daemon_advice, omap_advice, pg_advice, pool_advice, rank_advice, scrub_advice
from .explanations import explain
from .false_alarms import UNREACHABLE
from .fitting import Advice, is_held

START_GATEWAY = "Start an S3 gateway. If it does not stay up, its log says why."
OF_A_REPLAY = "MDS_TRIM", "MDS_ESTIMATED_REPLAY_TIME", "MDS_CACHE_OVERSIZED"
"""While an MDS takes over a rank, these checks of it describe that."""
_OF_RANKS = "FS_DEGRADED", "FS_WITH_FAILED_MDS", "MDS_ALL_DOWN", "MDS_UP_LESS_THAN_MAX"
_ADVISERS: dict[str, Callable[[ClusterView, str], Advice | None]] = {
    **dict.fromkeys(_OF_RANKS, rank_advice.for_waiting_ranks),
    **dict.fromkeys(OF_A_REPLAY, rank_advice.for_recovering_daemons),
    **dict.fromkeys(scrub_advice.INTERVAL_OF_CHECK, scrub_advice.for_late_scrubs),
    omap_advice.LARGE_OMAP: omap_advice.for_large_indexes,
    "MDS_DAMAGE": rank_advice.for_damage,
    "TOO_MANY_PGS": pool_advice.for_too_many_pgs,
    "POOL_FULL": pool_advice.for_full_pools,
    "OSD_FULL": pool_advice.for_full_osds,
    "POOL_APP_NOT_ENABLED": pool_advice.for_missing_application,
    "OSD_UPGRADE_FINISHED": daemon_advice.for_finished_upgrade,
    daemon_advice.MODULE_ERROR: daemon_advice.for_failed_module,
    UNREACHABLE: daemon_advice.for_addresses,
}


def fitting_advice(view: ClusterView, code: str) -> Advice | None:
    """Return the cause and the step of this case, if more is known than the code. It needs no query."""
    return _ADVISERS[code](view, code) if code in _ADVISERS else None


def advice_for(view: ClusterView, code: str) -> str | None:
    """Return what to do about this health check; None for an unknown code. It needs no query."""
    if advice := fitting_advice(view, code):
        return advice.text
    if reasons := pg_advice.for_unclean_pgs(view, code):
        return reasons
    explanation = explain(code)
    return explanation.advice if explanation else None


def advice_for_blocked(view: ClusterView, row: BlockedIoRow) -> str | None:
    """Return what to do about an unserved file system or object store, which may raise no check.

    It leaves out a step that the problem gets from a health check.
    """
    if row.id == FILE_SYSTEM:
        # The row's reason already has the state of each rank
        names = row.file_systems
        advice = rank_advice.about_file_systems(view, lambda it: it.fs_name in names, False)
        if advice is None:
            return None
        return (advice.cause if _has_rank_check(view) else advice.text) or None
    return START_GATEWAY if row.id == OBJECT_STORE else None


def _has_rank_check(view: ClusterView) -> bool:
    return is_held(view, SyncType.HEALTH) and not view.health.unmuted.keys().isdisjoint(_OF_RANKS)
