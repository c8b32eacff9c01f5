"""Who uses an object of any kind of storage."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import Detail, Parameter, Resource
from calamari_api.formats import PATH, one_of
from calamari_api.scopes import Scope
from calamari_api.verdict import Verdict

NOUNS = {
    "rbd_image": "image",
    "rbd_client": "",
    "filesystem": "file system",
    "subvolume": "subvolume",
    "fs_client": "",
    "rgw": "S3 gateway",
    "bucket": "bucket",
    "nfs_cluster": "NFS cluster",
    "nfs_export": "NFS export",
    "smb_cluster": "SMB cluster",
    "smb_share": "SMB share",
    "cephx_user": "cephx user",
    "session": "",
    "owner": "",
}
"""The kinds of dependents. The name of a client says what it is."""
RELATIONS = (
    *("inside", "data", "metadata", "clone", "migration", "open"),
    *("mount", "export", "owned", "key", "caps"),
)
KINDS = (
    "pool",
    "rbd_image",
    "rbd_snapshot",
    "filesystem",
    "subvolume_group",
    "subvolume",
    "bucket",
    "s3_user",
    "s3_key",
    "cephx_user",
)


class Dependent(msgspec.Struct, frozen=True):
    """Something that is in the object, or uses it."""

    kind: Annotated[str, one_of(*NOUNS)]
    name: str
    """Its display name"""
    relation: Annotated[str, one_of(*RELATIONS)]
    """How it depends on the object"""
    resource: str | None = None
    """Its resource below `cluster/<fsid>`. For an RBD client, this and `id` name the open image"""
    id: str | None = None
    """Its id in that resource"""
    damaged: bool = True
    """It is outside the object, and deleting the object would damage it"""

    @property
    def label(self) -> str:
        return f"{NOUNS[self.kind]} {self.name}".strip()


class UnknownDependents(msgspec.Struct, frozen=True):
    """A kind of dependents whose list may be incomplete."""

    kind: str
    """The same as the `kind` of a dependent"""
    message: str
    """Why the list may be incomplete"""
    damaged: bool = True
    """Deleting the object could damage them"""


class UsedBy(msgspec.Struct):
    """What is in an object, and what uses it. Programs that use librados are not recognised."""

    dependents: list[Dependent]
    """At most 100 of each kind. Those that a deletion would damage come first"""
    counts: dict[str, int]
    """How many there are of each kind"""
    unknown: list[UnknownDependents]
    hidden: list[str]
    """The kinds that were left out because the caller may not read them"""
    in_use: bool
    """Deleting it would or might damage something outside of it. Hidden kinds count too"""
    verdict: Verdict
    """`ok`: deleting it is known to damage nothing outside of it"""


RESOURCE = Resource(
    name="used_by",
    scope=Scope.CLUSTER,
    combines=(Scope.POOL, Scope.RBD, Scope.CEPHFS, Scope.NFS, Scope.S3, Scope.CEPHX),
    help="What is in an object, what uses it, and what deleting it would damage. The caller "
    "also needs the permission to read the object. The id of an S3 key is `<user>/<access key>`.",
    row=UsedBy,
    in_cluster=True,
    id_pattern=PATH,
    timeout=70,
    details=dict.fromkeys(
        KINDS,
        Detail(
            "What uses the object",
            UsedBy,
            (Parameter("fresh", bool, "Read the cluster now, as a deletion does"),),
        ),
    ),
)
