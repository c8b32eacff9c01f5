"""Buckets on a real gateway, tried with boto3: settings, owners, and the guards of deletion."""

from __future__ import annotations

import json
from typing import Any

import pytest

from tests.fixtures.agent import LoadAgent
from tests.fixtures.changes import accepted
from tests.fixtures.s3 import S3, error_of, refusal

pytestmark = [
    pytest.mark.slow,
    pytest.mark.blocking("ceph20"),
    pytest.mark.rotating("ceph18"),
    pytest.mark.timeout(600),
]

BUCKET = "bucket"
TAGS = [{"Key": "b", "Value": "<ü>"}, {"Key": "a", "Value": "1"}]
RULES = [
    {
        "ID": "all",
        "Status": "Enabled",
        "AbortIncompleteMultipartUpload": {"DaysAfterInitiation": 2},
    },
    {"ID": "prefix", "Status": "Enabled", "Prefix": "a b/", "Expiration": {"Days": 30}},
    {
        "ID": "one tag",
        "Status": "Disabled",
        "Filter": {"And": {"Prefix": "c/", "Tags": TAGS[:1]}},
        "NoncurrentVersionExpiration": {"NoncurrentDays": 7},
    },
    {"Status": "Enabled", "Filter": {"And": {"Tags": TAGS}}, "Expiration": {"Days": 9}},
    {"Status": "Enabled", "Prefix": "d/", "Expiration": {"ExpiredObjectDeleteMarker": True}},
    {"Status": "Enabled", "Prefix": "e/", "Expiration": {"Date": "2040-01-01T00:00:00Z"}},
]


def deletion(s3: S3, name: str) -> Any:
    return s3.api.get(s3.path(BUCKET, name, "deletion")).json()


def policy(effect: str, principal: str, name: str) -> dict[str, Any]:
    statement = {
        "Effect": effect,
        "Principal": {"AWS": [f"arn:aws:iam:::user/{principal}"]},
        "Action": "s3:*",
        "Resource": [f"arn:aws:s3:::{name}", f"arn:aws:s3:::{name}/*"],
    }
    return {"Version": "2012-10-17", "Statement": [statement]}


@pytest.mark.parametrize(("tenant", "uid"), [("", "Zoë 'a'"), ("acme", "bob")])
@pytest.mark.refuses("bucket update", "bucket remove")
def test_a_bucket_is_created_changed_given_away_and_purged(s3: S3, tenant: str, uid: str) -> None:
    owner, name = (f"{tenant}${uid}", f"{tenant}/b.1") if tenant else (uid, "b.1")
    for each in (owner, f"{owner}2"):
        s3.create("s3_user", each)
    s3.create(BUCKET, "b.1", owner=owner, quota_objects=2)
    again = s3.api.post(s3.path(BUCKET), {"name": name, "owner": f"{owner}2"})
    assert refusal(again) == (409, "conflict", "name")
    client, heir = s3.client(owner), s3.client(f"{owner}2")
    for key in ("a", "ü $'\""):
        client.put_object(Bucket="b.1", Key=key, Body=b"abc")
    assert error_of(client.put_object, Bucket="b.1", Key="c", Body=b"x") == "QuotaExceeded"

    s3.change(BUCKET, name, quota_objects=0, quota_bytes=10**6 + 1)
    s3.change_despite(BUCKET, name, "data_lost", lifecycle={"Rules": RULES})
    assert len(client.get_bucket_lifecycle_configuration(Bucket="b.1")["Rules"]) == len(RULES)
    assert s3.patch(BUCKET, name, lifecycle=s3.row(BUCKET, name)["lifecycle"]).status_code == 304
    s3.change_despite(BUCKET, name, "wider_access", "in_use", owner=f"{owner}2", versioning=True)
    assert heir.get_bucket_versioning(Bucket="b.1")["Status"] == "Enabled"
    s3.change(BUCKET, name, versioning=False)
    back = s3.patch(BUCKET, name, owner=owner)
    assert refusal(back) == (409, "restricted", "owner")
    assert "has versions" in back.json()["detail"]
    assert heir.get_object(Bucket="b.1", Key="a")["Body"].read() == b"abc"
    assert error_of(client.get_object, Bucket="b.1", Key="a") == "AccessDenied"
    (row,) = (each for each in s3.row(BUCKET) if each["id"] == name)
    assert (row["used_bytes"], row["objects"], row["objects_per_shard"]) == (6, 2, 1)
    assert (row["owner"], row["quota_bytes"], row["tenant"]) == (f"{owner}2", 10**6 + 1, tenant)
    assert len(row["lifecycle"]["Rules"]) == len(RULES)
    s3.change(BUCKET, name, lifecycle=None)

    old = deletion(s3, name)["confirm"]
    heir.put_object(Bucket="b.1", Key="more", Body=bytes(5000))
    refused = s3.command(BUCKET, name, "remove", confirm=old)
    assert refusal(refused) == (409, "confirmation_required", "confirm")
    s3.done(s3.command(BUCKET, name, "remove", confirm=deletion(s3, name)["confirm"]))
    assert heir.list_buckets()["Buckets"] == []
    assert name not in [each["id"] for each in s3.row(BUCKET)]


