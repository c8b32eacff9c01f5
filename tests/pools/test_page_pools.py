"""The pools page: what it lists, and everything that can be done there."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, wait_for_focus
from tests.fixtures.ui.kit import DONE, States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


@pytest.fixture
def profile(calamari: Calamari) -> str:
    """A name for an erasure-code profile that is not there, and is not there afterwards."""
    name = "ui-k2m1"
    calamari.ceph("osd", "erasure-code-profile", "rm", name)
    return name


def test_pools_are_listed_with_what_they_hold(ui: Ui, calamari: Calamari) -> None:
    ui.open("pools")
    for pool in calamari.cluster.command("osd pool ls"):
        expect(ui.row(pool)).to_be_visible(timeout=PATIENCE)
    expect(ui.row("rbd")).to_contain_text("replicated_rule")
    # Space comes with another call.
    expect(ui.row("rbd")).to_contain_text(" B", timeout=PATIENCE)


def test_a_pool_is_created_changed_and_deleted(ui: Ui, calamari: Calamari, pool_name: str) -> None:
    ui.open("pools")
    ui.button("Create pool").click()
    form = ui.dialog
    ui.field("Name").fill(pool_name)
    ui.field("Placement groups").fill("8")
    ui.field("Applications").fill("demo")
    expect(form).to_contain_text(f"ceph osd pool create {pool_name} 8", timeout=PATIENCE)
    form.get_by_text("Python").click()
    expect(form).to_contain_text('"pg_num": 8')
    ui.confirm("Create")
    ui.done(f"create pool {pool_name}")
    expect(ui.row(pool_name)).to_contain_text("demo", timeout=DONE)

    ui.menu(pool_name, "Edit")
    save = ui.dialog.get_by_role("button", name="Save")
    expect(save).to_be_disabled()
    ui.field("Replicas (size)").fill("2")
    assert "would keep 2 of its 3 replicas" in ui.accept_all_risks()
    # Only what was changed is sent.
    expect(ui.dialog).to_contain_text(f"ceph osd pool set {pool_name} size 2", timeout=PATIENCE)
    expect(ui.dialog).not_to_contain_text("compression_mode")
    ui.confirm("Save")
    expect(ui.row(pool_name)).to_contain_text("2, min.", timeout=DONE)
    assert calamari.cluster.command("osd pool get", pool=pool_name, var="size")["size"] == 2
    ui.page.get_by_role("region", name="Messages").get_by_role("button", name="Undo").click()
    ui.done(f"restore the settings of pool {pool_name}")
    assert calamari.cluster.command("osd pool get", pool=pool_name, var="size")["size"] == 3

    ui.menu(pool_name, "Delete")
    checks = ui.dialog.get_by_test_id("checks")
    expect(checks).to_contain_text("The pool holds no objects.", timeout=PATIENCE)
    ui.confirm("Delete the pool and its data")
    expect(ui.row(pool_name)).to_have_count(0, timeout=DONE)
    assert pool_name not in calamari.cluster.command("osd pool ls")


def test_a_quota_is_set_and_taken_away(ui: Ui, calamari: Calamari, pool_name: str) -> None:
    calamari.ceph("osd", "pool", "create", pool_name, "8")
    ui.open("pools")

    def quota() -> int:
        told = calamari.cluster.command("osd pool get-quota", pool=pool_name)
        return int(told["quota_max_bytes"])

    for given, wanted in (("3 MiB", 3 * 1024**2), ("", 0)):
        ui.menu(pool_name, "Set quota")
        ui.field("Quota, bytes").fill(given)
        ui.confirm("Save")
        ui.done(f"set the quota of {pool_name}")
        assert quota() == wanted
        ui.page.reload()


def test_a_pool_has_a_page_of_its_own_with_its_snapshots(
    ui: Ui, calamari: Calamari, pool_name: str
) -> None:
    calamari.ceph("osd", "pool", "create", pool_name, "8")
    ui.open("pools")
    ui.page.get_by_role("link", name=pool_name).click(timeout=PATIENCE)
    expect(ui.page.get_by_role("heading", name=pool_name, level=1)).to_be_visible(timeout=PATIENCE)
    expect(ui.card("Placement")).to_contain_text("replicated_rule")

    ui.page.get_by_role("tab", name="Snapshots").click()
    ui.card("Snapshots").get_by_role("button", name="Take snapshot").click()
    ui.field("Name of the snapshot").fill("before")
    ui.confirm("Create")
    expect(ui.row("before")).to_be_visible(timeout=DONE)
    # The tab is in the address: a reload comes back to it.
    ui.page.reload()
    expect(ui.row("before")).to_be_visible(timeout=PATIENCE)
    ui.menu("before", "Delete the snapshot")
    ui.confirm("Delete the snapshot")
    expect(ui.row("before")).to_have_count(0, timeout=DONE)


def test_a_profile_is_created_and_deleted(ui: Ui, calamari: Calamari, profile: str) -> None:
    ui.open("pools?tab=profiles")
    ui.button("Create profile").click()
    form = ui.dialog
    ui.field("Name").fill(profile)
    ui.field("Failure domain").fill("osd")
    expect(form).to_contain_text("crush-failure-domain=osd")
    ui.confirm("Create")
    expect(ui.row(profile)).to_contain_text("2 + 1", timeout=DONE)
    assert profile in calamari.cluster.command("osd erasure-code-profile ls")
    ui.menu(profile, "Delete")
    ui.confirm("Delete")
    expect(ui.row(profile)).to_have_count(0, timeout=DONE)


def test_ec_optimizations_are_enabled_or_the_release_is_named(
    ui: Ui, calamari: Calamari, pool_name: str
) -> None:
    ceph = calamari.cluster
    ceph.command("osd erasure-code-profile set", name=pool_name, profile=["k=2", "m=1"])
    ceph.ceph("osd", "pool", "create", pool_name, "2", "erasure", pool_name)
    try:
        ui.open("pools")
        ui.menu(pool_name, "Edit")
        ui.dialog.get_by_text("More settings").click()
        ui.dialog.get_by_label("Allow EC optimizations").check()
        ui.dialog.get_by_role("button", name="Save").click()
        if ceph.command("mon dump")["min_mon_release"] < 20:
            expect(ui.dialog).to_contain_text("Needs Ceph 20 (tentacle)", timeout=PATIENCE)
        else:
            expect(ui.dialog).to_have_count(0, timeout=DONE)
            ui.row(pool_name).get_by_role("link", name=pool_name).first.click()
            expect(ui.page.get_by_role("main")).to_contain_text("ec_optimizations", timeout=DONE)
    finally:
        ceph.ceph("osd", "pool", "rm", pool_name, pool_name, "--yes-i-really-really-mean-it")
        ceph.command("osd crush rule rm", name=pool_name)
        ceph.command("osd erasure-code-profile rm", name=pool_name)


def test_what_is_wrong_is_said_at_the_field(ui: Ui) -> None:
    ui.open("pools")
    ui.button("Create pool").click()
    form = ui.dialog
    create = form.get_by_role("button", name="Create", exact=True)
    ui.field("Placement groups").fill("eight")
    create.click()
    expect(form.get_by_text("This field is required")).to_be_visible()
    expect(form.get_by_text("Enter an integer, 1 or more")).to_be_visible()
    expect(ui.field("Name")).to_be_focused()
    # What only the server knows comes back to the field, too.
    ui.field("Name").fill("rbd")
    ui.field("Placement groups").fill("8")
    create.click()
    expect(form.get_by_text("already exists").first).to_be_visible(timeout=PATIENCE)
    expect(ui.field("Name")).to_have_attribute("aria-invalid", "true")


def test_the_page_can_be_used_by_the_keyboard_alone(ui: Ui) -> None:
    ui.open("")
    page = ui.page
    page.keyboard.press("g")
    page.keyboard.press("p")
    expect(page.get_by_role("heading", name="Pools", level=1)).to_be_visible(timeout=PATIENCE)
    expect(ui.row("rbd")).to_be_visible(timeout=PATIENCE)
    page.keyboard.press("/")
    page.keyboard.type("rbd")
    expect(ui.row("data")).to_have_count(0)
    assert "find=rbd" in page.url
    page.keyboard.press("Tab")
    page.keyboard.press("j")
    page.keyboard.press("e")
    wait_for_focus(page.get_by_role("dialog", name="Edit the pool rbd"))
    page.keyboard.press("Escape")
    page.keyboard.press("Enter")
    expect(page.get_by_role("heading", name="rbd", level=1)).to_be_visible(timeout=PATIENCE)
    page.get_by_role("tab", name="Graphs").click()
    expect(ui.card("Operations")).to_be_visible(timeout=PATIENCE)


def test_the_page_is_accessible(states: States) -> None:
    states.check("pools", resource="pool", loaded="rbd", dialog=lambda ui: ui.menu("rbd", "Delete"))


def test_the_page_of_a_pool_is_accessible(states: States, calamari: Calamari) -> None:
    pools = calamari.cluster.command("osd pool ls", detail="detail")
    number = next(pool["pool_id"] for pool in pools if pool["pool_name"] == "rbd")
    states.check(
        f"pools/{number}",
        resource="pool",
        loaded="replicated",
        dialog=lambda ui: ui.button("Edit").click(),
    )
