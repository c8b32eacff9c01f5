"""The pages that show where the space has gone, measure a pool, and free a row."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import Locator, expect

from tests.fixtures.changes import pool_named
from tests.fixtures.images import MIB, Images
from tests.fixtures.ui.browser import PATIENCE
from tests.fixtures.ui.kit import DONE, States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(600)]

OLD = "<b>old"
OVERFLOW = "document.documentElement.scrollWidth - innerWidth"


@pytest.fixture(scope="module")
def contents(images: Images) -> str:
    """The tab of a pool with 8 MiB in an image, 4 MiB in its snapshot, and 12 MiB in the trash."""
    for name, size in (("vm-101-disk-0", 8), (OLD, 12)):
        images.create(name)
        images.write(name, b"a" * size * MIB)
    images.rbd("snap", "create", f"{images.pool}/vm-101-disk-0@before")
    images.write("vm-101-disk-0", b"b" * 4 * MIB)
    images.rbd("trash", "move", f"{images.pool}/{OLD}")
    pool = pool_named(images.calamari, images.pool)["id"]

    def has_all_kinds() -> bool:
        rows = images.get("pool", str(pool), "/contents")["breakdown"]
        return {row["kind"] for row in rows if row["bytes"]} >= {"rbd", "snapshots", "trash"}

    images.calamari.wait_for(has_all_kinds, 120, 1)
    return f"pools/{pool}?tab=contents"


def row_of(ui: Ui, name: str) -> Locator:
    return ui.page.get_by_role("listitem").filter(has=ui.button(name))


def test_both_tabs_are_accessible_in_every_state(states: States, contents: str) -> None:
    states.check(
        "pools?tab=contents&kind=trash", resource="breakdown", loaded="Redundancy", empty=None
    )
    states.check(
        f"{contents}&kind=rbd,snapshots,trash",
        resource=contents.replace("pools", "pool").replace("?tab=", "/"),
        loaded="Redundancy",
        dialog=lambda ui: ui.button(f"Free: Purge {OLD}").click(),
        empty=None,
    )


def test_the_cluster_is_read_only_for_its_tab_and_leads_to_a_pool(ui: Ui, images, contents) -> None:
    read: list[str] = []
    ui.page.on("request", lambda request: read.append(request.url))
    ui.open("pools")
    expect(ui.row(images.pool)).to_be_visible(timeout=PATIENCE)
    assert not [url for url in read if url.endswith("/breakdown")]
    ui.page.get_by_role("tab", name="Contents").click()
    ui.button("Snapshots").click(timeout=PATIENCE)
    row_of(ui, "Snapshots").get_by_role("link", name=images.pool, exact=True).click()
    expect(ui.card("Stored in this pool")).to_be_visible(timeout=PATIENCE)
    owned = re.compile("vm-101-disk-0.*Owner: .*101")
    expect(row_of(ui, "Snapshots")).to_contain_text(owned, timeout=DONE)
    expect(ui.card("Services in this pool")).not_to_contain_text("MiB")


def test_a_hundred_pools_fit_a_phone(ui: Ui, images: Images, contents: str) -> None:
    """The reply is that of the real cluster, with its largest pool repeated."""
    found = images.get("breakdown")
    saved = {"kind": "saved", "bytes": -MIB, "message": None}
    pools = [found["pools"][0] | {"id": it, "name": f"{'long' * 15}{it}"} for it in range(100)]
    reply = found | {"pools": pools, "raw": [found["raw"][0], saved, found["raw"][-1]]}
    ui.page.route("**/api/v2/cluster/*/breakdown", lambda route: route.fulfill(json=reply))
    ui.open("pools?tab=contents&kind=trash")
    ui.page.set_viewport_size({"width": 360, "height": 800})
    rows = ui.page.get_by_role("list", name="Stored data, by pool").get_by_role("link")
    expect(rows).to_have_count(8, timeout=PATIENCE)
    ui.button("92 other pools").click()
    expect(rows).to_have_count(100)
    expect(ui.page.get_by_text("-1 MiB")).to_be_visible()
    assert ui.page.evaluate(OVERFLOW) <= 0


def test_a_measurement_is_started_with_a_budget(ui: Ui, images: Images, contents: str) -> None:
    ui.open(contents)
    ui.button("Measure").click(timeout=PATIENCE)
    ui.field("Time limit in seconds").fill("90")
    ui.confirm("Measure")
    expect(ui.page.get_by_text(re.compile("^Measured .* ago"))).to_be_visible(timeout=2 * DONE)
    assert [row["seconds"] for row in images.get("measurement")] == [90]


def test_the_trash_is_space_to_reclaim_and_is_purged_only_with_its_name(
    ui: Ui, images: Images, contents: str
) -> None:
    ui.open("images?tab=space")
    expect(row_of(ui, f"Snapshots in {images.pool}")).to_contain_text("4 MiB", timeout=PATIENCE)
    ui.button(f"Trash in {images.pool}").click()
    ui.button(f"Free: Purge {OLD}").click()
    expect(ui.dialog.get_by_role("button", name="Delete the data")).to_be_disabled()
    ui.dialog.get_by_label(f"Type {OLD} to confirm").fill(OLD)
    ui.confirm("Delete the data")
    ui.done(f"Purge {OLD}")
    expect(ui.button(f"Trash in {images.pool}")).to_be_hidden(timeout=2 * DONE)
    assert images.rbd("trash", "ls", images.pool, "--format=json") == []
