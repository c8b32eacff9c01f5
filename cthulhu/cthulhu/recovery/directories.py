"""The age of the copies that cephfs-mirror makes of directories.

Only the snapshots of a copy are consistent. cephfs-mirror creates one when its content has arrived,
and notes the id of the original in it. So a copy is as old as the newest original that has such a
snapshot. Names prove nothing: anyone can take a snapshot of the same name in the target.
"""

from __future__ import annotations

import errno
import time
from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

import msgspec

from calamari_agent.protocol.cephfs import normalized
from calamari_api.resources.recovery_plan import WatchedCopy
from calamari_api.verdict import Verdict

from ..cluster.view import ClusterView
from ..errors import AgentFailed, CalamariError, CommandRefused
from ..storage.cephfs import ranks
from ..storage.rbd.mirror_pairs import duration
from . import ages, directory_contents
from .directory_contents import Place
from .plan import RecoveryPlan

STALLED = "stalled"
"""The mirroring module's state of a directory that no daemon has."""
NO_DAEMON = "No cephfs-mirror daemon is running"


class Snapshot(msgspec.Struct, frozen=True):
    id: int
    created: float
    source_id: int | None = None
    """The id of its original, if cephfs-mirror has made it."""


class _Peers(msgspec.Struct):
    id: int
    targets: list[str]


class _Listing(msgspec.Struct):
    origin: str = ""
    """The attribute `ceph.mirror.info`, which names the file system that is mirrored to this one."""
    directories: dict[str, list[Snapshot] | None] = {}
    """None for a directory that does not exist."""


@dataclass(frozen=True)
class Side:
    """What one cluster has of a file system's directories."""

    snapshots: Mapping[str, Sequence[Snapshot] | None] = field(default_factory=dict)
    error: str = ""
    """Why it could not be read."""
    filesystem: str = ""
    """The name of the target's file system."""


@dataclass(frozen=True)
class Mirroring:
    """The directories of one file system in both clusters."""

    source: Side = Side()
    target: Side = Side()
    states: Mapping[str, str | None] = field(default_factory=dict)
    """Those of the mirroring module. None: the directory is not mirrored."""
    why_no_states: str = ""
    why_not_mirrored: str = ""
    """What concerns the whole file system."""


def split(name: str) -> tuple[str, str]:
    """Return the file system and the path of `filesystem:/path`."""
    filesystem, _, path = name.partition(":")
    return filesystem, normalized(path)


def read(plan: RecoveryPlan, primary: ClusterView, secondary: ClusterView) -> list[WatchedCopy]:
    names = [*plan.directories]
    paths = defaultdict[str, list[str]](list)
    for filesystem, path in map(split, names):
        paths[filesystem].append(path)
    found = {name: _read_filesystem(primary, secondary, name, paths[name]) for name in paths}
    rows = []
    for name in names:
        filesystem, path = split(name)
        last = ages.last_copy_time(plan.directory_copies, name)
        copy_time, verdict = judge(found[filesystem], path, last, plan.target_age, time.time())
        if verdict.is_ok:
            target = found[filesystem].target
            original, copy = _newest_pair(found[filesystem], path)
            content = directory_contents.compare(
                Place(primary, filesystem, path, original.id),
                Place(secondary, target.filesystem, path, copy.id),
            )
            verdict = verdict if content.is_ok else content
        rows.append(ages.row(name, copy_time, verdict))
    return rows


def _newest_pair(mirroring: Mirroring, path: str) -> tuple[Snapshot, Snapshot]:
    """Return the newest snapshot that has a copy, and that copy. There must be one."""
    copies = {copy.source_id: copy for copy in mirroring.target.snapshots[path] or ()}
    copied = [
        original for original in mirroring.source.snapshots[path] or () if original.id in copies
    ]
    original = max(copied, key=lambda snapshot: snapshot.created)
    return original, copies[original.id]


