"""Somebody new, who may only read, signs in and finds the way about."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from playwright.sync_api import Page, expect

from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, sign_in, violations, wait_for_focus
from tests.fixtures.ui.kit import Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(300)]

NAME = "newcomer"
PASSWORD = "a-lantern-over-the-quay-7"


@pytest.fixture
def newcomer(calamari: Calamari) -> Iterator[str]:
    made = calamari.admin.post("user", {"username": NAME, "password": PASSWORD, "role": "readonly"})
    assert made.status_code == 201, made
    yield NAME
    calamari.admin.delete(f"user/{made.json()['id']}")


@pytest.mark.usefixtures("newcomer")
def test_a_new_operator_logs_in_for_the_first_time(stranger: Page, calamari: Calamari) -> None:
    page, ui = stranger, Ui(stranger, calamari.fsid)
    host = calamari.cluster.hosts[0].fqdn
    page.goto("/")
    sign_in(page, NAME, PASSWORD)
    expect(page.get_by_role("heading", name="Overview", level=1)).to_be_visible(timeout=PATIENCE)

    # Which keys are there?
    page.keyboard.press("?")
    help_ = page.get_by_role("dialog", name="Keyboard shortcuts")
    expect(help_).to_contain_text("Find a page, an object or an action", timeout=PATIENCE)
    wait_for_focus(help_)
    page.keyboard.press("Escape")
    expect(help_).to_be_hidden()

    # The palette finds pages and single things.
    page.keyboard.press("Control+k")
    finder = page.get_by_role("combobox", name="Command palette")
    finder.fill(host)
    expect(page.get_by_role("option").first).to_contain_text(host, timeout=PATIENCE)
    page.keyboard.press("Enter")
    expect(page.get_by_role("heading", name=host, level=1)).to_be_visible(timeout=PATIENCE)
    # A reader sees everything of the host, and no way to change it.
    expect(ui.card("Host")).to_contain_text("online", timeout=PATIENCE)
    expect(ui.button("Start maintenance")).to_have_count(0)
    page.keyboard.press("g")
    page.keyboard.press("h")
    expect(page.get_by_role("heading", name="Hosts", level=1)).to_be_visible(timeout=PATIENCE)
    ui.button(f"Actions for {host}").click(timeout=PATIENCE)
    items = page.get_by_role("menuitem")
    expect(items).to_have_text(["Check the agent", "Graphs"])
    wait_for_focus(page.get_by_role("menu"))
    page.keyboard.press("Escape")
    page.keyboard.press("g")
    page.keyboard.press("p")
    expect(ui.row("rbd")).to_be_visible(timeout=PATIENCE)
    expect(ui.button("Create pool")).to_have_count(0)
    expect(ui.button("Actions for rbd")).to_have_count(0)

    # As one likes it: dark, and in Chinese; it is so after a reload, too.
    page.get_by_role("button", name="Appearance and language").click()
    page.get_by_role("menuitemradio", name="Dark").click()
    page.get_by_role("menuitemradio", name="简体中文").click()
    expect(page.get_by_role("heading", name="存储池", level=1)).to_be_visible(timeout=PATIENCE)
    page.keyboard.press("Escape")
    page.reload()
    expect(page.get_by_role("heading", name="存储池", level=1)).to_be_visible(timeout=PATIENCE)
    expect(page.locator("html")).to_have_attribute("data-mantine-color-scheme", "dark")
    expect(page.locator("html")).to_have_attribute("lang", "zh-CN")
    assert violations(page) == []
    page.get_by_role("button", name="外观与语言").click()
    page.get_by_role("menuitemradio", name="English").click()
    expect(page.get_by_role("heading", name="Pools", level=1)).to_be_visible(timeout=PATIENCE)
    page.keyboard.press("Escape")

    # A token for scripts, with which one may read, and no more.
    ui.open("/administration?tab=tokens", live=False)
    ui.button("Create token").click(timeout=PATIENCE)
    ui.field("Name").fill("first script")
    ui.field("Your password").fill(PASSWORD)
    ui.confirm_into("Create", "Your new token")
    token = ui.dialog.get_by_role("group", name="Token").inner_text()
    scripted = {"Authorization": f"Token {token}"}
    client = calamari.client()
    assert client.get("cluster", headers=scripted).status_code == 200
    refused = client.patch(calamari.cluster_path("osd/0"), {"in": False}, headers=scripted)
    assert (refused.status_code, refused.json()["code"]) == (403, "permission_denied")
    ui.button("I have copied it").click()
    page.get_by_role("tab", name="Audit trail").click()
    expect(page.get_by_role("tabpanel")).to_contain_text("superusers", timeout=PATIENCE)

    page.get_by_role("button", name=f"Account of {NAME}").click()
    page.get_by_role("menuitem", name="Sign out").click()
    page.wait_for_url("**/login", timeout=PATIENCE)
    assert page.request.get("/api/v2/cluster").status == 403
