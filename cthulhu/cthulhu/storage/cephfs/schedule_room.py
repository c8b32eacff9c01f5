"""Whether a schedule has room for its snapshots.

The MDS counts all snapshots of a directory against `mds_max_snaps_per_dir`, also those of the
directories above. The manager counts only the schedule's own, so it deletes none to make room, and
the schedule stays active.
"""

from __future__ import annotations

import logging
from collections.abc import Mapping
from pathlib import PurePosixPath

import gevent
import msgspec

from calamari_agent.protocol.cephfs import retention_in
from calamari_api.resources.fs_schedule import AT_LIMIT, LIMIT_AHEAD, FsScheduleProblem

from ...cluster.agent_commands import ask
from ...cluster.command_output import typed
from ...cluster.maps import FileSystem
from ...cluster.view import ClusterView
from ...errors import CalamariError, listed

log = logging.getLogger(__name__)

COMMAND = "calamari cephfs schedule room"
MAX_AGE = 30.0
_FIX = "Keep fewer snapshots, delete other ones, or raise mds_max_snaps_per_dir"


class Snapshots(msgspec.Struct):
    """The numbers of a directory's snapshots."""

    own: int = 0
    above: int = 0
    """Made by schedules of the directories above."""
    other: int = 0


class Room(msgspec.Struct):
    limit: int = 0
    """0: not known."""
    retentions: dict[str, str] = {}
    """The retention of each schedule of the file system by path, in Ceph's letters."""
    snapshots: dict[str, Snapshots] = {}
    """Empty if the agent cannot mount."""

    def count(self, path: str) -> int | None:
        found = self.snapshots.get(path)
        return None if found is None else found.own + found.above + found.other

    def problem(self, path: str) -> FsScheduleProblem | None:
        if path not in self.retentions:
            return None
        has, kept = self.snapshots.get(path, Snapshots()), self._kept(path)
        # The manager deletes what exceeds the retention even after a run that has failed
        if min(has.own, kept) + has.above + has.other >= self.limit:
            why = f"{path} has {self.count(path)} snapshots, counting those of its parents"
            return FsScheduleProblem(AT_LIMIT, f"{why}, and Ceph makes no more. {_FIX}")
        above = [str(it) for it in PurePosixPath(path).parents if str(it) in self.retentions]
        others = has.other + max(has.above, sum(map(self._kept, above)))
        if kept + others < self.limit:
            return None
        whose = f", including the schedule of {listed(above, 3)}" if above else ""
        return FsScheduleProblem(
            LIMIT_AHEAD,
            f"The schedule of {path} will stop at Ceph's limit of {self.limit} snapshots: it keeps "
            f"{kept}, needs one more for each run, and others take {others}{whose}. {_FIX}",
        )

    def problems_with(self, retentions: Mapping[str, str]) -> list[FsScheduleProblem]:
        """The problems that these schedules would have, or would cause for those below them."""
        then = msgspec.structs.replace(self, retentions={**self.retentions, **retentions})
        paths = [it for it in sorted(then.retentions) if it in retentions or not self.problem(it)]
        return [found for path in paths if self.limit and (found := then.problem(path))]

    def _kept(self, path: str) -> int:
        return min(sum(retention_in(self.retentions[path]).values()) or self.limit, self.limit - 1)


def fetch(view: ClusterView, system: FileSystem, path: str | None = None) -> Room:
    """With `path`, only the snapshots at and below it are counted. Empty if it is not known."""
    try:
        return typed(ask(view, COMMAND, filesystem=system.mdsmap.fs_name, path=path), Room)
    except CalamariError as error:
        log.info("The snapshots of the schedules of %s: %s", system.mdsmap.fs_name, error)
        return Room()


def recent(view: ClusterView, system: FileSystem, timeout: float = 5.0) -> Room:
    """Returns the last known result if mounting takes longer than `timeout` seconds."""
    cache = view.cache(f"room for the schedules of {system.id}")
    gevent.spawn(cache.get, None, lambda: fetch(view, system), MAX_AGE).join(timeout)
    return cache.peek(None) or Room()
