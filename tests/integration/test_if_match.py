"""`If-Match` on objects that Ceph's own tools make, change and replace."""

from __future__ import annotations

import json
import os
import signal
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

import pytest

from calamari_rest.etags import coverage_of
from cthulhu.rpc.client import RpcClient, RpcError, Sender
from tests.fixtures import nfs
from tests.fixtures.agent import LoadAgent
from tests.fixtures.cephfs import (
    agent_with_mds_cap,
    mounted,
    schedule_module_restored,
    wait_until_served,
)
from tests.fixtures.images import Images
from tests.fixtures.s3 import S3
from tests.fixtures.stack import Calamari
from tests.fixtures.writes import not_refused, tags_of, with_current_tag, writes

from .changes import accepted, carried_out, ceph_pools, create_pool, pool_named
from .test_crash import CRASH, REPORT

pytestmark = [pytest.mark.slow, pytest.mark.long, pytest.mark.timeout(600)]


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
    bulk = images.path("rbd_image"), [{"id": image, **shrink}]
    assert calamari.admin.patch(*bulk, old).status_code == 412
    assert calamari.admin.patch(*bulk, seen(calamari, path)).json()["accepted"] == 1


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
    new = {"name": "third", "pg_num": 1, "quota_max_objects": 5}
    try:
        with minions_paused(calamari):
            replies = [api.patch(first, {"quota_max_objects": 5}), api.post(pools, new)]
            replies.append(api.delete(f"{second}/snapshot/daily"))
            assert api.post(pools, new).status_code == 409
            calamari.ceph("osd", "pool", "rename", "first", "third")
            calamari.ceph("osd", "pool", "create", "first", "1")
            for verb in ("rmsnap", "mksnap"):
                calamari.ceph("osd", "pool", verb, "second", "daily")
        for reply in replies:
            assert "has got the name" in calamari.wait_for_request(accepted(reply))["error_message"]
        found = ceph_pools(calamari)
        assert found["first"]["quota_max_objects"] == found["third"]["quota_max_objects"] == 0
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
    old = seen(calamari, path)
    carried_out(calamari, api.patch(path, {"read_only": True}))
    assert api.patch(path, wide, old).status_code == 412
    carried_out(calamari, api.delete(path))
    assert export(calamari, "/hr", share) == identifier
    assert api.patch(path, wide, old).status_code == 412
    carried_out(calamari, api.delete(path, seen(calamari, path)))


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


