"""CephFS subvolumes of all file systems and groups."""

from __future__ import annotations

import re
from typing import Annotated

import msgspec

from calamari_api.common import FRESH, ConfirmedRemoval, Deletion
from calamari_api.declaration import (
    CREATE,
    DELETE,
    UPDATE,
    WITH_KEY,
    Detail,
    Operation,
    Parameter,
    Resource,
)
from calamari_api.formats import PATH, Time, one_of
from calamari_api.inputs import BLANK, UNSET, Bytes, Id, Input, Int32, InvalidInput, Name, Unset
from calamari_api.owners import Owner
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope

MAX_MEASURED = 200
_CLONED = ("quota_bytes", "mode", "uid", "gid", "data_pool", "namespace_isolated")


class SubvolumeOwner(Owner, frozen=True, gc=False):
    """What a subvolume belongs to, as its name and metadata say."""

    kind: Annotated[str, one_of("kubernetes", "manila")]
    name: str
    """The name of the PVC, or else CSI's volume id. For Manila, the UUID of the share instance"""
    namespace: str | None = None
    """The Kubernetes namespace of the PVC"""


class SubvolumeRow(msgspec.Struct, frozen=True, gc=False):
    """A directory of a file system with a quota, snapshots and users of its own. Its details are
    null until `measured_at` is set."""

    id: str
    """`<file system>/<group>/<name>`"""
    filesystem: str
    """The name of the file system"""
    group: str
    """The name of the subvolume group; `_nogroup` stands for none"""
    name: str
    """The name, which is unique in the group"""
    owner: SubvolumeOwner | None = None
    """The Kubernetes or Manila object that it belongs to; null if none is recognised"""
    state: str | None = None
    """`complete`; for a clone `pending`, `in-progress`, `canceled` or `failed`; `snapshot-retained`
    if only its snapshots are left; or `unreadable`"""
    path: str | None = None
    """The path that clients mount; null unless the subvolume is complete"""
    quota_bytes: int | None = None
    """The size limit; null if there is none"""
    used_bytes: int | None = None
    """The sum of the sizes of its files, without snapshots"""
    used_percent: float | None = None
    """The used share of the quota"""
    mode: str | None = None
    """The permissions of the top directory in octal, such as 755"""
    uid: int | None = None
    """The user id that owns the top directory"""
    gid: int | None = None
    """The group id that owns the top directory"""
    data_pool: str | None = None
    """The pool that holds its files"""
    namespace_isolated: bool | None = None
    """Its objects have a RADOS namespace, to which the keys of its users are limited"""
    clone_of: str | None = None
    """The id of the snapshot that it was cloned from. Before Ceph 20, null once it is complete"""
    clone_percent: float | None = None
    """How much of a clone is copied; null before Ceph 20"""
    error: str | None = None
    """Why a clone has failed, or why it is unreadable"""
    measured_at: Time | None = None
    """When its details were read; null if they have not been read yet"""
    created: str | None = None
    """When it was created, in the time zone of the manager's host, which Ceph does not name"""
    earmark: str | None = None
    """The service that has reserved it, such as `nfs` or `smb.cluster.office`; null if none has"""


class SubvolumeUser(msgspec.Struct):
    """A cephx user that was authorized for a subvolume."""

    user: str
    """The user's name, such as client.web"""
    access: str
    """`rw` or `r`"""


class SubvolumeMount(msgspec.Struct):
    """Shell commands that mount a subvolume. They hold no secret: they need the ceph.conf and the
    keyring from `cephx_key` in /etc/ceph."""

    user: str
    """The cephx user that they are for"""
    access: str
    """`rw` or `r`"""
    mount_point: str
    """A directory that must exist"""
    fuse: str
    """The command for ceph-fuse"""
    kernel: str
    """The command for the kernel client, which needs mount.ceph"""


def check_new_name(name: str) -> None:
    """Check the name of a new subvolume, group or snapshot. Raises InvalidInput."""
    # Ceph writes names into caps without quotes, and reserves those that begin with `_`
    if not re.fullmatch(r"[A-Za-z0-9][A-Za-z0-9_.-]{0,99}", name):
        rule = "up to 100 ASCII letters, digits or _ . - and begin with a letter or digit"
        raise InvalidInput.of("name", f"Must be {rule}")


