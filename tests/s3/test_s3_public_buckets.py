"""A bucket is marked as public when the real gateway lets a client without a key in."""

from __future__ import annotations

import contextlib
import json
from http.client import HTTPConnection, HTTPResponse
from typing import Any

import pytest

from calamari_demo.storage import Gateway
from tests.fixtures.declared import DeclaredStorage
from tests.fixtures.refusals import risk_codes
from tests.fixtures.s3 import S3, foreign_user, refusal

pytestmark = [
    pytest.mark.slow,
    pytest.mark.blocking("ceph20"),
    pytest.mark.rotating("ceph18"),
    pytest.mark.timeout(600),
]

BLOCKS = ("BlockPublicAcls", "IgnorePublicAcls", "BlockPublicPolicy", "RestrictPublicBuckets")


@pytest.fixture(scope="module", autouse=True)
def ann(radosgw: Gateway) -> Any:
    return foreign_user(radosgw, "ann")


def policy(name: str, *changes: dict[str, Any]) -> str:
    allow = {"Effect": "Allow", "Principal": "*", "Action": "s3:ListBucket"}
    allow["Resource"] = f"arn:aws:s3:::{name}"
    return json.dumps({"Statement": [allow | each for each in changes or [{}]]})


def call(s3: S3, method: str, path: str, headers: Any = ()) -> HTTPResponse:
    with contextlib.closing(HTTPConnection("127.0.0.1", s3.gateway.port, timeout=30)) as connection:
        connection.request(method, path, headers=dict(headers))
        return connection.getresponse()


def test_lists_mark_the_buckets_that_anybody_can_read(s3: S3, ann: Any) -> None:
    s3.calamari.findings("public_bucket")  # so the checkup asks before Calamari has its RGW user
    ann.create_bucket(Bucket="private")
    for number, block in enumerate((None, *BLOCKS)):
        names = by_acl, by_policy = f"acl-{number}", f"policy-{number}"
        ann.create_bucket(Bucket=by_acl, ACL="public-read")
        ann.create_bucket(Bucket=by_policy)
        ann.put_bucket_policy(Bucket=by_policy, Policy=policy(by_policy))
        for name in names if block else ():
            ann.put_public_access_block(Bucket=name, PublicAccessBlockConfiguration={block: True})
    rows = s3.api.get(s3.path("bucket") + "?fresh=true").json()
    marks = {it["id"]: it["public"] for it in rows if it["id"].startswith(("acl", "p"))}
    assert marks == {name: call(s3, "GET", f"/{name}").status == 200 for name in marks}
    assert (marks["private"], marks["acl-0"], marks["policy-0"]) == (False, True, True)
    assert s3.row("bucket", "acl-0")["acl"] == [{"grantee": "AllUsers", "permission": "READ"}]
    printed = {line.split()[0]: line.split()[-2] for line in s3.ctl("bucket", "list").splitlines()}
    assert (printed["ID"], printed["private"], printed["acl-0"]) == ("PUBLIC", "no", "yes")
    public = {name for name, is_public in marks.items() if is_public}
    s3.calamari.wait_for(lambda: s3.calamari.findings("public_bucket").keys() == public, 90, 2)


def test_a_condition_or_a_grant_through_swift_leaves_it_unknown(s3: S3, ann: Any) -> None:
    office = {"Condition": {"IpAddress": {"aws:SourceIp": "10.0.0.0/8"}}}
    s3.create("bucket", "office", owner="ann", policy=policy("office", office))
    swift = "--subuser=ann:swift", "--access=full", "--key-type=swift", "--secret=swift"
    s3.gateway.admin("subuser", "create", "--uid=ann", *swift)
    login = call(s3, "GET", "/auth", {"X-Auth-User": "ann:swift", "X-Auth-Key": "swift"})
    headers = {"X-Auth-Token": login.headers["X-Auth-Token"], "X-Container-Read": ".r:*"}
    assert call(s3, "PUT", "/swift/v1/container", headers).status == 201
    for name, source in (("office", "policy"), ("container", "acl")):
        row = s3.row("bucket", name)
        assert (row["public"], row["public_by"]) == (None, [source])
    assert "unknown" in s3.ctl("bucket", "list", "--fresh")


def test_a_mistyped_resource_and_a_blocked_policy_are_refused_at_once(s3: S3, ann: Any) -> None:
    ann.create_bucket(Bucket="site")
    mistyped = policy("site", {}, {"Effect": "Deny", "Resource": "arn:aws:s3:::stie/private.txt"})
    assert refusal(s3.patch("bucket", "site", policy=mistyped)) == (400, "invalid", "policy")
    block = {"BlockPublicPolicy": True}
    ann.put_public_access_block(Bucket="site", PublicAccessBlockConfiguration=block)
    reply = s3.patch("bucket", "site", policy=policy("site"))
    assert refusal(reply) == (409, "public_access_blocked", "policy")


@pytest.mark.refuses("bucket create")
def test_previews_and_plans_mark_a_new_public_bucket(s3: S3, declared: DeclaredStorage) -> None:
    closed = {"name": "new", "owner": "ann"}
    public = closed | {"policy": policy("new")}
    assert s3.preview("bucket", **closed)["commands"]
    assert risk_codes(s3.api.post(s3.path("bucket"), public)) == {"wider_access"}
    assert "new" not in json.loads(s3.gateway.admin("bucket", "list"))
    assert "wider_access" not in str(declared.plan({"buckets": [closed]}))
    assert "wider_access" in str(declared.plan({"buckets": [public]}))
