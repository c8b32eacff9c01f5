"""Checks a new policy against its bucket, and tells who gains access by it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase
from typing import Any

from calamari_agent.protocol.s3_policies import ANYBODY, Statement, is_public, statements_of
from calamari_api.resources.bucket import BucketRow

from ...errors import Conflict, Invalid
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


def openings(held: Mapping[str, Any], policy: str | None) -> list[Opening]:
    """`held` is the bucket's row, as in `RequestFactory.openings`."""
    if policy == held.get("policy"):
        return []
    old, new = statements_of(held.get("policy")), statements_of(policy)
    if old is None or new is None:
        message = "The policies cannot be compared, so the new one may admit anybody"
        return [Opening("policy", EVERYBODY, message)]
    found = []
    for statement, who in _only_in(new, old, denies=False):
        where = ", under a condition" if statement.condition else ""
        found.append(Opening("policy", who, f"The policy allows {who} {_scope(statement)}{where}"))
    is_open = is_public(policy) is not False or "acl" in held.get("public_by", ())
    for statement, who in _only_in(old, new, denies=True):
        to = who if who != EVERYBODY or is_open else "the bucket's users"
        message = f"The policy drops or weakens a Deny of {_scope(statement)} for {to}"
        found.append(Opening("policy", to, message))
    return list(dict.fromkeys(found))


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
