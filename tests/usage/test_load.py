"""Who causes the load, with real clients of each kind."""

from __future__ import annotations

import contextlib
import os
import signal
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from calamari_demo import processes
from calamari_demo.storage import Gateway
from tests.fixtures import load
from tests.fixtures.ceph import NewPath
from tests.fixtures.changes import carried_out
from tests.fixtures.load import BLOCK, IOPS
from tests.fixtures.release import ceph_release
from tests.fixtures.stack import Calamari
from tests.fixtures.storage import fuse_mount

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20"), pytest.mark.timeout(600)]

WAIT = 150


def read(calamari: Calamari, source: str) -> tuple[Any, list[Any]]:
    reply = calamari.admin.get(calamari.cluster_path(f"load?source={source}"))
    assert reply.status_code == 200, reply
    (state,) = reply.json()["sources"]
    return state, reply.json()["consumers"]


def until(calamari: Calamari, source: str, holds: Callable[[Any, list[Any]], Any]) -> Any:
    last = []

    def found() -> Any:
        last[:] = read(calamari, source)
        return holds(*last)

    try:
        return calamari.wait_for(found, WAIT, 1)
    finally:
        print(last)


def in_state(calamari: Calamari, source: str, state: str) -> Any:
    return until(calamari, source, lambda found, _: found["state"] == state and found)


def busy(calamari: Calamari, source: str, holds: Callable[[Any], Any]) -> Any:
    return until(calamari, source, lambda _, rows: next(filter(holds, rows), None))


def apply(calamari: Calamari, fix: Any) -> None:
    path = calamari.cluster_path(fix["resource"])
    if fix["resource"] == "mgr_module":
        reply = calamari.admin.patch(f"{path}/{fix['name']}", {"enabled": True})
    else:
        reply = calamari.admin.post(path, {"who": fix["who"], "name": fix["name"], "value": "true"})
    carried_out(calamari, reply)


def queries(calamari: Calamari) -> list[int]:
    """The module cannot list them, and reading one would spoil its measurement."""
    notes = Path(calamari.cluster.directory).parent.rglob(f"osd_perf_query.{calamari.fsid}")
    return [int(text.split()[1]) for note in notes if (text := note.read_text())]


def exists(calamari: Calamari, query: int) -> bool:
    words = ["ceph", "-c", str(calamari.cluster.conf), "osd", "perf", "counters", "get", str(query)]
    done = processes.run(words, check=False)
    assert not done.returncode or "unknown query" in done.stderr, done
    return not done.returncode


def test_storage_that_is_not_there_is_said_to_be_unused_and_roles_see_only_their_sources(
    calamari: Calamari,
) -> None:
    for source in ("fs_client", "s3_user"):
        in_state(calamari, source, "not_used")
    with load.role_client(calamari, "cluster", "s3", "rbd") as client:
        for query, seen in (("", ["rbd_image", "s3_user"]), ("?source=fs_client", [])):
            sources = client.get(calamari.cluster_path(f"load{query}")).json()["sources"]
            assert [each["id"] for each in sources] == seen
    assert calamari.admin.get(calamari.cluster_path("load?source=disk")).status_code == 400


def test_a_busy_image_is_listed_with_its_rates(calamari: Calamari) -> None:
    with load.busy_image(calamari, "rbd/busy one"):
        row = busy(calamari, "rbd_image", lambda it: IOPS / 2 < it["write_ops"] < IOPS * 1.5)
        assert row["object"] == "rbd/busy one"
        assert row["bytes"] == pytest.approx(row["ops"] * BLOCK, rel=0.1)
        assert "rbd/busy one" in calamari.server.ctl("usage", "load", "--source=rbd_image").stdout


