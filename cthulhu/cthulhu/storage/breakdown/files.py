"""The rows of CephFS: live files and their snapshots."""

from __future__ import annotations

import heapq
import time
from collections.abc import Sequence
from math import inf
from typing import NamedTuple
from urllib.parse import quote

import msgspec

from calamari_agent.protocol import space as agent
from calamari_api.breakdown import LARGEST, BreakdownRow, LargeObject
from calamari_api.resources.subvolume import SubvolumeRow
from calamari_api.unclean_pgs import StepFix

from ...base.clock import from_epoch, iso
from ...cluster.command_output import typed
from ...cluster.maps import FileSystem
from ...errors import CalamariError
from ...unclean.words import counted
from ..cephfs import directories, paths, ranks
from ..subvolumes import inventory as subvolumes
from . import listing
from .claims import Claim
from .listing import KEPT_SECONDS, Prefix
from .subject import Progress, Steps, Subject

OBJECT_SIZE = 4 << 20
"""That of the default layout."""
FREE_LIVE = "Delete the files or subvolumes that nobody needs. A snapshot keeps what it has seen."
FREE_SNAPSHOTS = (
    "Delete the snapshots that nobody needs, the oldest first: those of a subvolume here, and "
    "others with `rmdir` in the directory's `.snap`. Ceph does not tell the size of a single one."
)


class _Directory(msgspec.Struct):
    """One that has snapshots of its own."""

    path: str
    used_bytes: int
    snapshots: list[str]


class _Found(NamedTuple):
    directories: list[_Directory]
    when: float


class _Snapshots(dict[int, _Found]):
    """By the id of the file system."""


def _system_of(subject: Subject) -> FileSystem | None:
    """Return the file system that keeps files in this pool."""
    if "cephfs" not in subject.pool.application_metadata:
        return None
    systems = ranks.mirrored(subject.view).filesystems
    return next((each for each in systems if subject.pool.id in each.mdsmap.data_pools), None)


def is_metadata_pool(subject: Subject) -> bool:
    if "cephfs" not in subject.pool.application_metadata:
        return False
    systems = ranks.mirrored(subject.view).filesystems
    return any(each.mdsmap.metadata_pool == subject.pool.id for each in systems)


def recognised(subject: Subject, prefixes: Sequence[Prefix]) -> set[Prefix]:
    """Return those that belong to a file system."""
    return {each for each in prefixes if each.text == agent.FILES} if _system_of(subject) else set()


def claims(subject: Subject) -> list[Claim]:
    """Return the claims of the files in this pool. Raises a CalamariError."""
    system = _system_of(subject)
    if system is None:
        return []
    live = _of_live(subject, system)
    if not subject.figures.clones:
        return [live]
    return [live, _of_snapshots(subject, system, live)]


def _of_live(subject: Subject, system: FileSystem) -> Claim:
    row = BreakdownRow(
        kind="cephfs", bytes=0, accuracy="estimate", measured_at=subject.measured_at, step=FREE_LIVE
    )
    listed = listing.last(subject.view, subject.pool.id)
    if listed and listed.has_shrunk(subject):
        listed = None
    root = None
    try:
        root = directories.recent(subject.view, system.mdsmap.fs_name)
    except CalamariError:
        if listed is None:
            raise
    row.largest = _largest_live(subject, system, root.value if root else None)
    if listed:
        row.bytes = sum(listed.bytes_of(each) for each in listed.known if each.text == agent.FILES)
        row.measured_at = iso(from_epoch(listed.when))
        return Claim(row, 0, listed.upper_bound(row.bytes, subject), listed.growth(subject))
    if root is None or _shares_files(subject, system):
        row.message = (
            "The file system has several data pools, so this includes what no other row explains. "
            "A measurement finds its part of this pool."
        )
        return Claim(row, spare=inf)
    row.bytes = root.value.directory.used_bytes
    row.measured_at = iso(from_epoch(min(root.when, subject.statistics.when)))
    row.message = "It is the size of the files, which the MDS updates some seconds after a change."
    return Claim(row)


def _shares_files(subject: Subject, system: FileSystem) -> bool:
    """Return whether another data pool holds files too. The first has an empty object for each."""
    others = (pool for pool in system.mdsmap.data_pools if pool != subject.pool.id)
    pools = subject.statistics.pools
    return any(pool not in pools or pools[pool].stored_data for pool in others)


