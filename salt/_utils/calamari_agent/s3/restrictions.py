"""What Calamari refuses to do with an S3 user or a bucket, and why.

Rows show these, the server refuses a call by them, and the agent does so again before each step.
"""

from __future__ import annotations

import errno
from typing import Any

from ..protocol.problems import CommandError
from ..protocol.s3_restrictions import refusal
from .sites import Site

_TABLE = {
    "secondary_zone": (
        ("create", "update", "delete", "add_bucket"),
        "This gateway serves a secondary zone: change users and buckets in the master zone, {}",
    ),
    "other_zonegroup": (
        ("update", "delete"),
        "Its objects are in the zone group {}, and this gateway cannot see them",
    ),
    "replicated": (
        ("owner", "delete"),
        "Other zones ({}) have this bucket too, and may hold objects that this zone lacks",
    ),
    "account_user": (
        ("quota", "add_bucket", "delete"),
        "It belongs to the account {}, which owns the buckets and has the quotas that apply. "
        "Manage accounts with radosgw-admin",
    ),
    "account_bucket": (
        ("owner", "quota"),
        "It belongs to the account {}. Manage accounts with radosgw-admin",
    ),
    "indexless": (("owner", "delete"), "It has no index, so Ceph cannot list its objects"),
    # On Ceph 18 `bucket chown` stops half-way, at the first delete marker
    "versioned": (
        ("owner",),
        "It has versions of objects, which Ceph cannot give to another owner reliably",
    ),
}


def restrictions_of(site: Site, **facts: object) -> list[dict[str, Any]]:
    """`facts` has a value for each code. If the value is true, the reason names it."""
    facts = {"secondary_zone": site.master != site.zone and site.master, **facts}
    return [
        {"code": code, "reason": _TABLE[code][1].format(fact), "refuses": list(_TABLE[code][0])}
        for code, fact in facts.items()
        if fact
    ]


def require(name: str, found: list[dict[str, Any]], *operations: str) -> None:
    for operation in operations:
        if message := refusal(name, found, operation):
            raise CommandError(errno.EBUSY, message)