def test_a_cephfs_client_has_requests_and_with_the_module_also_bytes(
    calamari: Calamari, cephfs: str, new_path: NewPath
) -> None:
    options = ["-c", calamari.cluster.conf, "--client_fs", cephfs]
    with load.module_restored(calamari, "stats"), fuse_mount(new_path("mnt"), options) as mount:

        def work() -> None:
            (mount / "file").write_bytes(bytes(BLOCK))
            (mount / "file").unlink()

        with load.repeated(work):
            fix = in_state(calamari, "fs_client", "needs_setting")["fix"]
            row = busy(calamari, "fs_client", lambda it: it["metadata_ops"] > 0.2)
            assert (row["user"], row["path"], row["bytes"]) == ("client.admin", "/", None)
            assert "stats" not in calamari.cluster.command("mgr dump")["modules"]
            apply(calamari, fix)
            row = busy(calamari, "fs_client", lambda it: it["write_ops"])
            assert row["write_ops"] < 15
            assert row["write_bytes"] == pytest.approx(row["write_ops"] * BLOCK, rel=0.2)


def test_an_s3_user_is_listed_after_the_setting_and_a_frozen_gateway_holds_up_nothing(
    calamari: Calamari, radosgw: Gateway
) -> None:
    # A list that an earlier test has read is still refreshed, and that creates the agent's user
    calamari.restart("cthulhu")
    if "calamari-agent" in radosgw.admin("user", "list"):
        radosgw.admin("user", "rm", "--uid=calamari-agent")
    client = load.s3_user(radosgw, "acme$ann")
    client.create_bucket(Bucket="photos")
    fix = in_state(calamari, "s3_user", "needs_setting")["fix"]
    has_counters = ceph_release() >= 19
    assert fix["name"] == ("rgw_user_counters_cache" if has_counters else "rgw_enable_usage_log")
    try:
        apply(calamari, fix)
        if has_counters:
            radosgw.kill()
            radosgw.start()
        with load.repeated(lambda: client.put_object(Bucket="photos", Key="a", Body=bytes(BLOCK))):
            row = busy(calamari, "s3_user", lambda it: it["write_ops"] > 0.5)
    finally:
        calamari.cluster.command("config rm", who=fix["who"], name=fix["name"])
    assert (row["object"], row["write_ops"] < 15) == ("acme$ann", True)
    assert row["write_bytes"] == pytest.approx(row["write_ops"] * BLOCK, rel=0.2)
    assert "calamari" not in radosgw.admin("user", "list")
    pid = radosgw.pid
    assert pid
    os.kill(pid, signal.SIGSTOP)
    try:
        until(calamari, "s3_user", lambda state, rows: state["state"] == "no_answer" and not rows)
        in_state(calamari, "rbd_image", "measured")
    finally:
        os.kill(pid, signal.SIGCONT)


def test_rados_clients_are_listed_and_no_query_stays_in_the_manager(
    calamari: Calamari, pool_name: str
) -> None:
    modules = calamari.cluster.command("mgr dump")["available_modules"]
    if "osd_perf_query" not in [each["name"] for each in modules]:
        assert in_state(calamari, "rados_client", "not_available")["fix"] is None
        return
    calamari.cluster.command("osd pool create", pool=pool_name, pg_num=1)
    bench = "-p", pool_name, "bench", "400", "write", "-b", "512", "-t", "1", "--max-objects=0"
    with contextlib.ExitStack() as stack:
        stack.enter_context(load.module_restored(calamari, "osd_perf_query"))
        apply(calamari, in_state(calamari, "rados_client", "needs_setting")["fix"])
        with load.running(calamari, "rados", *bench):
            row = busy(calamari, "rados_client", lambda it: it["user"] == "client.admin")
        assert row["write_bytes"] == pytest.approx(row["write_ops"] * 512, rel=0.2)
        (query,) = calamari.wait_for(
            lambda: read(calamari, "rados_client") and queries(calamari), 60
        )
        calamari.restart("cthulhu", signal.SIGKILL)
        calamari.wait_for(lambda: not queries(calamari), 60, 1)
        assert not any(exists(calamari, each) for each in range(query + 2))
