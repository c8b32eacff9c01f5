"""Every write on a real cluster honours `If-Match`, and accepts what a GET has shown.

`test_if_match_api.py` has the writes that need no Ceph.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import ExitStack
from typing import Any

import pytest

from calamari_demo.ceph_bootstrap import AGENT, USERS_CAP
from calamari_rest.etags import coverage_of
from calamari_rest.faces import all_endpoints
from cthulhu.rpc.client import RpcClient, RpcError, Sender
from tests.fixtures import nfs
from tests.fixtures.cephfs import (
    agent_with_mds_cap,
    mounted,
    schedule_module_restored,
    wait_until_served,
)
from tests.fixtures.cephx import words_of
from tests.fixtures.changes import accepted, pool_named
from tests.fixtures.images import Images
from tests.fixtures.stack import Calamari
from tests.fixtures.writes import Send, Write, not_refused, tags_of, with_current_tag, writes
from tests.health.test_crash import CRASH, REPORT

from .test_if_match import export, remove_pool, seen

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(1500)]


@pytest.fixture(scope="module")
def ids(
    calamari: Calamari,
    images: Images,
    cephfs: str,
    radosgw: object,
    tmp_path_factory: pytest.TempPathFactory,
) -> Iterator[dict[str, Any]]:
    """An object of each resource that the simulator lacks."""

    def ceph(line: str) -> None:
        calamari.ceph(*line.split())

    def first(resource: str) -> Any:
        def rows() -> Any:
            reply = calamari.admin.get(calamari.cluster_path(resource))
            return reply.status_code == 200 and reply.json()

        return calamari.wait_for(rows, 60, 0.5, why=resource)[0]["id"]

    tmp_path = tmp_path_factory.mktemp("tagged")
    (tmp_path / "crash").write_text(json.dumps(REPORT))
    with ExitStack() as stack:
        stack.enter_context(nfs.nfs_cluster(calamari))
        stack.enter_context(agent_with_mds_cap(calamari.cluster))
        caps = calamari.cluster.command("auth get", entity=AGENT)[0]["caps"]
        caps["mon"] += f", {USERS_CAP}"
        calamari.cluster.command("auth caps", entity=AGENT, caps=words_of(caps))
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
        ceph(f"fs subvolumegroup create {cephfs} tagged")
        ceph(f"fs subvolume create {cephfs} tagged")
        ceph(f"fs subvolume snapshot create {cephfs} tagged tagged")
        image = images.create("tagged")
        images.rbd("snap", "create", f"{image}@tagged")
        images.rbd("trash", "mv", images.create("trashed"))
        images.rbd("namespace", "create", f"{images.pool}/tagged")
        images.done(images.post("s3_user", name="tagged"))
        images.done(images.post("bucket", name="tagged", owner="tagged"))
        schedule = images.post(
            "rbd_schedule", pool=images.pool, namespace="tagged", interval=86400, keep=2
        )
        assert schedule.status_code == 201, schedule
        stack.callback(images.delete, "rbd_schedule", str(schedule.json()["id"]))
        wait_until_served(calamari, cephfs)
        (stack.enter_context(mounted(calamari.cluster, cephfs, tmp_path / "mount")) / "dir").mkdir()
        daily = {"every": 1, "unit": "days", "keep_last": 3}
        images.done(images.post("fs_schedule", filesystem=cephfs, path="/dir", **daily), 180)
        exported = export(calamari, "/tagged", cephfs)
        path = calamari.cluster_path(f"nfs_export/{exported}")
        stack.callback(calamari.admin.request, "DELETE", path, {"accept_risks": ["in_use"]})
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
            "filesystem": cephfs,
            "fs_client": first(f"fs_client?mount_point={tmp_path / 'mount'}"),
            "fs_directory": f"{cephfs}/dir",
            "fs_schedule": f"{cephfs}/dir",
            "health_check": "OSDMAP_FLAGS",
            "mgr_module": "snap_schedule",
            "nfs_export": exported,
            "pg": f"{pool}.0",
            "pool": pool,
            "rbd_image": image,
            "rbd_namespace": f"{images.pool}/tagged",
            "rbd_schedule": schedule.json()["id"],
            "rbd_snapshot": f"{image}@tagged",
            "subvolume_group": f"{cephfs}/tagged",
        }


@pytest.fixture
def send(calamari: Calamari) -> Send:
    def call(method: str, path: str, body: Any, headers: dict[str, str]) -> Any:
        if isinstance(body, str):
            headers = headers | {"Content-Type": "text/plain"}
            return calamari.admin.request(method, path, None, headers, body.encode())
        return calamari.admin.request(method, path, body, headers)

    return call


@pytest.fixture(scope="module")
def found(calamari: Calamari, ids: dict[str, Any]) -> list[Write]:
    return list(writes(calamari.admin.get("schema").json(), ids, on_ceph=True))


def test_a_stale_tag_changes_nothing(calamari: Calamari, send: Send, found: list[Write]) -> None:
    def state() -> Any:
        return tags_of(send, found), calamari.admin.get("request").json()["count"]

    before = state()
    faults = not_refused(send, found)
    assert not faults, "\n".join(faults)
    assert state() == before


def test_the_fields_that_a_get_shows_are_valid_input_and_change_nothing(
    calamari: Calamari, found: list[Write]
) -> None:
    faces, faults = {face.name: face for face in all_endpoints()}, []
    for write in (it for it in found if it.method == "PATCH" and it.path == it.read):
        if write.resource == "health_check":
            continue  # `muted` is a command, which replaces an earlier mute
        row, fields = calamari.admin.get(write.read).json(), faces[write.resource].update().fields
        reply = calamari.admin.patch(write.path, {it: row[it] for it in fields if it in row})
        faults += [f"{write}: {reply}"] * (reply.status_code not in (200, 304))
    assert not faults, "\n".join(faults)


def test_commands_take_the_current_tag_over_the_rpc(
    calamari: Calamari, ids: dict[str, Any], found: list[Write]
) -> None:
    """As dry runs, or they would destroy each other's objects."""
    faults = []
    rpc = RpcClient(calamari.server.directory / "run" / "cthulhu.sock", coverage=coverage_of)
    for write in (it for it in found if "/command/" in it.path):
        caller = Sender(dry_run=True, if_match=seen(calamari, write.read)["If-Match"])
        words = write.resource, str(ids[write.resource]), write.path.rpartition("/")[2]
        try:
            rpc.apply(*words, write.body, fsid=calamari.fsid, caller=caller)
        except RpcError as error:
            faults += [f"{write}: {error}"] * (error.problem.status >= 412)
    assert not faults, "\n".join(faults)


def test_changes_take_the_current_tag_and_outdate_it(
    calamari: Calamari, send: Send, found: list[Write]
) -> None:
    faults = []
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
