"""Snapshots of RBD images."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import (
    CREATE,
    DELETE,
    UPDATE,
    WITH_KEY,
    Operation,
    Parameter,
    Resource,
)
from calamari_api.formats import PATH, Time, one_of
from calamari_api.inputs import EXACT, UNSET, Id, NewName, Unset, at_most
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope


class RbdSnapshotRow(msgspec.Struct, gc=False):
    """A snapshot of an RBD image."""

    id: str
    """`pool/image@name`"""
    image: str
    """Id of the image"""
    name: str
    snapshot_id: int
    """Ceph's id, which grows with time"""
    kind: Annotated[str, one_of("user", "group", "trash", "mirror")]
    """`trash`: deleted, but kept for its clones. Only `user` can be changed"""
    original_name: str | None
    """Its name before it was deleted"""
    size: int
    """The size of the image at that time, in bytes"""
    protected: bool
    clones: int
    created_at: Time | None


class RbdSnapshotCreate(AcceptsRisks):
    image: Id
    name: NewName
    """The snapshot's name, without `/` and `@`"""


class RbdSnapshotUpdate(AcceptsRisks):
    name: Annotated[str, at_most(4096), EXACT] | Unset = UNSET
    """The new name, without `/` and `@`"""
    protected: bool | Unset = UNSET
    """Protect the snapshot from deletion"""


class RbdSnapshotRemove(AcceptsRisks):
    pass


class RbdRollback(AcceptsRisks):
    pass


RESOURCE = Resource(
    name="rbd_snapshot",
    scope=Scope.RBD,
    help="Snapshots of RBD images.",
    row=RbdSnapshotRow,
    in_cluster=True,
    id_pattern=PATH,
    timeout=70,
    bulk=False,
    identity="snapshot_id created_at",
    unmeasured=True,
    query=(Parameter("image", Id, "Only snapshots of the image with this id"),),
    create=Operation("Create a snapshot of an image", CREATE, WITH_KEY, RbdSnapshotCreate),
    update=Operation(
        "Rename, protect or unprotect the snapshot", UPDATE, WITH_KEY, RbdSnapshotUpdate
    ),
    delete=Operation("Delete the snapshot", DELETE, WITH_KEY),
    commands={
        "remove": Operation("Delete the snapshot", DELETE, WITH_KEY, RbdSnapshotRemove),
        "rollback": Operation("Roll the image back to the snapshot", DELETE, WITH_KEY, RbdRollback),
    },
)