def _largest_live(
    subject: Subject, system: FileSystem, root: directories.Listing | None
) -> list[LargeObject]:
    """Return the subvolumes that have been read, and the directories beside them."""
    name, is_shared = system.mdsmap.fs_name, _shares_files(subject, system)
    rows = [
        row
        for row in _subvolumes(subject)
        if row.filesystem == name and row.used_bytes
        if not is_shared or row.data_pool == subject.pool.name
    ]
    found = [
        LargeObject(
            resource="subvolume",
            id=row.id,
            name=row.name,
            bytes=row.used_bytes,
            owner=row.owner.label if row.owner else None,
        )
        for row in heapq.nlargest(LARGEST, rows, key=lambda row: row.used_bytes or 0)
    ]
    found += [
        LargeObject(resource="fs_directory", id=child.id, name=child.path, bytes=child.used_bytes)
        for child in (root.children if root and not is_shared else ())
        if child.used_bytes and not (rows and child.path == "/volumes")
    ]
    whole = LargeObject(resource="filesystem", id=name, name=name, bytes=None)
    return heapq.nlargest(LARGEST, found, key=lambda each: each.bytes or 0) or [whole]


def _subvolumes(subject: Subject) -> Sequence[SubvolumeRow]:
    """They only name the largest objects, so the row does without them."""
    try:
        rows: Sequence[SubvolumeRow] = subvolumes.listed(subject.view).rows
    except CalamariError:
        return []
    return rows


def _of_snapshots(subject: Subject, system: FileSystem, live: Claim) -> Claim:
    """They hold what the live files leave. If those are not known, the mean object decides."""
    figures = subject.figures
    is_the_rest = live.spare < inf and live.row.bytes < figures.stored_data
    guess = 0 if is_the_rest else round(figures.clones * figures.mean_object_size)
    most = figures.clones * OBJECT_SIZE
    row = BreakdownRow(
        kind="snapshots",
        bytes=guess,
        accuracy="estimate",
        measured_at=live.row.measured_at,
        message=f"{counted(figures.clones, 'object')} are kept only for snapshots.",
        largest=_largest_snapshots(subject, system),
        step=FREE_SNAPSHOTS,
    )
    # A layout can have larger objects, so `most` is a bound only if the figures agree with it
    is_bound = is_the_rest and live.high < inf
    return Claim(row, 0, most if is_bound else inf, most if is_the_rest else 0)


def _largest_snapshots(subject: Subject, system: FileSystem) -> list[LargeObject]:
    name = system.mdsmap.fs_name
    found = subject.view.state(_Snapshots).get(system.id)
    if found is None or time.time() - found.when > KEPT_SECONDS:
        message = "A measurement finds the directories that have snapshots."
        return [LargeObject(resource="filesystem", id=name, name=name, bytes=None, message=message)]
    largest = heapq.nlargest(LARGEST, found.directories, key=lambda each: each.used_bytes)
    return [_with_its_snapshots(subject, name, directory) for directory in largest]


def _with_its_snapshots(subject: Subject, filesystem: str, directory: _Directory) -> LargeObject:
    message = f"It has {counted(len(directory.snapshots), 'snapshot')}."
    subvolume = paths.subvolume_at(filesystem, directory.path)
    if subvolume is None or directory.path.count("/") != 3:
        identifier = paths.id_of(filesystem, directory.path)
        return LargeObject(
            resource="fs_directory", id=identifier, name=directory.path, bytes=None, message=message
        )
    name = subvolume.rpartition("/")[2]
    large = LargeObject(resource="subvolume", id=subvolume, name=name, bytes=None, message=message)
    known = subject.view.state(subvolumes.SubvolumeInventory).by_id.get(subvolume)
    large.owner = known.owner.label if known and known.owner else None
    if len(directory.snapshots) == 1:
        (snapshot,) = directory.snapshots
        path = f"subvolume_snapshot/{quote(f'{subvolume}/{snapshot}')}/command/remove"
        large.fix = StepFix(f"Delete the snapshot {snapshot} of {name}", "POST", path, {})
    return large


def measure(subject: Subject) -> Steps:
    """Find the directories that have snapshots."""
    system = _system_of(subject)
    if system is None or not subject.figures.clones:
        return
    yield Progress(0, "Looking for directories with snapshots")
    ranks.require_serving(system)
    began = time.time()
    answer = directories.ask(subject.view, "with snapshots", filesystem=system.mdsmap.fs_name)
    subject.view.state(_Snapshots)[system.id] = _Found(typed(answer, list[_Directory]), began)
