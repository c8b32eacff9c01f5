"""The S3 users of a cluster. No row has a secret."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

import msgspec

from ...cluster.view import ClusterView
from ...formats import Time
from .inventory import Inventory, Source, inventory_of
from .restrictions import S3Restriction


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


def names_of(uid: str) -> tuple[str, str]:
    tenant, separator, name = uid.partition("$")
    return (tenant, name) if separator else ("", uid)


def _cost(row: S3UserRow) -> float:
    return 0.0045 + 0.00002 * (row.buckets or 0)


SOURCE = Source("s3_user", "user", S3UserRow, names_of, _cost, share=0.002)


def inventory(view: ClusterView) -> Inventory[S3UserRow]:
    return inventory_of(view, SOURCE)


def current(view: ClusterView) -> Sequence[S3UserRow]:
    """All names, and the rest as far as it has been read. Each call advances that."""
    return inventory(view).current()


def measured(view: ClusterView, ids: Iterable[str]) -> list[S3UserRow]:
    """Those of them that exist, read now."""
    return inventory(view).measured(ids)
