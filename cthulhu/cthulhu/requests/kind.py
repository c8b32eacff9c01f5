"""What a kind of UserRequest is: the verdict on whether its effect has arrived."""

from __future__ import annotations

from dataclasses import dataclass

from ..cluster.sync_objects import SyncType
from ..cluster.view import ClusterView
from .user_request import UserRequest


@dataclass(frozen=True)
class Done:
    """The maps that we hold show the effect."""

    remark: str = ""
    """What the caller should know all the same; it follows "Completed successfully"."""


@dataclass(frozen=True)
class Waiting:
    """Not there yet; `status` says for what we wait. `wants` is the map version to fetch, `share`
    how much there is of how much, where that can be counted."""

    status: str
    wants: tuple[SyncType, int] | None = None
    share: tuple[int, int] | None = None


@dataclass(frozen=True)
class Failed:
    """The commands were accepted, but what they should have brought cannot come any more."""

    message: str


Verdict = Done | Waiting | Failed


class Kind:
    """RadosRequest: complete as soon as the commands have been executed (a scrub, say)."""

    name = "rados"
    follows_osd_map = False
    """Waits for the OSD map that contains the effect."""
    looks_at: SyncType | None = None
    """The map without a counted version that shows the effect: it is fetched before each verdict."""

    def verdict(self, request: UserRequest, view: ClusterView) -> Verdict:
        return Done()


class OsdMapModifying(Kind):
    """Complete when we hold the OSD map that contains the change."""

    name = "osd_map"
    follows_osd_map = True

    def verdict(self, request: UserRequest, view: ClusterView) -> Verdict:
        wanted = request.version_of(SyncType.OSD_MAP)
        held = view.version(SyncType.OSD_MAP)
        if wanted is not None and (held is None or int(held) < wanted):
            return Waiting(f"Waiting for OSD map epoch {wanted}", (SyncType.OSD_MAP, wanted))
        return self.in_map(request, view)

    def in_map(self, request: UserRequest, view: ClusterView) -> Verdict:
        """What else must hold once the map is there."""
        return Done()


class MdsMapModifying(Kind):
    """Complete when we hold a map of the file systems from after the change."""

    name = "mds_map"
    looks_at = SyncType.MDS_MAP


class AsyncCommand(Kind):
    """Complete when the program has ended with exit status 0. ProgramRunner drives it."""

    name = "async_command"