@pytest.fixture
def ids(
    calamari: Calamari, images: Images, share: str, s3: S3, tmp_path: Path
) -> Iterator[dict[str, Any]]:
    """An object of each resource that the simulator lacks."""

    def ceph(line: str) -> None:
        calamari.ceph(*line.split())

    def first(resource: str) -> Any:
        def rows() -> Any:
            reply = calamari.admin.get(calamari.cluster_path(resource))
            return reply.status_code == 200 and reply.json()

        return calamari.wait_for(rows, 60, 0.5, why=resource)[0]["id"]

    (tmp_path / "crash").write_text(json.dumps(REPORT))
    with ExitStack() as stack:
        stack.enter_context(agent_with_mds_cap(calamari.cluster))
        stack.enter_context(schedule_module_restored(calamari))
        for name in ("base", "hot"):
            ceph(f"osd pool create {name} 1")
            stack.callback(remove_pool, calamari, name)
        for line, undoing in (
            ("osd tier add base hot", "osd tier remove base hot"),
            ("auth add client.tagged", "auth rm client.tagged"),
            ("config set osd osd_max_scrubs 2", "config rm osd osd_max_scrubs"),
            (f"crash post -i {tmp_path / 'crash'}", f"crash rm {CRASH}"),
            ("osd crush class create tagged", "osd crush class rm tagged"),
            ("osd erasure-code-profile set tagged", "osd erasure-code-profile rm tagged"),
            ("osd set noout", "osd unset noout"),
        ):
            ceph(line)
            stack.callback(ceph, undoing)
        stack.callback(ceph, "health unmute OSDMAP_FLAGS")
        ceph("osd pool mksnap base tagged")
        ceph(f"fs subvolumegroup create {share} tagged")
        ceph(f"fs subvolume create {share} tagged")
        ceph(f"fs subvolume snapshot create {share} tagged tagged")
        image = images.create("tagged")
        images.rbd("snap", "create", f"{image}@tagged")
        images.rbd("trash", "mv", images.create("trashed"))
        images.rbd("namespace", "create", f"{images.pool}/tagged")
        s3.create("s3_user", "tagged")
        s3.create("bucket", "tagged", owner="tagged")
        schedule = images.post(
            "rbd_schedule", pool=images.pool, namespace="tagged", interval=86400, keep=2
        )
        assert schedule.status_code == 201, schedule
        stack.callback(images.delete, "rbd_schedule", str(schedule.json()["id"]))
        wait_until_served(calamari, share)
        (stack.enter_context(mounted(calamari.cluster, share, tmp_path / "mount")) / "dir").mkdir()
        daily = {"every": 1, "unit": "days", "keep_last": 3}
        images.done(images.post("fs_schedule", filesystem=share, path="/dir", **daily), 180)
        exported = export(calamari, "/tagged", share)
        stack.callback(images.delete, "nfs_export", exported)
        named = ("bucket", "device_class", "erasure_profile", "s3_user")
        listed = ("cache_tier", "rbd_trash", "snapshot", "subvolume", "subvolume_snapshot")
        pool = calamari.wait_for(lambda: pool_named(calamari, "base"))["id"]
        yield {
            **dict.fromkeys(named, "tagged"),
            **{name: first(name) for name in listed},
            "cephx_user": "client.tagged",
            "cluster": calamari.fsid,
            "config_option": "osd:osd_max_scrubs",
            "crash": CRASH,
            "crush_map": "# no map",
            "filesystem": share,
            "fs_client": first(f"fs_client?mount_point={tmp_path / 'mount'}"),
            "fs_directory": f"{share}/dir",
            "fs_schedule": f"{share}/dir",
            "health_check": "OSDMAP_FLAGS",
            "mgr_module": "snap_schedule",
            "nfs_export": exported,
            "pg": f"{pool}.0",
            "pool": pool,
            "rbd_image": image,
            "rbd_namespace": f"{images.pool}/tagged",
            "rbd_schedule": schedule.json()["id"],
            "rbd_snapshot": f"{image}@tagged",
            "subvolume_group": f"{share}/tagged",
        }


def test_every_write_refuses_a_stale_tag_and_takes_the_current_one(
    calamari: Calamari, ids: dict[str, Any]
) -> None:
    api = calamari.admin

    def send(method: str, path: str, body: Any, headers: dict[str, str]) -> Any:
        if isinstance(body, str):
            return api.request(
                method, path, None, headers | {"Content-Type": "text/plain"}, body.encode()
            )
        return api.request(method, path, body, headers)

    found = list(writes(api.get("schema").json(), ids, on_ceph=True))
    before = tags_of(send, found), api.get("request").json()["count"]
    faults = not_refused(send, found)
    assert (tags_of(send, found), api.get("request").json()["count"]) == before, faults

    # Commands would destroy each other's objects, so they are dry runs, as calamari-ctl sends them
    rpc = RpcClient(calamari.config.rpc_socket, coverage=coverage_of)
    for write in (it for it in found if "/command/" in it.path):
        caller = Sender(dry_run=True, if_match=seen(calamari, write.read)["If-Match"])
        words = write.resource, str(ids[write.resource]), write.path.rpartition("/")[2]
        try:
            rpc.apply(*words, write.body, fsid=calamari.fsid, caller=caller)
        except RpcError as error:
            faults += [f"{write}: {error}"] * (error.problem.status >= 412)
    single = [it for it in found if it.method != "POST" and it.path == it.read]
    for write in sorted(single, key=lambda it: it.method == "DELETE"):
        if (write.method, write.resource) in (("DELETE", "filesystem"), ("DELETE", "cache_tier")):
            continue  # the fixtures remove them
        old = tags_of(send, [write])
        if not (reply := with_current_tag(send, write)):
            continue  # it has gone with another object
        if reply.status_code == 202:
            ended = calamari.wait_for_request(accepted(reply))
            if ended["error"] or tags_of(send, [write]) == old:
                faults.append(f"{write} keeps its tag: {ended['error_message']}")
        elif reply.status_code >= 412:
            faults.append(f"{write}: {reply}")
    assert not faults, "\n".join(faults)
