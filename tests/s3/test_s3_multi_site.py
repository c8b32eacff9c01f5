"""The master zone of a real realm."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from botocore.exceptions import ClientError

from calamari_demo.storage import Gateway
from tests.fixtures.agent import LoadAgent
from tests.fixtures.s3 import S3, SECRET, foreign_user, refusal, restrictions
from tests.fixtures.stack import Calamari
from tests.fixtures.storage import s3_client

from .realm import follow_advice, realm

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20"), pytest.mark.timeout(600)]


@pytest.fixture(scope="module", autouse=True)
def far(calamari: Calamari, radosgw: Gateway) -> Iterator[Gateway]:
    foreign_user(radosgw, "ann").create_bucket(Bucket="here")
    with realm(radosgw, master="default") as made:
        follow_advice(calamari, radosgw)
        yield made


def test_a_bucket_of_another_zone_group_is_neither_empty_nor_deleted(
    s3: S3, far: Gateway, load_agent: LoadAgent
) -> None:
    client = s3_client(far.url, "ann", SECRET)

    def created() -> bool:
        try:
            return bool(client.create_bucket(Bucket="away"))
        except ClientError:  # the user has not arrived there yet
            return False

    s3.calamari.wait_for(created, 120, 1)
    client.put_object(Bucket="away", Key="a", Body=b"x")
    row = s3.row("bucket", "away")
    assert (row["zonegroup"], row["objects"], row["used_bytes"]) == ("far", None, None)
    assert restrictions(row) == ["other_zonegroup"]
    cors = {"CORSRules": [{"AllowedMethods": ["GET"], "AllowedOrigins": ["*"]}]}
    client.put_bucket_cors(Bucket="away", CORSConfiguration=cors)
    assert s3.api.get(s3.path("bucket", "away", "endpoint")).json() == {"urls": [], "cors": cors}
    for reply in (
        s3.api.delete(s3.path("bucket", "away")),
        s3.api.get(s3.path("bucket", "away", "deletion")),
        s3.patch("bucket", "away", versioning=True),
    ):
        assert refusal(reply)[:2] == (409, "restricted")
        assert "zone group far" in reply.json()["detail"]
    step = ["calamari s3 bucket rm", {"bucket": "away", "instance": row["instance"], "purge": True}]
    outcome = load_agent().rados_commands(s3.calamari.fsid, "ceph", [step])
    assert "zone group far" in outcome["error_status"]
    assert client.get_object(Bucket="away", Key="a")["Body"].read() == b"x"


def test_users_and_the_buckets_of_this_zone_group_are_managed(s3: S3) -> None:
    s3.change("s3_user", "ann", quota_objects=9)
    s3.create("bucket", "new", owner="ann")
    s3.done(s3.api.delete(s3.path("bucket", "new")))


def test_a_bucket_that_another_zone_has_too_is_changed_but_not_deleted(s3: S3) -> None:
    s3.gateway.kill()
    s3.gateway.admin("zone", "create", "--rgw-zone=second")
    s3.gateway.admin("period", "update", "--commit")
    s3.gateway.start()
    assert restrictions(s3.row("bucket", "here")) == ["replicated"]
    assert refusal(s3.api.delete(s3.path("bucket", "here")))[:2] == (409, "restricted")
    s3.change("bucket", "here", quota_objects=9)
