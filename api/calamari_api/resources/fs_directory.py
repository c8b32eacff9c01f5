"""Directories of CephFS file systems: the roots, or the subdirectories of one `parent`."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import UPDATE, WITH_KEY, Operation, Parameter, Resource
from calamari_api.formats import PATH, Time
from calamari_api.inputs import EXACT, UNSET, Bytes, Unset, at_most
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope


class FsDirectoryRow(msgspec.Struct):
    """A directory. The MDS updates its recursive numbers some seconds after a change."""

    id: str
    """`<file system>/<path>`, or only the name of the file system for its root"""
    filesystem: str
    path: str
    subvolume: str | None
    """Id of the subvolume that contains this directory, or that it is the top of"""
    used_bytes: int
    """The total size of all files below it, without snapshots"""
    files: int
    """The number of files below it, at any depth"""
    subdirectories: int
    """The number of its direct subdirectories. A shorter list for this `parent` was cut off"""
    quota_bytes: int
    """Its own quota of bytes; 0: it has none"""
    quota_files: int
    """Its own quota of files and directories; 0: it has none"""
    changed_at: Time
    """The last change of anything below it"""
    inode: int | None = None
    """Distinguishes it from a later directory with the same path"""


class FsDirectoryUpdate(AcceptsRisks):
    quota_bytes: Bytes | Unset | None = UNSET
    """The quota of bytes, which must be a multiple of 4096. 0 or null removes the quota"""
    quota_files: int | Unset | None = UNSET
    """The quota of files and directories. 0 or null removes the quota"""


RESOURCE = Resource(
    name="fs_directory",
    scope=Scope.CEPHFS,
    help="Directories with their sizes and quotas: the root of each file system, or up to 1,000 "
    "subdirectories of `parent`.",
    row=FsDirectoryRow,
    in_cluster=True,
    id_pattern=PATH,
    timeout=75,
    bulk=False,
    identity="inode",
    query=(
        Parameter(
            "parent",
            Annotated[str, at_most(4096), EXACT],
            "Id of the directory whose subdirectories are listed",
        ),
    ),
    update=Operation("Change the directory's quotas", UPDATE, WITH_KEY, FsDirectoryUpdate),
)
