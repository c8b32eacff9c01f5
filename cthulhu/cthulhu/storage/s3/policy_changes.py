"""Checks a new policy against its bucket, and tells who gains or loses access by it."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase
from ipaddress import ip_network
from typing import Any

from calamari_agent.protocol.s3_policies import ANYBODY, Statement, is_public, statements_of
from calamari_api.resources.bucket import BucketRow
from calamari_api.risks import IN_USE, Risk

from ...errors import Conflict, Invalid, listed
from ...requests.plan import EVERYBODY, Opening


class PublicAccessBlocked(Conflict):
    code, title = "public_access_blocked", "The bucket must not be public"


def check(row: BucketRow, policy: str | None) -> None:
    """Resources that the present policy already names are not checked."""
    for resource in sorted(_resources(policy) - _resources(row.policy)):
        if not _can_match(resource, row):
            raise Invalid(
                f"The resource {resource} is not in this bucket, so it would match nothing. "
                f"Resources begin with arn:aws:s3:::{row.name}",
                field="policy",
            )
    if "BlockPublicPolicy" in row.public_access_block and is_public(policy):
        raise PublicAccessBlocked(
            f"The policy admits everybody, and {row.id} has BlockPublicPolicy in its public "
            "access block",
            field="policy",
        )


def openings(bucket: str, held: Mapping[str, Any], policy: str | None) -> list[Opening]:
    """Return who gains access. `held` is the bucket's row, as in `RequestFactory.openings`. The
    policy of a new bucket opens nothing by admitting the users or networks that it names."""
    if policy == held.get("policy"):
        return []
    old, new = statements_of(held.get("policy")), statements_of(policy)
    if old is None or new is None:
        message = "The policies cannot be compared, so the new one may admit anybody"
        return [Opening("policy", EVERYBODY, message, (f"bucket {bucket} to {EVERYBODY}",))]
    found = []
    for statement, who in _only_in(new, old, denies=False):
        if not held and (who != EVERYBODY or _is_for_networks(statement)):
            continue
        where = ", under a condition" if statement.condition else ""
        message = f"The policy allows {who} {_scope(statement)}{where}"
        found.append(Opening("policy", who, message, (_entry(bucket, "to", who, statement),)))
    is_open = is_public(policy) is not False or "acl" in held.get("public_by", ())
    for statement, who in _only_in(old, new, denies=True):
        to = who if who != EVERYBODY or is_open else "the bucket's users"
        message = f"The policy drops or weakens a Deny of {_scope(statement)} for {to}"
        found.append(Opening("policy", to, message, (_entry(bucket, "to", to, statement),)))
    return list(dict.fromkeys(found))


def risks_to_clients(row: BucketRow, policy: str | None) -> list[Risk]:
    """Return the risk to those who lose access. The gateway does not know who uses a bucket."""
    old, new = statements_of(row.policy), statements_of(policy)
    if old is None or new is None:
        detail = "The policies cannot be compared, so the new one may lock out any client"
        return [Risk.of(IN_USE, detail, [f"bucket {row.id} by {EVERYBODY}"])]
    losses = [*_only_in(new, old, denies=True), *_only_in(old, new, denies=False)]
    if not losses:
        return []
    told = listed(list(dict.fromkeys(f"{who} ({_scope(it)})" for it, who in losses)), 3)
    detail = f"The policy of {row.id} would deny, or no longer allow, requests of {told}"
    return [Risk.of(IN_USE, detail, [_entry(row.id, "by", who, it) for it, who in losses])]


def _entry(bucket: str, preposition: str, who: str, statement: Statement) -> str:
    """Return a short name of a statement's effect, which changes with all but its `Sid`."""
    effect = {name: it for name, it in statement.given.items() if name not in ("Sid", "Principal")}
    digest = hashlib.sha256(json.dumps(effect, sort_keys=True).encode()).hexdigest()[:8]
    return f"bucket {bucket} {preposition} {who} {digest}"


def _is_for_networks(statement: Statement) -> bool:
    try:
        given = statement.condition["IpAddress"]["aws:SourceIp"]
        named = given if isinstance(given, list) else [given]
        return all(ip_network(each, strict=False).prefixlen > 1 for each in named)
    except (KeyError, TypeError, ValueError):
        return False


def _only_in(
    these: list[Statement], those: list[Statement], denies: bool
) -> Iterator[tuple[Statement, str]]:
    alike = [each for each in those if each.denies == denies]
    for statement in (each for each in these if each.denies == denies):
        for principal in statement.principals:
            if not any(each.covers(statement, principal) for each in alike):
                yield statement, EVERYBODY if principal == ANYBODY else principal


def _scope(statement: Statement) -> str:
    def named(member: str) -> str:
        is_negated = f"Not{member}" in statement.given
        value = statement.given.get("Not" * is_negated + member, "*")
        values = value if isinstance(value, list) else [value]
        return "all but " * is_negated + ", ".join(map(str, values))

    return f"{named('Action')} on {named('Resource')}"


def _resources(policy: str | None) -> set[str]:
    return {resource for each in statements_of(policy) or () for resource in each.resources}


def _can_match(resource: str, row: BucketRow) -> bool:
    parts = resource.split(":", 5)
    if len(parts) < 6:
        return resource == "*"
    # A `*` also matches the slash after the bucket's name, and a variable may stand for anything
    start, star, _ = parts[5].replace("${", "*").partition("/")[0].partition("*")
    return parts[4] in ("", "*", row.tenant) and fnmatchcase(row.name, start + star)
