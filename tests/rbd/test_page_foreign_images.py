"""The pages of images say what is refused for another tool's image, and why."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from tests.fixtures.images import Images
from tests.fixtures.ui.browser import PATIENCE
from tests.fixtures.ui.kit import Ui

from .test_page_images import info, made, shows

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


def test_the_page_of_a_groups_member_says_why_it_cannot_be_deleted(ui: Ui, images: Images) -> None:
    images.rbd("group", "create", group := f"{images.pool}/database")
    images.rbd("group", "image", "add", group, image := images.create("member"))
    images.calamari.wait_for(lambda: images.rows().get(image, {}).get("group"), 70)
    ui.open(f"images/{image}")
    note = ui.page.get_by_role("note").filter(has_text="this image: Move to the trash")
    shows(note, "It is in the group database")
    expect(ui.button("Resize")).to_be_visible()
    expect(ui.button("Move to the trash")).to_have_count(0)


def test_a_volume_is_scheduled_only_after_the_switch_is_set(ui: Ui, images: Images) -> None:
    image = made(images, "volume-0b9c7a1e-6a55-4e0f-9d5e-3f1c2b7d8e90")
    ui.open(f"images/{image}?tab=snapshots")
    ui.button("Create schedule").click(timeout=PATIENCE)
    ui.dialog.get_by_role("button", name="Create", exact=True).click()
    shows(ui.dialog, "belongs to the Cinder volume")
    ui.dialog.get_by_role("switch", name="Include volumes of Kubernetes").check()
    ui.confirm("Create")
    shows(ui.card("Snapshot schedules"), "delay the deletion")
    (row,) = (each for each in images.get("rbd_schedule") if each["image"] == image)
    images.delete("rbd_schedule", row["id"])


def test_the_form_of_a_copy_offers_the_data_pool_of_its_source(ui: Ui, images: Images) -> None:
    image = made(images, "split", "--data-pool=rbd")
    ui.open(f"images/{image}")
    ui.menu(image, "Copy")
    ui.field("Name").fill("whole")
    expect(ui.field("Data pool")).to_have_value("rbd")
    ui.field("Data pool").select_option("")
    ui.confirm("Copy")
    images.shown(f"{images.pool}/whole", timeout=60)
    assert "data_pool" not in info(images, f"{images.pool}/whole")
