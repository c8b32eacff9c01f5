"""A change that is unsafe without the owner's knowledge has the risk `owned`."""

from __future__ import annotations

import pytest
import rados

from tests.fixtures.images import MIB

from .lists import uid

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20")]


def risks_of(images, method, resource, identifier=None, command="", **body):
    """Return the details of the risks with which the call is refused. Nothing is changed."""
    path = images.path(resource, identifier, f"/command/{command}" if command else "")
    change = {"method": method, "path": path, "body": body}
    reply = images.calamari.admin.post("preview/commands", {"changes": [change]})
    assert reply.status_code in (200, 409), reply
    return [f"{risk['code']}: {risk['detail']}" for risk in reply.json().get("risks", ())]


def set_omap(images, name, values):
    with images.ioctx() as ioctx, rados.WriteOpCtx() as operation:
        ioctx.set_omap(operation, (*values,), (*(text.encode() for text in values.values()),))
        ioctx.operate_write_op(operation, name)


@pytest.mark.smoke
def test_a_script_is_refused_until_it_accepts_the_risk(images):
    spec = images.create(f"volume-{uid(images.pool, 1)}")
    (risk,) = images.patch("rbd_image", spec, size=32 * MIB).json()["risks"]
    assert f"openstack volume set --size GIB {uid(images.pool, 1)}" in risk["detail"]
    accepted = {"accept_risks": risk["accept"]}
    removal = images.command("rbd_image", spec, "remove", skip_trash=True, **accepted)
    assert (removal.status_code, images.get("rbd_image", spec)["size"]) == (409, 16 * MIB)
    images.done(images.patch("rbd_image", spec, size=32 * MIB, **accepted))
    used_by = images.get("used_by/rbd_image", spec)
    assert [it["name"] for it in used_by["dependents"]] == [
        f"the Cinder volume {uid(images.pool, 1)}"
    ]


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
