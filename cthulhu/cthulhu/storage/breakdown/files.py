"""The rows of CephFS: live files and their snapshots."""

from __future__ import annotations

import time
from collections.abc import Sequence
from math import inf
from urllib.parse import quote

import msgspec

from calamari_agent.protocol import space as agent
from calamari_api.breakdown import LARGEST, BreakdownRow, LargeObject
from calamari_api.resources.subvolume import SubvolumeRow
from calamari_api.unclean_pgs import StepFix

from ...base.clock import from_epoch, iso
from ...cluster.command_output import typed
from ...cluster.maps import FileSystem
from ...cluster.query_cache import Cached
from ...errors import CalamariError, listed
from ...unclean.words import counted
from ..cephfs import directories, paths, ranks
from ..subvolumes import inventory as subvolumes
from . import listing
from .claims import Claim
from .listing import Prefix
from .subject import Subject

OBJECT_SIZE = 4 << 20
"""That of the default layout."""
SIZES_AGE, SEARCH_AGE = 5.0, 120.0
OWNERS_AGE = 600.0
DELETED_SUBVOLUMES = "/volumes/_deleting"
FREE_LIVE = "Delete the files or subvolumes that nobody needs. A snapshot keeps what it has seen."
FREE_SNAPSHOTS = (
    "Delete the snapshots that nobody needs, the oldest first: those of a subvolume here, and "
    "others with `rmdir` in the directory's `.snap`. Ceph does not tell the size of a single one."
)


class _Directory(msgspec.Struct):
    path: str
    used_bytes: int
    snapshots: list[str] = []
    pool: str | None = None
    """That of its own layout."""


class _Root(msgspec.Struct):
    used_bytes: int


class _Sizes(_Root):
    """The root of a file system, with the largest subvolumes and directories."""

    pool: str | None
    directories: list[_Directory]
    with_snapshots: list[_Directory]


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
    root = _sizes_of(subject, system)
    name, sizes = system.mdsmap.fs_name, root.value
    rows = _subvolumes(subject, name, [*sizes.directories, *sizes.with_snapshots])
    is_shared = _shares_files(subject, system)

    def is_here(directory: _Directory) -> bool:
        row = rows.get(directory.path)
        pool = (row and row.data_pool) or directory.pool or sizes.pool
        return pool == subject.pool.name or not is_shared

    whole = [LargeObject(resource="filesystem", id=name, name=name, bytes=None)]
    live = _of_live(subject, root, is_shared)
    live.row.largest = [
        _large(name, each.path, rows.get(each.path), each.used_bytes)
        for each in sizes.directories
        if each.used_bytes and is_here(each)
    ][:LARGEST] or whole
    if not subject.figures.clones:
        return [live]
    snapshots = _of_snapshots(subject, live)
    snapshots.row.largest = [
        _with_its_snapshots(name, each, rows.get(each.path))
        for each in sizes.with_snapshots
        if is_here(each) or each.path not in rows
    ][:LARGEST] or whole
    return [live, snapshots]


def _of_live(subject: Subject, root: Cached[_Sizes], is_shared: bool) -> Claim:
    row = BreakdownRow(
        kind="cephfs", bytes=0, accuracy="estimate", measured_at=subject.measured_at, step=FREE_LIVE
    )
    objects = listing.last(subject.view, subject.pool.id)
    if objects and not objects.has_shrunk(subject):
        own = (each for each in objects.known if each.text == agent.FILES)
        row.bytes = sum(map(objects.bytes_of, own))
        row.measured_at = iso(from_epoch(objects.when))
        return Claim(row, 0, objects.upper_bound(row.bytes, subject), objects.growth(subject))
    if is_shared:
        row.message = (
            "The file system has several data pools, so this includes what no other row explains. "
            "A measurement finds its part of this pool."
        )
        return Claim(row, spare=inf)
    row.bytes = root.value.used_bytes
    row.measured_at = iso(from_epoch(min(root.when, subject.statistics.when)))
    row.message = "It is the size of the files, which the MDS updates some seconds after a change."
    return Claim(row)


