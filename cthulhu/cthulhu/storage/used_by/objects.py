"""The S3 gateway and buckets as dependents."""

from __future__ import annotations

from collections.abc import Callable

from calamari_api.resources.bucket import BucketRow
from calamari_api.resources.used_by import Dependent, UnknownDependents

from ...cluster.dependents import Findings, Subject
from ..s3 import buckets
from ..s3.gateways import has_gateway, is_in_use
from ..usage.pool_contents import NO_ZONE, rgw_roles
from ..usage.presence import S3_NOT_IN_USE
from .subjects import pool_of


def gateway_of_pool(subject: Subject) -> Findings:
    """Any answer about the zone refuses a deletion, so it need not be a fresh one."""
    pool = pool_of(subject)
    if roles := sorted({role for role, _ in rgw_roles(subject.view, pool)}):
        yield Dependent("rgw", f"({', '.join(roles)})", "data" if "data" in roles else "metadata")
    elif "rgw" in pool.application_metadata and has_gateway(subject.view):
        yield UnknownDependents("rgw", NO_ZONE)


def buckets_of_pool(subject: Subject) -> Findings:
    """A bucket may have objects in each storage class of its placement target."""
    relations = {
        target.partition("/")[0]: "data" if role == "data" else "metadata"
        for role, target in rgw_roles(subject.view, pool_of(subject))
        if role in ("data", "index")
    }
    if relations and not is_in_use(subject.view):
        yield UnknownDependents("bucket", S3_NOT_IN_USE)
    elif relations:
        yield from _buckets(subject, lambda row: relations.get(row.placement or ""))


def buckets_of_user(subject: Subject) -> Findings:
    return _buckets(subject, lambda row: "owned" if row.owner == subject.id else None)


def _buckets(subject: Subject, relation_of: Callable[[BucketRow], str | None]) -> Findings:
    rows = buckets.inventory(subject.view).current()
    for row in rows:
        if relation := relation_of(row):
            yield Dependent("bucket", row.id, relation, "bucket", row.id)
    if unread := sum(row.owner is None for row in rows):
        yield UnknownDependents("bucket", f"{unread} buckets have not been read yet")
