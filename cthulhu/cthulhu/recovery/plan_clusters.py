"""PlanClusters: the two clusters of one plan. It knows which are lost, and reads both."""

from __future__ import annotations

import time
from collections.abc import Callable

from ..cluster.contacts import FIRST_HEARTBEAT_WAIT
from ..cluster.view import ClusterView
from ..storage.rbd import mirror_copies
from ..storage.rbd.mirror_sites import is_in_contact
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

    def read(self, timeout: float = mirror_copies.TIMEOUT) -> Reading:
        return Reading.of(self._plan, dict.fromkeys(self.views, timeout))

    def read_for_caller(self, timeout: float = mirror_copies.TIMEOUT) -> Reading:
        """Read both clusters, without a long wait for one that is known to block reads."""
        timeouts = dict.fromkeys(self.views, timeout)
        for view in timeouts:
            causes = {obstacle.cause for obstacle in obstacles.in_maps(self._plan, view)}
            if causes.difference(obstacles.OF_SPACE):
                timeouts[view] = BLOCKED_TIMEOUT_SECONDS
        return Reading.of(self._plan, timeouts)
