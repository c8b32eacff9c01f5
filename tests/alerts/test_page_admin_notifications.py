"""Administration, notifications: targets and their test messages."""

from __future__ import annotations

import json
from collections.abc import Iterator

import pytest
from playwright.sync_api import expect

from tests.fixtures.receivers import WebServer, listening
from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE
from tests.fixtures.ui.kit import States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

NAME = "ui-chat"


def add(ui: Ui, kind: str) -> None:
    ui.button("Add target").click()
    ui.page.get_by_role("menuitem", name=kind, exact=True).click()


def saved(ui: Ui) -> dict:
    """Save the form, and return what it has sent."""
    with ui.page.expect_request(lambda request: request.method == "PATCH") as sent:
        ui.confirm("Save")
    return sent.value.post_data_json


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
        add(ui, "Webhook")
        ui.field("Name").fill(NAME)
        ui.field("URL").fill(f"{web.url}/hooks/Tq81")
        ui.dialog.get_by_text("curl", exact=True).click()
        expect(ui.dialog).to_contain_text("webhook_url")
        expect(ui.dialog).not_to_contain_text("Tq81")
        ui.confirm("Create")
        expect(ui.row(NAME)).to_contain_text(f"{web.url}/…", timeout=PATIENCE)
        expect(ui.row(NAME)).to_contain_text("unplanned problems")

        ui.menu(NAME, "Send a test")
        ui.dialog.get_by_role("button", name="Send", exact=True).click()
        expect(ui.dialog).to_contain_text("returned 404", timeout=PATIENCE)
        expect(ui.dialog).to_contain_text("The test failed")
        web.status = 200
        ui.confirm("Send")
        expect(ui.toast("The test worked")).to_be_visible()
        assert [path for path, _, _ in web.posts].count("/hooks/Tq81") >= 2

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


@pytest.mark.usefixtures("no_target")
def test_pagerduty_gets_its_key_and_headers_which_are_never_shown(ui: Ui) -> None:
    ui.open("/administration?tab=notifications")
    with listening(WebServer()) as web:
        add(ui, "PagerDuty")
        ui.field("Name").fill(NAME)
        ui.field("URL").fill(web.url)
        ui.field("Routing key").fill("R" * 32)
        ui.dialog.get_by_text("More settings").click()
        ui.field("Headers").fill("X-Team: Zk47")
        ui.button("curl").click()
        equivalent = ui.dialog.get_by_role("region").filter(has_text="curl -X")
        expect(equivalent.first).to_contain_text('"routing_key":"…"')
        expect(equivalent.first).to_contain_text('"headers":"…"')
        ui.confirm("Create")
        expect(ui.row(NAME)).to_contain_text("PagerDuty", timeout=PATIENCE)

        ui.menu(NAME, "Send a test")
        ui.confirm("Send")
        _, headers, body = web.posts[-1]
        assert (headers["X-Team"], json.loads(body)["routing_key"]) == ("Zk47", "R" * 32)

        ui.menu(NAME, "Edit")
        ui.dialog.get_by_text("More settings").click()
        expect(ui.field("Headers")).to_have_value("")
        ui.dialog.get_by_label("Remove the stored password and headers").check()
        assert saved(ui) == {"password": "", "headers": ""}


@pytest.mark.usefixtures("no_target")
@pytest.mark.parametrize(
    ("kind", "scheme", "sends", "lacks"),
    [
        ("Alertmanager", "http", "unplanned problems", "Sends"),
        ("Apprise", "mmost", "unplanned problems", "Headers"),
        ("Heartbeat", "http", "a call every minute", "Minimum severity"),
    ],
)
def test_each_kind_has_only_its_own_fields(
    ui: Ui, kind: str, scheme: str, sends: str, lacks: str
) -> None:
    ui.open("/administration?tab=notifications")
    with listening(WebServer()) as web:
        add(ui, kind)
        ui.field("Name").fill(NAME)
        ui.field("URL").fill(f"{web.url.replace('http', scheme)}/token")
        expect(ui.field(lacks)).to_have_count(0)
        ui.confirm("Create")
        expect(ui.row(NAME)).to_contain_text(kind, timeout=PATIENCE)
        expect(ui.row(NAME)).to_contain_text(sends)


@pytest.mark.usefixtures("no_target")
def test_an_edit_changes_nothing_else(ui: Ui, calamari: Calamari) -> None:
    with listening(WebServer()) as web:
        body = {"name": NAME, "kind": "webhook", "webhook_url": web.url, "enabled": False}
        calamari.admin.post("notification_target", body | {"format": "slack", "lasting": 45})
        ui.open("/administration?tab=notifications")
        ui.menu(NAME, "Edit")
        expect(ui.field("Sends")).to_have_value("events")
        ui.field("URL").fill(f"{web.url}/new")
        assert saved(ui) == {"webhook_url": f"{web.url}/new", "format": "slack"}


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
            dialog=lambda ui: add(ui, "E-mail"),
        )
    finally:
        calamari.admin.delete(f"notification_target/{target['id']}")
