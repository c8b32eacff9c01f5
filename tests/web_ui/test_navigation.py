"""The navigation has room for all pages."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from tests.fixtures.ui.kit import Ui

pytestmark = pytest.mark.slow


def test_the_overviews_come_first_and_all_pages_fit_a_window_of_900_pixels(ui: Ui) -> None:
    ui.page.set_viewport_size({"width": 1440, "height": 900})
    ui.open("pools")
    links = ui.page.get_by_role("navigation", name="Pages").get_by_role("link")
    for number, name in enumerate(("Clusters", "Work", "Recovery", "Overview")):
        expect(links.nth(number)).to_have_text(name)
    storage = ui.page.get_by_role("list", name="Storage").get_by_role("link")
    expect(storage.first).to_have_text("Pools")
    assert links.count() > 20
    expect(links.last).to_be_in_viewport(ratio=1)
