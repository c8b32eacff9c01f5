"""Which policies are public, which changes widen access, and which resources fit a bucket."""

from __future__ import annotations

import json

import pytest

from calamari_agent.protocol.s3_policies import is_public
from calamari_api.resources.bucket import BucketRow
from cthulhu.errors import Invalid
from cthulhu.storage.s3 import policy_changes
from cthulhu.storage.s3.bucket_changes import BucketRequestFactory
from cthulhu.storage.s3.user_changes import S3UserRequestFactory

ANN = "arn:aws:iam:::user/ann"
OPEN = {"Effect": "Allow", "Principal": "*", "Action": "s3:Get*", "Resource": "arn:aws:s3:::site/*"}
FOR_ANN = OPEN | {"Principal": {"AWS": [ANN]}}
DENY = OPEN | {"Effect": "Deny"}
DENY_ONE = DENY | {"Resource": "arn:aws:s3:::site/a"}
ALL_BUT_ANN = {"Effect": "Allow", "NotPrincipal": {"AWS": ANN}, "Action": "*", "Resource": "*"}
OFFICE = {"Condition": {"IpAddress": {"aws:SourceIp": "10.0.0.0/8"}}}
NO_TLS = {"Condition": {"Bool": {"aws:SecureTransport": "false"}}}
SITE = BucketRow("acme/site", "site", "acme")


def text(statements: object) -> str | None:
    return json.dumps({"Statement": statements}) if statements else None


@pytest.mark.parametrize(
    ("statements", "expected"),
    [
        (OPEN, True),
        ([OPEN | {"Principal": {"AWS": [ANN, "*"]}}], True),
        ([ALL_BUT_ANN], True),
        ([OPEN, DENY_ONE], True),
        ([OPEN, DENY | NO_TLS], True),
        ([OPEN | OFFICE], None),
        ([OPEN, DENY | OFFICE], None),
        (["nonsense"], None),
        ([OPEN, DENY], False),
        ([FOR_ANN], False),
        ([], False),
    ],
)
def test_a_policy_is_public_if_anybody_can_meet_it(statements, expected) -> None:
    assert is_public(text(statements)) is expected


@pytest.mark.parametrize(
    ("old", "new", "gainers"),
    [
        ([], [FOR_ANN], [ANN]),
        ([FOR_ANN], [FOR_ANN | {"Action": "s3:*"}], [ANN]),
        ([FOR_ANN | {"Action": "s3:Get?"}], [FOR_ANN], [ANN]),
        ([OPEN | OFFICE], [OPEN], ["everybody"]),
        ([ALL_BUT_ANN], [FOR_ANN], [ANN]),
        ([OPEN, DENY_ONE], [OPEN], ["everybody"]),
        ([OPEN, DENY], [OPEN, DENY | OFFICE], ["everybody"]),
        ([DENY], [], ["the bucket's users"]),
        ([OPEN], [FOR_ANN | OFFICE | {"Action": ["s3:GetObject"]}], []),
        ([OPEN, DENY_ONE], [DENY, OPEN | {"Sid": "new"}], []),
        ([OPEN], [], []),
    ],
)
def test_only_those_who_gain_access_are_named(old, new, gainers) -> None:
    found = BucketRequestFactory.openings({"policy": text(old)}, {"policy": text(new)})
    assert [each.to for each in found] == gainers


@pytest.mark.parametrize(
    ("statement", "is_risk"),
    [
        (FOR_ANN, False),
        (OPEN | OFFICE, False),
        (DENY, False),
        (OPEN, True),
        (ALL_BUT_ANN, True),
        (OPEN | NO_TLS, True),
        (OPEN | {"Condition": {"IpAddress": {"aws:SourceIp": ["10.0.0.0/8", "::/0"]}}}, True),
        (OPEN | {"Condition": {"NotIpAddress": {"aws:SourceIp": "10.0.0.0/8"}}}, True),
    ],
)
def test_a_new_bucket_may_admit_named_users_and_networks(statement, is_risk) -> None:
    given = {"name": "site", "owner": "ann", "policy": text([statement])}
    assert bool(BucketRequestFactory.openings({}, given)) == is_risk


def test_accepting_one_grant_accepts_no_other() -> None:
    def entries(name, statement):
        given = {"name": name, "owner": "acme$ann", "policy": text([statement])}
        return BucketRequestFactory.openings({}, given)[0].risk.accept

    assert entries("site", OPEN) == entries("acme/site", OPEN | {"Sid": "other"})
    assert entries("site", OPEN) != entries("site", OPEN | {"Action": "s3:*"})
    assert entries("site", OPEN) != entries("other", OPEN)


@pytest.mark.parametrize(
    ("old", "new", "is_risk"),
    [
        ([], [DENY | NO_TLS], True),
        ([FOR_ANN], [], True),
        ([OPEN], [OPEN | OFFICE], True),
        ([DENY], [DENY_ONE], False),
        ([FOR_ANN], [OPEN], False),
        ([], [FOR_ANN], False),
    ],
)
def test_a_new_denial_or_a_lost_grant_locks_clients_out(old, new, is_risk) -> None:
    row = BucketRow("site", "site", "", policy=text(old))
    assert bool(policy_changes.risks_to_clients(row, text(new))) == is_risk


def test_the_end_of_a_suspension_widens_access() -> None:
    assert S3UserRequestFactory.openings({"id": "ann", "suspended": True}, {"suspended": False})
    assert not S3UserRequestFactory.openings({}, {"suspended": False})


@pytest.mark.parametrize("end", [":site", "acme:site/a:b", ":*", ":s*.txt", ":${aws:username}/*"])
def test_a_resource_that_can_be_in_the_bucket_is_taken(end: str) -> None:
    policy_changes.check(SITE, text(OPEN | {"Resource": ["*", f"arn:aws:s3::{end}"]}))


@pytest.mark.parametrize("member", ["Resource", "NotResource"])
@pytest.mark.parametrize("end", [":stie/*", ":site2*", ":Site", "other:site", "site"])
def test_any_other_resource_is_refused(member: str, end: str) -> None:
    with pytest.raises(Invalid, match="not in this bucket"):
        policy_changes.check(SITE, text(OPEN | {member: f"arn:aws:s3::{end}"}))
