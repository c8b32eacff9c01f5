"""Users and buckets that radosgw-admin and an S3 client have made keep what is not changed."""

from __future__ import annotations

import json
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from calamari_demo.storage import Gateway
from tests.fixtures.declared import DeclaredStorage
from tests.fixtures.one_field import changes_only
from tests.fixtures.refusals import risk_codes
from tests.fixtures.release import ceph_release
from tests.fixtures.s3 import S3, error_of, foreign_user, refusal, restrictions

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20"), pytest.mark.timeout(600)]

TAGS = [{"Key": "a", "Value": "1"}, {"Key": "b", "Value": "2"}]
RULE = {"ID": "plain", "Status": "Enabled", "Filter": {"Prefix": "a/"}, "Expiration": {"Days": 90}}
RULES = [
    RULE | {"ID": "cold", "Transitions": [{"Days": 9, "StorageClass": "COLD"}]},
    RULE | {"ID": "tags", "Filter": {"And": {"Prefix": "b/", "Tags": TAGS}}},
]
UNMODELLED = RULE | {
    "ID": "sizes",
    "Filter": {"And": {"ObjectSizeGreaterThan": 5, "ObjectSizeLessThan": 50}},
    "NoncurrentVersionExpiration": {"NoncurrentDays": 99999, "NewerNoncurrentVersions": 3},
}
POLICY = """{"Version": "2012-10-17", /* shared by two buckets */ "Statement": [{"Effect": "Allow",
  "Principal": {"AWS": "arn:aws:iam:::user/guest"}, "Action": "s3:GetObject",
  "Resource": ["arn:aws:s3:::full/*", "arn:aws:s3:::other/*"]}]}"""


@pytest.fixture(scope="module", autouse=True)
def ann(radosgw: Gateway) -> Any:
    def admin(line: str) -> None:
        radosgw.admin(*line.split())

    pool = "--data-pool=default.rgw.buckets.data"
    no_index = "--index-pool=default.rgw.buckets.index --placement-index-type=indexless"
    for target, more in (("default-placement --storage-class=COLD", ""), ("blind", no_index)):
        admin(f"zonegroup placement add --rgw-zonegroup=default --placement-id={target}")
        admin(f"zone placement add --rgw-zone=default --placement-id={target} {pool} {more}")
    radosgw.kill()
    radosgw.start()
    foreign_user(radosgw, "guest")
    client = foreign_user(radosgw, "ann", "--email=Ann", "--max-buckets=17", "--caps=usage=read")
    placement = "--placement-id=default-placement --storage-class=COLD --tags=a,b"
    admin(f"user modify --uid=ann --op-mask=read,write --temp-url-key=t {placement}")
    admin("subuser create --uid=ann --subuser=swift --access=read --key-type=swift --gen-secret")
    admin("key create --uid=ann --access-key=second --gen-secret")
    admin("quota enable --uid=ann --quota-scope=user --max-size=1G --max-objects=500")
    admin("quota set --uid=ann --quota-scope=bucket --max-size=1G --max-objects=50")
    if ceph_release() >= 17:
        admin("ratelimit set --uid=ann --ratelimit-scope=user --max-read-ops=9000")
        admin("ratelimit enable --uid=ann --ratelimit-scope=user")
    if ceph_release() >= 19:
        admin("key create --uid=ann --access-key=second --key-active=false")
    return client


