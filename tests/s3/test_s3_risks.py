"""Which quotas and lifecycle rules are risks. Fixed rows stand in for the gateway's."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from msgspec.structs import replace

from calamari_api.resources.bucket import BucketRow
from calamari_api.resources.s3_user import S3UserRow
from cthulhu.storage.s3 import buckets, users
from cthulhu.storage.s3.bucket_changes import BucketRequestFactory
from tests.fixtures.service.checked_factory import Checked

MIB = 2**20
BUCKET = BucketRow("b", "b", "", "ann", "1", used_bytes=10 * MIB, objects=10, old_version_bytes=0)
ANN = S3UserRow("ann", "ann", "", buckets=1, used_bytes=10 * MIB, objects=10)


@pytest.fixture
def codes(monkeypatch):
    def of(body, owner=ANN, **held):
        row = replace(BUCKET, **held)
        monkeypatch.setattr(buckets, "inventory", lambda _: SimpleNamespace(get=lambda _: row))
        monkeypatch.setattr(users, "inventory", lambda _: SimpleNamespace(find=lambda _: owner))
        plan = Checked("bucket", BucketRequestFactory(None)).update("b", body)
        return [risk.code for risk in plan.risks]

    return of


@pytest.mark.parametrize(
    ("held", "body", "expected"),
    [
        ({}, {"quota_bytes": 11 * MIB}, []),
        ({}, {"quota_bytes": 10 * MIB}, ["io_blocked"]),
        ({}, {"quota_objects": 10}, ["io_blocked"]),
        ({"objects": 10_000}, {"quota_bytes": 11 * MIB}, ["io_blocked"]),
        ({"quota_bytes": MIB}, {"quota_bytes": 2 * MIB}, []),
        ({"quota_bytes": MIB}, {"quota_objects": 11}, []),
        ({"quota_bytes": MIB}, {"quota_bytes": None}, []),
        ({"used_bytes": None}, {"quota_bytes": MIB}, ["cannot_check"]),
    ],
)
def test_a_quota_is_a_risk_only_if_it_is_tighter_and_reached(codes, held, body, expected):
    assert codes(body, **held) == expected


def test_without_its_own_quota_a_bucket_gets_that_of_its_owner(codes):
    owner = replace(ANN, bucket_quota_bytes=MIB)
    assert codes({"quota_bytes": None}, owner, quota_bytes=20 * MIB) == ["io_blocked"]


def expiry(days=30, prefix="", status="Enabled", **more):
    action = more or {"Expiration": {"Days": days}}
    return {"Rules": [{"ID": "a", "Status": status, "Filter": {"Prefix": prefix}} | action]}


OLD_VERSIONS = expiry(NoncurrentVersionExpiration={"NoncurrentDays": 1})


@pytest.mark.parametrize(
    ("held", "lifecycle", "is_risk"),
    [
        ({}, expiry(), True),
        ({"objects": None}, expiry(), True),
        ({"objects": 0}, expiry(), False),
        ({"objects": 0}, expiry(Expiration={"Date": "2020-01-01T00:00:00Z"}), True),
        ({}, expiry(status="Disabled"), False),
        ({}, expiry(AbortIncompleteMultipartUpload={"DaysAfterInitiation": 1}), False),
        ({}, OLD_VERSIONS, False),
        ({"old_version_bytes": None}, OLD_VERSIONS, True),
        ({"lifecycle": expiry()}, expiry(60, "logs/"), False),
        ({"lifecycle": expiry()}, expiry(7), True),
        ({"lifecycle": expiry(prefix="logs/")}, expiry(), True),
        ({"lifecycle": expiry(status="Disabled")}, expiry(), True),
        ({"lifecycle": expiry()}, None, False),
    ],
)
def test_a_rule_is_a_risk_if_it_deletes_stored_objects_sooner(codes, held, lifecycle, is_risk):
    assert codes({"lifecycle": lifecycle}, **held) == ["data_lost"] * is_risk
