"""Flattening and rolling back give the right data, also after a kill left a wrong object map."""

from __future__ import annotations

import pytest

from tests.fixtures.images import MIB

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.rotating("ceph18")]

DATA = b"a" * MIB


def clone_with_one_write(images, name, *options):
    parent = images.create(f"{name}-parent", "--object-size=64K", size="1M")
    images.write(f"{name}-parent", DATA)
    images.rbd("snap", "create", f"{parent}@s")
    spec = f"{images.pool}/{name}"
    images.rbd("clone", f"{parent}@s", spec, "--rbd-default-clone-format=2", *options)
    images.write(name, b"a", 6 * 65536)
    return spec


@pytest.mark.parametrize("data_pool", [None, "data"])
def test_an_object_that_only_the_object_map_has_is_copied_from_the_parent(images, data_pool):
    name = f"interrupted-{data_pool}"
    spec = clone_with_one_write(images, name, *([f"--data-pool={data_pool}"] if data_pool else []))
    before = images.rbd("info", spec, "--format=json")
    # As after a client that was killed between updating the map and writing the object
    with images.ioctx(pool=data_pool) as ioctx:
        ioctx.remove_object(f"{before['block_name_prefix']}.{6:016x}")
    assert images.read(name, MIB) == DATA

    images.done(images.command("rbd_image", spec, "flatten"))

    assert images.read(name, MIB) == DATA
    after = images.rbd("info", spec, "--format=json")
    assert "parent" not in after
    assert (set(after["features"]), after["flags"]) == (
        set(before["features"]) - {"operations"},
        [],
    )


@pytest.mark.parametrize("options", [(), ("--data-pool=data",)])
def test_a_consistent_object_map_is_left_enabled(images, options):
    """Disabling it would invalidate the maps of the snapshots."""
    name = f"consistent-{len(options)}"
    spec = clone_with_one_write(images, name, *options)
    images.rbd("snap", "create", f"{spec}@s")
    images.done(images.command("rbd_image", spec, "flatten"))
    assert images.read(name, MIB) == DATA
    assert images.rbd("info", f"{spec}@s", "--format=json")["flags"] == []


def test_a_rollback_after_an_unfinished_one_removes_the_objects_that_the_map_lacks(images):
    spec = images.create("unfinished", "--object-size=64K", size="1M")
    images.rbd("snap", "create", f"{spec}@s")
    image_id = images.rbd("info", spec, "--format=json")["id"]
    with images.ioctx() as ioctx:
        map_of_snapshot = ioctx.read(f"rbd_object_map.{image_id}")
        images.write("unfinished", DATA)
        ioctx.write_full(f"rbd_object_map.{image_id}", map_of_snapshot)
    images.rbd("image-meta", "set", spec, "calamari.rollback", f"{image_id}@s")

    images.done(images.command("rbd_snapshot", f"{spec}@s", "rollback"))

    images.rbd("feature", "disable", spec, "object-map")  # which would hide them
    assert images.read("unfinished", MIB) == bytes(MIB)
