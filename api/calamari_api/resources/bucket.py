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
    Seconds,
    Unset,
    between,
)
from calamari_api.resources.s3_user import S3Restriction
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope

STATISTICS = (
    *("id", "name", "tenant", "owner", "instance", "created_at", "placement", "zonegroup"),
    *("account", "used_bytes", "objects", "shards", "objects_per_shard", "quota_bytes"),
    *("quota_objects", "disabled_limits", "versioning", "object_lock", "measured_at", "error"),
    *("stored_bytes", "uploads", "upload_bytes", "old_version_bytes", "listed_at"),
)
"""The fields that the gateway tells for many buckets at once."""
IDLE_SECONDS = 86400
"""An upload that has got a part within this time may be in progress."""


class BucketRetention(msgspec.Struct):
    """How long each new version of an object is locked."""

    mode: str
    """governance or compliance. Nobody can end a compliance lock early"""
    days: int
    """The length of the lock. A year counts as 365 days"""


class BucketGrant(msgspec.Struct):
    """An entry of a bucket's ACL."""

    grantee: str
    """A user, AllUsers or AuthenticatedUsers. It is `unknown` for a grant made through Swift"""
    permission: str
    """READ, WRITE, READ_ACP, WRITE_ACP, FULL_CONTROL or SWIFT"""


class BucketRow(msgspec.Struct):
    """A bucket. Until `measured_at` is set, only its names are known."""

    id: str
    """The bucket's name, or tenant/name if it is in a tenant"""
    name: str
    """The name without the tenant"""
    tenant: str
    """The bucket's tenant; empty if it has none"""
    owner: str | None = None
    """The id of the S3 user or account that owns the bucket"""
    instance: str | None = None
    """Ceph's id, which differs for a new bucket of the same name"""
    created_at: Time | None = None
    """When it was created"""
    placement: str | None = None
    """Its placement target, such as default-placement"""
    used_bytes: int | None = None
    """The size of its objects, including old versions and unfinished uploads; null if the bucket
    has no index or is in another zone group"""
    objects: int | None = None
    """The number of objects, counted like `used_bytes`"""
    shards: int | None = None
    """The number of shards of the bucket's index"""
    objects_per_shard: int | None = None
    """The objects in each index shard. Ceph recommends at most 100,000"""
    quota_bytes: int | None = None
    """The size limit; null if the bucket has none of its own"""
    quota_objects: int | None = None
    """The limit on the number of objects; null if the bucket has none of its own"""
    versioning: bool | None = None
    """Overwriting or deleting an object keeps its old version"""
    object_lock: bool | None = None
    """Versions can be locked against deletion. This is chosen at creation, and implies
    versioning"""
    retention: BucketRetention | None = None
    """The default lock of new versions; null if there is none"""
    policy: str | None = None
    """The bucket policy as JSON text; null if there is none"""
    lifecycle: dict[str, Any] | None = None
    """The lifecycle rules as `aws s3api` prints them (`{"Rules": […]}`); null if there are none"""
    measured_at: Time | None = None
    """When this row was read; null if it has not been read yet"""
    error: str | None = None
    """Why the bucket could not be read"""
    public: bool | None = None
    """Its ACL or policy allows something to everybody, or to all S3 users. It is null if that is
    unknown or depends on a condition such as the client's address. ACLs of objects are not read"""
    public_by: list[str] = []
    """What makes it public, or may do so: acl, policy"""
    acl: list[BucketGrant] | None = None
    """The grants to users other than the owner; null if they are unknown"""
    public_access_block: list[str] = []
    """The settings that are on, such as BlockPublicPolicy"""
    zonegroup: str | None = None
    """The zone group that holds its objects; null if the gateway is in no realm"""
    account: str | None = None
    """The id of the account that owns the bucket; null if a user owns it"""
    restrictions: list[S3Restriction] = []
    """What Calamari refuses to do with it, and why"""
    disabled_limits: dict[str, int] = {}
    """Limits that are set in Ceph but not enabled, such as `quota_bytes`"""
    stored_bytes: int | None = None
    """`used_bytes` after the gateway's own compression"""
    uploads: int | None = None
    """The number of unfinished multipart uploads"""
    upload_bytes: int | None = None
    """The part of `used_bytes` that is in unfinished uploads; null if it is not known"""
    old_version_bytes: int | None = None
    """The part of `used_bytes` that is in versions that are not current; null if it is not known"""
    listed_at: Time | None = None
    """When the bucket was listed for these two amounts. If it has changed since, they are
    estimates. A measurement of its pool lists it, and so does reading a single bucket of up to
    1,000 objects"""


