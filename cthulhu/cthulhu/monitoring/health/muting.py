"""The kind of UserRequest that mutes or unmutes a health check."""

from __future__ import annotations

from ...base.clock import now
from ...cluster.sync_objects import SyncType
from ...cluster.view import ClusterView
from ...persistence.health import MuteNote
from ...requests.collection import RequestCollection
from ...requests.kind import Done, Failed, Kind, Verdict, Waiting
from ...requests.user_request import UserRequest

PATIENCE = 20.0
"""Seconds within which the report of any monitor shows the command's effect."""
ENDED = (
    "Ceph has already ended the mute: it expired, or the check got worse or cleared (see `sticky`)"
)


class HealthMuting(Kind):
    """Complete when the health report shows the change. Stores user and reason: Ceph does not."""

    name = "health_mute"
    refreshes = SyncType.HEALTH

    def verdict(self, request: UserRequest, view: ClusterView) -> Verdict:
        note = request.plan.note
        code, muted = str(note["code"]), bool(note["muted"])
        if (code in {mute.code for mute in view.health.mutes}) != muted:
            if request.age > PATIENCE:
                return Failed(ENDED if muted else "The check has been muted again")
            return Waiting("Waiting for a health report that shows it")
        if muted and view.health_log is not None:
            who, reason = request.record.user, str(note.get("reason") or "")
            view.health_log.keep_note(MuteNote(code, who, reason, now()))
        return Done()


def register(requests: RequestCollection) -> None:
    requests.register(HealthMuting())
