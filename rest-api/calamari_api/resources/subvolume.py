"""CephFS subvolumes of all file systems and groups."""

from __future__ import annotations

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
from calamari_api.inputs import BLANK, UNSET, Bytes, Id, Input, Int32, Name, Unset, at_most
from calamari_api.scopes import Scope


class SubvolumeOwner(msgspec.Struct, frozen=True, gc=False):
    """What a subvolume belongs to, as its name and metadata say."""

    kind: Annotated[str, one_of("kubernetes", "manila")]
    name: str
    """The PVC, or else CSI's id; the UUID of the share's instance"""
    namespace: str | None = None
    """In Kubernetes"""


class SubvolumeRow(msgspec.Struct, frozen=True, gc=False):
    """A directory of a file system with a quota, snapshots and users of its own. Its details are
    null until `measured_at` is set."""

    id: str
    """`<file system>/<group>/<name>`"""
    filesystem: str
    """Name of its file system"""
    group: str
    """Name of its group; `_nogroup`: none"""
    name: str
    """Unique in its group"""
    owner: SubvolumeOwner | None = None
    """null: not recognised"""
    state: str | None = None
    """`complete`; of a clone `pending`, `in-progress`, `canceled` or `failed`; `snapshot-retained`
    if only its snapshots are left; `unreadable`"""
    path: str | None = None
    """What clients mount; null unless it is complete"""
    quota_bytes: int | None = None
    """0 or null: none"""
    used_bytes: int | None = None
    """The sum of the sizes of its files, without snapshots"""
    used_percent: float | None = None
    """Of the quota"""
    mode: str | None = None
    """Of its top directory, in octal, such as 755"""
    uid: int | None = None
    """Owner of its top directory"""
    gid: int | None = None
    """Group of its top directory"""
    data_pool: str | None = None
    """The pool that holds its files"""
    namespace_isolated: bool | None = None
    """Its objects have a RADOS namespace, to which the keys of its users are limited"""
    clone_of: str | None = None
    """Id of the snapshot that it is a clone of. Before Ceph 20, only until it is complete"""
    clone_percent: float | None = None
    """How much of a clone is copied; null before Ceph 20"""
    error: str | None = None
    """Why a clone has failed, or why it is unreadable"""
    measured_at: Time | None = None
    """When its details were read; null: not yet"""


class SubvolumeUser(msgspec.Struct):
    """A cephx user that was authorized for a subvolume."""

    user: str
    """Such as client.web"""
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
    """With ceph-fuse"""
    kernel: str
    """With the kernel's client and mount.ceph"""


class SubvolumeCreate(Input, kw_only=True):
    """With `clone_of`, the quota and the other settings are those of the snapshot."""

    filesystem: Name
    group: Name | Unset | None = UNSET
    name: Name
    """ASCII letters, digits and `_ . -`"""
    quota_bytes: Bytes | Unset | None = UNSET
    mode: Annotated[str, at_most(4)] | Unset = UNSET
    uid: Int32 | Unset = UNSET
    gid: Int32 | Unset = UNSET
    data_pool: Id | Unset | None = UNSET
    namespace_isolated: bool | Unset = UNSET
    """By default true. If false, its users' keys reach all objects of the data pool"""
    clone_of: Id | Unset = UNSET
    """Id of a snapshot, which Ceph then copies"""


class SubvolumeUpdate(Input):
    quota_bytes: Bytes | Unset | None = UNSET
    allow_below_used: bool = False
    """The quota may be below the used bytes, which stops all writing"""


class _User(Input):
    user: Name
    """A cephx user, such as client.web"""


class SubvolumeAuthorize(_User):
    access: Annotated[str, one_of("rw", "r")] | Unset = UNSET
    """By default `rw`"""


class SubvolumeDeauthorize(_User):
    evict: bool = False
    """Also evict its clients, which lose what they have not written yet. Otherwise they keep their
    access until they unmount"""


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
            "Only those whose id or owner contains each of these words",
        ),
        Parameter(
            "measure", bool, "Read the details of this page, of at most 200 rows, before answering"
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
            "Revoke a cephx user's access to the subvolume", UPDATE, WITH_KEY, SubvolumeDeauthorize
        ),
        "cancel_clone": Operation("Cancel the copying of a clone", UPDATE, WITH_KEY),
        "remove": Operation(
            "Delete the subvolume with all its data", DELETE, WITH_KEY, ConfirmedRemoval
        ),
    },
)