def test_a_policy_is_checked_applied_and_removed_even_if_it_locks_the_owner_out(s3: S3) -> None:
    for uid in ("host", "guest"):
        s3.create("s3_user", uid)
    s3.create(BUCKET, "policy", owner="host", policy=policy("Allow", "guest", "policy"))
    host, guest = s3.client("host"), s3.client("guest")
    guest.list_objects(Bucket="policy")
    for bad in ("{not json", "[1]", {"Version": "2012-10-17"}):
        assert refusal(s3.patch(BUCKET, "policy", policy=bad)) == (400, "invalid", "policy")
    odd = {"Statement": [{"Effect": "Maybe"}]}
    request = accepted(s3.patch(BUCKET, "policy", policy=odd, accept_risks=["in_use"]))
    assert "Check the policy" in s3.calamari.wait_for_request(request)["error_message"]
    s3.change_despite(
        BUCKET, "policy", "in_use", policy=json.dumps(policy("Deny", "host", "policy"))
    )
    assert error_of(host.list_objects, Bucket="policy") == "AccessDenied"
    s3.change_despite(BUCKET, "policy", "wider_access", policy=None)
    host.list_objects(Bucket="policy")
    assert error_of(guest.list_objects, Bucket="policy") == "AccessDenied"


def test_the_owner_needs_no_key_and_a_suspended_one_keeps_its_buckets_manageable(s3: S3) -> None:
    s3.create("s3_user", "keyless", max_buckets=1)
    key = s3.row("s3_user", "keyless")["keys"][0]["access_key"]
    s3.done(s3.command("s3_user", "keyless", "remove_key", access_key=key))
    s3.create(BUCKET, "keyless", owner="keyless")
    for change, word in (
        ({"display_name": "K"}, "max_buckets"),
        ({"suspended": True, "accept_risks": ["in_use"]}, "suspended"),
    ):
        s3.change("s3_user", "keyless", **change)
        refused = s3.api.post(s3.path(BUCKET), {"name": "second", "owner": "keyless"})
        assert (refused.status_code, word in refused.json()["detail"]) == (409, True)
    s3.change(BUCKET, "keyless", versioning=True)
    s3.done(s3.api.delete(s3.path(BUCKET, "keyless")))
    assert s3.in_ceph("keyless")["keys"] == []


