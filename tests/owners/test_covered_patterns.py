"""A volume is an orphan only if it fits a pattern that the given lists are known to cover.

No platform runs here. The names and lists are made after the platforms' sources.
"""

from __future__ import annotations

import json

import pytest

from calamari_api.resources.rbd_image import RbdMirroring
from cthulhu.storage.orphans.documents import UnreadableList
from cthulhu.storage.rbd.reports import Snapshot

from .lists import (
    aligned,
    cinder_volume,
    compared,
    doubts,
    image,
    kubectl,
    of_csi,
    openstack,
    orphans,
    persistent_volume,
    uid,
)

ORPHAN = of_csi(0)
CSI_IMAGES = [ORPHAN, *(of_csi(number) for number in range(1, 6))]
PVS = [persistent_volume(number) for number in range(1, 6)]
GUESTS = json.dumps([{"id": "qemu/100", "vmid": 100}, {"id": "qemu/102", "vmid": 102}])
DISKS = [image("vm-101-disk-0", 10), image("vm-100-disk-0", 20), image("vm-102-disk-0", 30)]


def snapshot(name: str, kind: str = "user") -> Snapshot:
    return Snapshot(1, name, 1 << 30, protected=False, kind=kind)


@pytest.mark.parametrize("complete", [False, True])
def test_the_snapshots_of_velero_s_backups_are_uncertain(complete):
    def csi_snapshot(number):
        record = f"snapshot-{uid('of', number)}", "shop"
        return image(f"csi-snap-{uid(number)}", number, csi=record, csi_snapshot=True)

    content = {
        "apiVersion": "snapshot.storage.k8s.io/v1",
        "kind": "VolumeSnapshotContent",
        "metadata": {"name": f"snapcontent-{uid('of', 20)}"},
        "spec": {"driver": "rbd.csi.ceph.com", "volumeSnapshotRef": {"name": "daily"}},
    }
    backups = [csi_snapshot(number) for number in range(21, 40)]
    images = [*CSI_IMAGES, csi_snapshot(20), *backups]
    reasons = doubts(compared(images, kubectl("json", [*PVS, content]), complete=complete))
    assert reasons.pop(ORPHAN.name) == ""
    assert reasons.keys() == {backup.name for backup in backups}
    assert all("Velero" in reason for reason in reasons.values())


@pytest.mark.parametrize("form", ["json", "table"])
def test_a_volume_of_proxmox_s_csi_driver_is_matched_by_kubernetes_and_not_by_guests(form):
    claimed = persistent_volume(50)
    detached = image(f"vm-9999-{claimed['metadata']['name']}", 15)
    handle = f"region/zone/ceph/{detached.name}"
    claimed["spec"]["csi"] = {"driver": "csi.proxmox.sinextra.dev", "volumeHandle": handle}
    reasons = doubts(compared([*DISKS, detached], GUESTS, complete=True))
    assert reasons["vm-101-disk-0"] == ""
    assert "CSI driver for Proxmox" in reasons[detached.name]
    comparison = compared([*DISKS, detached], GUESTS, kubectl(form, [claimed]))
    assert doubts(comparison) == {"vm-101-disk-0": ""}


def test_a_disk_with_any_name_is_matched_by_the_end_of_a_volume_handle():
    static = persistent_volume(50)
    static["spec"]["csi"] = {"driver": "other", "volumeHandle": "region//ceph/vm-101-disk-0"}
    assert compared(DISKS, GUESTS, kubectl("json", [static])).unlisted == []


def test_a_later_disk_of_a_listed_guest_does_not_show_that_the_list_is_new():
    later = [image("vm-105-disk-0", 40), image("vm-100-disk-1", 50)]
    reasons = doubts(compared([*DISKS, *later], GUESTS, complete=True))
    assert "newer than every listed volume" in reasons["vm-105-disk-0"]


def instance(number: int, status: str = "ACTIVE") -> dict:
    return {"ID": uid(number), "Name": "web", "Status": status, "Flavor": "small"}


NOVA_DISKS = [image(f"{uid(number)}_disk", 100 + number) for number in range(6)]
INSTANCES = [instance(number) for number in (5, 4, 3, 0)]


def test_a_disk_of_nova_is_uncertain_without_the_list_of_deleted_instances():
    comparison = compared(NOVA_DISKS, openstack("json", INSTANCES), complete=True)
    assert ["--deleted" in reason for reason in doubts(comparison).values()] == [True, True]
    (summary,) = comparison.summaries()
    assert "soft-deleted" in summary.doubts[0]


@pytest.mark.parametrize("form", ["json", "table", "csv"])
def test_a_soft_deleted_instance_owns_its_disk_and_a_deleted_one_does_not(form):
    def compared_with(*deleted):
        lists = openstack(form, INSTANCES), openstack(form, [*deleted])
        return compared(NOVA_DISKS, *lists, complete=True)

    soft_deleted, gone = NOVA_DISKS[1].name, NOVA_DISKS[2].name
    assert doubts(compared_with(instance(1, "SOFT_DELETED"))) == {gone: ""}
    # `--status DELETED` prints such a list, and leaves the soft-deleted instances out
    reasons = doubts(compared_with(instance(2, "DELETED")))
    assert reasons[gone] == ""
    assert "soft-deleted" in reasons[soft_deleted]


def test_the_list_of_deleted_instances_alone_makes_no_living_instance_an_orphan():
    text = openstack("json", [instance(5, "SOFT_DELETED")])
    assert not orphans(compared(NOVA_DISKS, text, complete=True))


