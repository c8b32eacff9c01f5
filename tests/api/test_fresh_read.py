"""`?fresh=true` reads a whole list from a real cluster, however it was changed outside Calamari."""

from __future__ import annotations

import json
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest

from calamari_agent.protocol.packing import unpacked
from calamari_api.resources.bucket import STATISTICS
from cthulhu.storage.s3.inventory import AT_ONCE
from tests.fixtures.agent import LoadAgent
from tests.fixtures.release import ceph_release
from tests.fixtures.s3 import S3
from tests.fixtures.stack import Calamari
from tests.fixtures.subvolumes import MIB, Subvolumes, refusal

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20"), pytest.mark.timeout(400)]

DETAILS = "X-Calamari-Details"
RULES = {"Rules": [{"ID": "old", "Status": "Enabled", "Prefix": "", "Expiration": {"Days": 9}}]}
LOCK = {
    "ObjectLockEnabled": "Enabled",
    "Rule": {"DefaultRetention": {"Mode": "GOVERNANCE", "Days": 1}},
}
STATEMENT = {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject"}
POLICY = json.dumps({"Statement": [STATEMENT | {"Resource": "arn:aws:s3:::public/*"}]})


def without_age(row: dict[str, Any]) -> dict[str, Any]:
    return row | {"measured_at": None}


def test_all_buckets_are_read_and_equal_those_read_alone(s3: S3, load_agent: LoadAgent) -> None:
    for user in ("ann", "acme$zoë+1"):
        s3.create("s3_user", user)
    ann, zoe = s3.client("ann"), s3.client("acme$zoë+1")
    plain = [f"plain-{number}" for number in range(AT_ONCE)]
    for name in (*plain, "public", "expiring", "versioned"):
        ann.create_bucket(Bucket=name)
    zoe.create_bucket(Bucket="locked", ObjectLockEnabledForBucket=True)
    zoe.create_bucket(Bucket="plain-0")
    count, fresh = len(plain) + 5, s3.path("bucket") + "?fresh=true"
    assert s3.api.get(fresh).headers[DETAILS] == f"{count}/{count}"

    ann.put_object(Bucket=plain[-1], Key="a", Body=b"abc")
    ann.delete_bucket(Bucket=plain[1])
    ann.create_bucket(Bucket="new")
    ann.put_bucket_policy(Bucket="public", Policy=POLICY)
    ann.put_bucket_lifecycle_configuration(Bucket="expiring", LifecycleConfiguration=RULES)
    ann.put_bucket_versioning(Bucket="versioned", VersioningConfiguration={"Status": "Enabled"})
    zoe.put_object_lock_configuration(Bucket="locked", ObjectLockConfiguration=LOCK)
    rows = {row["id"]: row for row in s3.api.get(fresh).json()}
    assert (rows[plain[-1]]["used_bytes"], rows["new"]["owner"]) == (3, "ann")
    assert (rows["public"]["policy"], plain[1] in rows) == (POLICY, False)
    for name in (plain[-1], "public", "expiring", "versioned", "acme/locked", "acme/plain-0"):
        assert without_age(rows[name]) == without_age(s3.row("bucket", name))

    ann.put_object(Bucket="public", Key="a", Body=b"abcd")
    rows["public"] |= {"used_bytes": 4, "stored_bytes": 4, "objects": 1, "objects_per_shard": 1}
    quick = s3.api.get(f"{fresh}&fields={','.join(STATISTICS)}").json()
    expected = [{name: row[name] for name in STATISTICS} for row in rows.values()]
    assert [*map(without_age, quick)] == [*map(without_age, expected)]
    assert s3.api.get(f"{fresh}&fields=id&public=true").json() == [{"id": "public"}]

    def scanned() -> set[str]:
        """cthulhu would read what the agent leaves out one by one, which is only slower."""
        command = ["calamari s3 bucket scan", {"count": count}]
        (answer,) = load_agent().rados_commands(s3.calamari.fsid, "ceph", [command])["results"]
        return {name for part in answer["parts"] for name in unpacked(part)}

    assert scanned() == set(rows)
    if ceph_release() >= 19:
        s3.gateway.admin("account", "create", "--account-name=team")
        assert scanned() == set(rows)

    words = "s3", "user", "list", "--fresh", "--json", "--cluster", s3.calamari.fsid
    users = json.loads(s3.calamari.server.ctl(*words).stdout)
    assert {row["id"]: row["buckets"] for row in users}["ann"] == count - 2


def test_all_subvolumes_are_read_unless_a_file_system_is_down(
    calamari: Calamari, cephfs: str
) -> None:
    with Subvolumes.of(calamari, cephfs) as it:
        fresh, names = f"{it.url()}?fresh=true", [f"v{number}" for number in range(5)]
        for name in names:
            it.ceph("create", name, size=MIB)
        assert it.api.get(f"{fresh}&limit=1").headers[DETAILS] == "5/5"
        it.ceph("resize", "v4", new_size=str(2 * MIB))
        it.ceph("rm", "v0")
        with ThreadPoolExecutor(2) as pool:
            for reply in pool.map(it.api.get, [fresh] * 2):
                quotas = {row["name"]: row["quota_bytes"] for row in reply.json()}
                assert quotas == {"v1": MIB, "v2": MIB, "v3": MIB, "v4": 2 * MIB}
        assert refusal(it.api.get(f"{it.url()}?fresh=soon")) == (400, "invalid", "fresh")

        calamari.cluster.command("fs fail", fs_name=cephfs)
        assert refusal(it.api.get(fresh))[:2] == (503, "subvolumes_unreadable")
