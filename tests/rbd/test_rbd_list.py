"""The list of images says what librbd says, of whichever release runs the cluster."""

from __future__ import annotations

import time
from datetime import datetime
from urllib.parse import quote

import pytest
import rados
import rbd

from tests.fixtures.images import MIB

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20")]

UUID = "0b9c7a1e-6a55-4e0f-9d5e-3f1c2b7d8e90"


@pytest.fixture(scope="module")
def zoo(images):
    pool, run = images.pool, images.rbd
    run("namespace", "create", f"{pool}/kunde-ö")
    images.create("base-9000-disk-0")
    images.write("base-9000-disk-0", b"x" * MIB, 4 * MIB)
    for snapshot in ("golden", "gone"):
        run("snap", "create", f"{pool}/base-9000-disk-0@{snapshot}")
    run("snap", "protect", f"{pool}/base-9000-disk-0@golden")
    run("clone", f"{pool}/base-9000-disk-0@golden", f"{pool}/vm-101-disk-0")
    second = f"{pool}/kunde-ö/磁盘 1", "--rbd-default-clone-format=2"
    run("clone", f"{pool}/base-9000-disk-0@gone", *second)
    run("snap", "rm", f"{pool}/base-9000-disk-0@gone")
    images.create(f"volume-{UUID}", "--data-pool=rbd", "--object-size=1M", size="5M")
    images.write(f"volume-{UUID}", b"x" * 2 * MIB)
    images.create("plain", "--image-feature=layering")
    run("lock", "add", f"{pool}/plain", "backup")
    images.create("old-place")
    run("migration", "prepare", f"{pool}/old-place", f"{pool}/new-place")
    images.create(f"csi-vol-{UUID}")
    with images.ioctx() as ioctx, rados.WriteOpCtx() as write:
        ioctx.set_omap(write, ("csi.volname", "csi.volume.owner"), (b"pvc-17", b"shop"))
        ioctx.set_omap(write, ("csi.imagename",), (f"csi-vol-{UUID}".encode(),))
        ioctx.operate_write_op(write, f"csi.volume.{UUID}")
    with images.ioctx() as ioctx:
        rbd.RBD().create(ioctx, "claimed", MIB)
        rbd.RBD().create(ioctx, "odd/name@1", MIB)
    with images.opened("claimed") as image:
        image.metadata_set("csi.storage.k8s.io/pvc/name", "postgres-0")
        image.metadata_set("csi.storage.k8s.io/pvc/namespace", "db")
        image.metadata_set("rbd.csi.ceph.com/dek", "wrapped-key")
    images.calamari.wait_for(
        lambda: len(images.rows().get(f"{pool}/claimed", {}).get("metadata", ())) == 3, 10
    )
    return images.rows()


def test_every_row_equals_what_the_releases_rbd_says(images, zoo):
    assert len(zoo) == 9
    for spec, row in zoo.items():
        if "odd" in spec:
            continue
        info = images.rbd("info", spec, "--format=json")
        snapshots = images.rbd("snap", "ls", "--all", spec, "--format=json")
        locks = images.rbd("lock", "ls", spec, "--format=json")
        ours = images.get("rbd_snapshot", rest=f"?image={quote(spec)}")
        assert row["error"] is None
        assert (row["image_id"], row["size"]) == (info["id"], info["size"])
        assert (row["object_size"], row["data_pool"]) == (
            info["object_size"],
            info.get("data_pool"),
        )
        assert sorted(row["features"]) == sorted(info["features"])
        created = time.mktime(time.strptime(info["create_timestamp"]))
        assert datetime.fromisoformat(row["created_at"]).timestamp() == created
        assert (row["parent"] or {}).get("name") == info.get("parent", {}).get("image")
        assert sorted(
            (it["snapshot_id"], it["name"], it["size"], it["protected"], it["kind"]) for it in ours
        ) == [
            (it["id"], it["name"], it["size"], it["protected"] == "true", it["namespace"]["type"])
            for it in snapshots
        ]
        assert [(it["cookie"], it["client"], it["address"]) for it in row["locks"]] == [
            (it["id"], it["locker"], it["address"]) for it in locks
        ]


def test_used_bytes_are_those_of_rbd_du_and_unknown_without_an_object_map(images, zoo):
    volume = f"{images.pool}/volume-{UUID}"
    assert zoo[volume]["used_bytes"] == 2 * MIB
    assert images.get("rbd_image", volume, "/usage")[-1]["used_size"] == 2 * MIB
    assert zoo[f"{images.pool}/plain"]["used_bytes"] is None


def test_a_migration_shows_on_its_target_and_its_source_is_in_the_trash(images, zoo):
    assert zoo[f"{images.pool}/new-place"]["migration"] == "prepared"
    ((spec, source),) = images.rows("rbd_trash").items()
    assert (source["name"], source["source"]) == ("old-place", "migration")
    assert images.delete("rbd_trash", spec).status_code == 409


