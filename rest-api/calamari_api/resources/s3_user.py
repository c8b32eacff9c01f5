"""S3 users, with their keys and subusers. No row has a secret."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.common import FRESH
from calamari_api.declaration import CREATE, DELETE, UPDATE, WITH_KEY, Operation, Resource
from calamari_api.formats import PATH, Time, one_of
from calamari_api.inputs import (
    BLANK,
    EXACT,
    MAX_INT32,
    UNSET,
    Bytes,
    Id,
    Input,
    Name,
    Unset,
    at_most,
    between,
)
from calamari_api.scopes import Scope


class S3Restriction(msgspec.Struct):
    """Something about an S3 user or a bucket that rules out some changes."""

    code: str
    """secondary_zone, other_zonegroup, replicated, account_user, account_bucket, indexless or
    versioned"""
    reason: str
    """In words"""
    refuses: list[str]
    """Some of create, update (every change), delete, owner, quota and add_bucket"""


class S3AccessKey(msgspec.Struct):
    """The public half of a key."""

    access_key: str
    """s3_key shows its secret"""
    subuser: str | None = None
    """null: it is the user's own"""


class S3Subuser(msgspec.Struct):
    """An identity with keys of its own and limited access to the user's buckets."""

    name: str
    """Without the user's id"""
    access: str
    """read, write, readwrite, full or none"""


class S3RateLimit(msgspec.Struct):
    """For each minute and each gateway; 0: no limit."""

    read_ops: int = 0
    """GET and HEAD requests"""
    write_ops: int = 0
    """Other requests"""
    read_bytes: int = 0
    """Bytes downloaded"""
    write_bytes: int = 0
    """Bytes uploaded"""


class S3UserRow(msgspec.Struct):
    """An S3 user. Until `measured_at` is set, only its names are known."""

    id: str
    """The uid; tenant$name in a tenant"""
    name: str
    """Without the tenant"""
    tenant: str
    """Empty: none"""
    display_name: str | None = None
    """Shown to S3 clients as the owner"""
    email: str | None = None
    """Unique among the users; may be empty"""
    suspended: bool | None = None
    """Its keys are refused, and nobody can use its buckets"""
    protected: str | None = None
    """calamari, system or admin: neither changed nor its keys shown; null: not"""
    max_buckets: int | None = None
    """0: any number; -1: it may create none"""
    buckets: int | None = None
    """How many it owns"""
    keys: list[S3AccessKey] = []
    """Also those of its subusers"""
    subusers: list[S3Subuser] = []
    """By name"""
    quota_bytes: int | None = None
    """For all its buckets together; null: none"""
    quota_objects: int | None = None
    """For all its buckets together; null: none"""
    bucket_quota_bytes: int | None = None
    """For each of its buckets that has no quota of its own; null: none"""
    bucket_quota_objects: int | None = None
    """For each of its buckets that has no quota of its own; null: none"""
    rate_limit: S3RateLimit | None = None
    """null: the gateway has no rate limits, which came with Ceph 17"""
    used_bytes: int | None = None
    """In all its buckets. The gateway adds them up every 3 minutes"""
    objects: int | None = None
    """In all its buckets"""
    measured_at: Time | None = None
    """When this row was read; null: not yet"""
    error: str | None = None
    """Why it could not be read"""
    account: str | None = None
    """Id of its account, which then has the buckets, the usage and the quotas; null: none"""
    restrictions: list[S3Restriction] = []
    """What Calamari refuses to do with it, and why"""
    disabled_limits: dict[str, int] = {}
    """Limits that are set in Ceph but not enabled, such as `quota_bytes`"""


class S3RateLimitInput(Input):
    read_ops: Annotated[int, at_most(2**50)] | Unset | None = UNSET
    """GET and HEAD requests"""
    write_ops: Annotated[int, at_most(2**50)] | Unset | None = UNSET
    """Other requests"""
    read_bytes: Annotated[Bytes, at_most(2**50)] | Unset | None = UNSET
    """Downloaded"""
    write_bytes: Annotated[Bytes, at_most(2**50)] | Unset | None = UNSET
    """Uploaded"""


class S3UserUpdate(Input):
    display_name: Name | Unset = UNSET
    email: Annotated[Name, BLANK] | Unset = UNSET
    max_buckets: Annotated[int, between(-1, MAX_INT32)] | Unset = UNSET
    suspended: bool | Unset = UNSET
    quota_bytes: Bytes | Unset | None = UNSET
    """For all its buckets together; 0 or null: no limit"""
    quota_objects: int | Unset | None = UNSET
    """For all its buckets together; 0 or null: no limit"""
    bucket_quota_bytes: Bytes | Unset | None = UNSET
    """For each of its buckets; 0 or null: no limit"""
    bucket_quota_objects: int | Unset | None = UNSET
    """For each of its buckets; 0 or null: no limit"""
    rate_limit: S3RateLimitInput | Unset | None = UNSET
    """The limits to change, for each minute and each gateway; 0: no limit. Not on Ceph 16"""


class S3UserCreate(S3UserUpdate, kw_only=True):
    """It gets one key."""

    name: Annotated[Name, EXACT]
    """Its id: a name, or tenant$name"""


class S3AddKey(Input):
    subuser: Name | Unset = UNSET
    """By default it is the user's own key"""


class S3KeyRemoval(Input):
    force: bool = False
    """Even if an NFS export uses the key"""


class S3RemoveKey(S3KeyRemoval, kw_only=True):
    access_key: Id
    """Of one of the user's `keys`"""


class S3NamedSubuser(Input):
    subuser: Name
    """Its name, without the user's id"""


class S3AddSubuser(S3NamedSubuser):
    """It gets one key."""

    access: Annotated[str, one_of("read", "write", "readwrite", "full")] | Unset = UNSET
    """By default `read`"""


class S3RemoveSubuser(S3KeyRemoval, kw_only=True):
    """Its keys are deleted with it."""

    subuser: Name
    """Its name, without the user's id"""


RESOURCE = Resource(
    name="s3_user",
    scope=Scope.S3,
    help="S3 users with their keys, subusers, quotas and usage. s3_key shows a key's secret. A "
    "user that owns buckets cannot be deleted.",
    row=S3UserRow,
    in_cluster=True,
    id_pattern=PATH,
    timeout=75,
    bulk=False,
    written="keys subusers account disabled_limits",
    query=(FRESH,),
    create=Operation("Create an S3 user with one key", CREATE, WITH_KEY, S3UserCreate),
    update=Operation("Change the user's settings and quotas", UPDATE, WITH_KEY, S3UserUpdate),
    delete=Operation("Delete the user if it owns no buckets", DELETE, WITH_KEY),
    commands={
        "add_key": Operation("Add a key to the user", UPDATE, WITH_KEY, S3AddKey),
        "remove_key": Operation("Delete one of the user's keys", DELETE, WITH_KEY, S3RemoveKey),
        "add_subuser": Operation("Add a subuser with one key", UPDATE, WITH_KEY, S3AddSubuser),
        "remove_subuser": Operation(
            "Delete a subuser with its keys", DELETE, WITH_KEY, S3RemoveSubuser
        ),
    },
)
