"""Health of the cluster in one object."""

from __future__ import annotations

import msgspec

from cthulhu.base.clock import from_epoch, iso
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.formats import Time
from cthulhu.resource import ClusterResource


class HealthRow(msgspec.Struct):
    """The cluster's health status and the checks behind it."""

    status: str
    """HEALTH_OK, HEALTH_WARN or HEALTH_ERR"""
    errors: int
    """Checks of severity HEALTH_ERR, without muted ones"""
    warnings: int
    """Checks of severity HEALTH_WARN, without muted ones"""
    muted: int
    """Checks that are raised but muted"""
    checks: list[str]
    """Codes of the checks that are not muted, errors first"""
    since: Time | None
    """When the oldest of these checks was first seen"""
    reported_at: Time | None
    """When this report arrived; X-Calamari-Age says when it was last confirmed"""


class HealthResource(ClusterResource):
    name = "health"
    maps = (SyncType.HEALTH,)
    singleton = True

    def rows(self, view: ClusterView) -> HealthRow:
        health = view.health
        muted = {mute.code for mute in health.mutes}
        unmuted = {
            code: c for code, c in health.checks.items() if code not in muted and not c.muted
        }
        errors = sorted(code for code, c in unmuted.items() if c.severity == "HEALTH_ERR")
        warnings = sorted(unmuted.keys() - set(errors))
        log = view.health_log
        seen = [when for code in unmuted if log is not None and (when := log.since(code))]
        return HealthRow(
            status=health.level,
            errors=len(errors),
            warnings=len(warnings),
            muted=len(health.checks) - len(unmuted),
            checks=[*errors, *warnings],
            since=iso(min(seen, default=None)),
            reported_at=iso(from_epoch(view.object(SyncType.HEALTH).when)),
        )


RESOURCE = HealthResource()