class SubvolumeCreate(AcceptsRisks):
    name: Name
    """The new name: up to 100 ASCII letters, digits and `_ . -`"""
    filesystem: Name
    group: Name | None = None
    """The subvolume group. By default, the subvolume is in no group"""
    quota_bytes: Bytes | None = None
    """The size limit; 0 or null means no limit"""
    mode: str | Unset = UNSET
    """The permissions of the top directory in octal. The default is 755"""
    uid: Int32 | Unset = UNSET
    gid: Int32 | Unset = UNSET
    data_pool: Id | None = None
    """The data pool of the file system that is to hold the files"""
    namespace_isolated: bool | Unset = UNSET
    """Give the subvolume its own RADOS namespace, which is the default. Without one, the keys of
    its users reach all objects of the data pool"""
    clone_of: Id | Unset = UNSET
    """Copy the snapshot with this id. The clone gets the snapshot's quota and other settings"""

    def check(self) -> None:
        super().check()
        check_new_name(self.name)
        if self.clone_of and (refused := [name for name in _CLONED if name in self.given()]):
            raise InvalidInput.of(refused[0], "A clone gets this setting from its snapshot")
        if self.mode and not re.fullmatch(r"[0-7]{3,4}", self.mode):
            raise InvalidInput.of("mode", "Must be three or four octal digits, such as 755")


class SubvolumeUpdate(AcceptsRisks):
    quota_bytes: Bytes | Unset | None = UNSET
    """The size limit; 0 or null removes it"""
    allow_below_used: bool = False
    """Set the quota even if it is below the used bytes, which stops all writing"""


class SubvolumeAuthorize(AcceptsRisks):
    user: Name
    """The cephx user, such as client.web. It is created if it does not exist"""
    access: Annotated[str, one_of("rw", "r")] = "rw"
    """Allow reading and writing (`rw`), or only reading (`r`)"""


class SubvolumeDeauthorize(Input):
    user: Name
    """The cephx user, such as client.web. It is deleted"""
    evict: bool | Unset = UNSET
    """true evicts the user's clients, which lose their unwritten data. With false, they keep their
    access until they unmount. It is required if the user has, or may have, such clients"""


RESOURCE = Resource(
    name="subvolume",
    scope=Scope.CEPHFS,
    help="CephFS subvolumes of all file systems and groups. The list has all names at once; "
    "details follow, first for the page that was asked for.",
    row=SubvolumeRow,
    in_cluster=True,
    id_pattern=PATH,
    timeout=70,
    bulk=False,
    identity="path",
    query=(
        Parameter(
            "search",
            Annotated[Name, BLANK],
            "List only subvolumes whose id or owner contains each of these words",
        ),
        Parameter(
            "measure", bool, f"Read the details of this page (at most {MAX_MEASURED} rows) first"
        ),
        FRESH,
    ),
    details={
        "deletion": Detail("What deleting the subvolume would destroy", Deletion),
        "access": Detail("The cephx users that have access to the subvolume", list[SubvolumeUser]),
        "mount": Detail("The commands that mount the subvolume", list[SubvolumeMount]),
    },
    create=Operation("Create a subvolume, or clone a snapshot", CREATE, WITH_KEY, SubvolumeCreate),
    update=Operation("Change the subvolume's quota", UPDATE, WITH_KEY, SubvolumeUpdate),
    delete=Operation("Delete the subvolume if it is empty and unused", DELETE, WITH_KEY),
    commands={
        "authorize": Operation(
            "Give a cephx user access to the subvolume", UPDATE, WITH_KEY, SubvolumeAuthorize
        ),
        "deauthorize": Operation(
            "Revoke a cephx user's access to the subvolume",
            UPDATE,
            WITH_KEY,
            SubvolumeDeauthorize,
            harmless="It locks out only the user that it names, which has no other caps.",
        ),
        "cancel_clone": Operation("Cancel a clone that is being copied", UPDATE, WITH_KEY),
        "remove": Operation(
            "Delete the subvolume with all its data", DELETE, WITH_KEY, ConfirmedRemoval
        ),
    },
)