def test_a_bucket_with_object_lock_is_never_purged(s3: S3, load_agent: LoadAgent) -> None:
    s3.create("s3_user", "vault")
    retention = {"mode": "governance", "days": 2}
    s3.create(BUCKET, "vault", owner="vault", object_lock=True, retention=retention)
    client = s3.client("vault")
    version = client.put_object(Bucket="vault", Key="a", Body=b"x")["VersionId"]
    target = {"Bucket": "vault", "Key": "a", "VersionId": version}
    assert error_of(client.delete_object, **target) == "AccessDenied"
    assert refusal(s3.patch(BUCKET, "vault", versioning=False)) == (409, "conflict", "versioning")
    refused = s3.command(BUCKET, "vault", "remove", confirm=deletion(s3, "vault")["confirm"])
    assert refusal(refused)[:2] == (409, "object_lock")
    row = s3.row(BUCKET, "vault")
    assert (row["versioning"], row["object_lock"], row["retention"]) == (True, True, retention)
    assert "object lock" in removal(s3, load_agent(), "vault", row["instance"], purge=True)

    s3.change(BUCKET, "vault", retention=None)
    client.delete_object(**target, BypassGovernanceRetention=True)
    s3.done(s3.api.delete(s3.path(BUCKET, "vault")))


def removal(s3: S3, agent: Any, name: str, instance: str, purge: bool) -> str:
    command = ["calamari s3 bucket rm", {"bucket": name, "instance": instance, "purge": purge}]
    return str(agent.rados_commands(s3.calamari.fsid, "ceph", [command])["error_status"])


def test_the_agent_deletes_neither_a_successor_nor_objects_that_came_later(
    s3: S3, load_agent: LoadAgent
) -> None:
    s3.create("s3_user", "late")
    client, agent = s3.client("late"), load_agent()
    client.create_bucket(Bucket="late")
    first = s3.row(BUCKET, "late")["instance"]
    client.delete_bucket(Bucket="late")
    assert removal(s3, agent, "late", first, purge=True) == ""
    client.create_bucket(Bucket="late")
    client.put_object(Bucket="late", Key="a", Body=b"x")
    assert "created again" in removal(s3, agent, "late", first, purge=True)
    second = s3.row(BUCKET, "late")["instance"]
    assert "has gained objects" in removal(s3, agent, "late", second, purge=False)
    assert client.get_object(Bucket="late", Key="a")["Body"].read() == b"x"


@pytest.mark.parametrize("name", ["marker", "upload", "nothing"])
@pytest.mark.refuses("bucket delete")
def test_a_delete_marker_an_upload_or_an_empty_object_needs_a_confirmation(
    s3: S3, name: str
) -> None:
    s3.create("s3_user", name)
    s3.create(BUCKET, name, owner=name, versioning=True)
    client = s3.client(name)
    calls = {"marker": client.delete_object, "upload": client.create_multipart_upload}
    calls.get(name, client.put_object)(Bucket=name, Key="a")
    assert refusal(s3.api.delete(s3.path(BUCKET, name)))[1] == "confirmation_required"
    s3.done(s3.command(BUCKET, name, "remove", confirm=deletion(s3, name)["confirm"]))
    assert client.list_buckets()["Buckets"] == []


def test_bad_names_get_a_clear_error(s3: S3) -> None:
    for name in ("a b c", "Upper", "ü-bucket", "-dash", "a$b", "x/name", "10.0.0.1", "admin"):
        refused = s3.api.post(s3.path(BUCKET), {"name": name, "owner": "nobody"})
        assert refusal(refused) == (400, "invalid", "name")
    for name in ("a b c", "ü", "a$b", "x/y/z", "a:b", "'\"", "?x#"):
        assert s3.api.get(s3.path(BUCKET, name)).status_code == 404
        assert s3.api.delete(s3.path(BUCKET, name)).status_code == 404
    refused = s3.api.post(s3.path(BUCKET), {"name": "good", "owner": "nobody"})
    assert refusal(refused) == (400, "invalid", "owner")


def test_the_page_shown_is_read_at_once_and_the_rest_in_the_background(s3: S3) -> None:
    s3.create("s3_user", "many")
    client = s3.client("many")
    for number in range(130):
        client.create_bucket(Bucket=f"many-{number:03}")
    s3.create(BUCKET, "many-130", owner="many")
    page = s3.api.get(s3.path(BUCKET) + "?name__startswith=many&sort=-name&limit=5").json()
    assert (page["count"], [row["owner"] for row in page["results"]]) == (131, ["many"] * 5)
    s3.calamari.wait_for(lambda: all(row["measured_at"] for row in s3.row(BUCKET)), 90, 1)
