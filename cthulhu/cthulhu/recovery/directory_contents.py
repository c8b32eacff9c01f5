"""Compares the names of the files in a directory's snapshot with those in its copy.

A cephfs-mirror that copies only the differences of two snapshots leaves a renamed directory empty,
reports success, and never repairs that (https://github.com/ceph/ceph/pull/70757).
"""

from __future__ import annotations

from typing import NamedTuple

import msgspec

from calamari_api.verdict import Verdict

from ..cluster.view import ClusterView
from ..errors import CalamariError
from . import ages

FILES = "calamari cephfs mirror files"
MAX_ATTEMPTS = 3
"""The first one may only have filled the cache of the MDS."""
UNAFFECTED_RELEASES = "pacific", "quincy"
"""Their cephfs-mirror always walks the whole directory."""
FAULT = "cephfs-mirror can leave out the files of a renamed directory"


class Place(NamedTuple):
    """A snapshot of a directory."""

    view: ClusterView
    filesystem: str
    path: str
    snapshot: int


class Files(msgspec.Struct, frozen=True):
    count: int
    checksum: int
    """Of their paths."""
    is_complete: bool
    """Otherwise the time was over."""


class _Result(NamedTuple):
    snapshots: tuple[int, int]
    attempts: int
    verdict: Verdict


class _Results(dict[tuple[str, str, str], _Result]):
    """The last result for each directory that is copied to a cluster. Snapshots do not change."""


def compare(original: Place, copy: Place) -> Verdict:
    """Return whether the copy has the files of its original. Each pair of snapshots is read once."""
    results, key = copy.view.state(_Results), (original.view.fsid, original.filesystem, copy.path)
    snapshots, attempts = (original.snapshot, copy.snapshot), 0
    if (last := results.get(key)) and last.snapshots == snapshots:
        if not last.verdict.is_unknown or last.attempts >= MAX_ATTEMPTS:
            return last.verdict
        attempts = last.attempts
    try:
        wanted = _read(original)
        verdict = judge(wanted, _read(copy) if wanted.is_complete else wanted)
    except CalamariError as error:
        verdict = Verdict.unknown(f"{FAULT}, and its files cannot be listed: {error.detail}")
    else:
        attempts += 1
    if verdict.is_unknown and original.view.osd_map.require_osd_release in UNAFFECTED_RELEASES:
        verdict = Verdict.ok()
    results[key] = _Result(snapshots, attempts, verdict)
    return verdict


def judge(wanted: Files, found: Files) -> Verdict:
    if not (wanted.is_complete and found.is_complete):
        return Verdict.unknown(f"{FAULT}, and it has too many files to compare their names")
    if wanted == found:
        return Verdict.ok()
    return Verdict.warning(
        f"Its copy has {found.count} files, which are not the {wanted.count} of the original. "
        f"{FAULT}: touch the missing files, and take a snapshot"
    )


def _read(place: Place) -> Files:
    where = {"filesystem": place.filesystem, "path": place.path, "snapshot": place.snapshot}
    return ages.ask(place.view, Files, FILES, **where)
