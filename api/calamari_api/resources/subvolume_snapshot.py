"""Snapshots of CephFS subvolumes."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import CREATE, DELETE, WITH_KEY, Operation, Parameter, Resource
from calamari_api.formats import PATH
from calamari_api.inputs import Id, Name
from calamari_api.resources.subvolume import check_new_name
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope


class SubvolumeSnapshotRow(msgspec.Struct):
    """A snapshot of a subvolume. In a very long list, some rows may have only their names."""

    id: str
    """`<subvolume's id>/<name>`"""
    subvolume: str
    """The id of the subvolume"""
    name: str
    """The name, which is unique in the subvolume"""
    created: str | None = None
    """When it was created, in the time zone of the manager's host, which Ceph does not name"""
    has_pending_clones: bool | None = None
    """Clones are being copied from it. It cannot be deleted until they are complete or canceled"""
    pending_clones: list[str] = []
    """The ids of those clones, as far as Ceph reports them"""


class SubvolumeSnapshotCreate(AcceptsRisks):
    name: Name
    """The new name: up to 100 ASCII letters, digits and `_ . -`"""
    subvolume: Id

    def check(self) -> None:
        super().check()
        check_new_name(self.name)


RESOURCE = Resource(
    name="subvolume_snapshot",
    scope=Scope.CEPHFS,
    help="Snapshots of CephFS subvolumes.",
    row=SubvolumeSnapshotRow,
    in_cluster=True,
    id_pattern=PATH,
    timeout=50,
    bulk=False,
    identity="created",
    unmeasured=True,
    query=(
        Parameter(
            "subvolume",
            Id,
            "List only this subvolume's snapshots. It is required with more than 20 subvolumes",
        ),
    ),
    create=Operation("Create a snapshot of a subvolume", CREATE, WITH_KEY, SubvolumeSnapshotCreate),
    delete=Operation("Delete the snapshot", DELETE, WITH_KEY),
    commands={"remove": Operation("Delete the snapshot", DELETE, WITH_KEY)},
)
