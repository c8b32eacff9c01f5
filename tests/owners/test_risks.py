"""A change that is unsafe without the owner's knowledge has the risk `owned`."""

from __future__ import annotations

from contextlib import contextmanager

import pytest
import rados

from tests.fixtures.images import MIB

from .lists import uid

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20")]

STRICT = {"Prefer": "handling=strict"}


def risks_of(images, method, resource, identifier=None, command="", **body):
    """Return the details of the risks with which a person is refused. Nothing is changed."""
    path = images.path(resource, identifier, f"/command/{command}" if command else "")
    change = {"method": method, "path": path, "body": body}
    reply = images.calamari.admin.post("preview/commands", {"changes": [change]}, headers=STRICT)
    assert reply.status_code in (200, 409), reply
    return [f"{risk['code']}: {risk['detail']}" for risk in reply.json().get("risks", ())]


@contextmanager
def protected(calamari):
    path = calamari.cluster_path("").rstrip("/")
    assert calamari.admin.patch(path, {"protects_owned": True}).json()["protects_owned"]
    try:
        yield
    finally:
        calamari.admin.patch(path, {"protects_owned": False})


def set_omap(images, name, values):
    with images.ioctx() as ioctx, rados.WriteOpCtx() as operation:
        ioctx.set_omap(operation, (*values,), (*(text.encode() for text in values.values()),))
        ioctx.operate_write_op(operation, name)


@pytest.mark.smoke
def test_people_are_asked_and_scripts_are_warned_until_the_cluster_is_protected(images):
    spec = images.create(f"volume-{uid(images.pool, 1)}")
    admin, path = images.calamari.admin, images.path("rbd_image", spec)
    (risk,) = admin.patch(path, {"size": 32 * MIB}, headers=STRICT).json()["risks"]
    assert f"openstack volume set --size GIB {uid(images.pool, 1)}" in risk["detail"]

    reply = images.patch("rbd_image", spec, size=32 * MIB)
    assert reply.json()["warnings"] == [risk["detail"]]
    images.done(reply)
    with protected(images.calamari):
        assert images.patch("rbd_image", spec, size=48 * MIB).status_code == 409
        assert (
            images.command("rbd_image", spec, "remove", accept_risks=risk["accept"]).status_code
            == 409
        )
        reply = images.patch("rbd_image", spec, size=48 * MIB, accept_risks=risk["accept"])
        assert [*reply.json()] == ["request_id"]
        images.done(reply)
    used_by = images.get("used_by/rbd_image", spec)
    assert [it["name"] for it in used_by["dependents"]] == [
        f"the Cinder volume {uid(images.pool, 1)}"
    ]


def test_the_protection_outlasts_a_restart(images):
    spec = images.create("vm-300-disk-0")
    with protected(images.calamari):
        images.calamari.restart("cthulhu", 9)
        images.calamari.wait_for(lambda: images.delete("rbd_image", spec).status_code == 409, 60, 1)


def test_only_the_unsafe_changes_of_an_owned_image_have_the_risk(images):
    spec = images.create(f"volume-{uid(images.pool, 2)}")
    own, foreign = f"{spec}@snapshot-{uid(3)}", f"{spec}@by-hand"
    for snapshot in (own, foreign):
        images.rbd("snap", "create", snapshot)
    unsafe = [
        ("PATCH", "rbd_image", spec, "", {"name": "other"}),
        ("PATCH", "rbd_image", spec, "", {"size": MIB, "allow_shrink": True}),
        ("PATCH", "rbd_image", spec, "", {"features": ["layering"]}),
        ("DELETE", "rbd_image", spec, "", {}),
        ("POST", "rbd_image", None, "", {"pool": images.pool, "name": "c", "clone_of": own}),
        ("POST", "rbd_snapshot", None, "", {"image": spec, "name": "s"}),
        ("PATCH", "rbd_snapshot", own, "", {"name": "t"}),
        ("POST", "rbd_snapshot", own, "remove", {}),
        ("POST", "rbd_snapshot", foreign, "rollback", {}),
    ]
    safe = [
        ("PATCH", "rbd_image", spec, "", {"qos": {"iops_limit": 100}, "metadata": {"a": "b"}}),
        ("POST", "rbd_image", None, "", {"pool": images.pool, "name": "c", "copy_of": spec}),
        ("DELETE", "rbd_snapshot", foreign, "", {}),
    ]
    for calls, count in ((unsafe, 1), (safe, 0)):
        for *call, body in calls:
            assert len(risks_of(images, *call, **body)) == count, call
    images.shown(own, "rbd_snapshot", 60)
    assert images.get("used_by/rbd_snapshot", own)["in_use"]
    assert not images.get("used_by/rbd_snapshot", foreign)["in_use"]

    trashed = f"{images.pool}/{images.get('rbd_image', spec)['image_id']}"
    images.rbd("trash", "move", spec)
    assert (
        "lost for good"
        in risks_of(images, "POST", "rbd_trash", trashed, "purge", snapshots=True)[0]
    )
    assert risks_of(images, "POST", "rbd_trash", trashed, "restore") == []


def test_a_journal_is_a_risk_for_an_image_that_is_open(images):
    spec = images.create("open", "--image-feature=layering,exclusive-lock")
    features = ["layering", "exclusive-lock", "journaling"]
    assert risks_of(images, "PATCH", "rbd_image", spec, features=features) == []
    with images.opened("open"):
        (risk,) = risks_of(images, "PATCH", "rbd_image", spec, features=features)
    assert risk.startswith("unmappable: ")


def test_the_records_of_ceph_csi_name_the_owner_whatever_the_prefix(images):
    volume, snapshot = f"shop-{uid(4)}", f"csi-snap-{uid(5)}"
    record = {"csi.volname": "pvc-1", "csi.imagename": volume, "csi.volume.owner": "shop"}
    set_omap(images, f"csi.volume.{uid(4)}", record)
    set_omap(images, f"csi.snap.{uid(5)}", {"csi.snapname": f"snapshot-{uid(6)}"})
    specs = [images.create(name) for name in (volume, snapshot, f"copy-of-{volume}")]
    owners = [images.shown(spec)["owner"] for spec in specs]
    assert [owner and owner["label"] for owner in owners] == [
        "the PersistentVolume pvc-1 of the namespace shop",
        f"the VolumeSnapshotContent snapcontent-{uid(6)}",
        None,
    ]
    sums = {row["id"]: row for row in images.get("owner_usage")}
    assert (sums["kubernetes:shop"]["images"], sums["kubernetes:shop"]["size"]) == (1, 16 * MIB)
