"""`calamari rbd` on real daemons."""

from __future__ import annotations

import json
from functools import partial

import pytest

from tests.fixtures.images import MIB

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


@pytest.fixture
def ctl(command_line):
    return partial(command_line, "rbd")


def test_an_image_is_created_listed_and_not_shrunk_by_mistake(images, ctl):
    spec = f"{images.pool}/first"
    assert "Completed successfully" in ctl("create", spec, "--size=8M")
    assert ctl("list", "--pool", images.pool).splitlines()[1].split()[:2] == [spec, "8MiB"]
    assert "add --allow-shrink" in ctl("resize", spec, "--size=4M", status=1)


def test_images_and_snapshots_are_changed(images, ctl):
    pool, spec = images.pool, images.create("a")
    images.create("b\x1b[2J", size="1G")
    ctl("resize", spec, "--size=32M")
    assert ctl("resize", spec, "--size=32MiB") == "Nothing to change\n"
    ctl("qos", spec, "bps_limit=100M", "iops_limit=500")
    ctl("metadata", spec, "team=a=b", "gone=")
    row = json.loads(ctl("show", spec, "--json"))
    assert (row["size"], row["metadata"]) == (32 * MIB, {"team": "a=b"})
    assert row["qos"] == {"bps_limit": 100 * MIB, "iops_limit": 500}
    assert "  team: a=b\n" in ctl("show", spec)
    largest = ctl("list", "--sort=size", "--reverse", f"--search={pool}").splitlines()[1]
    assert largest.startswith(f"{pool}/b\\x1b[2J ")
    assert "--sort: " in ctl("list", "--sort=none", status=1)
    images.write("a", b"before")
    ctl("snap", "create", f"{spec}@s")
    ctl("snap", "rename", f"{spec}@s", "t")
    ctl("snap", "protect", f"{spec}@t")
    ctl("clone", f"{spec}@t", f"{pool}/clone")
    ctl("copy", spec, f"{pool}/copy", "--features=layering")
    ctl("features", f"{pool}/copy", "layering,exclusive-lock")
    assert f"\n  {pool}/clone " in ctl("tree")
    assert ctl("snap", "list", spec).splitlines()[1].split()[-2:] == ["yes", "1"]
    assert "4M" in ctl("du", spec)
    ctl("flatten", f"{pool}/clone")
    with images.opened("a") as client:
        client.write(b"after!", 0)
        address = ctl("clients", spec).splitlines()[1].split()[0]
        assert "add --accept-risk in_use" in ctl("blocklist", spec, address, status=1)
        assert "add --accept-risk in_use" in ctl("snap", "rollback", f"{spec}@t", status=1)
    ctl("snap", "rollback", f"{spec}@t")
    ctl("snap", "unprotect", f"{spec}@t")
    ctl("snap", "remove", f"{spec}@t")
    ctl("rename", spec, "z")
    assert [images.read(name, 6) for name in ("z", "clone", "copy")] == [b"before"] * 3


def test_an_image_of_a_namespace_goes_through_the_trash(images, ctl):
    place = f"{images.pool}/ns"
    ctl("namespace", "create", place)
    ctl("create", f"{place}/a", "--size=8M", "--object-size=1M")
    assert place in ctl("namespace", "list")
    ctl("remove", f"{place}/a")
    identifier = ctl("trash", "list", "--pool", images.pool).splitlines()[1].split()[0]
    assert "name: a\n" in ctl("trash", "show", identifier)
    ctl("trash", "restore", identifier, "--name=b")
    ctl("remove", f"{place}/b", "--keep-days=1")
    assert "add --accept-risk still_kept" in ctl("trash", "purge", identifier, status=1)
    ctl("trash", "purge", identifier, "--accept-risk=still_kept")
    ctl("namespace", "remove", place)
    assert images.rbd("namespace", "ls", images.pool, "--format=json") == []


def test_mirroring_is_switched(images, ctl):
    spec = images.create("mirrored")
    ctl("namespace", "mirroring", images.pool, "image")
    assert "--mode: " in ctl("mirror", "enable", spec, "--mode=none", status=1)
    ctl("mirror", "enable", spec)
    assert "STATE" in ctl("mirror", "status", spec)
    ctl("mirror", "demote", spec)
    assert "not primary" in ctl("list", f"--search={spec}")
    ctl("mirror", "promote", spec)
    assert "demoted copy" in ctl("mirror", "resync", spec, status=1)
    ctl("mirror", "disable", spec, "--accept-risk=deletes_copy")


def test_a_schedule_is_created_changed_and_removed(images, ctl):
    spec = images.create("scheduled")
    words = "schedule", "create", "--image", spec, "--keep=7", "--start=02:00", "--paused"
    assert "--every: " in ctl(*words, "--every=1m", status=1)
    identifier = ctl(*words, "--every=1d").split()[1]
    assert "add --accept-risk data_lost" in ctl(
        "schedule", "update", identifier, "--keep=1", status=1
    )
    ctl("schedule", "update", identifier, "--keep=1", "--allow-deletion")
    assert "T02:00:00Z" in ctl("schedule", "resume", identifier)
    ctl("schedule", "pause", identifier)
    assert "enabled: no" in ctl("schedule", "show", identifier)
    line = ctl("schedule", "list", "--pool", images.pool).splitlines()[1]
    assert line.split()[:5] == [identifier, spec, "1d", "1", "paused"]
    assert ctl("schedule", "remove", identifier) == "Removed\n"
