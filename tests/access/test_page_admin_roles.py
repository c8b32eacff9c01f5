"""Roles that an administrator makes, and how the pages look to who has one."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from playwright.sync_api import Browser, expect

from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, session_of
from tests.fixtures.ui.kit import States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

NAME = "ui-keeper"
PASSWORD = "a-quiet-harbour-9"
ROLES = ("ui pools", "ui pools too")
PAGES = (
    *("", "health", "graphs", "events", "hosts", "osds", "crush", "pools", "pgs", "tasks"),
    *("images", "configuration", "/clusters", "/administration", "/administration?tab=roles"),
    "/work",
)


@pytest.fixture
def nothing_left(calamari: Calamari) -> Iterator[None]:
    yield
    calamari.remove("user", NAME, "username")
    for role in ROLES:
        calamari.admin.delete(f"role/{role}")


@pytest.mark.usefixtures("nothing_left")
def test_a_role_is_made_copied_given_and_deleted(ui: Ui, calamari: Calamari) -> None:
    first, second = ROLES
    ui.open("/administration?tab=roles")
    ui.button("Create role").click()
    ui.field("Name").fill(first)
    ui.dialog.get_by_role("checkbox", name="Pools: read").check()
    ui.dialog.get_by_role("checkbox", name="Pools: edit").check()
    ui.confirm("Create")
    expect(ui.row(first)).to_contain_text("custom", timeout=PATIENCE)

    ui.menu(first, "Copy")
    ui.field("Name").fill(second)
    ui.dialog.get_by_role("checkbox", name="Pools: edit").uncheck()
    ui.confirm("Create")
    expect(ui.row(second)).to_be_visible(timeout=PATIENCE)
    roles = {role["name"]: role["grants"] for role in calamari.admin.get("role").json()}
    assert roles[first] == {"pool": ["read", "update"]}
    assert roles[second] == {"pool": ["read"]}

    ui.open("/administration")
    ui.button("Create user").click()
    ui.field("User name").fill(NAME)
    ui.field("Role").select_option(first)
    ui.field("Password").fill(PASSWORD)
    ui.confirm("Create")
    expect(ui.row(NAME)).to_contain_text(first, timeout=PATIENCE)

    ui.open("/administration?tab=roles")
    ui.menu(first, "Delete")
    ui.dialog.get_by_role("button", name="Delete the role").click()
    expect(ui.dialog).to_contain_text("1 user has this role", timeout=PATIENCE)
    ui.dialog.get_by_role("button", name="Cancel").click()
    ui.menu(second, "Delete")
    ui.confirm("Delete the role")
    expect(ui.row(second)).to_have_count(0, timeout=PATIENCE)


@pytest.mark.usefixtures("nothing_left")
def test_pages_tell_a_role_what_it_may_not_read_and_show_the_rest(
    browser: Browser, calamari: Calamari
) -> None:
    grants = {"cluster": ["read"], "pool": ["read", "create"]}
    made = calamari.admin.post("role", {"name": ROLES[0], "grants": grants})
    assert made.status_code == 201, made.text
    user = {"username": NAME, "password": PASSWORD, "role": ROLES[0]}
    assert calamari.admin.post("user", user).status_code == 201
    context = browser.new_context(
        base_url=calamari.url,
        storage_state=session_of(browser, calamari.url, NAME, PASSWORD),
        reduced_motion="reduce",
    )
    ui = Ui(context.new_page(), calamari.fsid)
    crashes: list[str] = []
    ui.page.on("pageerror", lambda error: crashes.append(str(error)))
    try:
        for where in PAGES:
            ui.open(where)
            expect(ui.page.locator("#content [aria-busy=true]")).to_have_count(0, timeout=PATIENCE)
            assert "This part of the page failed" not in ui.page.locator("#content").inner_text(), (
                where
            )
        ui.open("osds")
        expect(ui.page.get_by_text("Your role may not view this page")).to_be_visible(
            timeout=PATIENCE
        )
        ui.open("pools")
        expect(ui.button("Create pool")).to_be_visible(timeout=PATIENCE)
        assert not crashes
    finally:
        context.close()


def test_the_roles_are_accessible(states: States) -> None:
    states.check(
        "/administration?tab=roles",
        resource="/api/v2/role",
        loaded="superuser",
        dialog=lambda ui: ui.button("Create role").click(timeout=PATIENCE),
    )