@pytest.mark.parametrize(("living", "deleted"), [(1000, 1), (1, 1000), (1, 0)])
def test_a_full_page_is_noticed_in_each_of_two_appended_lists(living, deleted):
    instances = [instance(number) for number in range(living)]
    gone = [instance(-1 - number, "DELETED") for number in range(deleted)]
    text = f"{json.dumps(instances)}\n{json.dumps(gone)}\n"
    (summary,) = compared(NOVA_DISKS, text, complete=True).summaries()
    assert any("one page" in doubt for doubt in summary.doubts) == (1000 in (living, deleted))


def glance_image(number: int, **more):
    return image(uid(number), 100 + number, snapshots=(snapshot("snap"),), **more)


def glance_list(*numbers: int, **more) -> str:
    return json.dumps([{"ID": uid(at), "Name": "os", "Status": "active"} | more for at in numbers])


def test_an_image_of_glance_is_uncertain_unless_the_lists_show_hidden_images():
    images = [glance_image(number) for number in range(5)]
    visible = glance_list(4, 3, 0)
    reasons = doubts(compared(images, visible, complete=True))
    assert ["--hidden" in reason for reason in reasons.values()] == [True, True]
    # The client prints hidden images like any other, so nothing shows that this list has them
    reasons = doubts(compared(images, visible, glance_list(1), complete=True))
    assert reasons.keys() == {uid(2)}
    assert "--hidden" in reasons[uid(2)]
    from_api = glance_list(1, os_hidden=True)
    assert doubts(compared(images, visible, from_api, complete=True)) == {uid(2): ""}


def test_a_list_whose_images_are_all_mirrored_copies_gets_the_general_doubt():
    copy = RbdMirroring(mode="snapshot", state="enabled", primary=False)
    comparison = compared([glance_image(1, mirroring=copy)], glance_list(1))
    (summary,) = comparison.summaries()
    assert (summary.platform, summary.matched) == ("OpenStack", 1)
    assert summary.doubts == ["It may have only one project"]


CINDER_IMAGES = [image(f"volume-{uid(number)}", 100 + number) for number in range(4)]
CINDER_VOLUMES = [cinder_volume(number) for number in (3, 2, 1)]


@pytest.mark.parametrize("status", ["in-use", "backing-up"])
def test_a_migrated_volume_may_have_been_extended_since_the_list_was_saved(status):
    smaller = image(f"volume-{uid(10)}", 10)
    same = image(f"volume-{uid(11)}", 11, size=2 << 30)
    larger = image(f"volume-{uid(12)}", 12, size=5 << 30)
    text = openstack("table", [*CINDER_VOLUMES, cinder_volume(99, Size=2, Status=status)])
    reasons = doubts(compared([*CINDER_IMAGES[1:], smaller, same, larger], text, complete=True))
    assert reasons[smaller.name] == ""
    assert uid(99) in reasons[same.name]
    assert uid(99) in reasons[larger.name]


CLAIM = {"csi.storage.k8s.io/pvc/name": "db"}


@pytest.mark.parametrize(
    ("unlisted", "reason"),
    [
        (image("vm-101-database", 1), "does not name its volumes this way"),
        (image(f"volume-{uid(9)}.before-upgrade", 1), "does not name its volumes this way"),
        (image(f"csi-vol-{uid(9)}-copy", 1, metadata=CLAIM), "does not name its volumes this way"),
        (image(f"csi-vol-{uid(9)}", 1, csi=("nomad-db", "")), "no name that Kubernetes gives"),
        (image(f"volume-{uid(9)}", 1, snapshots=(snapshot("keep"),)), "the snapshot keep"),
        (image(f"volume-{uid(9)}", 1, snapshots=(snapshot("scheduled-1-2"),)), ""),
        (image(f"volume-{uid(9)}", 1, snapshots=(snapshot(".mirror.1", "mirror"),)), ""),
        (image(f"shop-{uid(9)}", 1, csi=(f"pvc-{uid(8)}", "shop")), ""),
        (image("vm-101-cloudinit", 1), ""),
    ],
    ids=lambda value: getattr(value, "name", ""),
)
def test_only_a_name_and_metadata_of_the_platform_itself_can_make_an_orphan(unlisted, reason):
    lists = GUESTS, kubectl("json", PVS), openstack("json", CINDER_VOLUMES)
    images = [*DISKS, *CSI_IMAGES, *CINDER_IMAGES, unlisted]
    doubt = doubts(compared(images, *lists, complete=True))[unlisted.name]
    assert reason in doubt
    assert bool(doubt) == bool(reason)


def test_a_shallow_volume_is_not_missing():
    shallow = persistent_volume(70)
    attributes = {"subvolumeName": f"csi-vol-{uid(70)}", "backingSnapshot": "true"}
    shallow["spec"]["csi"]["volumeAttributes"] = attributes
    assert [*compared(CSI_IMAGES, kubectl("json", [*PVS, shallow])).missing()] == []


@pytest.mark.parametrize(
    "text",
    [
        aligned(
            [("NAME", "STATUS", "VOLUME", "CAPACITY"), ("db", "Bound", f"pvc-{uid(1)}", "5Gi")]
        ),
        f"Name:            pvc-{uid(1)}\nStorageClass:    block\nStatus:          Bound\n",
    ],
    ids=["get pvc", "describe pv"],
)
def test_the_refusal_of_another_output_of_kubectl_names_the_command_to_run(text):
    with pytest.raises(UnreadableList, match="kubectl get pv,volumesnapshotcontent -o json"):
        compared(CSI_IMAGES, text)
