"""PlanClusters: the two clusters of one plan. It knows which are lost, and reads both."""

from __future__ import annotations

import time
from collections.abc import Callable

from ..cluster.contacts import FIRST_HEARTBEAT_WAIT
from ..cluster.view import ClusterView
from ..storage.rbd import mirror_copies
from ..storage.rbd.mirror_sites import PEER_TIMEOUT_SECONDS, is_in_contact
from . import obstacles
from .plan import RecoveryPlan
from .reading import Reading

BLOCKED_TIMEOUT_SECONDS = 8.0
"""A caller waits only so long for the images of a cluster that is known to block reads."""


class PlanClusters:
    def __init__(
        self,
        plan: RecoveryPlan,
        view_of: Callable[[RecoveryPlan, str], ClusterView],
        last_contact_of: Callable[[str], float],
    ) -> None:
        self._plan = plan
        self._view_of = view_of
        self._last_contact_of = last_contact_of
        self._started_at = time.monotonic()

    @property
    def views(self) -> list[ClusterView]:
        """Return the primary's view, and the secondary's."""
        return [self._view_of(self._plan, fsid) for fsid in self._plan.fsids]

    @property
    def lost(self) -> list[str]:
        """Return the fsids of the clusters without contact."""
        silent = [view.fsid for view in self.views if not is_in_contact(view)]
        if time.monotonic() - self._started_at < FIRST_HEARTBEAT_WAIT:
            # Right after the server's start, no cluster has reported yet
            return [fsid for fsid in silent if fsid in self._plan.lost_at]
        return silent

    def lost_at(self, fsid: str) -> float:
        """Return when a cluster without contact last reported; 0 with contact, or if not known."""
        if is_in_contact(self._view_of(self._plan, fsid)):
            return 0.0
        # A lost cluster may have been removed from Calamari
        return self._last_contact_of(fsid) or self._plan.lost_at.get(fsid, 0.0)

    def state_in_maps(self) -> object:
        """Return, for a comparison, what can change the verdicts and needs no query."""
        contacts = [is_in_contact(view) for view in self.views]
        blocking = [obstacles.in_maps(self._plan, view) for view in self.views]
        return self.lost, contacts, blocking

    def read(self, failover_to: str = "") -> Reading:
        """Read both clusters. A failover waits for no manager, and briefly for the cluster it leaves."""
        return Reading.of(self._plan, self._timeouts(failover_to), bool(failover_to))

    def read_for_caller(self, failover_to: str = "") -> Reading:
        """Read as `read` does, without a long wait for a cluster that is known to block reads."""
        timeouts = self._timeouts(failover_to)
        for view in timeouts:
            causes = {obstacle.cause for obstacle in obstacles.in_maps(self._plan, view)}
            if causes.difference(obstacles.OF_SPACE):
                timeouts[view] = BLOCKED_TIMEOUT_SECONDS
        return Reading.of(self._plan, timeouts, bool(failover_to))

    def _timeouts(self, failover_to: str) -> dict[ClusterView, float]:
        source = self._plan.other(failover_to) if failover_to else None
        return {
            view: PEER_TIMEOUT_SECONDS if view.fsid == source else mirror_copies.TIMEOUT
            for view in self.views
        }
