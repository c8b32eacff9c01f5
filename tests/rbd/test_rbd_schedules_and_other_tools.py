"""A snapshot schedule beside `rbd deep cp`, and beside the calls that Ceph CSI makes."""

from __future__ import annotations

import time
from datetime import UTC, datetime, timedelta

import pytest
import rados

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.rotating("ceph18")]

PVC = "csi-vol-0b9c7a1e-6a55-4e0f-9d5e-3f1c2b7d8e90"


@pytest.fixture
def schedule(images):
    body = {"pool": images.pool, "interval": 3600, "keep": 1, "start": "2100-01-01T00:00Z"}
    row = images.post("rbd_schedule", **body).json()
    yield row
    images.delete("rbd_schedule", row["id"])


def run(images, schedule):
    start = datetime.now(UTC).replace(microsecond=0) + timedelta(seconds=6)
    images.patch("rbd_schedule", schedule["id"], start=start.isoformat(), allow_deletion=True)

    def ended():
        row = images.get("rbd_schedule", schedule["id"])
        is_new = row["last_run"] and datetime.fromisoformat(row["last_run"]) >= start
        return row if is_new and row["state"] != "running" else None

    return images.calamari.wait_for(ended, 90)


def names(images, spec):
    return [each["name"] for each in images.rbd("snap", "ls", spec, "--format=json")]


def test_a_deep_copy_keeps_the_history_that_it_was_made_for(images, schedule):
    source, copy = images.create("source"), f"{images.pool}/archive"
    images.shown(source, timeout=30)
    run(images, schedule)
    (old,) = names(images, source)
    time.sleep(1)  # names have whole seconds
    images.rbd("deep", "cp", source, copy)
    images.calamari.wait_for(lambda: images.rows().get(copy, {}).get("snapshots"), 70)
    run(images, schedule)
    (new,) = names(images, source)
    assert names(images, copy) == [old, new]


def test_a_volume_gets_snapshots_only_on_request(images, schedule):
    volume, calamari = images.create(f"{PVC}-temp"), images.calamari
    images.shown(volume, timeout=30)
    assert [each["image"] for each in run(images, schedule)["problems"]] == [volume]
    images.rbd("rm", volume)
    for flag, expected in (("--include-owned", True), ("--skip-owned", False)):
        words = "schedule", "update", schedule["id"], flag
        calamari.server.ctl("rbd", *words, "--cluster", calamari.fsid)
        assert images.get("rbd_schedule", schedule["id"])["include_owned"] is expected


def test_the_manager_purges_a_deleted_volume_once_its_snapshots_have_expired(images, schedule):
    if images.ceph.command("mon dump")["min_mon_release"] == 18:
        pytest.xfail("With Python 3.13, its manager crashes when librbd reports progress")
    volume = images.create(PVC)
    image_id = images.rbd("info", volume, "--format=json")["id"]
    with images.ioctx() as ioctx, rados.WriteOpCtx() as write:  # older than its snapshot
        ioctx.set_omap(write, ("create_timestamp",), ((10**9).to_bytes(8, "little"),))
        ioctx.operate_write_op(write, f"rbd_header.{image_id}")
    images.rbd("snap", "create", f"{volume}@{schedule['snapshot_prefix']}20200131T020000Z")
    images.rbd("trash", "move", volume)
    trashed = f"{images.pool}/{image_id}"
    images.ceph.ceph("rbd", "task", "add", "trash", "remove", trashed)
    images.calamari.wait_for(lambda: "retry" in images.ceph.ceph("rbd", "task", "list"), 30)
    images.shown(trashed, "rbd_trash", 30)
    assert run(images, schedule)["deleted"] == 1
    images.calamari.wait_for(lambda: trashed not in images.rows("rbd_trash"), 120)
