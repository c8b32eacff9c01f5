"""The navigation follows an operator's tasks, and folds away what is seldom needed."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from tests.fixtures.ui.kit import Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


def test_the_entries_fit_the_window_and_unused_services_are_folded(ui: Ui) -> None:
    ui.page.set_viewport_size({"width": 1440, "height": 900})
    ui.page.route("**/api/v2/cluster/*/pool", lambda route: route.fulfill(json=[]))
    ui.open("osds")
    navigation = ui.page.get_by_role("navigation", name="Pages")
    expect(navigation.get_by_role("link").first).to_have_text("Clusters")
    expect(navigation.get_by_text("Configure")).to_be_in_viewport(ratio=1)
    buckets = navigation.get_by_role("link", name="Buckets")
    expect(buckets).to_have_count(0)
    navigation.get_by_text("Unused services").click()
    expect(buckets).to_be_visible()


def test_the_entry_of_the_present_page_is_marked_even_in_a_folded_part(ui: Ui) -> None:
    current = ui.page.locator("#navigation [aria-current=page]:visible")
    for address, name in (
        ("crush", "CRUSH map"),
        ("nfs", "NFS exports"),
        ("health?tab=history", "Health"),
        ("health?tab=alerts", "Alerts"),
    ):
        ui.open(address)
        expect(current).to_have_text([name])
    ui.page.locator("#navigation").get_by_role("link", name="Checkup").click()
    expect(ui.page.get_by_role("tab", selected=True)).to_have_text("Checkup")
