"""The pages of RBD images: what they list, and what can be done there."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import pytest
from playwright.sync_api import Browser, Locator, expect

from tests.fixtures.images import MIB, Images
from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, session_of, violations
from tests.fixtures.ui.kit import DONE, PROBLEM, States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


def made(images: Images, name: str, *more: str) -> str:
    image = images.create(name, *more)
    images.shown(image, timeout=30)
    return image


def snapshot_of(images: Images, image: str, name: str) -> str:
    images.done(images.post("rbd_snapshot", image=image, name=name))
    return f"{image}@{name}"


def info(images: Images, image: str) -> Any:
    return images.rbd("info", image, "--format=json")


def checks(ui: Ui) -> Locator:
    return ui.dialog.get_by_test_id("checks")


def type_name(ui: Ui, name: str) -> None:
    ui.dialog.get_by_label(f"Type {name} to confirm").fill(name, timeout=PATIENCE)


def shows(locator: Locator, text: str) -> None:
    expect(locator).to_contain_text(text, timeout=DONE)


@contextmanager
def changed_replies(ui: Ui, resource: str, change: Any, **headers: str) -> Iterator[None]:
    """For states that take long to bring about: `change` edits the body of each real reply."""
    pattern = re.compile(rf"/api/v2/cluster/[^/]+/{resource}(\?.*)?$")

    def answer(route: Any) -> None:
        reply = route.fetch()
        body = reply.json()
        change(body)
        kept = {name: value for name, value in reply.headers.items() if "calamari" in name}
        route.fulfill(json=body, headers=kept | headers)

    ui.page.route(pattern, answer)
    yield
    ui.page.unroute_all(behavior="ignoreErrors")


def test_an_image_is_created_found_by_its_owner_and_survives_a_reload(
    ui: Ui, images: Images
) -> None:
    name = "vm-4711-disk é 100% #1?"
    image = f"{images.pool}/{name.replace('%', '%25')}"
    ui.open(f"images?place={images.pool}")
    ui.button("Create image").click(timeout=PATIENCE)
    ui.field("Name").fill(name)
    ui.field("Size").fill("12 MiB")
    shows(ui.dialog, f"rbd create --pool={images.pool} --size={12 * MIB}B")
    ui.confirm("Create")
    shows(ui.row(image), "Proxmox VM 4711")
    assert info(images, f"{images.pool}/{name}")["size"] == 12 * MIB

    ui.open("pools")
    ui.page.keyboard.press("Control+k")
    ui.dialog.get_by_role("combobox").fill("4711")
    ui.page.get_by_role("option", name=image).click(timeout=PATIENCE)
    shows(ui.card("Image"), "12 MiB")
    ui.page.reload()
    shows(ui.card("Image"), "12 MiB")
    expect(ui.page.locator("#content h1")).to_have_text(image)


def test_the_list_is_accessible(states: States, images: Images) -> None:
    if f"{images.pool}/seen" not in images.rows():
        made(images, "seen")
    states.check(
        "images",
        resource="rbd_image",
        loaded=f"{images.pool}/seen",
        dialog=lambda ui: ui.menu(f"{images.pool}/seen", "Move to the trash"),
        empty=None,
    )


def test_every_tab_is_accessible(ui: Ui, images: Images) -> None:
    image = made(images, "tabs")
    snapshot_of(images, image, "one")
    for where in ("images", f"images/{image}"):
        ui.open(where)
        expect(ui.page.get_by_role("tab").first).to_be_visible(timeout=PATIENCE)
        for tab in ui.page.get_by_role("tab").all():
            tab.click()
            expect(tab).to_have_attribute("aria-selected", "true")
            expect(ui.page.locator("#content [aria-busy=true]")).to_have_count(0, timeout=DONE)
            assert "failed" not in ui.page.locator("#content").inner_text()
            assert violations(ui.page, without_frame=True) == [], tab.inner_text()


def test_the_server_filters_and_sorts(ui: Ui, images: Images) -> None:
    base = made(images, "filter-base")
    clone = f"{images.pool}/filter-clone"
    source = snapshot_of(images, base, "gold")
    images.done(images.post("rbd_image", pool=images.pool, name="filter-clone", clone_of=source))
    ui.open("images?find=filter-&sort=-id")
    names = ui.page.locator("tbody tr td:nth-child(2)")
    expect(names).to_have_text([clone, base], timeout=PATIENCE)
    shows(ui.row(clone), "filter-base@gold")
    state = ui.page.get_by_role("combobox", name="State")
    for label, expected in (("With a parent", clone), ("With snapshots", base)):
        state.select_option(label=label)
        expect(names).to_have_text([expected], timeout=PATIENCE)
    state.select_option(label="Not mirrored")
    expect(names).to_have_text([clone, base], timeout=PATIENCE)
    for label in ("Locked", "Mirrored", "Unfinished", "Unreadable"):
        with ui.page.expect_response(re.compile(r"rbd_image\?.*limit=")) as reply:
            state.select_option(label=label)
        assert reply.value.json()["count"] == 0
    ui.open("images?find=filter-&owner=null")
    expect(names).to_have_text([base, clone], timeout=PATIENCE)
    for heading in ui.page.locator("thead button").all():
        with ui.page.expect_response(re.compile(r"rbd_image\?.*sort=")) as reply:
            heading.click()
        assert reply.value.ok, reply.value.text()
    ui.open(f"images/{base}?tab=clones")
    expect(names).to_have_text([clone], timeout=PATIENCE)


def test_an_image_is_changed_and_its_page_follows_a_rename(ui: Ui, images: Images) -> None:
    image = made(images, "changed")
    ui.open(f"images/{image}")
    ui.button("Resize").click(timeout=PATIENCE)
    ui.field("Size").fill("32M")
    ui.confirm("Resize")
    shows(ui.card("Image"), "32 MiB")

    ui.menu(image, "QoS limits")
    ui.field("Throughput limit").fill("10 MiB")
    ui.confirm("Save")
    shows(ui.card("Settings"), "10 MiB/s")
    ui.menu(image, "QoS limits")
    ui.field("Throughput limit").fill("")
    ui.confirm("Save")
    expect(ui.card("Settings")).not_to_contain_text("MiB/s", timeout=DONE)

    ui.menu(image, "Features")
    ui.dialog.get_by_role("checkbox", name="journaling").check()
    ui.confirm("Save")
    shows(ui.card("Settings"), "journaling")

    ui.button("Set a key").click()
    ui.field("Key").fill("team")
    ui.field("Value").fill("<b>storage</b>")
    ui.confirm("Save")
    shows(ui.row("team"), "<b>storage</b>")
    ui.menu("team", "Delete")
    ui.confirm("Delete")
    expect(ui.row("team")).to_have_count(0, timeout=DONE)

    ui.menu(image, "Rename")
    ui.field("Name").fill("a@b")
    ui.dialog.get_by_role("button", name="Rename").click()
    expect(ui.field("Name")).to_have_attribute("aria-invalid", "true", timeout=PATIENCE)
    ui.field("Name").fill("renamed")
    ui.confirm("Rename")
    expect(ui.page.locator("#content h1")).to_have_text(f"{images.pool}/renamed", timeout=DONE)
    shows(ui.card("Image"), "32 MiB")


def test_an_image_in_use_is_changed_only_once_that_risk_is_accepted(ui: Ui, images: Images) -> None:
    image = made(images, "busy")

    def shrink() -> None:
        ui.open(f"images/{image}")
        ui.button("Resize").click(timeout=PATIENCE)
        ui.field("Size").fill("8 MiB")
        ui.confirm_into("Resize", f"Shrink {image} to 8 MiB?")
        ui.dialog.get_by_text("curl").click()

    shrink()
    shows(checks(ui), "No client has the image open")
    expect(ui.dialog).not_to_contain_text("accept_risks")
    with images.opened("busy"):
        ui.page.route("**/clients", lambda route: route.fulfill(status=503, json=PROBLEM))
        shrink()
        shows(checks(ui), "no monitor answers")
        type_name(ui, "busy")
        shows(ui.dialog.get_by_test_id("risks"), "is in use by")
        explanation = ui.dialog.get_by_role("link", name="Explanation")
        expect(explanation).to_have_attribute("href", "/manual/risks.html#in_use")
        expect(ui.button("Shrink and discard the data")).to_be_disabled()

        ui.page.unroute("**/clients")
        shrink()
        shows(checks(ui), "A client has the image open")
        shows(checks(ui), images.get("rbd_image", image, "/clients")[0]["address"])
        type_name(ui, "busy")
        ui.accept_risks("is in use by")
        ui.confirm("Shrink and discard the data")
        shows(ui.card("Image"), "8 MiB")

        ui.button("Move to the trash").click()
        ui.accept_risks("is in use by")
        shows(ui.dialog, "rbd trash move")
        type_name(ui, "busy")
        ui.confirm("Move to the trash")
        ui.done(f"move image {image} to the trash")
    ui.page.get_by_role("tab", name="Trash").click()
    ui.menu(image, "Restore")
    ui.confirm("Restore")
    ui.done(f"restore image {image}")


def test_a_dead_client_is_blocklisted(ui: Ui, images: Images) -> None:
    image = made(images, "held")
    images.rbd("lock", "add", image, "by-hand")
    address = images.get("rbd_image", image, "/clients")[0]["address"]
    ui.open(f"images/{image}")
    ui.menu(address, "Blocklist")
    ui.confirm("Blocklist")
    shows(ui.card("Clients"), "No client has the image open")
    assert address in images.calamari.ceph("osd", "blocklist", "ls")
    images.calamari.ceph("osd", "blocklist", "rm", address)


def test_a_snapshot_is_protected_rolled_back_to_and_deleted(ui: Ui, images: Images) -> None:
    image = made(images, "rolled")
    images.write("rolled", b"before")
    ui.open(f"images/{image}?tab=snapshots")
    ui.button("Create snapshot").click(timeout=PATIENCE)
    ui.field("Name").fill("first one")
    ui.confirm("Create")
    shows(ui.row("first one"), "16 MiB")
    images.write("rolled", b"later!")
    ui.button("Measure space").click()
    shows(ui.card("Snapshots"), "The image and its snapshots use 8 MiB")

    ui.menu("first one", "Protect")
    ui.confirm("Protect")
    shows(ui.row("first one"), "Protected")
    ui.menu("first one", "Roll back")
    shows(checks(ui), "No client has the image open")
    shows(ui.dialog, "rbd snap rollback")
    expect(ui.dialog.get_by_role("button", name="Roll back")).to_be_disabled()
    type_name(ui, "rolled")
    ui.confirm("Roll back")
    ui.done(f"roll image {image} back to first one")
    assert images.read("rolled", 6) == b"before"

    ui.menu("first one", "Copy")
    ui.field("Name").fill("copied")
    ui.confirm("Copy")
    ui.done(f"copy {image}@first one")
    assert images.read("copied", 6) == b"before"

    ui.menu("first one", "Unprotect")
    ui.confirm("Unprotect")
    expect(ui.row("first one")).not_to_contain_text("Protected", timeout=DONE)
    ui.menu("first one", "Rename")
    ui.field("Name").fill("old")
    ui.confirm("Rename")
    ui.done(f"rename {image}@first one")
    ui.menu("old", "Delete")
    type_name(ui, "old")
    ui.confirm("Delete")
    shows(ui.card("Snapshots"), "No snapshots")


def test_a_parent_in_the_trash_is_purged_once_its_clone_is_flattened(
    ui: Ui, images: Images
) -> None:
    parent, clone = made(images, "template"), f"{images.pool}/child"
    images.write("template", b"data")
    snapshot_of(images, parent, "gold")
    ui.open(f"images/{parent}?tab=snapshots")
    ui.menu("gold", "Clone")
    ui.field("Name").fill("child")
    ui.confirm("Clone")
    ui.done(f"clone {parent}@gold")
    shows(ui.page.get_by_role("tab", name="Clones"), "1")
    ui.button("Move to the trash").click()
    shows(checks(ui), "A clone needs it")
    ui.confirm("Move to the trash")
    ui.done_and_undone(f"move image {parent} to the trash", f"restore image {parent}")
    ui.menu(parent, "Move to the trash")
    ui.field("Days before it may be purged").fill("3")
    ui.confirm("Move to the trash")
    expect(ui.row(parent)).to_have_count(0, timeout=DONE)

    ui.page.get_by_role("tab", name="Space to reclaim").click()
    shows(ui.row(parent), "In the trash")
    ui.menu(clone, "Flatten")
    ui.confirm("Flatten")
    expect(ui.row(parent)).to_have_count(0, timeout=DONE)

    ui.page.get_by_role("tab", name="Trash").click()
    expect(ui.row(parent)).not_to_contain_text("needs it", timeout=DONE)
    ui.menu(parent, "Purge")
    shows(ui.dialog, "deleted permanently")
    shows(checks(ui), "protected from purging until")
    type_name(ui, "template")
    ui.accept_risks("must be kept until")
    ui.confirm("Purge the image and its data")
    expect(ui.row(parent)).to_have_count(0, timeout=DONE)
    assert images.read("child", 4) == b"data"


def test_a_namespace_is_created_and_deleted_and_an_image_mirrored(ui: Ui, images: Images) -> None:
    namespace, image = f"{images.pool}/tenant", made(images, "mirrored")
    ui.open("images?tab=namespaces")
    ui.button("Create namespace").click(timeout=PATIENCE)
    ui.field("Name").fill("tenant")
    ui.field("Pool").select_option(images.pool)
    ui.confirm("Create")
    ui.done(f"create namespace {namespace}")
    ui.menu(namespace, "Delete")
    ui.confirm("Delete")
    expect(ui.row(namespace)).to_have_count(0, timeout=DONE)
    ui.menu(images.pool, "Set mirroring")
    ui.field("Mode").select_option("image")
    ui.confirm("Save")
    shows(ui.row(images.pool), "where it is enabled")

    ui.open(f"images/{image}")
    shows(ui.card("Mirroring"), "is not mirrored")
    for action, headline, state in (
        ("Enable mirroring", "enable mirroring", "primary (snapshot)"),
        ("Demote", "demote image", "non-primary"),
    ):
        ui.menu(image, action)
        ui.confirm(action)
        # The next dialog would refuse an image that this request is still changing
        ui.done(headline)
        shows(ui.card("Mirroring"), state)
    expect(ui.button("Resize")).to_have_count(0)
    ui.button("Promote").click()
    ui.confirm("Promote")
    ui.done("promote image")
    expect(ui.card("Mirroring")).not_to_contain_text("non-primary", timeout=DONE)
    ui.menu(image, "Disable mirroring")
    shows(ui.dialog, "the other cluster deletes its copy")
    ui.accept_risks("would delete its copy")
    type_name(ui, "mirrored")
    ui.confirm("Disable mirroring")
    shows(ui.card("Mirroring"), "is not mirrored")


def test_a_schedule_is_created_shortened_paused_and_deleted(ui: Ui, images: Images) -> None:
    image = made(images, "nightly")
    ui.open(f"images/{image}?tab=snapshots")
    ui.button("Create schedule").click(timeout=PATIENCE)
    ui.button("curl").click()
    expect(ui.dialog).to_contain_text('"interval":86400', timeout=PATIENCE)
    ui.confirm("Create")
    shows(ui.card("Snapshots"), "scheduled-")
    ui.open("images?tab=schedules")
    shows(ui.row(image), "1 created, 0 deleted")
    ui.menu(image, "Edit")
    ui.field("Snapshots to keep").fill("2")
    ui.dialog.get_by_role("button", name="Save").click()
    ui.accept_risks("deletes old snapshots earlier")
    ui.confirm("Save")
    ui.menu(image, "Pause")
    ui.confirm("Pause")
    shows(ui.row(image), "Paused")
    ui.menu(image, "Resume")
    ui.confirm("Resume")
    expect(ui.row(image)).not_to_contain_text("Paused", timeout=PATIENCE)
    assert [row["keep"] for row in images.get("rbd_schedule") if row["image"] == image] == [2]
    ui.menu(image, "Delete")
    ui.confirm("Delete")
    expect(ui.row(image)).to_have_count(0, timeout=PATIENCE)


def test_a_damaged_image_and_an_unfinished_rollback_stand_out(ui: Ui, images: Images) -> None:
    with images.ioctx() as ioctx:
        damaged, half = images.create("bad-header"), images.create("bad-rollback")
        mark = f"{info(images, half)['id']}@gold"
        images.rbd("image-meta", "set", half, "calamari.rollback", mark)
        ioctx.remove_object(f"rbd_header.{info(images, damaged)['id']}")
    ui.open("images?find=bad-")
    expect(ui.row(damaged)).to_contain_text("Cannot be read", timeout=2 * DONE)
    shows(ui.row(half), "Rollback unfinished")
    ui.page.get_by_role("note").get_by_role("link", name=half).click(timeout=PATIENCE)
    shows(ui.page.get_by_role("note"), "a mix of old and new data")


def test_missing_caps_come_with_their_command_and_stale_rows_with_their_age(
    ui: Ui, images: Images
) -> None:
    fix = "ceph auth caps client.calamari osd 'profile rbd'"

    def without_caps(rows: list[dict[str, Any]]) -> None:
        for row in rows:
            row["problem"] = {"code": "no_change_caps", "message": "It lacks caps", "fix": fix}

    stale = {"x-calamari-stale": "true", "x-calamari-age": "600"}
    with changed_replies(ui, "rbd_namespace", without_caps, **stale):
        ui.open("images")
        expect(ui.page.get_by_text(fix)).to_have_count(1, timeout=PATIENCE)
        shows(ui.page.get_by_role("note").last, "They are up to 10 min old")
    with changed_replies(ui, "rbd_namespace", list.clear):
        ui.open("images")
        shows(ui.card("No pool for images"), "with the application rbd")
        expect(ui.button("Create image")).to_have_count(0)


def test_an_image_that_is_written_is_among_the_busiest(ui: Ui, images: Images) -> None:
    image = made(images, "hot, busy")
    ui.open("images?tab=busiest")
    with images.opened("hot, busy") as opened:

        def is_listed() -> bool:
            opened.write(b"x" * 4096, 0)
            opened.flush()
            return ui.row(image).is_visible()

        images.calamari.wait_for(is_listed, 90)
        ui.page.get_by_role("link", name=image).click()
    ui.page.get_by_role("tab", name="Graphs").click()
    expect(ui.card("Throughput")).to_have_attribute("aria-busy", "false", timeout=PATIENCE)
    expect(ui.button("Try again")).to_have_count(0)


def test_a_long_request_shows_its_progress_and_links_to_its_image(ui: Ui, images: Images) -> None:
    image = made(images, "slow")
    snapshot = snapshot_of(images, image, "one")
    images.done(images.patch("rbd_snapshot", snapshot, protected=True))
    requests = images.get("request", rest="?page_size=5")["results"]
    request = next(row for row in requests if row["object_id"] == snapshot)
    running = {"state": "submitted", "phase": "submitted", "progress": {"done": 40, "total": 100}}
    with changed_replies(ui, "request", lambda page: page.update(results=[request | running])):
        ui.open("images")
        bar = ui.card("Running requests").get_by_role("progressbar")
        expect(bar).to_have_attribute("value", "40", timeout=PATIENCE)
    ui.open(f"tasks?task={request['id']}")
    ui.dialog.get_by_role("link", name=image).click(timeout=PATIENCE)
    shows(ui.card("Snapshots"), "one")


def test_ten_thousand_images_are_read_a_page_at_a_time(ui: Ui, images: Images) -> None:
    row, pages = images.shown(made(images, "many")), []

    def page_of(route: Any) -> None:
        pages.append(route.request.url)
        rows = [row | {"id": f"rbd/i-{len(pages)}-{number}"} for number in range(200)]
        body = {"count": 10_000, "next": f"/?limit=200&cursor={len(pages)}", "results": rows}
        route.fulfill(content_type="application/json", body=json.dumps(body))

    ui.page.route(re.compile(r"rbd_image\?.*limit=200"), page_of)
    ui.open("images")
    shows(ui.card("Images"), "rbd/i-")
    assert not any("cursor" in url for url in pages)
    table = ui.page.get_by_role("group", name="images", exact=True)
    with ui.page.expect_request(re.compile("cursor=")):
        table.evaluate("node => node.scrollTo(0, node.scrollHeight)")
    assert table.get_by_role("row").count() < 60


def test_a_role_that_may_not_delete_is_not_offered_to(
    browser: Browser, calamari: Calamari, images: Images
) -> None:
    image, name, password = made(images, "kept"), "ui-images", "a-quiet-harbour-9"
    grants = {"cluster": ["read"], "rbd": ["read", "update"]}
    assert calamari.admin.post("role", {"name": name, "grants": grants}).status_code == 201
    calamari.admin.post("user", {"username": name, "password": password, "role": name})
    state = session_of(browser, calamari.url, name, password)
    context = browser.new_context(base_url=calamari.url, storage_state=state)
    try:
        ui = Ui(context.new_page(), calamari.fsid)
        ui.open("images?find=kept")
        ui.button(f"Actions for {image}").click(timeout=PATIENCE)
        items = ui.page.get_by_role("menuitem").filter(has_not_text="mirroring")
        expect(items).to_have_text(["Resize", "Rename", "Features", "QoS limits"])
        expect(ui.button("Create image")).to_have_count(0)
    finally:
        context.close()
        calamari.remove("user", name, "username")
        calamari.admin.delete(f"role/{name}")
