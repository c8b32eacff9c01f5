"""Subvolumes, exports and buckets in a cluster spec, on real daemons."""

from __future__ import annotations

import json
import random
import time

import pytest

from tests.fixtures import nfs
from tests.fixtures.cephx import agent_managing_users, user_in_ceph
from tests.fixtures.declared import PATH

pytestmark = [
    pytest.mark.slow,
    pytest.mark.blocking("ceph20"),
    pytest.mark.rotating("ceph18"),
    pytest.mark.timeout(900),
]

POLICY = {
    "Version": "2012-10-17",
    "Statement": [
        {
            "Effect": "Allow",
            "Principal": "*",
            "Action": "s3:GetObject",
            "Resource": "arn:aws:s3:::photos/*",
        }
    ],
}
EXPIRY = {"Rules": [{"Status": "Enabled", "Prefix": "tmp/", "Expiration": {"Days": 3}}]}
USER = "client.declared"
SUBVOLUME = {"filesystem": "shared", "group": "teams", "name": "design", "quota": "10M"}
BUCKET = {"name": "photos", "owner": "lab$anna", "versioning": True, "policy": POLICY}
EXPORT = {"nfs_cluster": nfs.CLUSTER, "pseudo_path": "/design/", "clients": ["10.0.0.1/32"]}
STORAGE = {
    "filesystems": [{"name": "shared", "max_mds": 1}],
    "subvolumes": [SUBVOLUME | {"access": {USER: "rw"}}, {"filesystem": "shared", "name": "b"}],
    "s3_users": [{"name": "lab$anna", "email": "Anna@example.org", "quota": "1G"}],
    "buckets": [BUCKET | {"lifecycle": EXPIRY, "quota_objects": 9}],
    "nfs_exports": [EXPORT | {"subvolume": "shared/teams/design"}],
}


@pytest.fixture(scope="module", autouse=True)
def _daemons(calamari, cephfs, radosgw):
    with nfs.nfs_cluster(calamari), agent_managing_users(calamari.cluster):
        yield
    calamari.cluster.command("auth rm", entity=USER)


def get(calamari, path):
    reply = calamari.admin.get(calamari.cluster_path(path))
    assert reply.status_code == 200, reply.text
    return reply.json()


def keys(calamari, radosgw):
    user = json.loads(radosgw.admin("user", "info", "--uid=lab$anna"))
    return user["keys"], user_in_ceph(calamari.cluster, USER)["key"]


def test_everything_is_created_once_although_cthulhu_is_killed(calamari, radosgw, declared):
    chance = random.Random(1)
    plan = declared.plan(STORAGE)
    assert len(plan["plan"]) == 7
    assert "accept_risks: wider_access" in declared.put(STORAGE).json()["detail"]
    assert declared.put(STORAGE, plan_id=plan["plan_id"]).status_code == 201
    for _ in range(3):
        time.sleep(chance.uniform(1, 4))
        calamari.kill("cthulhu")
        calamari.start("cthulhu")
    declared.wait_until_ready()
    assert get(calamari, "subvolume/shared/teams/design")["quota_bytes"] == 10 << 20
    bucket = get(calamari, "bucket/lab/photos")
    assert (bucket["versioning"], json.loads(bucket["policy"])) == (True, POLICY)
    (export,) = get(calamari, "nfs_export")
    assert (export["subvolume"], export["clients"]) == ("shared/teams/design", ["10.0.0.1"])
    assert export["squash"] == "root"
    assert len(keys(calamari, radosgw)[0]) == 1
    assert declared.plan(STORAGE)["plan"] == []
    assert declared.put(STORAGE).status_code == 304


def test_changes_keep_the_keys_and_leaving_out_deletes_nothing(calamari, radosgw, declared):
    declared.apply(STORAGE)
    before = keys(calamari, radosgw)
    sooner = {"Rules": [EXPIRY["Rules"][0] | {"Expiration": {"Days": 1}}]}
    changed = STORAGE | {
        "subvolumes": [SUBVOLUME | {"quota": "20M", "access": {USER: "r"}}],
        "buckets": [BUCKET | {"lifecycle": sooner, "quota_objects": 0}],
        "nfs_exports": [STORAGE["nfs_exports"][0] | {"read_only": True}],
    }
    assert {step["storage"]: step["risks"] for step in declared.plan(changed)["plan"]} == {
        "subvolume shared/teams/design": [],
        f"access of {USER} to shared/teams/design": [],
        "bucket lab/photos": [],
        "NFS export share:/design": ["in_use"],
    }
    declared.apply(changed)
    assert get(calamari, "subvolume/shared/teams/design/access") == [{"user": USER, "access": "r"}]
    assert get(calamari, "bucket/lab/photos")["quota_objects"] is None

    declared.apply({"filesystems": STORAGE["filesystems"]}, "repair")
    declared.wait_for_drift("The bucket lab/photos is no longer declared")
    assert len(declared.row()["drift"]) == 7
    assert keys(calamari, radosgw) == before
    assert len(get(calamari, "subvolume")) == 2
    assert get(calamari, "nfs_export")


def test_adoption_declares_what_exists_and_changes_nothing(calamari, declared):
    declared.apply(STORAGE)
    calamari.admin.post(f"{PATH}/release")
    requests = get(calamari, "request")["count"]
    reply = calamari.admin.post(f"{PATH}/adopt", {"fsid": calamari.fsid, "storage": True})
    assert (reply.status_code, reply.json().get("plan")) == (201, []), reply.text
    declared.wait_until_ready()
    storage = declared.row()["document"]["storage"]
    assert SUBVOLUME | {"access": {USER: "rw"}} in storage["subvolumes"]
    assert [each["name"] for each in storage["pools"]] == ["rbd", "data"]
    assert [each["name"] for each in storage["s3_users"]] == ["lab$anna"]
    assert (len(storage["buckets"]), len(storage["nfs_exports"])) == (1, 1)
    assert get(calamari, "request")["count"] == requests


def test_a_gateway_that_is_down_holds_up_only_its_own_objects(calamari, radosgw, declared):
    more = {
        "subvolumes": [{"filesystem": "shared", "name": "c"}],
        "s3_users": [{"name": "ben"}],
    }
    radosgw.kill()
    try:
        plan = declared.plan(more)
        assert [step["headline"] for step in plan["plan"]] == [
            "Create subvolume shared/_nogroup/c",
            "Check S3 user ben",
        ]
        assert "Could not be read: S3 user ben" in plan["notes"][0]
        assert declared.put(more).status_code == 201
        calamari.wait_for(
            lambda: [it["done"] for it in declared.row()["plan"]] == [True, False], 90
        )
        assert declared.condition("StorageReady")["holds"] is False
        assert declared.condition("Failure")["holds"] is False
    finally:
        radosgw.start()
    declared.wait_until_ready()
    assert get(calamari, "s3_user/ben")["keys"]