def _shares_files(subject: Subject, system: FileSystem) -> bool:
    """Return whether another data pool holds files too. The first has an empty object for each."""
    others = (pool for pool in system.mdsmap.data_pools if pool != subject.pool.id)
    pools = subject.statistics.pools
    return any(pool not in pools or pools[pool].stored_data for pool in others)


def _sizes_of(subject: Subject, system: FileSystem) -> Cached[_Sizes]:
    """Raises a CalamariError."""

    def fetch() -> _Sizes:
        ranks.require_serving(system)
        answer = directories.ask(subject.view, "largest", filesystem=system.mdsmap.fs_name)
        return typed(answer, _Sizes)

    def fetch_size() -> _Root:
        ranks.require_serving(system)
        answer = directories.ask(subject.view, "content", filesystem=system.mdsmap.fs_name)
        return typed(answer, _Root)

    # The search costs the MDS some requests for each subvolume, and the root's size only a few
    largest = subject.view.cache(f"largest in {system.id}")
    pools = subject.statistics.pools
    has_snapshots = any(pools[it].clones for it in system.mdsmap.data_pools if it in pools)
    searched: Cached[_Sizes] = largest.get(has_snapshots, fetch, SEARCH_AGE)
    if time.time() - searched.when < SIZES_AGE + searched.cost:
        return searched
    root = subject.view.cache(f"size of {system.id}").get(None, fetch_size, SIZES_AGE)
    sizes = msgspec.structs.replace(searched.value, used_bytes=root.value.used_bytes)
    return Cached(sizes, root.when, root.cost, root.version, root.stale)


def _subvolumes(
    subject: Subject, filesystem: str, found: Sequence[_Directory]
) -> dict[str, SubvolumeRow]:
    """Return the rows of those directories that are subvolumes, for their owners and pools."""
    view = subject.view
    by_id = {
        identifier: each.path
        for each in found
        if each.path.count("/") == 3 and (identifier := paths.subvolume_at(filesystem, each.path))
    }

    def fetch(ids: list[str]) -> dict[str, SubvolumeRow | None]:
        return dict.fromkeys(ids) | {row.id: row for row in subvolumes.measured(view, ids)}

    def is_current(_: str, entry: Cached[SubvolumeRow | None]) -> bool:
        return time.time() - entry.when < OWNERS_AGE

    try:
        held = view.cache("largest subvolumes").get_many([*by_id], fetch, is_current)
    except CalamariError:  # they are still named, as directories
        return {}
    return {by_id[identifier]: entry.value for identifier, entry in held.items() if entry.value}


def _large(filesystem: str, path: str, row: SubvolumeRow | None, size: int | None) -> LargeObject:
    if row:
        owner = row.owner.label if row.owner else None
        return LargeObject(resource="subvolume", id=row.id, name=row.name, bytes=size, owner=owner)
    identifier = paths.id_of(filesystem, path)
    large = LargeObject(resource="fs_directory", id=identifier, name=path, bytes=size)
    if path == DELETED_SUBVOLUMES:
        large.message = "These are deleted subvolumes, which the manager purges."
    return large


def _of_snapshots(subject: Subject, live: Claim) -> Claim:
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
        message=f"Ceph keeps {counted(figures.clones, 'object')} only for snapshots.",
        step=FREE_SNAPSHOTS,
    )
    # A layout can have larger objects, so `most` is a bound only if the figures agree with it
    is_bound = is_the_rest and live.high < inf
    return Claim(row, 0, most if is_bound else inf, most if is_the_rest else 0)


def _with_its_snapshots(
    filesystem: str, directory: _Directory, row: SubvolumeRow | None
) -> LargeObject:
    large = _large(filesystem, directory.path, row, None)
    large.message = f"It has these snapshots: {listed(directory.snapshots, 3)}."
    if row and len(directory.snapshots) == 1:
        (snapshot,) = directory.snapshots
        path = f"subvolume_snapshot/{quote(f'{row.id}/{snapshot}')}/command/remove"
        large.fix = StepFix(f"Delete the snapshot {snapshot} of {row.name}", "POST", path, {})
    return large
