"""axe-core finds nothing, in both themes, and the keyboard reaches everything."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest
from playwright.sync_api import Browser, BrowserContext, Page, expect

from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, open_overview, show_details, violations

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

# As high as the overview on a phone: all that is on it is in sight, and loaded.
PHONE: Any = {"width": 390, "height": 4500}


@pytest.fixture(params=["light", "dark"])
def context(
    request: pytest.FixtureRequest, browser: Browser, calamari: Calamari, admin_state: Any
) -> Iterator[BrowserContext]:
    opened = browser.new_context(
        base_url=calamari.url,
        storage_state=admin_state,
        color_scheme=request.param,
        # Colours are judged as they end, not on their way.
        reduced_motion="reduce",
    )
    yield opened
    opened.close()


def test_the_sign_in_page_is_accessible(context: BrowserContext) -> None:
    page = context.new_page()
    page.goto("/login")
    page.get_by_role("button", name="Sign in").click()
    expect(page.get_by_text("This field is required").first).to_be_visible()
    assert violations(page) == []


def test_all_of_the_overview_is_accessible_on_a_phone(context: BrowserContext) -> None:
    page = context.new_page()
    page.set_viewport_size(PHONE)
    open_overview(page)
    show_details(page)
    expect(page.locator("#content [aria-busy=true]")).to_have_count(0, timeout=PATIENCE)
    assert violations(page) == []


def test_menus_are_accessible(context: BrowserContext, calamari: Calamari) -> None:
    page = context.new_page()
    page.goto(f"/cluster/{calamari.fsid}/osds?view=table")
    page.get_by_role("button", name="Actions for osd.0").click(timeout=PATIENCE)
    expect(page.get_by_role("menu")).to_be_visible()
    assert violations(page) == []


def test_the_first_stop_of_the_keyboard_skips_to_the_content(overview: Page) -> None:
    overview.keyboard.press("Tab")
    expect(overview.get_by_role("link", name="Skip to content")).to_be_focused()
    overview.keyboard.press("Enter")
    expect(overview.locator("#content")).to_be_focused()


def test_an_osd_can_be_acted_on_by_keyboard_alone_and_the_focus_comes_back(
    overview: Page, calamari: Calamari
) -> None:
    overview.goto(f"/cluster/{calamari.fsid}/osds?view=table")
    menu = overview.get_by_role("button", name="Actions for osd.0")
    expect(menu).to_be_visible(timeout=PATIENCE)
    for _ in range(100):
        overview.keyboard.press("Tab")
        if menu.evaluate("node => node === document.activeElement"):
            break
    expect(menu).to_be_focused()
    overview.keyboard.press("Enter")
    expect(overview.get_by_role("menuitem", name="Mark out")).to_be_focused()
    overview.keyboard.press("Enter")
    dialog = overview.get_by_role("dialog", name="Mark osd.0 out?")
    expect(dialog).to_be_visible()
    for _ in range(8):
        overview.keyboard.press("Tab")
        inside = dialog.evaluate("node => node.contains(document.activeElement)")
        assert inside, "the focus left the dialog"
    overview.keyboard.press("Escape")
    expect(dialog).to_be_hidden()
    expect(menu).to_be_focused()
