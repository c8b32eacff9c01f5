"""A pool from its first day to its last, as an operator makes, watches, changes and deletes it."""

from __future__ import annotations

import subprocess
from typing import Any

import pytest
from playwright.sync_api import expect

from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, wait_for_focus
from tests.fixtures.ui.kit import DONE, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(600)]

# Placement groups are made, or split, one after the other.
GROWN = 120_000


def rados(calamari: Calamari, *words: str, given: bytes) -> None:
    argv = ["rados", "-c", str(calamari.cluster.conf), *words]
    subprocess.run(argv, input=given, capture_output=True, check=True, timeout=60)


def test_a_pool_is_made_watched_changed_and_deleted(
    ui: Ui, calamari: Calamari, pool_name: str
) -> None:
    def told() -> dict[str, Any]:
        listed = calamari.cluster.command("osd pool ls", detail="detail")
        return next((row for row in listed if row["pool_name"] == pool_name), {})

    # It is created, and its task followed to the end: that is when its placement groups exist.
    ui.open("pools")
    ui.button("Create pool").click()
    ui.field("Name").fill(pool_name)
    ui.field("Placement groups").fill("4")
    ui.field("Applications").fill("demo")
    expect(ui.dialog).to_contain_text(f"ceph osd pool create {pool_name} 4", timeout=PATIENCE)
    ui.confirm("Create")
    ui.done(f"create pool {pool_name}")
    ui.open("tasks")
    task = ui.page.get_by_role("row").filter(has_text=pool_name).first
    expect(task).to_contain_text("done", timeout=DONE)
    task.get_by_role("button").first.click()
    expect(ui.dialog).to_contain_text(pool_name, timeout=PATIENCE)
    wait_for_focus(ui.dialog)
    ui.page.keyboard.press("Escape")
    assert (told()["pg_num"], list(told()["application_metadata"])) == (4, ["demo"])
    number = told()["pool_id"]

    # Its quota is set, and it grows.
    ui.open(f"pools/{number}")
    ui.button("Set quota").click(timeout=PATIENCE)
    ui.field("Quota, objects").fill("1000")
    ui.confirm("Save")
    ui.done(f"set the quota of {pool_name}")
    assert told()["quota_max_objects"] == 1000
    expect(ui.card("Space")).to_contain_text("1000 objects", timeout=PATIENCE)
    calamari.ceph("osd", "pool", "set", pool_name, "pg_autoscale_mode", "off")
    ui.button("Edit").click()
    ui.field("Placement groups").fill("8")
    expect(ui.dialog).to_contain_text(f"ceph osd pool set {pool_name} pg_num 8", timeout=PATIENCE)
    ui.confirm("Save")
    link = ui.card("Placement").get_by_role("link", name="8", exact=True)
    link.click(timeout=GROWN)

    # All eight are on the map of placement groups, and it has graphs.
    pg_map = ui.page.get_by_role("application", name="Map of 8 placement groups")
    expect(pg_map).to_be_visible(timeout=GROWN)
    clean = ui.page.get_by_role("button", name="active and clean 8")
    expect(clean).to_be_visible(timeout=GROWN)
    expect(ui.row(f"{number}.7")).to_contain_text("active+clean", timeout=PATIENCE)
    ui.open("graphs?board=pool")
    ui.page.get_by_label("Pool", exact=True).select_option(label=pool_name)
    expect(ui.page.get_by_role("region", name=f": {pool_name}").first).to_be_visible(
        timeout=PATIENCE
    )

    # It holds something, of which there is a snapshot, when it is deleted.
    rados(calamari, "-p", pool_name, "put", "thing", "-", given=b"as it was")
    ui.open(f"pools/{number}")
    ui.button("Take snapshot").click(timeout=PATIENCE)
    ui.field("Name of the snapshot").fill("before")
    ui.confirm("Create")
    ui.done(f"snapshot before of {pool_name}")
    ui.page.get_by_role("tab", name="Snapshots").click()
    expect(ui.row("before")).to_be_visible(timeout=DONE)

    ui.button("Delete").first.click()
    checks = ui.dialog.get_by_test_id("checks")
    expect(checks).to_contain_text("The pool holds 1 object", timeout=DONE)
    delete = ui.dialog.get_by_role("button", name="Delete the pool and its data")
    expect(delete).to_be_disabled()
    assert pool_name in ui.type_the_phrase()
    ui.confirm("Delete the pool and its data")
    expect(ui.page.get_by_role("heading", name="Pools", level=1)).to_be_visible(timeout=PATIENCE)
    expect(ui.row(pool_name)).to_have_count(0, timeout=DONE)
    assert not told()
