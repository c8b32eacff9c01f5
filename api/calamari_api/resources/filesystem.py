"""CephFS file systems: the MDS map, with usage and clients as far as they are known."""

from __future__ import annotations

import re
from typing import Annotated

import msgspec

from calamari_api.common import ConfirmedRemoval, Deletion
from calamari_api.declaration import CREATE, DELETE, UPDATE, WITH_KEY, Detail, Operation, Resource
from calamari_api.formats import one_of
from calamari_api.inputs import UNSET, Id, InvalidInput, NewName, Unset, at_most, between
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope
from calamari_api.verdict import Verdict

MAX_RANKS = 256


class FsRank(msgspec.Struct):
    """A rank of a file system."""

    rank: int
    state: str
    """active; laggy; a step such as replay or stopping; or failed or damaged if it has no daemon"""
    daemon: str | None
    """The MDS that holds the rank"""
    standby_replay: str | None
    """The MDS that follows its journal"""


class FilesystemRow(msgspec.Struct):
    """A CephFS file system."""

    id: str
    """The name of the file system"""
    name: str
    fscid: int
    """Ceph's id. A later file system with the same name has another one"""
    state: Annotated[str, one_of("active", "degraded", "starting", "no_mds", "down", "damaged")]
    """degraded: a rank above 0 is not active; starting: an MDS is creating or taking over a rank;
    no_mds: no MDS is available; down: an operator has stopped the file system"""
    verdict: Verdict
    """Whether its MDS daemons serve it, and whether they have found damage"""
    max_mds: int
    """The number of MDS daemons that should be active"""
    standby_replay: bool
    """Whether a standby follows the journal of each rank, so that it can take over sooner"""
    standby_count_wanted: int
    """The number of standby MDS daemons below which Ceph raises a health warning"""
    ranks: list[FsRank]
    """The ranks that have started"""
    standbys: list[str]
    """The daemons that can take over a rank; file systems share them"""
    metadata_pool: str
    data_pools: list[str]
    """The first is the default data pool"""
    used_bytes: int | None = None
    """Bytes in its data pools, including snapshots but not replicas; null: not known"""
    available_bytes: int | None = None
    """Free bytes in its default data pool, within that pool's quota; null: not known"""
    clients: int | None = None
    """The number of clients that have it mounted; null: an MDS does not answer"""


class FilesystemDeletion(Deletion):
    """What deleting a file system would destroy, read from the cluster for this call."""

    deleted_pools: list[str]
    """The pools `cephfs.<name>.meta` and `.data`, unless something else uses them"""
    kept_pools: list[str]
    """Its other pools. Their objects are kept, but can no longer be read as files"""
    pools_refused: str | None
    """Why `deleted_pools` cannot be deleted, so that only `keep_pools` works; null: they can"""


class FilesystemUpdate(AcceptsRisks):
    max_mds: Annotated[int, at_most(MAX_RANKS)] | Unset = UNSET
    """The number of active MDS daemons. It can be 0 only if it is 0 already"""
    standby_replay: bool | Unset = UNSET
    """Let a standby MDS follow the journal of each rank, so that it can take over sooner"""
    standby_count_wanted: Annotated[int, at_most(MAX_RANKS)] | Unset = UNSET


class FilesystemCreate(FilesystemUpdate, kw_only=True):
    name: Annotated[NewName, at_most(100)]
    """The name of the file system, made of letters, digits and `_ . -`"""
    max_mds: Annotated[int, between(1, MAX_RANKS)] | Unset = UNSET
    """The number of active MDS daemons"""
    metadata_pool: Id = ""
    """An empty, replicated pool for the metadata. By default `cephfs.<name>.meta` is created"""
    data_pool: Id = ""
    """An empty, replicated pool for the data. By default `cephfs.<name>.data` is created"""

    def check(self) -> None:
        super().check()
        if not re.fullmatch(r"[A-Za-z_][A-Za-z0-9_.-]*", self.name):
            rule = "Must be up to 100 letters, digits or _ . -, and begin with a letter or _"
            raise InvalidInput.of("name", rule)


class FilesystemRemove(ConfirmedRemoval):
    keep_pools: bool = False
    """Keep the pools of the file system. Their objects can then no longer be read as files"""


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
