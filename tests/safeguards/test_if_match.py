"""`If-Match` on objects that Ceph's own tools make, change and replace."""

from __future__ import annotations

import json
import os
import signal
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from typing import Any

import pytest

from tests.fixtures import nfs
from tests.fixtures.agent import LoadAgent
from tests.fixtures.changes import accepted, carried_out, ceph_pools, create_pool
from tests.fixtures.images import Images
from tests.fixtures.s3 import S3
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(600)]


def seen(calamari: Calamari, path: str) -> dict[str, str]:
    def tag() -> Any:
        return calamari.admin.get(path).headers.get("ETag")

    return {"If-Match": calamari.wait_for(tag, 90, 0.5, why=path)}


def remove_pool(calamari: Calamari, name: str) -> None:
    calamari.ceph("osd", "pool", "rm", name, name, "--yes-i-really-really-mean-it")


def export(calamari: Calamari, pseudo_path: str, filesystem: str) -> str:
    path = calamari.cluster_path("nfs_export")
    body = {"pseudo_path": pseudo_path, "filesystem": filesystem, "clients": ["192.0.2.0/24"]}
    carried_out(calamari, calamari.admin.post(path, body), 120)
    return str(calamari.admin.get(f"{path}?pseudo_path={pseudo_path}").json()[0]["id"])


@contextmanager
def minions_paused(calamari: Calamari) -> Iterator[None]:
    with ExitStack() as stack:
        for name, pid in calamari.salt.pids().items():
            if pid and "minion" in name:
                os.kill(pid, signal.SIGSTOP)
                stack.callback(os.kill, pid, signal.SIGCONT)
        yield


@pytest.fixture(scope="module")
def share(calamari: Calamari, cephfs: str) -> Iterator[str]:
    with nfs.nfs_cluster(calamari):
        yield cephfs


def test_an_image_that_was_created_again_is_not_shrunk_or_trashed(
    calamari: Calamari, images: Images
) -> None:
    image = images.create("race")
    path = images.path("rbd_image", image)
    old = seen(calamari, path)
    images.rbd("rm", image)
    images.create("race")
    shrink = {"size": 6 << 20, "allow_shrink": True}
    assert calamari.admin.patch(path, shrink, old).status_code == 412
    assert calamari.admin.delete(path, old).status_code == 412
    assert images.rbd("info", image, "--format=json")["size"] == 16 << 20
    old = seen(calamari, path)
    images.rbd("resize", image, "--size=32M")
    assert calamari.admin.patch(path, shrink, old).status_code == 412
    images.done(calamari.admin.patch(path, shrink, seen(calamari, path)))


def test_a_tag_outlasts_usage_and_a_restart_and_serves_one_call(
    calamari: Calamari, images: Images
) -> None:
    path = images.path("rbd_image", images.create("busy"))
    old = seen(calamari, path)
    images.write("busy", b"data")
    calamari.restart("cthulhu")
    assert seen(calamari, path) == old
    assert calamari.admin.get(path, {"If-None-Match": old["If-Match"]}).json()["used_bytes"]
    with ThreadPoolExecutor() as threads:
        replies = list(
            threads.map(lambda n: calamari.admin.patch(path, {"size": n << 20}, old), (20, 24, 28))
        )
    replies.sort(key=lambda reply: reply.status_code)
    assert [reply.status_code for reply in replies] == [202, 412, 412]
    assert images.done(replies[0])["call"]["if_match"] == old["If-Match"]


def test_waiting_requests_spare_pools_and_snapshots_that_have_got_their_names(
    calamari: Calamari,
) -> None:
    api, pools = calamari.admin, calamari.cluster_path("pool")
    first, second = (f"{pools}/{create_pool(calamari, it)['id']}" for it in ("first", "second"))
    carried_out(calamari, api.post(f"{second}/snapshot", {"name": "daily"}))
    change = {"target_size_bytes": 5}  # a quota would first need the pool's usage from a minion
    new = {"name": "third", "pg_num": 1, **change}
    try:
        with minions_paused(calamari):
            replies = [api.patch(first, change), api.post(pools, new)]
            replies.append(api.delete(f"{second}/snapshot/daily"))
            assert api.post(pools, new).status_code == 409
            calamari.ceph("osd", "pool", "rename", "first", "third")
            calamari.ceph("osd", "pool", "create", "first", "1")
            for verb in ("rmsnap", "mksnap"):
                calamari.ceph("osd", "pool", verb, "second", "daily")
        for reply in replies:
            assert "has got the name" in calamari.wait_for_request(accepted(reply))["error_message"]
        found = ceph_pools(calamari)
        assert not any("target_size_bytes" in found[it]["options"] for it in ("first", "third"))
        assert found["second"]["pool_snaps"]
    finally:
        for name in ("first", "second", "third"):
            remove_pool(calamari, name)


def test_the_agent_spares_a_file_system_with_another_id(
    calamari: Calamari, cephfs: str, load_agent: LoadAgent
) -> None:
    identities = json.dumps([["file system", cephfs, 999]])
    command = ["fs get", {"fs_name": cephfs, "__identities__": identities}]
    result = load_agent().rados_commands(calamari.fsid, "ceph", [command])
    assert "has got the name" in result["error_status"]


def test_an_export_that_was_narrowed_or_has_a_reused_id_is_not_opened(
    calamari: Calamari, share: str
) -> None:
    api, identifier = calamari.admin, export(calamari, "/payroll", share)
    path, wide = calamari.cluster_path(f"nfs_export/{identifier}"), {"clients": ["192.0.0.0/8"]}
    old, in_use = seen(calamari, path), {"accept_risks": ["in_use"]}
    carried_out(calamari, api.patch(path, {"read_only": True} | in_use))
    assert api.patch(path, wide, old).status_code == 412
    carried_out(calamari, api.request("DELETE", path, in_use))
    assert export(calamari, "/hr", share) == identifier
    assert api.patch(path, wide, old).status_code == 412
    carried_out(calamari, api.request("DELETE", path, in_use, headers=seen(calamari, path)))


def test_a_deny_that_was_added_meanwhile_stays(calamari: Calamari, s3: S3) -> None:
    s3.create("s3_user", "colleague")
    s3.create("bucket", "guarded", owner="colleague")
    client, path = s3.client("colleague"), s3.path("bucket", "guarded")
    old = seen(calamari, path)
    client.put_object(Bucket="guarded", Key="a", Body=b"data")
    assert seen(calamari, path) == old
    deny = {
        "Effect": "Deny",
        "Principal": "*",
        "Action": "s3:GetObject",
        "Resource": "arn:aws:s3:::guarded/a",
    }
    policy = {"Version": "2012-10-17", "Statement": [deny]}
    client.put_bucket_policy(Bucket="guarded", Policy=json.dumps(policy))
    assert calamari.admin.patch(path, {"policy": None}, old).status_code == 412
    assert json.loads(client.get_bucket_policy(Bucket="guarded")["Policy"]) == policy


def test_a_password_that_a_colleague_has_changed_is_not_overwritten(calamari: Calamari) -> None:
    option, api = ("global", "rgw_keystone_admin_password"), calamari.admin
    path = calamari.cluster_path(f"config_option/{':'.join(option)}")
    calamari.ceph("config", "set", *option, "first")
    calamari.wait_for(lambda: api.get(path).status_code == 200, 60, 0.5)
    old = seen(calamari, path)
    assert seen(calamari, path) == old
    calamari.ceph("config", "set", *option, "second")
    assert api.patch(path, {"value": "third"}, old).status_code == 412
    carried_out(calamari, api.delete(path, seen(calamari, path)))
