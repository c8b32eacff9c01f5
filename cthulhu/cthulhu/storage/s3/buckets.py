"""The buckets of a cluster."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

import msgspec

from ...cluster.view import ClusterView
from ...formats import Time
from .inventory import Inventory, Source, inventory_of
from .restrictions import S3Restriction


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


def names_of(identifier: str) -> tuple[str, str]:
    tenant, _, name = identifier.rpartition("/")
    return tenant, name


def _cost(row: BucketRow) -> float:
    settings = (row.object_lock, row.policy, row.lifecycle, row.acl, row.public_access_block)
    return 0.003 + 0.00025 * (row.shards or 1) + 0.001 * sum(map(bool, settings))


SOURCE = Source("bucket", "bucket", BucketRow, names_of, _cost, share=0.009, has_scan=True)


def inventory(view: ClusterView) -> Inventory[BucketRow]:
    return inventory_of(view, SOURCE)


def current(view: ClusterView) -> Sequence[BucketRow]:
    """All names, and the rest as far as it has been read. Each call advances that."""
    return inventory(view).current()


def measured(view: ClusterView, ids: Iterable[str]) -> list[BucketRow]:
    """Those of them that exist, read now."""
    return inventory(view).measured(ids)