def judge(
    mirroring: Mirroring, path: str, last: float, target_age: int, now: float
) -> tuple[float, Verdict]:
    """Return the time of a directory's copy, or 0, and the verdict. `last` is the last known time."""
    source, target = mirroring.source, mirroring.target
    if mirroring.why_not_mirrored:
        return 0.0, Verdict.warning(mirroring.why_not_mirrored)
    originals = source.snapshots.get(path) or []
    copies = [copy for copy in target.snapshots.get(path) or [] if copy.source_id is not None]
    copied = {copy.source_id for copy in copies}
    shared = [original.created for original in originals if original.id in copied]
    copy_time = last if source.error or target.error else min(max(shared, default=0.0), now)
    state = mirroring.states.get(path, "")
    hint = NO_DAEMON if state == STALLED else ""
    if not source.error and source.snapshots.get(path) is None:
        return copy_time, Verdict.warning("The directory does not exist")
    if state is None:
        return copy_time, Verdict.warning("It is not mirrored")
    if not source.error and not originals:
        return 0.0, ages.warning("It has no snapshot, and only snapshots are mirrored", hint)
    if not target.error and not (copies if source.error else shared):
        return 0.0, ages.warning("No snapshot of it is in both clusters", hint, source.error)
    if error := source.error or target.error:
        # A copy is made after its original, so the newest snapshot of either side is a limit
        newest = max((snapshot.created for snapshot in (*originals, *copies)), default=now)
        if now - newest <= target_age:
            return copy_time, Verdict.unknown(error)
        age = f"Its copy is at least {duration(now - newest)} old"
        return copy_time, ages.warning(f"{age}, and the target is {duration(target_age)}", error)
    if now - copy_time > target_age:
        if copy_time >= max(original.created for original in originals):
            hint = hint or "No newer snapshot has been taken"
        return copy_time, ages.warning(ages.too_old(now - copy_time, target_age), hint)
    if mirroring.why_no_states:
        return copy_time, Verdict.unknown(mirroring.why_no_states)
    return copy_time, Verdict.ok(hint)


def _read_filesystem(
    primary: ClusterView, secondary: ClusterView, filesystem: str, paths: list[str]
) -> Mirroring:
    try:
        peers = ages.ask(primary, _Peers, "calamari cephfs mirror peers", filesystem=filesystem)
    except CalamariError as error:
        if isinstance(error, CommandRefused) and error.errno == errno.ENOENT:
            return Mirroring(why_not_mirrored=f"{primary.name} has no file system {filesystem}")
        source = Side(error=ages.cannot_read(primary, error.detail))
        return Mirroring(
            source, _read_target_alone(primary, secondary, filesystem, paths) or source
        )
    target = _read_target(secondary, peers.targets, _origin(primary, peers.id), paths)
    if target is None:
        why = f"The file system {filesystem} is not mirrored to {secondary.name}"
        return Mirroring(why_not_mirrored=why)
    try:
        source = Side(_list(primary, filesystem, paths).directories)
    except CalamariError as error:
        source = Side(error=ages.cannot_read(primary, error.detail))
    try:
        command = "calamari cephfs mirror states"
        states = ages.ask(
            primary, dict[str, str | None], command, filesystem=filesystem, paths=paths
        )
    except CalamariError as error:
        why = f"The mirroring module of {ages.cannot_read(primary, error.detail)}"
        return Mirroring(source, target, why_no_states=why)
    return Mirroring(source, target, states)


def _read_target_alone(
    primary: ClusterView, secondary: ClusterView, filesystem: str, paths: list[str]
) -> Side | None:
    """Find the target by the stored map of the primary cluster, which cannot name its peers now."""
    try:
        source = ranks.named(ranks.mirrored(primary), filesystem)
        candidates = [*ranks.by_name(ranks.mirrored(secondary))]
    except CalamariError:
        return None
    return _read_target(secondary, candidates, _origin(primary, source.id), paths)


def _read_target(
    secondary: ClusterView, candidates: Sequence[str], origin: set[str], paths: list[str]
) -> Side | None:
    """Read the file system that has this origin. Return None if none of the candidates has."""
    unread = None
    for name in candidates:
        try:
            listing = _list(secondary, name, paths)
        except CalamariError as error:
            if not (isinstance(error, CommandRefused) and error.errno == errno.ENOENT):
                unread = Side(error=ages.cannot_read(secondary, error.detail))
            continue
        if origin <= set(listing.origin.split()):
            return Side(listing.directories, filesystem=name)
    return unread


def _origin(primary: ClusterView, filesystem_id: int) -> set[str]:
    return {f"cluster_id={primary.fsid}", f"fs_id={filesystem_id}"}


def _list(view: ClusterView, filesystem: str, paths: list[str]) -> _Listing:
    """List the snapshots of all paths. One call reads for some seconds. Raises CalamariError."""
    found = _Listing()
    while left := [path for path in paths if path not in found.directories]:
        command = "calamari cephfs mirror snapshots"
        part = ages.ask(view, _Listing, command, filesystem=filesystem, paths=left)
        if left[0] not in part.directories:
            raise AgentFailed(f"The agent has not read {left[0]}")
        found = _Listing(part.origin, found.directories | part.directories)
    return found
