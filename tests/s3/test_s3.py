"""Object storage from the first user to the deletion of a bucket with data."""

from __future__ import annotations

import pytest

from tests.fixtures.s3 import S3, refusal

pytestmark = [
    pytest.mark.slow,
    pytest.mark.smoke,
    pytest.mark.rotating("ceph18", "ceph20"),
    pytest.mark.timeout(400),
]


def test_a_new_key_fills_a_new_bucket_which_is_deleted_only_with_a_confirmation(s3: S3) -> None:
    s3.create("s3_user", "ann")
    s3.create("bucket", "photos", owner="ann", quota_objects=5)
    client = s3.client("ann")
    client.put_object(Bucket="photos", Key="a", Body=b"abc")
    row = s3.row("bucket", "photos")
    assert (row["owner"], row["used_bytes"], row["quota_objects"]) == ("ann", 3, 5)
    assert [each["owner"] for each in s3.row("bucket")] == ["ann"]

    refused = s3.api.delete(s3.path("bucket", "photos"))
    assert refusal(refused) == (409, "confirmation_required", "confirm")
    confirm = "delete photos with 3 bytes and 0 clients"
    s3.done(s3.command("bucket", "photos", "remove", confirm=confirm))
    assert client.list_buckets()["Buckets"] == []
