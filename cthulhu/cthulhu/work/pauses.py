"""Pauses: the clusters in which Calamari makes no automatic change."""

from __future__ import annotations

import time
from collections.abc import Callable

from ..persistence.store import Store
from .table import Stored, Table


class Pause(Stored, kw_only=True):
    """Its id is the fsid."""

    user: str
    reason: str = ""
    after_restore: bool = False

    def __str__(self) -> str:
        if self.after_restore:
            return (
                "All work is paused, because a backup was restored. Cancel what is outdated, and "
                "then run `calamari work resume`"
            )
        sentence = f"All work is paused by {self.user}" if self.user else "All work is paused"
        return f"{sentence}: {self.reason}" if self.reason else sentence


class Pauses:
    def __init__(self, store: Store, on_change: Callable[[str], None]) -> None:
        self._table = Table(store, "pause", Pause, lambda pause, _: on_change(pause.fsid))
        self._on_change = on_change
        self.load = self._table.load

    def of(self, fsid: str) -> Pause | None:
        return self._table.by_id.get(fsid)

    def is_restored(self, fsid: str) -> bool:
        """Return whether the cluster's records are from a backup that nobody has reviewed yet."""
        pause = self.of(fsid)
        return pause is not None and pause.after_restore

    def pause(self, fsid: str, user: str, reason: str = "", after_restore: bool = False) -> None:
        """Pause the cluster. The pause after a restore is not replaced by an ordinary one."""
        if self.is_restored(fsid) and not after_restore:
            return
        self._table.save(
            Pause(
                id=fsid,
                fsid=fsid,
                created_at=time.time(),
                user=user,
                reason=reason,
                after_restore=after_restore,
            )
        )

    def resume(self, fsid: str) -> None:
        if pause := self.of(fsid):
            self._table.drop([pause])
            self._on_change(fsid)
