"""A disk dies: what an operator sees and does from the first red cell to the new OSD.

All of it on one page that is never loaded anew, with a spare OSD: the shared cluster is left as it was.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

import pytest
from playwright.sync_api import Locator, expect

from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE
from tests.fixtures.ui.kit import DONE, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(900)]

# Until OSDs have agreed that another one is down, or have copied what it held.
RECOVERED = 180_000


@pytest.fixture
def spare(calamari: Calamari) -> Iterator[int]:
    """One more OSD than the others need. What is left of it in the end is removed."""
    calamari.cluster.wait_for_health()
    number = calamari.cluster.add_osd()
    try:
        calamari.cluster.wait_for_health()
        path = calamari.cluster_path(f"pg?osd={number}&fields=id")
        calamari.wait_for(lambda: bool(calamari.admin.get(path).json()), 120, why="data on it")
        yield number
    finally:
        calamari.cluster.remove_osd(number)
        calamari.cluster.wait_for_health()


def go(ui: Ui, name: str) -> None:
    """By the navigation, which keeps the page."""
    ui.page.get_by_role("navigation", name="Pages").get_by_role("link", name=name).click()
    heading = ui.page.get_by_role("heading", name=name, level=1, exact=True)
    expect(heading).to_be_visible(timeout=PATIENCE)


def rows(ui: Ui) -> Locator:
    return ui.page.locator("tbody tr[data-index]")


def test_a_disk_dies_and_is_replaced(ui: Ui, calamari: Calamari, spare: int) -> None:
    cluster, name = calamari.cluster, f"osd.{spare}"
    ui.open("osds")
    expect(ui.page.get_by_role("button", name="up, in 4")).to_be_visible(timeout=DONE)
    ui.page.evaluate("window.neverReloaded = true")

    # The daemon dies. Map, events and health turn by themselves.
    cluster.kill_daemon(name)
    expect(ui.page.get_by_role("button", name="down, in 1")).to_be_visible(timeout=RECOVERED)
    expect(ui.row(name)).to_contain_text("down", timeout=PATIENCE)
    # Of the others those stay that hold groups which lack a copy now.
    ui.page.get_by_role("button", name=re.compile(r"^undersized [1-3]$")).click(timeout=DONE)
    expect(ui.row(name)).to_have_count(0, timeout=PATIENCE)
    expect(rows(ui)).not_to_have_count(0)
    assert "pg=undersized" in ui.page.url
    go(ui, "Health")
    expect(ui.page.locator("#content").get_by_text("OSD_DOWN").first).to_be_visible(timeout=DONE)
    go(ui, "Events")
    told = ui.page.locator("#content").get_by_text(f"ceph.{spare}")
    expect(told.filter(has_text="down").first).to_be_visible(timeout=DONE)

    # As long as the others lack what it held, it can be destroyed only at a risk.
    go(ui, "OSDs")
    ui.row(name).get_by_role("link", name=name, exact=True).click(timeout=PATIENCE)
    ui.button(f"Actions for {name}").click(timeout=PATIENCE)
    ui.page.get_by_role("menuitem", name="Destroy", exact=True).click()
    ui.risks.check(timeout=PATIENCE)
    expect(ui.dialog).to_contain_text(f"ceph osd destroy {spare} --force", timeout=PATIENCE)
    ui.dialog.get_by_role("button", name="Cancel").click()

    # It is given up: what it held goes to the others.
    ui.button("Mark out").click(timeout=PATIENCE)
    expect(ui.dialog).to_contain_text(f"ceph osd out {spare}", timeout=PATIENCE)
    ui.type_if_demanded(name)
    ui.confirm("Mark out")
    ui.done(f"mark {name} out")
    go(ui, "Placement groups")
    ui.page.get_by_label("OSD", exact=True).fill(str(spare))
    expect(ui.page.get_by_text("No placement group matches the filter.")).to_be_visible(
        timeout=RECOVERED
    )
    ui.page.get_by_label("OSD", exact=True).fill("")
    degraded = ui.page.get_by_role("button", name="degraded 0")
    expect(degraded).to_be_visible(timeout=RECOVERED)
    expect(rows(ui).first).to_contain_text("active+clean", timeout=RECOVERED)

    # Nothing would be missed: it is destroyed.
    go(ui, "OSDs")
    ui.row(name).get_by_role("link", name=name, exact=True).click(timeout=PATIENCE)
    ui.page.get_by_role("tab", name="Replace the disk").click()
    step = ui.page.locator("#content li[aria-current=step]")
    expect(step).to_contain_text("Destroy it and keep its ID", timeout=DONE)
    step.get_by_role("button", name="Destroy").click()
    safe = ui.dialog.get_by_test_id("checks")
    expect(safe).to_contain_text("No data would be lost.", timeout=PATIENCE)
    expect(ui.dialog).to_contain_text(f"ceph osd destroy {spare}", timeout=PATIENCE)
    expect(ui.dialog).not_to_contain_text("--force")
    ui.confirm("Destroy")
    ui.done(f"destroy {name}")
    dump = cluster.command("osd dump")["osds"]
    assert next("destroyed" in osd["state"] for osd in dump if osd["osd"] == spare)
    expect(ui.page.locator("#content").get_by_text("destroyed").first).to_be_visible(timeout=DONE)
    # Who comes back later is told where it stands.
    ui.page.get_by_label("New disk").fill("/dev/sdz")
    expect(step).to_contain_text(
        f"ceph-volume lvm create --osd-id {spare} --data /dev/sdz", timeout=PATIENCE
    )
    asked = calamari.admin.get(calamari.cluster_path("request?page_size=20")).json()["results"]
    headlines = {row["headline"] for row in asked}
    assert f"Destroying ceph-{name}" in headlines  # not "by force"

    # A new disk takes its place, and its number.
    assert cluster.add_osd(replaced=spare) == spare
    done = ui.page.locator("#content").get_by_text(f"{name} is back in service.")
    expect(done).to_be_visible(timeout=RECOVERED)
    go(ui, "OSDs")
    expect(ui.page.get_by_role("button", name="up, in 4")).to_be_visible(timeout=RECOVERED)
    expect(ui.row(name)).to_contain_text("up", timeout=PATIENCE)
    go(ui, "Placement groups")
    ui.page.get_by_label("OSD", exact=True).fill(str(spare))
    expect(rows(ui).first).to_contain_text("active", timeout=RECOVERED)
    assert ui.page.evaluate("window.neverReloaded") is True