class BucketEndpoint(msgspec.Struct):
    """How clients reach a bucket, read from the gateway for this call."""

    urls: list[str]
    """The gateways' own addresses; empty if the bucket is in another zone group. A load balancer
    in front of them has another address"""
    cors: dict[str, Any] | None
    """The CORS rules as `aws s3api` prints them (`{"CORSRules": […]}`); null if there are none"""


class BucketRetentionInput(Input):
    mode: Annotated[str, one_of("governance", "compliance")]
    """The lock's mode. Nobody can end a `compliance` lock early"""
    days: Annotated[int, between(1, 36500)]
    """The number of days for which a version is locked after it is written"""


class BucketUpdate(AcceptsRisks):
    owner: Annotated[Id, EXACT] | Unset = UNSET
    """Give the bucket and its objects to this S3 user"""
    versioning: bool | Unset = UNSET
    """Keep the old version when an object is overwritten or deleted"""
    retention: BucketRetentionInput | Unset | None = UNSET
    """The default lock of new versions, for a bucket with object lock; null removes it"""
    quota_bytes: Bytes | Unset | None = UNSET
    """The size limit of the bucket; 0 or null removes it"""
    quota_objects: int | Unset | None = UNSET
    """The limit on the number of objects; 0 or null removes it"""
    policy: Document | Unset | None = UNSET
    """The bucket policy, as an object or as JSON text; null removes it"""
    lifecycle: Annotated[Document, DELETES_DATA] | Unset | None = UNSET
    """The lifecycle rules as `aws s3api` takes them (`{"Rules": […]}`); null removes them. Rules
    delete data, so setting them on an existing bucket needs the permission to delete"""


class BucketCreate(BucketUpdate, kw_only=True):
    owner: Annotated[Id, EXACT]
    """The S3 user that owns the bucket. The bucket is created in this user's tenant"""
    name: Name
    """The bucket's name: 3 to 63 lower-case letters, digits, dots and dashes"""
    object_lock: bool = False
    """Allow locking versions against deletion. This implies versioning, and cannot be changed
    later"""


class BucketAbortUploads(Input):
    older_than: Annotated[Seconds, between(0, 10 * 365 * 86400)] = IDLE_SECONDS
    """Abort only uploads that have got no part for this long. With 0, uploads in progress fail"""


RESOURCE = Resource(
    name="bucket",
    scope=Scope.S3,
    help="Buckets with owner, usage, quota, versioning, object lock, policy and lifecycle. DELETE "
    "works only on an empty bucket that is not exported; `remove` also deletes the objects.",
    row=BucketRow,
    in_cluster=True,
    id_pattern=PATH,
    timeout=75,
    bulk=False,
    identity="instance created_at",
    written="acl public_access_block disabled_limits",
    query=(FRESH,),
    details={
        "deletion": Detail("What deleting the bucket would destroy", Deletion),
        "endpoint": Detail("The bucket's endpoints and CORS rules", BucketEndpoint),
    },
    create=Operation("Create a bucket", CREATE, WITH_KEY, BucketCreate),
    update=Operation("Change the bucket's owner or settings", UPDATE, WITH_KEY, BucketUpdate),
    delete=Operation("Delete the bucket if it is empty", DELETE, WITH_KEY),
    commands={
        "remove": Operation(
            "Delete the bucket with all its objects", DELETE, WITH_KEY, ConfirmedRemoval
        ),
        "abort_uploads": Operation(
            "Abort unfinished uploads, whose parts become garbage",
            DELETE,
            WITH_KEY,
            BucketAbortUploads,
            harmless="It touches no finished object, and only those uploads of the bucket that "
            "have been idle for as long as the call says.",
        ),
    },
)