def full_bucket(s3: S3, client: Any, name: str, lock: bool) -> Callable[[], Any]:
    """Returns what dumps it."""
    client.create_bucket(Bucket=name, ObjectLockEnabledForBucket=lock)
    cors = {"CORSRules": [{"AllowedMethods": ["GET"], "AllowedOrigins": ["*"]}]}
    settings = {
        "bucket_acl": {"GrantRead": "id=guest", "GrantFullControl": "id=ann"},
        "bucket_policy": {"Policy": POLICY},
        "bucket_lifecycle_configuration": {"LifecycleConfiguration": {"Rules": RULES}},
        "bucket_cors": {"CORSConfiguration": cors},
        "bucket_tagging": {"Tagging": {"TagSet": TAGS}},
        "bucket_request_payment": {"RequestPaymentConfiguration": {"Payer": "Requester"}},
        "public_access_block": {"PublicAccessBlockConfiguration": {"BlockPublicAcls": True}},
    }
    if lock:
        rule = {"DefaultRetention": {"Mode": "GOVERNANCE", "Years": 1}}
        settings["object_lock_configuration"] = {
            "ObjectLockConfiguration": {"ObjectLockEnabled": "Enabled", "Rule": rule}
        }
    if ceph_release() >= 17:
        rules = [{"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "AES256"}}]
        settings["bucket_encryption"] = {"ServerSideEncryptionConfiguration": {"Rules": rules}}
    for setting, arguments in settings.items():
        getattr(client, f"put_{setting}")(Bucket=name, **arguments)
    s3.gateway.admin("quota", "enable", f"--bucket={name}", "--max-size=1G", "--max-objects=0")
    key = f"bucket.instance:{name}:{s3.row('bucket', name)['instance']}"

    def dump() -> Any:
        locked = lock and client.get_object_lock_configuration(Bucket=name)
        return metadata(s3, key) | {"lock": locked and locked["ObjectLockConfiguration"]}

    return dump


def metadata(s3: S3, key: str) -> Any:
    data = json.loads(s3.gateway.admin("metadata", "get", key))["data"]
    attributes = {it["key"].removeprefix("user.rgw."): it["val"] for it in data.pop("attrs")}
    return data.get("bucket_info", data) | attributes


def shown(s3: S3, resource: str, identifier: str, *fields: str) -> dict[str, Any]:
    row = s3.row(resource, identifier)
    return {name: row[name] for name in fields}


def test_one_field_of_a_user_changes_alone(s3: S3, declared: DeclaredStorage) -> None:
    only = partial(changes_only, partial(metadata, s3, "user:ann"))
    fields = "display_name", "email", "max_buckets", "suspended", "quota_objects"
    more = "quota_bytes", "bucket_quota_bytes", "bucket_quota_objects", "rate_limit"
    own = shown(s3, "s3_user", "ann", *fields, *more)
    assert s3.patch("s3_user", "ann", **own).status_code == 304
    with only("display_name"):
        s3.change("s3_user", "ann", **own | {"display_name": "Ann"})
    with only("user_quota.max_objects"):
        s3.ctl("user", "update", "ann", "--quota-objects=600")
    with only("max_buckets"):
        entry = shown(s3, "s3_user", "ann", "name", *fields)
        declared.apply({"s3_users": [entry | {"max_buckets": 18}]})
    for field, value in (("email", "ann@example.com"), ("suspended", True), ("suspended", False)):
        with only(field):
            s3.change("s3_user", "ann", **{field: value}, accept_risks=["wider_access"])
    with only("keys", "subusers"):
        s3.ctl("subuser", "add", "ann", "app")
    if own["rate_limit"]:
        with only("ratelimit"):
            s3.change("s3_user", "ann", rate_limit={"write_ops": 8000})
        assert s3.row("s3_user", "ann")["rate_limit"]["read_ops"] == 9000


def test_one_field_of_a_bucket_changes_alone(
    s3: S3, ann: Any, tmp_path: Path, declared: DeclaredStorage
) -> None:
    only = partial(changes_only, full_bucket(s3, ann, "full", lock=True))
    fields = "owner", "versioning", "policy", "lifecycle", "quota_objects"
    own = shown(s3, "bucket", "full", *fields, "retention", "quota_bytes")
    assert own["lifecycle"] == {"Rules": RULES}
    assert s3.patch("bucket", "full", **own).status_code == 304
    with only("quota.max_size", "quota.max_size_kb"):
        s3.change("bucket", "full", **own | {"quota_bytes": 2**31})
    with only("iam-policy"):
        accepting = "--accept-risk=wider_access", "--accept-risk=in_use"
        (tmp_path / "policy").write_text(POLICY.replace("Get", "Put"), encoding="utf-8-sig")
        s3.ctl("bucket", "update", "full", f"--policy={tmp_path}/policy", *accepting)
    with only("lock"):
        s3.change("bucket", "full", retention={"mode": "governance", "days": 2})
    entry = shown(s3, "bucket", "full", "name", *fields)
    assert "data_lost" not in str(declared.plan({"buckets": [entry]}))
    with only("lc"):
        declared.apply({"buckets": [entry | {"lifecycle": {"Rules": [*RULES, RULE]}}]})


def test_the_endpoint_has_the_cors_rules_that_an_s3_client_has_set(s3: S3, ann: Any) -> None:
    ann.create_bucket(Bucket="web")
    path = s3.path("bucket", "web", "endpoint")
    assert s3.api.get(path).json() == {"urls": [ann.meta.endpoint_url], "cors": None}
    rule = {"AllowedMethods": ["GET"], "AllowedOrigins": ["https://a.example", "https://b.example"]}
    more = {"ID": "up", "AllowedHeaders": ["*"], "ExposeHeaders": ["ETag"], "MaxAgeSeconds": 60}
    ann.put_bucket_cors(Bucket="web", CORSConfiguration={"CORSRules": [rule, rule | more]})
    rules = ann.get_bucket_cors(Bucket="web")["CORSRules"]
    assert (len(rules), s3.api.get(path).json()["cors"]) == (2, {"CORSRules": rules})
    assert "https://b.example" in s3.ctl("bucket", "endpoint", "web")
    assert s3.api.get(s3.path("bucket", "none", "endpoint")).status_code == 404


def test_a_new_owner_resets_only_the_acl_and_the_refusal_says_so(s3: S3, ann: Any) -> None:
    only = partial(changes_only, full_bucket(s3, ann, "given", lock=False))
    with only("flags"):
        s3.change("bucket", "given", versioning=True)
    assert "resets its ACL" in s3.patch("bucket", "given", owner="guest").json()["detail"]
    with only("owner", "acl"):
        s3.change_despite("bucket", "given", "wider_access", "in_use", owner="guest")


def test_a_rule_that_calamari_cannot_check_stays_when_another_is_added(
    s3: S3, ann: Any, declared: DeclaredStorage
) -> None:
    ann.create_bucket(Bucket="rules")
    given = {"Rules": [*RULES, UNMODELLED]}
    ann.put_bucket_lifecycle_configuration(Bucket="rules", LifecycleConfiguration=given)
    rules = s3.row("bucket", "rules")["lifecycle"]["Rules"]
    dump = partial(ann.get_bucket_lifecycle_configuration, Bucket="rules")
    with changes_only(dump, "Rules.3", ignore=["ResponseMetadata"]):
        s3.change("bucket", "rules", lifecycle={"Rules": [*rules, RULE | {"ID": "z"}]})
    entry = {"name": "rules", "owner": "ann"}
    new = declared.put({"buckets": [entry | {"lifecycle": {"Rules": [UNMODELLED | {"ID": "a"}]}}]})
    assert new.status_code == 400
    assert "ObjectSizeGreaterThan" in new.text
    if ceph_release() >= 19:  # earlier gateways have dropped the members of later releases
        with changes_only(dump, "Rules.3", ignore=["ResponseMetadata"]):
            declared.apply({"buckets": [entry | {"lifecycle": {"Rules": rules}}]})


def test_a_transition_needs_a_storage_class_and_a_past_date_is_refused(s3: S3) -> None:
    s3.create("bucket", "cold", owner="guest", lifecycle={"Rules": RULES})
    frozen = RULE | {"Transitions": [{"Days": 9, "StorageClass": "GLACIER"}]}
    reply = s3.patch("bucket", "cold", lifecycle={"Rules": [frozen]})
    assert refusal(reply) == (400, "invalid", "lifecycle")
    assert "GLACIER, only COLD, STANDARD" in reply.json()["detail"]
    past = {"Status": "Enabled", "Expiration": {"Date": "2020-01-01T00:00:00Z"}}
    reply = s3.patch("bucket", "cold", lifecycle={"Rules": [past]})
    assert risk_codes(reply) == {"data_lost"}
    assert "deletes all objects now" in reply.json()["detail"]


def test_a_dropped_limit_is_told_and_a_quota_below_the_usage_refused(s3: S3, ann: Any) -> None:
    prepared = {"bucket_quota_bytes": 2**30, "bucket_quota_objects": 50}
    assert s3.row("s3_user", "ann")["disabled_limits"] == prepared
    (warning,) = s3.preview("s3_user", "ann", bucket_quota_objects=900)["warnings"]
    assert "disabled bucket_quota_bytes of 1 GiB" in warning["message"]
    assert not s3.preview("s3_user", "ann", **prepared)["warnings"]
    ann.create_bucket(Bucket="used")
    ann.put_object(Bucket="used", Key="a", Body=bytes(2048))
    for target in (("bucket", "used"), ("s3_user", "ann")):
        assert risk_codes(s3.patch(*target, quota_bytes=3000)) == {"io_blocked"}
        assert s3.preview(*target, quota_bytes=50000)["commands"]
    refused = s3.patch("s3_user", "ann", bucket_quota_objects=1)
    assert refused.json()["risks"][0]["accept"] == ["io_blocked:bucket used quota_objects 1"]
    # The gateway is the judge: it counts whole blocks, so 2 KiB do not fit into 3,000 bytes
    s3.change_despite("bucket", "used", "io_blocked", quota_bytes=3000)
    assert error_of(ann.put_object, Bucket="used", Key="b", Body=b"x") == "QuotaExceeded"


def test_a_bucket_without_an_index_is_shown_and_never_taken_for_empty(s3: S3) -> None:
    client = foreign_user(s3.gateway, "blind", "--placement-id=blind")
    client.create_bucket(Bucket="blind")
    client.put_object(Bucket="blind", Key="a", Body=b"x")
    row = s3.row("bucket", "blind")
    assert (row["objects"], restrictions(row)) == (None, ["indexless"])
    assert s3.row("s3_user", "blind")["buckets"] == 1
    s3.change_despite("bucket", "blind", "cannot_check", quota_objects=5)
    assert refusal(s3.patch("bucket", "blind", owner="ann")) == (409, "restricted", "owner")
    assert refusal(s3.api.delete(s3.path("bucket", "blind")))[:2] == (409, "restricted")


def test_what_an_account_decides_is_refused_for_its_user_and_bucket(s3: S3) -> None:
    if ceph_release() < 19:
        pytest.xfail("Accounts came with Ceph 19")
    account = json.loads(s3.gateway.admin("account", "create", "--account-name=acme"))["id"]
    client = foreign_user(s3.gateway, "root", f"--account-id={account}", "--account-root")
    client.create_bucket(Bucket="acme")
    assert s3.row("s3_user", "root")["account"] == s3.row("bucket", "acme")["account"] == account
    for field, reply in (
        ("quota_bytes", s3.patch("s3_user", "root", quota_bytes=2**30)),
        ("max_buckets", s3.patch("s3_user", "root", max_buckets=1)),
        (None, s3.api.delete(s3.path("s3_user", "root"))),
        ("owner", s3.api.post(s3.path("bucket"), {"name": "more", "owner": "root"})),
        ("owner", s3.patch("bucket", "acme", owner="ann")),
        ("quota_objects", s3.patch("bucket", "acme", quota_objects=1)),
    ):
        assert refusal(reply) == (409, "restricted", field)
        assert account in reply.json()["detail"]
    with changes_only(partial(metadata, s3, "user:root"), "email"):
        s3.change("s3_user", "root", email="root@example.com")
    s3.change("bucket", "acme", versioning=True)
    s3.done(s3.api.delete(s3.path("bucket", "acme")))
