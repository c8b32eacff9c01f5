"""Schedules do not keep platforms from deleting their volumes, and spare copied snapshots."""

from __future__ import annotations

import pytest

from cthulhu.errors import Conflict

from .scheduled_images import times
from .test_rbd_schedules_in_cthulhu import it as it
from .test_rbd_schedules_in_cthulhu import run_hourly

pytestmark = pytest.mark.thorough

UUID = "0b9c7a1e-6a55-4e0f-9d5e-3f1c2b7d8e90"
PVC = f"csi-vol-{UUID}"


def test_a_pools_schedule_skips_volumes_that_snapshots_would_block_and_says_so(it):
    for name in (PVC, f"volume-{UUID}", f"{UUID}_disk", "vm-1-disk-0"):
        it.add(name)
    it.snapshot(it.add(UUID), "snap")
    assert "owns 4 of its images" in it.create(pool="rbd")["warning"]
    it.tick()
    assert [name for _, name, _ in it.executed] == ["vm-1-disk-0"]
    assert (it.row()["state"], it.row()["problem_count"]) == ("ok", 4)
    it.patch(include_owned=True)
    it.restart()
    it.tick(hours=1)
    assert it.row()["created"] == 5


def test_a_schedule_that_skips_all_of_its_images_has_failed(it):
    it.add(PVC)
    it.create(pool="rbd")
    it.tick()
    (event,) = it.events()
    assert "belongs to Kubernetes" in event


@pytest.mark.parametrize(
    ("body", "field"), [({}, "include_owned"), ({"include_owned": True, "keep": 451}, "keep")]
)
def test_a_schedule_for_one_volume_is_refused_with_the_field(it, body, field):
    it.add(PVC)
    with pytest.raises(Conflict) as refusal:
        it.create(image=f"rbd/{PVC}", **body)
    assert refusal.value.field == field


@pytest.mark.parametrize("place", [{"pool": "rbd"}, {"image": f"rbd/{PVC}"}])
def test_the_snapshots_of_a_deleted_volume_go_when_they_would_have_gone_anyway(it, place):
    volume = it.add(PVC)
    it.snapshot(volume, "mine")
    it.create(**place, keep=3, include_owned=True)
    run_hourly(it, 2)
    volume["trash"] = {"source": "user"}
    for left in (["31T0100", "31T0200"], ["31T0200"], []):
        it.tick(hours=1)
        assert times(volume) == ["mine", *left]


@pytest.mark.parametrize(
    ("name", "trash"), [("plain", {}), (PVC, {"expires": 2**31}), (PVC, {"source": "migration"})]
)
def test_other_images_in_the_trash_keep_their_snapshots(it, name, trash):
    image = it.add(name)
    it.create(pool="rbd", include_owned=True)
    it.tick()
    image["trash"] = {"source": "user", **trash}
    it.tick(days=9)
    assert times(image) == ["31T0100"]


def test_a_volume_keeps_room_for_the_snapshots_of_csi(it):
    volume = it.add(PVC)
    for number in range(399):
        it.snapshot(volume, f"other-{number}")
    it.create(pool="rbd", include_owned=True)
    run_hourly(it, 2)
    assert (len(volume["snapshots"]), it.row()["state"]) == (400, "failed")
    it.patch(keep=1, allow_deletion=True)
    it.tick(hours=1)
    assert (times(volume)[399:], it.row()["state"]) == (["31T0300"], "ok")


def test_an_image_that_is_newer_than_the_slot_of_a_late_run_loses_that_snapshot_in_turn(it):
    image = it.add("late", created=int(it.time.timestamp()) + 600)
    it.create(pool="rbd", keep=1)
    it.tick(minutes=20)
    assert times(image) == ["31T0110"]
    it.tick(hours=1)
    assert times(image) == ["31T0200"]
