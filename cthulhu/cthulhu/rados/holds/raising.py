"""RatioRaising: the kind of the request that raises the full ratio."""

from __future__ import annotations

from datetime import timedelta

from ...base.clock import now
from ...cluster.view import ClusterView
from ...requests.kind import Done, OsdMapModifying, Verdict, Waiting
from ...requests.user_request import UserRequest

PATIENCE = timedelta(seconds=30)
"""Clients may use up the room before the OSD map has shown it."""


class RatioRaising(OsdMapModifying):
    """Complete when the pools take writes. The OSDs need some seconds to notice a new ratio, and
    the step for which it was raised would be refused until then."""

    name = "full_ratio"

    def in_map(self, request: UserRequest, view: ClusterView) -> Verdict:
        pools = view.osd_map.pools
        if not any("full" in pool.flags and "full_quota" not in pool.flags for pool in pools):
            return Done()
        if now() - (request.record.submitted_at or request.record.requested_at) > PATIENCE:
            return Done("but some pools are still full")
        return Waiting("Waiting until the pools take writes")
