"""Buckets of the S3 gateway."""

from __future__ import annotations

from typing import Annotated, Any

import msgspec

from calamari_api.common import FRESH, ConfirmedRemoval, Deletion
from calamari_api.declaration import CREATE, DELETE, UPDATE, WITH_KEY, Detail, Operation, Resource
from calamari_api.formats import PATH, Time, one_of
from calamari_api.inputs import (
    DELETES_DATA,
    EXACT,
    UNSET,
    Bytes,
    Document,
    Id,
    Input,
    Name,
    Unset,
    between,
)
from calamari_api.resources.s3_user import S3Restriction
from calamari_api.scopes import Scope


class BucketRetention(msgspec.Struct):
    """For how long each new version of an object is locked."""

    mode: str
    """governance, or compliance: nobody can end it early"""
    days: int
    """A year counts as 365"""


class BucketGrant(msgspec.Struct):
    """An entry of a bucket's ACL."""

    grantee: str
    """A user, AllUsers or AuthenticatedUsers; unknown for what was granted through Swift"""
    permission: str
    """READ, WRITE, READ_ACP, WRITE_ACP, FULL_CONTROL or SWIFT"""


class BucketRow(msgspec.Struct):
    """A bucket. Until `measured_at` is set, only its names are known."""

    id: str
    """Its name; tenant/name in a tenant"""
    name: str
    """Without the tenant"""
    tenant: str
    """Empty: none"""
    owner: str | None = None
    """Id of an S3 user, or of an account"""
    instance: str | None = None
    """Ceph's id, which differs for a new bucket of the same name"""
    created_at: Time | None = None
    """When it was created"""
    placement: str | None = None
    """Its placement target, such as default-placement"""
    used_bytes: int | None = None
    """With old versions and the parts of unfinished uploads. It is null if the bucket has no
    index, or is in another zone group"""
    objects: int | None = None
    """Likewise"""
    shards: int | None = None
    """Of its index"""
    objects_per_shard: int | None = None
    """Ceph recommends at most 100,000"""
    quota_bytes: int | None = None
    """null: none of its own"""
    quota_objects: int | None = None
    """null: none of its own"""
    versioning: bool | None = None
    """Overwriting or deleting an object keeps its old version"""
    object_lock: bool | None = None
    """Versions can be locked against deletion. Chosen at creation; implies versioning"""
    retention: BucketRetention | None = None
    """The default lock of new versions; null: none"""
    policy: str | None = None
    """The bucket policy, as JSON text; null: none"""
    lifecycle: dict[str, Any] | None = None
    """`{"Rules": […]}` as `aws s3api` has it; null: none"""
    measured_at: Time | None = None
    """When this row was read; null: not yet"""
    error: str | None = None
    """Why it could not be read"""
    public: bool | None = None
    """Its ACL or policy allows something to everybody, or to all S3 users. null: not known, or it
    depends on a condition such as the client's address. ACLs of single objects are not read"""
    public_by: list[str] = []
    """What makes it public, or may do so: acl, policy"""
    acl: list[BucketGrant] | None = None
    """Grants to others than the owner; null: not known"""
    public_access_block: list[str] = []
    """The settings that are on, such as BlockPublicPolicy"""
    zonegroup: str | None = None
    """The zone group that holds its objects; null: the gateway is in no realm"""
    account: str | None = None
    """Id of the account that owns it; null: a user does"""
    restrictions: list[S3Restriction] = []
    """What Calamari refuses to do with it, and why"""
    disabled_limits: dict[str, int] = {}
    """Limits that are set in Ceph but not enabled, such as `quota_bytes`"""


class BucketRetentionInput(Input):
    mode: Annotated[str, one_of("governance", "compliance")]
    """Nobody can end a lock of `compliance` early"""
    days: Annotated[int, between(1, 36500)]
    """From when a version is written"""


class BucketUpdate(Input):
    owner: Annotated[Id, EXACT] | Unset = UNSET
    versioning: bool | Unset = UNSET
    retention: BucketRetentionInput | Unset | None = UNSET
    quota_bytes: Bytes | Unset | None = UNSET
    """0 or null: none"""
    quota_objects: int | Unset | None = UNSET
    """0 or null: none"""
    policy: Document | Unset | None = UNSET
    """As an object or as JSON text; null removes it"""
    lifecycle: Annotated[Document, DELETES_DATA] | Unset | None = UNSET
    """`{"Rules": […]}` as `aws s3api` takes it, or as JSON text; null removes it. Rules delete
    data: setting them on an existing bucket needs the permission to delete"""


class BucketCreate(BucketUpdate, kw_only=True):
    owner: Annotated[Id, EXACT]
    name: Name
    """3 to 63 lower-case letters, digits, dots and dashes. It is in its owner's tenant"""
    object_lock: bool | Unset = UNSET


RESOURCE = Resource(
    name="bucket",
    scope=Scope.S3,
    help="Buckets with owner, usage, quota, versioning, object lock, policy and lifecycle. DELETE "
    "works on an empty one that is not exported; `remove` deletes any other with its "
    "objects.",
    row=BucketRow,
    in_cluster=True,
    id_pattern=PATH,
    timeout=75,
    bulk=False,
    identity="instance created_at",
    written="acl public_access_block disabled_limits",
    query=(FRESH,),
    details={"deletion": Detail("What deleting the bucket would destroy", Deletion)},
    create=Operation("Create a bucket", CREATE, WITH_KEY, BucketCreate),
    update=Operation("Change the bucket's owner or settings", UPDATE, WITH_KEY, BucketUpdate),
    delete=Operation("Delete the bucket if it is empty", DELETE, WITH_KEY),
    commands={
        "remove": Operation(
            "Delete the bucket with all its objects", DELETE, WITH_KEY, ConfirmedRemoval
        )
    },
)
