"""Keys belong to the page again as soon as what lay over it has been closed, or a field left."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import expect

from tests.fixtures.ui.browser import PATIENCE, wait_for_focus
from tests.fixtures.ui.kit import Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


def go_to_pools_at_once(ui: Ui) -> None:
    """Nothing is waited for between the keys, as a practised hand types them."""
    for key in ("Escape", "g", "p"):
        ui.page.keyboard.press(key)
    expect(ui.page.get_by_role("heading", name="Pools", level=1)).to_be_visible(timeout=PATIENCE)


@pytest.fixture
def moving(ui: Ui) -> Ui:
    """A page whose dialogs and menus move, as they do for most people."""
    ui.page.emulate_media(reduced_motion="no-preference")
    ui.open("")
    return ui


def test_after_a_dialog(moving: Ui) -> None:
    moving.page.keyboard.press("?")
    wait_for_focus(moving.page.get_by_role("dialog", name="Keyboard shortcuts"))
    go_to_pools_at_once(moving)


def test_after_the_palette(moving: Ui) -> None:
    moving.page.keyboard.press("Control+k")
    expect(moving.page.get_by_role("combobox", name="Command palette")).to_be_focused(
        timeout=PATIENCE
    )
    go_to_pools_at_once(moving)


def test_after_a_menu(moving: Ui) -> None:
    moving.button("Appearance and language").click()
    wait_for_focus(moving.page.get_by_role("menu"))
    go_to_pools_at_once(moving)


def test_a_filter_is_edited_in_its_middle_by_an_input_method_and_left(ui: Ui) -> None:
    keyboard = ui.page.keyboard
    ui.open("osds")
    field = ui.page.get_by_label("Filter OSDs")
    expect(field).to_be_visible(timeout=PATIENCE)
    keyboard.press("/")
    expect(field).to_be_focused()
    # Faster than the address follows.
    keyboard.type("o1")
    keyboard.press("ArrowLeft")
    keyboard.type("sd.")
    expect(field).to_have_value("osd.1")
    expect(ui.page).to_have_url(re.compile(r"find=osd\.1"), timeout=PATIENCE)

    keyboard.press("Escape")
    expect(field).to_have_value("")
    method = ui.page.context.new_cdp_session(ui.page)
    for half in ("n", "ni"):
        method.send(
            "Input.imeSetComposition",
            {"text": half, "selectionStart": len(half), "selectionEnd": len(half)},
        )
    expect(field).to_have_value("ni")
    assert "find=ni" not in ui.page.url
    method.send("Input.insertText", {"text": "你"})
    expect(field).to_have_value("你")
    expect(ui.page).to_have_url(re.compile("find=%E4%BD%A0"), timeout=PATIENCE)

    keyboard.press("Escape")
    expect(field).to_be_focused()
    go_to_pools_at_once(ui)
