"""The kinds of UserRequest: what each waits for after its commands have been executed."""

from __future__ import annotations

from ..clock import now
from ..cluster.sync_objects import SyncType
from ..cluster.view import ClusterView
from ..persistence.health import MuteNote
from .cache_kinds import CacheRemoving
from .kind import Done, Kind, OsdMapModifying, Verdict, Waiting
from .pool_kinds import PgCreating, PgMerging, PoolCreating
from .user_request import UserRequest


class HealthMuting(Kind):
    """Complete when the health report that we hold shows the check muted, or not muted any more.

    Who did it and why is kept by us: Ceph does not.
    """

    name = "health_mute"
    looks_at = SyncType.HEALTH

    def verdict(self, request: UserRequest, view: ClusterView) -> Verdict:
        note = request.plan.note
        code, muted = str(note["code"]), bool(note["muted"])
        if (code in {mute.code for mute in view.health.mutes}) != muted:
            return Waiting("Waiting for a health report that shows it")
        if muted and view.health_log is not None:
            who, reason = request.record.user, str(note.get("reason") or "")
            view.health_log.keep_note(MuteNote(code, who, reason, now()))
        return Done()


class MdsMapModifying(Kind):
    """Complete when we hold a map of the file systems from after the change."""

    name = "mds_map"
    looks_at = SyncType.MDS_MAP


class AsyncCommand(Kind):
    """Complete when the program has ended with exit status 0. ProgramRunner drives it."""

    name = "async_command"


KINDS: dict[str, Kind] = {
    kind.name: kind()
    for kind in (
        Kind,
        OsdMapModifying,
        PoolCreating,
        PgCreating,
        PgMerging,
        HealthMuting,
        MdsMapModifying,
        AsyncCommand,
        CacheRemoving,
    )
}
