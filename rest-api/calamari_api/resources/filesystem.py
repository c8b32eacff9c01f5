"""CephFS file systems: the MDS map, with usage and clients as far as they are known."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.common import ConfirmedRemoval, Deletion
from calamari_api.declaration import CREATE, DELETE, UPDATE, WITH_KEY, Detail, Operation, Resource
from calamari_api.formats import one_of
from calamari_api.inputs import UNSET, Id, Input, Unset, at_most
from calamari_api.scopes import Scope


class FsRank(msgspec.Struct):
    """A rank of a file system."""

    rank: int
    state: str
    """active; laggy; failed or damaged, without a daemon; or a step such as replay or stopping"""
    daemon: str | None
    """The MDS that holds it"""
    standby_replay: str | None
    """The MDS that follows its journal"""


class FilesystemRow(msgspec.Struct):
    """A CephFS file system."""

    id: str
    """Its name"""
    name: str
    fscid: int
    """Ceph's number; a file system that is created again under this name gets another"""
    state: Annotated[str, one_of("active", "degraded", "starting", "no_mds", "down", "damaged")]
    """degraded: a rank above 0 does not serve; no_mds: none is there to serve it; down: an
    operator has stopped it"""
    max_mds: int
    """How many MDS daemons are to be active"""
    standby_replay: bool
    """A standby follows the journal of each rank, and so takes over sooner"""
    standby_count_wanted: int
    """With fewer standbys, the cluster's health warns"""
    ranks: list[FsRank]
    """Those that have started"""
    standbys: list[str]
    """The daemons that can take over a rank; file systems share them"""
    metadata_pool: str
    data_pools: list[str]
    """The first is the default"""
    used_bytes: int | None = None
    """Stored in its data pools, with snapshots, without replicas; null: not known"""
    available_bytes: int | None = None
    """What its default data pool can still take; null: not known"""
    clients: int | None = None
    """How many have it mounted; null: an MDS does not answer"""


class FilesystemDeletion(Deletion):
    """What deleting a file system would destroy, read from the cluster for this call."""

    deleted_pools: list[str]
    """Those named `cephfs.<name>.meta` and `.data`, unless something else uses them"""
    kept_pools: list[str]
    """Its other pools. Their objects stay, but are no longer files"""
    pools_refused: str | None
    """Why `deleted_pools` cannot be deleted, so that only `keep_pools` works; null: they can"""


class FilesystemUpdate(Input):
    max_mds: Annotated[int, at_most(256)] | Unset = UNSET
    standby_replay: bool | Unset = UNSET
    standby_count_wanted: Annotated[int, at_most(256)] | Unset = UNSET


class FilesystemCreate(FilesystemUpdate, kw_only=True):
    name: Annotated[str, at_most(100)]
    """Letters, digits and `_ . -`"""
    metadata_pool: Id | Unset = UNSET
    """An empty, replicated pool; by default `cephfs.<name>.meta` is created"""
    data_pool: Id | Unset = UNSET
    """An empty, replicated pool; by default `cephfs.<name>.data` is created"""


class FilesystemRemove(ConfirmedRemoval):
    keep_pools: bool = False
    """Delete no pool. Their objects stay, but are no longer files"""


RESOURCE = Resource(
    name="filesystem",
    scope=Scope.CEPHFS,
    help="CephFS file systems with their ranks. DELETE works only on one that is empty and unused.",
    row=FilesystemRow,
    in_cluster=True,
    id_pattern=r"[^/\x00]{1,255}",
    timeout=90,
    bulk=False,
    identity="fscid",
    written="data_pools",
    details={"deletion": Detail("What deleting the file system would destroy", FilesystemDeletion)},
    create=Operation("Create a file system", CREATE, WITH_KEY, FilesystemCreate),
    update=Operation(
        "Change the file system's ranks and standbys", UPDATE, WITH_KEY, FilesystemUpdate
    ),
    delete=Operation("Delete the file system if it is empty and unused", DELETE, WITH_KEY),
    commands={
        "remove": Operation(
            "Delete the file system with all its data", DELETE, WITH_KEY, FilesystemRemove
        )
    },
)
