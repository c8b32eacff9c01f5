"""Directories of CephFS file systems: the roots, or the subdirectories of one `parent`."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import UPDATE, WITH_KEY, Operation, Parameter, Resource
from calamari_api.formats import PATH, Time
from calamari_api.inputs import EXACT, UNSET, Bytes, Input, Unset, at_most
from calamari_api.scopes import Scope


class FsDirectoryRow(msgspec.Struct):
    """A directory. The MDS updates its recursive numbers some seconds after a change."""

    id: str
    """`<file system>/<path>`; the root's is the name of the file system"""
    filesystem: str
    path: str
    subvolume: str | None
    """Id of the subvolume that it is, or is in"""
    used_bytes: int
    """The sizes of all files below it, without snapshots"""
    files: int
    """All files below it"""
    subdirectories: int
    """Directly in it. If the list of those that have it as `parent` is shorter, it was cut off"""
    quota_bytes: int
    """0: none of its own"""
    quota_files: int
    """Files and directories; 0: none of its own"""
    changed_at: Time
    """The last change of anything below it"""
    inode: int | None = None
    """Tells it from a later directory with its path"""


class FsDirectoryUpdate(Input):
    quota_bytes: Bytes | Unset | None = UNSET
    """A multiple of 4096; 0 or null removes it"""
    quota_files: int | Unset | None = UNSET
    """0 or null removes it"""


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
