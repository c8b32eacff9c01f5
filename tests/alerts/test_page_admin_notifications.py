"""Administration, notifications: targets and their test messages."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from playwright.sync_api import expect

from tests.fixtures.receivers import WebServer, listening
from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE
from tests.fixtures.ui.kit import States, Ui

pytestmark = pytest.mark.slow

NAME = "ui-chat"


@pytest.fixture
def no_target(calamari: Calamari) -> Iterator[None]:
    yield
    for name in (NAME, f"{NAME}-2"):
        calamari.remove("notification_target", name)


@pytest.mark.usefixtures("no_target")
def test_a_webhook_is_added_tested_changed_disabled_and_deleted(ui: Ui) -> None:
    ui.open("/administration?tab=notifications")
    with listening(WebServer()) as web:
        web.status = 404
        ui.button("Add webhook").click()
        ui.field("Name").fill(NAME)
        ui.field("URL").fill(f"{web.url}/hooks/Tq81")
        ui.dialog.get_by_text("curl", exact=True).click()
        expect(ui.dialog).to_contain_text("webhook_url")
        expect(ui.dialog).not_to_contain_text("Tq81")
        ui.confirm("Create")
        expect(ui.row(NAME)).to_contain_text(f"{web.url}/…", timeout=PATIENCE)

        ui.menu(NAME, "Send a test")
        ui.dialog.get_by_role("button", name="Send", exact=True).click()
        expect(ui.dialog).to_contain_text("The webhook returned 404", timeout=PATIENCE)
        web.status = 200
        ui.confirm("Send")
        assert [path for path, _, _ in web.posts] == ["/hooks/Tq81"] * 2

        ui.menu(NAME, "Edit")
        ui.field("Name").fill(f"{NAME}-2")
        ui.field("Minimum severity").select_option("ERROR")
        ui.confirm("Save")
        expect(ui.row(f"{NAME}-2")).to_contain_text("errors", timeout=PATIENCE)

    ui.menu(f"{NAME}-2", "Disable")
    ui.confirm("Disable the target")
    expect(ui.row(f"{NAME}-2")).to_contain_text("disabled", timeout=PATIENCE)
    ui.menu(f"{NAME}-2", "Delete")
    ui.confirm("Delete the target")
    expect(ui.row(f"{NAME}-2")).to_have_count(0, timeout=PATIENCE)


def test_the_page_is_accessible(states: States, calamari: Calamari) -> None:
    target = calamari.admin.post(
        "notification_target",
        {"name": NAME, "kind": "webhook", "webhook_url": "http://127.0.0.1:9/x", "enabled": False},
    ).json()
    try:
        states.check(
            "/administration?tab=notifications",
            resource="/api/v2/notification_target",
            loaded=NAME,
            dialog=lambda ui: ui.button("Add e-mail").click(),
        )
    finally:
        calamari.admin.delete(f"notification_target/{target['id']}")
