"""ManagerContact: whether a manager answers. Without one, nobody knows the states of the PGs."""

from __future__ import annotations

import time
from typing import Any

from .sync_objects import SyncObjects, SyncType


class ManagerContact:
    """Follows the heartbeats: the monitors keep confirming all other maps without a manager."""

    def __init__(self, sync_objects: SyncObjects) -> None:
        self.lost = False
        self.standbys: int | None = None
        self._sync_objects = sync_objects
        self._answered_at = 0.0

    def observe(self, payload: dict[str, Any], now: float) -> None:
        """A `ceph/cluster/<fsid>` event, received at `now` (epoch seconds)."""
        versions, age = payload.get("versions"), payload.get("pg_summary_age")
        if not versions:
            return
        # Older agents repeat the last version, so only the monitors' verdict shows the loss
        managers = (payload.get("status") or {}).get("mgrmap") or {}
        self.standbys = managers.get("num_standbys", self.standbys)
        self.lost = versions.get(SyncType.PG_SUMMARY) is None or not managers.get("available", True)
        if isinstance(age, int | float):
            self._answered_at = max(self._answered_at, now - age)
        elif not self.lost:
            self._answered_at = now

    @property
    def age(self) -> float | None:
        """Seconds since a manager last confirmed the PG summary; None: never."""
        held = self._sync_objects.peek(SyncType.PG_SUMMARY)
        answered_at = self._answered_at or (held.when if held else 0.0)
        return max(0.0, time.time() - answered_at) if answered_at else None