def test_owners_are_read_from_names_metadata_and_csis_objects(images, zoo):
    owners = {row["name"]: tuple(row["owner"].values())[:3] for row in zoo.values() if row["owner"]}
    assert owners == {
        "base-9000-disk-0": ("proxmox", "9000", None),
        "vm-101-disk-0": ("proxmox", "101", None),
        f"volume-{UUID}": ("cinder", UUID, None),
        f"csi-vol-{UUID}": ("kubernetes", "pvc-17", "shop"),
        "claimed": ("kubernetes", "postgres-0", "db"),
    }
    assert [row["name"] for row in images.get("rbd_image", rest="?search=DB+postgres")] == [
        "claimed"
    ]
    assert zoo[f"{images.pool}/claimed"]["metadata"]["rbd.csi.ceph.com/dek"] == "(hidden)"


def test_the_clone_tree_shows_the_deleted_snapshot_that_a_clone_keeps(images, zoo):
    tree = images.get("rbd_clone_tree", f"{images.pool}/base-9000-disk-0")
    assert (tree["clones"], tree["deleted_snapshots"]) == (2, 1)
    assert [
        (it["name"], it["depth"], it["snapshot"], it["snapshot_deleted"]) for it in tree["nodes"]
    ] == [
        ("base-9000-disk-0", 0, None, False),
        ("vm-101-disk-0", 1, "golden", False),
        ("磁盘 1", 1, "gone", True),
    ]


def test_an_id_is_found_with_plain_and_with_encoded_slashes(images, zoo):
    images.create("kunde-ö/command")
    spec = f"{images.pool}/kunde-ö/command"
    images.shown(spec)
    assert images.get("rbd_image", spec)["name"] == "command"
    assert images.get(f"rbd_image/{images.pool}/plain")["name"] == "plain"
    odd = f"{images.pool}/odd%2Fname%401"
    assert images.get("rbd_image", odd)["name"] == "odd/name@1"
    assert images.delete("rbd_image", odd).status_code == 409


def test_a_damaged_image_is_one_bad_row_and_an_unknown_header_is_read_by_librbd(images, zoo):
    with images.ioctx() as ioctx:
        for name in ("damaged", "future"):
            rbd.RBD().create(ioctx, name, MIB)
        with rbd.Image(ioctx, "damaged") as damaged, rbd.Image(ioctx, "future") as future:
            ids = damaged.id(), future.id()
            features = future.features() | 1 << 40
        ioctx.remove_object(f"rbd_header.{ids[0]}")
        with rados.WriteOpCtx() as write:
            ioctx.set_omap(write, ("features",), (features.to_bytes(8, "little"),))
            ioctx.operate_write_op(write, f"rbd_header.{ids[1]}")
    images.calamari.wait_for(lambda: images.shown(f"{images.pool}/damaged")["error"], 10)
    rows = images.rows()
    assert [row["name"] for row in rows.values() if row["error"]] == ["damaged"]
    assert rows[f"{images.pool}/future"]["size"] == MIB


def test_listing_does_not_change_when_an_image_was_last_opened(images, zoo):
    row = zoo[f"{images.pool}/vm-101-disk-0"]
    images.get("rbd_image", row["id"], "/clients")
    images.get("rbd_image", row["id"], "/usage")
    with images.ioctx() as ioctx:
        mtime = time.mktime(ioctx.stat(f"rbd_header.{row['image_id']}")[1])
    assert datetime.fromisoformat(row["last_opened"]).timestamp() == mtime


def test_an_image_that_nobody_has_opened_for_months_is_found(images, zoo):
    with images.ioctx() as ioctx:
        rbd.RBD().create(ioctx, "forgotten", MIB)
        with rbd.Image(ioctx, "forgotten", read_only=True) as image, rados.WriteOpCtx() as write:
            ioctx.set_omap(write, ("metadata_note",), (b"old",))
            ioctx.operate_write_op(
                write, f"rbd_header.{image.id()}", int(time.time()) - 100 * 86400
            )
    unused = images.calamari.wait_for(lambda: images.get("rbd_image", rest="?unused_days=90"), 10)
    assert [row["name"] for row in unused] == ["forgotten"]


def test_a_removal_shows_within_10_s_and_a_resize_and_a_snapshot_within_60(images, zoo):
    stays, goes = images.create("stays"), images.create("goes")
    images.shown(goes)
    time.sleep(20)  # new images are read again for a while
    images.rbd("rm", goes)
    images.calamari.wait_for(lambda: goes not in images.rows(), 10)
    images.rbd("resize", stays, "--size=32M")
    images.rbd("snap", "create", f"{stays}@s")
    images.calamari.wait_for(lambda: images.rows()[stays]["snapshots"] == 1, 60)
    assert images.rows()[stays]["size"] == 32 * MIB
