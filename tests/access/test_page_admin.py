"""Administration: users, tokens, the audit trail."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from playwright.sync_api import expect

from calamari_demo.server import ADMIN
from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE
from tests.fixtures.ui.kit import States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

NAME = "ui-operator"
PASSWORD = "a-quiet-harbour-9"
TOKEN = "ui-token"


@pytest.fixture
def no_user(calamari: Calamari) -> Iterator[None]:
    yield
    calamari.remove("user", NAME, "username")


@pytest.mark.usefixtures("no_user")
def test_a_user_is_created_changed_disabled_and_deleted(ui: Ui, calamari: Calamari) -> None:
    def told() -> dict[str, object] | None:
        users = calamari.admin.get("user").json()
        return next((user for user in users if user["username"] == NAME), None)

    ui.open("/administration")
    ui.button("Create user").click()
    ui.field("User name").fill(NAME)
    ui.field("Password").fill(PASSWORD)
    for way in ("curl", "Python"):
        ui.dialog.get_by_text(way, exact=True).click()
        expect(ui.dialog).to_contain_text(NAME)
        expect(ui.dialog).not_to_contain_text(PASSWORD)
    ui.confirm("Create")
    expect(ui.row(NAME)).to_contain_text("read-only", timeout=PATIENCE)

    ui.menu(NAME, "Edit")
    ui.field("Role").select_option("read/write")
    ui.confirm("Save")
    expect(ui.row(NAME)).to_contain_text("read and write", timeout=PATIENCE)

    ui.menu(NAME, "Disable")
    ui.confirm("Disable the user")
    expect(ui.row(NAME)).to_contain_text("disabled", timeout=PATIENCE)
    user = told()
    assert user is not None
    assert user["active"] is False
    ui.menu(NAME, "Enable")
    ui.confirm("Enable the user")
    expect(ui.row(NAME)).to_contain_text("active", timeout=PATIENCE)

    ui.menu(NAME, "Delete")
    ui.confirm("Delete the user")
    expect(ui.row(NAME)).to_have_count(0, timeout=PATIENCE)
    assert told() is None


def test_a_password_that_is_too_weak_is_refused_at_its_field(ui: Ui) -> None:
    ui.open("/administration")
    ui.button("Create user").click()
    ui.field("User name").fill(NAME)
    ui.field("Password").fill("123")
    ui.dialog.get_by_role("button", name="Create", exact=True).click()
    expect(ui.field("Password")).to_have_attribute("aria-invalid", "true", timeout=PATIENCE)


@pytest.fixture
def no_token(calamari: Calamari) -> Iterator[None]:
    yield
    calamari.remove("auth/token", TOKEN)


@pytest.mark.usefixtures("no_token")
def test_a_token_is_shown_once_works_and_is_revoked(ui: Ui, calamari: Calamari) -> None:
    ui.open("/administration?tab=tokens")
    ui.button("Create token").click()
    ui.field("Name").fill(TOKEN)
    ui.field("Your password").fill(calamari.server.password())
    ui.confirm_into("Create", "Your new token")
    token = ui.dialog.get_by_role("group", name="Token").inner_text()
    client = calamari.client()
    asked = client.get("cluster", headers={"Authorization": f"Token {token}"})
    assert asked.status_code == 200
    ui.button("I have copied it").click()
    expect(ui.row(TOKEN)).to_contain_text("read-only", timeout=PATIENCE)
    ui.menu(TOKEN, "Revoke")
    ui.confirm("Revoke the token")
    expect(ui.row(TOKEN)).to_have_count(0, timeout=PATIENCE)
    refused = client.get("cluster", headers={"Authorization": f"Token {token}"})
    assert refused.status_code == 403


def test_the_audit_trail_shows_who_did_what(ui: Ui, calamari: Calamari) -> None:
    calamari.admin.patch("user/me", {"email": ""})
    ui.open("/administration?tab=audit")
    row = ui.page.get_by_role("row").filter(has_text="/api/v2/user/me").first
    expect(row).to_contain_text(ADMIN, timeout=PATIENCE)
    expect(row).to_contain_text("PATCH")


def test_the_server_says_what_it_is(ui: Ui, calamari: Calamari) -> None:
    ui.open("/administration?tab=about")
    info = calamari.admin.get("info").json()
    expect(ui.card("About")).to_contain_text(info["version"], timeout=PATIENCE)


def test_a_single_server_is_shown_active_and_without_a_standby(ui: Ui) -> None:
    ui.open("/administration?tab=servers")
    expect(ui.page.get_by_role("row").filter(has_text="active").last).to_be_visible(
        timeout=PATIENCE
    )
    expect(ui.page.get_by_text("There is no standby")).to_be_visible()


def test_the_page_is_accessible(states: States) -> None:
    states.check(
        "/administration",
        resource="/api/v2/user",
        loaded="local",
        dialog=lambda ui: ui.button("Create user").click(),
    )
