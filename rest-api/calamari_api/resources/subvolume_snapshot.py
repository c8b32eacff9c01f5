"""Snapshots of CephFS subvolumes."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import CREATE, DELETE, WITH_KEY, Operation, Parameter, Resource
from calamari_api.formats import PATH
from calamari_api.inputs import Id, Input, Name
from calamari_api.scopes import Scope


class SubvolumeSnapshotRow(msgspec.Struct):
    """A snapshot of a subvolume. Of very many, some may have only their name."""

    id: str
    """`<subvolume's id>/<name>`"""
    subvolume: str
    """Id of its subvolume"""
    name: str
    """Unique in its subvolume"""
    created: str | None = None
    """In the time zone of the manager's host, which Ceph does not name"""
    has_pending_clones: bool | None = None
    """It cannot be deleted until they are complete or canceled"""
    pending_clones: list[str] = []
    """Their ids, as far as Ceph tells"""


class SubvolumeSnapshotCreate(Input):
    subvolume: Id
    name: Name
    """ASCII letters, digits and `_ . -`"""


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
            "Only those of the subvolume with this id. Required with more than 20 subvolumes",
        ),
    ),
    create=Operation("Create a snapshot of a subvolume", CREATE, WITH_KEY, SubvolumeSnapshotCreate),
    delete=Operation("Delete the snapshot", DELETE, WITH_KEY),
)
