"""The UI asks before it changes an owned volume, sums up by owner, and finds orphans."""

from __future__ import annotations

import re
import time

import pytest
from playwright.sync_api import Locator, expect

from tests.fixtures.images import MIB, Images
from tests.fixtures.ui.browser import PATIENCE, cut_off
from tests.fixtures.ui.kit import DONE, States, Ui

from .lists import kubectl, persistent_volume, uid

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


def made(images: Images, name: str, *more: str) -> str:
    image = images.create(name, *more)
    images.shown(image, timeout=30)
    return image


def shows(locator: Locator, text: str) -> None:
    expect(locator).to_contain_text(text, timeout=DONE)


def compare(ui: Ui, name: str, content: bytes) -> None:
    with ui.page.expect_file_chooser() as chooser:
        ui.button("Choose files").click(timeout=PATIENCE)
    chooser.value.set_files({"name": name, "mimeType": "text/plain", "buffer": content})
    ui.button("Compare").click()


def test_a_change_of_a_cinder_volume_asks_for_the_risk(ui: Ui, images: Images) -> None:
    image = made(images, f"volume-{uid('grown')}")
    snapshot = f"snapshot-{uid('deleted')}"
    images.rbd("snap", "create", f"{image}@{snapshot}")
    ui.open(f"images/{image}?tab=snapshots")
    ui.menu(snapshot, "Delete")
    ui.accept_risks("could no longer use or delete it")
    ui.dialog.get_by_label(f"Type {snapshot} to confirm").fill(snapshot)
    ui.confirm("Delete")
    ui.done("delete snapshot")

    ui.button("Resize").click()
    ui.field("Size").fill("32 MiB")
    shows(ui.dialog.get_by_test_id("risks"), f"openstack volume set --size GIB {uid('grown')}")
    expect(ui.dialog.get_by_role("button", name="Resize", exact=True)).to_be_disabled()
    ui.accept_risks("Cinder would keep the old size")
    ui.confirm("Resize")
    ui.done("resize image")
    found = images.rbd("info", image, "--format=json")
    assert (found["size"], found["snapshot_count"]) == (32 * MIB, 0)


def test_a_bulk_action_skips_an_owned_image(ui: Ui, images: Images) -> None:
    owned, free = made(images, "vm-200-bulk"), made(images, "free-bulk")
    ui.open("images?find=-bulk")
    ui.select(owned, free).get_by_role("button", name="Move to the trash").click()
    shows(ui.item(owned), "belongs to the Proxmox VM 200")
    shows(ui.item(owned), "Skipped")
    shows(ui.item(free), "No client has the image open")


def test_the_tab_sums_up_by_owner(ui: Ui, images: Images) -> None:
    made(images, "vm-100-disk-0")
    made(images, "vm-100-disk-1", "--image-feature=layering")
    ui.open("images?tab=owners")
    shows(ui.row("the Proxmox VM 100"), "32 MiB")
    shows(ui.row("the Proxmox VM 100"), "at least")
    shows(ui.card("Space and load by owner"), "not measured")


def test_an_uploaded_list_shows_an_orphan(ui: Ui, images: Images) -> None:
    orphan = made(images, f"csi-vol-{uid(0)}")
    time.sleep(1)  # Ceph's times are whole seconds, and the list must be newer than the orphan
    for number in range(1, 5):
        made(images, f"csi-vol-{uid(number)}")
    items = [persistent_volume(number) for number in (1, 2, 3, 4, 99)]
    ui.open("images?tab=owners")
    compare(ui, "cut.json", kubectl("json", items)[:-900].encode())
    shows(ui.card("Find orphans").get_by_role("alert"), "cut.json: Its JSON is cut off")

    ui.button("Leave out cut.json").click()
    compare(ui, "<b>pv.yaml", kubectl("yaml", items).encode("utf-16"))
    shows(ui.row(orphan), "Orphan")
    shows(ui.card("What was read"), "<b>pv.yaml")
    shows(ui.card("Missing in the cluster"), items[-1]["metadata"]["name"])
    States.judge(ui.page, "the orphans")
    assert cut_off(ui.page) == []

    ui.page.get_by_role("link", name=orphan).click()
    expect(ui.page.locator("#content h1")).to_have_text(orphan, timeout=PATIENCE)
    ui.page.go_back()
    shows(ui.row(orphan), "Orphan")


def test_only_the_visible_ones_of_many_candidates_are_drawn(ui: Ui) -> None:
    row = {"resource": "rbd_image", "owner": "the Proxmox VM 1", "state": "orphan", "reason": "No"}
    row |= dict.fromkeys(("size", "used_bytes", "last_write"))
    candidates = [row | {"id": f"rbd/vm-1-disk-{number}"} for number in range(10_000)]
    report = {"candidates": candidates, "missing": [], "lists": [], "notes": []}
    ui.page.route("**/orphan_search", lambda route: route.fulfill(json=report))
    ui.open("images?tab=owners")
    compare(ui, "guests.json", b"[]")
    shows(ui.card("Find orphans"), "Orphans: 10,000.")
    shows(ui.row("rbd/vm-1-disk-0"), "Orphan")
    assert ui.card("Candidates").get_by_role("row").count() < 100


def test_damaged_objects_are_listed_only_while_ceph_reports_damage(ui: Ui) -> None:
    damaged = {"pg": "1.0", "pool": "rbd", "object": "rbd_data.1f.0", "problem": "unfound"}
    damaged |= {"image": "rbd/db", "owner": "the claim shop/postgres"}
    reply = {"objects": [damaged], "gaps": ["osd.3 does not answer"]}
    ui.page.route("**/damaged_object", lambda route: route.fulfill(json=reply))
    with ui.page.expect_response("**/health_check"):
        ui.open("pgs")
    expect(ui.card("Damaged objects")).to_have_count(0)

    check = {"id": "OBJECT_UNFOUND", "severity": "HEALTH_WARN", "active": True, "objects": []}
    ui.page.route(re.compile("/health_check$"), lambda route: route.fulfill(json=[check]))
    ui.open("pgs")
    shows(ui.row("rbd_data.1f.0"), "the claim shop/postgres")
    shows(ui.card("Damaged objects"), "osd.3 does not answer")
