"""Operations on images through the API, read back with librbd."""

from __future__ import annotations

import contextlib
from concurrent.futures import ThreadPoolExecutor

import pytest
import rbd

from tests.fixtures.images import MIB, refused

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.rotating("ceph18")]

IN_USE = {"accept_risks": ["in_use"]}


def test_an_image_is_created_changed_and_renamed(images):
    pool = images.pool
    body = {"size": 8 * MIB, "features": ["layering"], "metadata": {"--id": "-x y"}}
    request = images.done(images.post("rbd_image", pool=pool, name="-ä b", **body))
    commands = images.calamari.admin.get(f"request/{request['id']}").json()["commands"]
    assert commands == [
        f"rbd create --pool={pool} --size={8 * MIB}B '--image=-ä b' --image-feature=layering"
    ]
    assert images.get("rbd_image", f"{pool}/-ä b")["metadata"] == {"--id": "-x y"}
    features = ["layering", "exclusive-lock", "object-map", "fast-diff"]
    body = {"size": 16 * MIB, "features": features, "qos": {"iops_limit": 500}}
    images.done(
        images.patch("rbd_image", f"{pool}/-ä b", name="c", metadata={"--id": None}, **body)
    )
    row = images.get("rbd_image", f"{pool}/c")
    assert {name: row[name] for name in body} == body
    assert (row["used_bytes"], row["metadata"]) == (0, {})
    with images.opened("c", read_only=True) as image:
        assert {each["name"]: each["value"] for each in image.config_list()}[
            "rbd_qos_iops_limit"
        ] == "500"
    assert images.patch("rbd_image", f"{pool}/c", **body).status_code == 304
    images.done(images.patch("rbd_image", f"{pool}/c", features=["layering"]))
    assert images.rbd("info", f"{pool}/c", "--format=json")["features"] == ["layering"]
    assert not [name for name in images.rbd("ls", pool).split() if "calamari" in name]


def test_a_snapshot_is_cloned_copied_and_rolled_back_to(images):
    source = images.create("source")
    images.write("source", b"before")
    images.done(images.post("rbd_snapshot", image=source, name="s"))
    images.write("source", b"after!")
    images.done(images.patch("rbd_snapshot", f"{source}@s", protected=True, name="t"))
    images.done(images.post("rbd_image", pool=images.pool, name="clone", clone_of=f"{source}@t"))
    images.done(
        images.post("rbd_image", pool=images.pool, name="copy", copy_of=source, object_size=MIB)
    )
    assert images.get("rbd_snapshot", f"{source}@t")["clones"] == 1
    assert refused(images.delete("rbd_snapshot", f"{source}@t")) == (409, "protected")
    assert "clone" in images.patch("rbd_snapshot", f"{source}@t", protected=False).json()["detail"]
    images.done(images.command("rbd_image", f"{images.pool}/clone", "flatten"))
    images.done(images.command("rbd_snapshot", f"{source}@t", "rollback"))
    assert [images.read(name, 6) for name in ("source", "clone", "copy")] == [
        b"before",
        b"before",
        b"after!",
    ]
    assert images.get("rbd_image", source)["unfinished"] is None
    images.done(images.patch("rbd_snapshot", f"{source}@t", protected=False))
    images.done(images.delete("rbd_snapshot", f"{source}@t"))
    assert images.get("rbd_image", source)["snapshots"] == 0


@pytest.mark.smoke
def test_deleting_goes_through_the_trash(images):
    parent = images.create("parent")
    images.write("parent", b"data")
    images.rbd("snap", "create", f"{parent}@s")
    images.rbd("snap", "protect", f"{parent}@s")
    images.rbd("clone", f"{parent}@s", f"{images.pool}/child")
    images.done(images.delete("rbd_image", parent))
    (spec,) = images.rows("rbd_trash")
    assert images.get("rbd_clone_tree", spec)["trash_bytes"] == 4 * MIB
    assert "child" in images.delete("rbd_trash", spec).json()["detail"]
    images.create("parent")
    assert refused(images.command("rbd_trash", spec, "restore")) == (409, "name")
    images.done(images.command("rbd_trash", spec, "restore", name="back"))
    assert images.read("back", 4) == b"data"
    images.rbd("rm", f"{images.pool}/child")
    images.done(images.command("rbd_image", f"{images.pool}/back", "remove", keep_days=3))
    kept = images.command("rbd_trash", spec, "purge", snapshots=True)
    assert [risk["code"] for risk in kept.json()["risks"]] == ["still_kept"]
    assert refused(images.command("rbd_trash", spec, "purge", force=True)) == (409, "snapshots")
    images.done(images.command("rbd_trash", spec, "purge", force=True, snapshots=True))
    assert images.rbd("trash", "ls", images.pool) == ""
    assert images.rows("rbd_trash") == {}


