"""Who may use a bucket besides its owner: its ACL, policy and public access block."""

from __future__ import annotations

import base64
import struct
from collections.abc import Mapping
from typing import Any

from ..protocol import s3_policies
from .admin import Admin
from .s3_xml import from_xml
from .signed import Refused

RESTRICTS_SINCE = 20
"""Ceph 18 stores RestrictPublicBuckets, and ignores it."""
_GROUPS = ("AllUsers", "AuthenticatedUsers")
_HIDDEN = {"grantee": "unknown", "permission": "SWIFT"}


def access_of(admin: Admin, name: str, owner: str, attributes: Mapping[str, str]) -> dict[str, Any]:
    """Members of the bucket's row. `attributes` are those of its metadata."""
    policy, block = None, block_of(admin, name, attributes)
    if "user.rgw.iam-policy" in attributes:
        policy = admin.s3("GET", name, {"policy": ""}).decode(errors="replace")
    acl = _grants(admin, name, owner, attributes.get("user.rgw.acl", ""))
    enforced = all(each.release >= RESTRICTS_SINCE for each in admin.endpoints)
    verdicts = {
        "acl": _is_public(acl, "IgnorePublicAcls" in block),
        "policy": s3_policies.is_public(policy, enforced and "RestrictPublicBuckets" in block),
    }
    return {
        "policy": policy,
        "acl": acl,
        "public_access_block": block,
        "public": s3_policies.any_of(verdicts.values()),
        "public_by": [source for source, verdict in verdicts.items() if verdict is not False],
    }


def block_of(admin: Admin, name: str, attributes: Mapping[str, str]) -> list[str]:
    if "user.rgw.public-access" not in attributes:
        return []
    settings = from_xml(admin.s3("GET", name, {"publicAccessBlock": ""}))
    return [setting for setting, value in settings.items() if value == "true"]


def _is_public(acl: list[dict[str, str]] | None, ignored: bool) -> bool | None:
    if not ignored and any(each["grantee"] in _GROUPS for each in acl or ()):
        return True
    return None if acl is None or _HIDDEN in acl else False


def _grants(admin: Admin, name: str, owner: str, encoded: str) -> list[dict[str, str]] | None:
    """The grants to users other than the owner. The metadata mostly shows that there are none."""
    users, count = _outline(base64.b64decode(encoded))
    if (users, count) == ([owner], 1):
        return []
    try:
        listed = from_xml(admin.s3("GET", name, {"acl": ""})).get("AccessControlList") or {}
    except Refused:
        return None
    grants, found = listed.get("Grants", []), []
    for grant in grants:
        to = grant.get("Grantee") or {}
        grantee = to.get("ID") or to.get("EmailAddress") or to.get("URI", "").rpartition("/")[2]
        if grantee != owner:
            found += [{"grantee": grantee, "permission": it} for it in grant["Permissions"]]
    # S3 leaves out what was granted through Swift
    return found + [_HIDDEN] * (len(grants) < count)


def _outline(acl: bytes) -> tuple[list[str], int]:
    """The users and the number of grants in an ACL as Ceph encodes it. Each structure begins with
    a version, the oldest compatible version and a length; the first one inside is the owner."""

    def number(offset: int) -> int:
        return int(struct.unpack_from("<I", acl, offset)[0])

    try:
        start = 12 + number(8)
        if (acl[1], acl[start + 1]) != (2, 3):
            return [], 0
        users, at = [], start + 11
        for _ in range(number(start + 7)):
            users.append(acl[at + 4 : at + 4 + number(at)].decode(errors="replace"))
            at += 8 + number(at)
        return users, number(at)
    except (struct.error, IndexError):
        return [], 0
