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