def test_an_image_in_use_is_not_shrunk_renamed_rolled_back_or_deleted_unasked(images):
    spec = images.create("busy")
    images.rbd("snap", "create", f"{spec}@s")
    assert refused(images.patch("rbd_image", spec, size=MIB)) == (409, "allow_shrink")
    with images.opened("busy"):
        (client,) = images.get("rbd_image", spec, "/clients")
        assert (client["user"], client["watching"]) == ("client.admin", True)
        for reply in (
            images.patch("rbd_image", spec, size=MIB, allow_shrink=True),
            images.patch("rbd_image", spec, name="other"),
            images.command("rbd_snapshot", f"{spec}@s", "rollback"),
            images.delete("rbd_image", spec),
            images.command("rbd_image", spec, "blocklist", address=client["address"]),
        ):
            assert (*refused(reply), reply.json()["code"]) == (409, "accept_risks", "in_use")
            assert client["address"] in reply.json()["detail"]
        images.done(images.patch("rbd_image", spec, size=MIB, allow_shrink=True, **IN_USE))
        images.done(images.patch("rbd_image", spec, name="renamed", **IN_USE))
        path = images.path("rbd_image", f"{images.pool}/renamed")
        assert images.calamari.admin.get(path).json()["size"] == MIB
        images.done(images.calamari.admin.request("DELETE", path, IN_USE))
    assert "renamed" in images.rbd("trash", "ls", images.pool)


def test_a_copy_that_would_reach_the_quota_of_its_pool_is_refused(images):
    spec = images.create("heavy")
    images.write("heavy", b"x" * 12 * MIB)
    calamari, body = images.calamari, {"pool": images.pool, "name": "second", "copy_of": spec}
    change = {"changes": [{"method": "POST", "path": images.path("rbd_image"), "body": body}]}
    assert calamari.admin.post("preview/commands", change).status_code == 200
    calamari.ceph("osd", "pool", "set-quota", images.pool, "max_bytes", str(20 * MIB))
    try:
        calamari.wait_for(
            lambda: calamari.admin.post("preview/commands", change).status_code == 409, 60, 2
        )
        (risk,) = images.post("rbd_image", **body).json()["risks"]
    finally:
        calamari.ceph("osd", "pool", "set-quota", images.pool, "max_bytes", "0")
    assert risk["code"] == "io_blocked"
    images.rbd("rm", spec)


def test_a_blocklisted_client_can_no_longer_write_and_has_lost_its_lock(images):
    spec = images.create("stuck")
    with contextlib.suppress(rbd.ConnectionShutdown), images.opened("stuck") as image:
        image.write(b"x", 0)
        (client,) = images.get("rbd_image", spec, "/clients")
        assert refused(images.command("rbd_image", spec, "blocklist", address="127.0.0.1:0/0")) == (
            400,
            "address",
        )
        images.done(
            images.command("rbd_image", spec, "blocklist", address=client["address"], **IN_USE)
        )
        assert client["address"] in images.calamari.ceph("osd", "blocklist", "ls")
        assert not images.get("rbd_image", spec)["locked"]
        with pytest.raises(rbd.Error):
            image.write(b"y", 0), image.flush()
    assert images.read("stuck", 1) != b"y"


