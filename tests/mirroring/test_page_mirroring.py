"""The pages show the schedule of a mirrored image, and how old its copy is."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

import pytest
from playwright.sync_api import expect

from tests.fixtures.images import Images
from tests.fixtures.ui.browser import PATIENCE
from tests.fixtures.ui.kit import Ui
from tests.rbd.test_page_images import changed_replies, checks, shows, type_name

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


def test_a_schedule_is_added_and_a_copy_shows_its_age(ui: Ui, images: Images) -> None:
    images.rbd("mirror", "pool", "enable", images.pool, "image")
    image = images.create("disk")
    images.rbd("mirror", "image", "enable", image, "snapshot")
    images.shown(image, timeout=30)
    ui.open(f"images/{image}")
    shows(ui.card("Mirroring"), "No mirror schedule · age of the copy unknown")
    ui.menu(image, "Set mirror schedule")
    ui.field("Minutes between mirror snapshots").fill("5")
    ui.confirm("Set mirror schedule")
    ui.done(f"schedule mirror snapshots of {image}")
    # While the manager is slow, a reply has the schedule that was read before
    images.calamari.wait_for(lambda: images.get("rbd_image", image)["mirroring"]["interval"] == 300)

    # This cluster has no peer, so the time of a copy is put into the replies
    images.done(images.command("rbd_image", image, "demote"))
    copied = (datetime.now(UTC) - timedelta(minutes=125)).isoformat()

    def with_a_copy(body) -> None:
        if isinstance(body, dict) and body.get("mirroring"):
            body["mirroring"]["copy_time"] = copied

    with changed_replies(ui, "rbd_image/[^?]+", with_a_copy):
        ui.open(f"images/{image}")
        shows(ui.card("Mirroring"), "copy up to 3 hr old")
    ui.button("Promote").click()
    ui.confirm("Promote")
    # A dialog that opens before the promotion shows would refuse, because the image has changed
    ui.done(f"promote image {image}")
    ui.open(f"images/{image}")
    shows(ui.card("Mirroring"), "No mirror peer")

    ui.button("Move to the trash").click()
    shows(checks(ui), "the other cluster deletes its copy")
    type_name(ui, "disk")
    ui.accept_risks("the other cluster deletes its copy")
    ui.confirm("Move to the trash")
    images.calamari.wait_for(lambda: images.rows("rbd_trash"), 60, 1)


def test_a_clone_is_flattened_before_it_is_mirrored(ui: Ui, images: Images) -> None:
    images.rbd("mirror", "pool", "enable", images.pool, "image")
    parent, clone = images.create("parent"), f"{images.pool}/clone"
    images.rbd("snap", "create", f"{parent}@gold")
    images.rbd("clone", "--rbd-default-clone-format=2", f"{parent}@gold", clone)
    images.shown(clone, timeout=30)
    ui.open(f"images/{clone}")
    ui.menu(clone, "Enable mirroring")
    flatten = ui.dialog.get_by_role("switch")
    flatten.uncheck()
    expect(ui.risks).to_have_count(1, timeout=PATIENCE)
    flatten.check()
    ui.confirm("Enable mirroring")
    ui.done("enable mirroring")
    images.calamari.wait_for(lambda: images.get("rbd_image", clone)["parent"] is None)
