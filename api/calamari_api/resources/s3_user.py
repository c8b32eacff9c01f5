"""S3 users, with their keys and subusers. No row has a secret."""

from __future__ import annotations

import re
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
    InvalidInput,
    Name,
    NewName,
    Unset,
    at_most,
    between,
)
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope


class S3Restriction(msgspec.Struct):
    """Something about an S3 user or a bucket that rules out some changes."""

    code: str
    """secondary_zone, other_zonegroup, replicated, account_user, account_bucket, indexless or
    versioned"""
    reason: str
    """An explanation for people"""
    refuses: list[str]
    """The refused operations: create, update (every change), delete, owner, quota or add_bucket"""


class S3AccessKey(msgspec.Struct):
    """The public half of a key."""

    access_key: str
    """The key's id. The resource `s3_key` shows its secret"""
    subuser: str | None = None
    """The subuser that has the key; null if it is the user's own"""


class S3Subuser(msgspec.Struct):
    """An identity with keys of its own and limited access to the user's buckets."""

    name: str
    """The name without the user's id"""
    access: str
    """read, write, readwrite, full or none"""


class S3RateLimit(msgspec.Struct):
    """The limits for each minute and each gateway. 0 means no limit."""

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
    """The user's name, or tenant$name if it is in a tenant"""
    name: str
    """The name without the tenant"""
    tenant: str
    """The user's tenant; empty if it has none"""
    display_name: str | None = None
    """The name that S3 clients see as the owner"""
    email: str | None = None
    """An address that no other user has; it may be empty"""
    suspended: bool | None = None
    """Its keys are refused, and nobody can use its buckets"""
    protected: str | None = None
    """Why Calamari neither changes the user nor shows its keys: calamari, system or admin. It is
    null for an ordinary user"""
    max_buckets: int | None = None
    """How many buckets the user may own; 0 means any number, and -1 means none"""
    buckets: int | None = None
    """How many buckets the user owns"""
    keys: list[S3AccessKey] = []
    """The keys of the user and of its subusers"""
    subusers: list[S3Subuser] = []
    """The subusers, sorted by name"""
    quota_bytes: int | None = None
    """The size limit for all its buckets together; null if there is none"""
    quota_objects: int | None = None
    """The limit on objects in all its buckets together; null if there is none"""
    bucket_quota_bytes: int | None = None
    """The size limit for each bucket without a quota of its own; null if there is none"""
    bucket_quota_objects: int | None = None
    """The limit on objects in each bucket without a quota of its own; null if there is none"""
    rate_limit: S3RateLimit | None = None
    """The rate limits; null before Ceph 17, which introduced them"""
    used_bytes: int | None = None
    """The size of all its buckets. The gateway adds them up every 3 minutes"""
    objects: int | None = None
    """The number of objects in all its buckets"""
    measured_at: Time | None = None
    """When this row was read; null if it has not been read yet"""
    error: str | None = None
    """Why the user could not be read"""
    account: str | None = None
    """The id of the user's account, if any. The account has the buckets, usage and quotas"""
    restrictions: list[S3Restriction] = []
    """What Calamari refuses to do with it, and why"""
    disabled_limits: dict[str, int] = {}
    """Limits that are set in Ceph but not enabled, such as `quota_bytes`"""


class S3RateLimitInput(Input):
    read_ops: Annotated[int, at_most(2**50)] | Unset | None = UNSET
    """The limit on GET and HEAD requests"""
    write_ops: Annotated[int, at_most(2**50)] | Unset | None = UNSET
    """The limit on all other requests"""
    read_bytes: Annotated[Bytes, at_most(2**50)] | Unset | None = UNSET
    """The limit on downloaded bytes"""
    write_bytes: Annotated[Bytes, at_most(2**50)] | Unset | None = UNSET
    """The limit on uploaded bytes"""


class S3UserUpdate(AcceptsRisks):
    display_name: Name | Unset = UNSET
    """The name that S3 clients see as the owner. A new user gets its own name by default"""
    email: Annotated[Name, BLANK] | Unset = UNSET
    """An email address that no other user has; an empty one removes it"""
    max_buckets: Annotated[int, between(-1, MAX_INT32)] | Unset = UNSET
    suspended: bool | Unset = UNSET
    """Refuse the user's keys, and all access to its buckets"""
    quota_bytes: Bytes | Unset | None = UNSET
    """The size limit for all of the user's buckets together; 0 or null removes it"""
    quota_objects: int | Unset | None = UNSET
    """The limit on objects in all of the user's buckets together; 0 or null removes it"""
    bucket_quota_bytes: Bytes | Unset | None = UNSET
    """The size limit for each of the user's buckets; 0 or null removes it"""
    bucket_quota_objects: int | Unset | None = UNSET
    """The limit on objects in each of the user's buckets; 0 or null removes it"""
    rate_limit: S3RateLimitInput | Unset | None = UNSET
    """The limits to change, for each minute and each gateway; 0 removes one. This needs Ceph 17"""


class S3UserCreate(S3UserUpdate, kw_only=True):
    name: Annotated[Name, EXACT]
    """The user's id: a name, or tenant$name"""


class S3AddKey(Input):
    subuser: Name | Unset = UNSET
    """Add the key to this subuser instead of the user itself"""


class S3RemoveKey(AcceptsRisks):
    access_key: Id
    """The access key to delete, as listed in the user's `keys`"""


class S3AddSubuser(Input):
    subuser: NewName
    """The subuser's name, without the user's id"""
    access: Annotated[str, one_of("read", "write", "readwrite", "full")] = "read"
    """What the subuser may do in the user's buckets"""

    def check(self) -> None:
        if not re.fullmatch(r"[A-Za-z0-9_][A-Za-z0-9_.@-]{0,63}", self.subuser):
            raise InvalidInput.of("subuser", "Must be up to 64 letters, digits or _ . @ -")


class S3RemoveSubuser(AcceptsRisks):
    subuser: Name
    """The subuser's name, without the user's id"""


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
    create=Operation(
        "Create an S3 user with one key",
        CREATE,
        WITH_KEY,
        S3UserCreate,
        harmless="A new user owns nothing, and gets no admin caps.",
    ),
    update=Operation("Change the user's settings and quotas", UPDATE, WITH_KEY, S3UserUpdate),
    delete=Operation("Delete the user if it owns no buckets", DELETE, WITH_KEY),
    commands={
        "add_key": Operation(
            "Add a key to the user",
            UPDATE,
            WITH_KEY,
            S3AddKey,
            harmless="The new key allows only what the named user may do already.",
        ),
        "remove_key": Operation("Delete one of the user's keys", DELETE, WITH_KEY, S3RemoveKey),
        "add_subuser": Operation(
            "Add a subuser with one key",
            UPDATE,
            WITH_KEY,
            S3AddSubuser,
            harmless="The subuser that it names can do at most what its user may do already.",
        ),
        "remove_subuser": Operation(
            "Delete a subuser with its keys", DELETE, WITH_KEY, S3RemoveSubuser
        ),
    },
)