def test_a_namespace_is_deleted_only_when_it_is_empty(images):
    place = f"{images.pool}/team a"
    images.done(images.post("rbd_namespace", pool=images.pool, name="team a"))
    assert refused(images.post("rbd_namespace", pool=images.pool, name="team a")) == (409, "name")
    images.done(images.post("rbd_image", pool=images.pool, namespace="team a", name="x", size=MIB))
    assert images.get("rbd_namespace", place)["size"] == MIB
    assert images.delete("rbd_namespace", place).status_code == 409
    images.rbd("rm", f"{place}/x")
    images.calamari.wait_for(lambda: not images.get("rbd_namespace", place)["images"], 60)
    images.done(images.delete("rbd_namespace", place))
    assert images.rbd("namespace", "ls", images.pool, "--format=json") == []


@pytest.mark.parametrize("mode", ["snapshot", "journal"])
def test_mirroring_is_enabled_and_an_image_is_demoted_and_promoted(images, mode):
    spec = images.create(f"mirrored-{mode}")
    assert images.command("rbd_image", spec, "enable_mirroring").status_code == 409
    images.done(images.patch("rbd_namespace", images.pool, mirroring="image"))
    images.done(images.command("rbd_image", spec, "enable_mirroring", mode=mode))
    assert images.command("rbd_image", spec, "resync").status_code == 409
    for command, primary in (("demote", False), ("promote", True)):
        images.done(images.command("rbd_image", spec, command))
        assert images.rbd("info", spec, "--format=json")["mirroring"]["primary"] is primary
        expected = {"mode": mode, "state": "enabled", "primary": primary, "copy_time": None}
        expected["interval"] = 900 if mode == "snapshot" else None
        expected["problem"] = "no_peer" if primary else "no_daemon"
        images.calamari.wait_for(  # the list does not wait for a slow manager
            lambda wanted=expected: (
                images.get("rbd_image", spec)["mirroring"].items() >= wanted.items()
            ),
            90,
            1,
        )
        assert images.get("rbd_image", spec)["mirroring"]["verdict"]["state"] != "ok"
    assert images.get("rbd_image", spec, "/mirror_status")[0]["site_name"] == ""
    images.done(
        images.command("rbd_image", spec, "disable_mirroring", accept_risks=["deletes_copy"])
    )
    images.done(images.patch("rbd_namespace", images.pool, mirroring="disabled"))
    assert images.get("rbd_image", spec)["mirroring"] is None


def test_of_two_creations_at_once_one_succeeds_and_nothing_is_left(images):
    with ThreadPoolExecutor() as threads:
        sizes = (MIB, 2 * MIB)
        replies = list(
            threads.map(
                lambda size: images.post("rbd_image", pool=images.pool, name="twin", size=size),
                sizes,
            )
        )
    succeeded = [
        size
        for size, reply in zip(sizes, replies, strict=True)
        if reply.status_code == 202
        and not images.calamari.wait_for_request(reply.json()["request_id"])["error"]
    ]
    assert succeeded == [images.get("rbd_image", f"{images.pool}/twin")["size"]]
    assert not [row for row in images.rows().values() if row["unfinished"]]


@pytest.mark.parametrize(
    ("given", "expected"),
    [
        ({"name": "a/b"}, (400, "name")),
        ({"name": "a@b"}, (400, "name")),
        ({"name": "é" * 101}, (400, "name")),
        ({"size": 0}, (400, "size")),
        ({"size": "10G"}, (400, "size")),
        ({"size": 2**60}, (400, "size")),
        ({"size": None}, (400, "size")),
        ({"copy_of": "rbd/x"}, (400, "copy_of")),
        ({"pool": "data"}, (404, "pool")),
        ({"namespace": "nobody"}, (404, "namespace")),
        ({"data_pool": "nowhere"}, (404, "data_pool")),
        ({"object_size": 5000}, (400, "object_size")),
        ({"features": ["layerng"]}, (400, "features")),
        ({"features": ["object-map"]}, (400, "features")),
        ({"qos": {"iops": 1}}, (400, "qos")),
        ({"qos": {"iops_limit": 9, "iops_burst": 1}}, (400, "qos")),
        ({"metadata": {"luks-passphrase": "x"}}, (400, "metadata")),
    ],
)
def test_bad_input_is_refused_with_its_field(images, given, expected):
    body = {"pool": images.pool, "name": "new", "size": MIB} | given
    assert refused(images.post("rbd_image", **body)) == expected
