"""Health, alerts: what is beyond a threshold now, and the rules."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from playwright.sync_api import expect

from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE
from tests.fixtures.ui.kit import States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

NAME = "ui rule"


@pytest.fixture
def tidy(calamari: Calamari) -> Iterator[None]:
    """The rule of a test goes with it: alerts of the others are not ours to end."""
    yield
    calamari.remove("alert_rule", NAME)


def test_a_rule_is_made_changed_muted_switched_off_and_deleted(
    ui: Ui, calamari: Calamari, tidy: None
) -> None:
    ui.open("health?tab=alerts")
    ui.button("New rule").click(timeout=PATIENCE)
    ui.field("Name").fill("An OSD is filling up")
    ui.field("Metric").select_option("osd latency")
    ui.field("Threshold (ms)").fill("2500")
    ui.dialog.get_by_role("button", name="Create the rule").click()
    taken = ui.dialog.get_by_text("A rule with that name already exists")
    expect(taken).to_be_visible(timeout=PATIENCE)
    ui.field("Name").fill(NAME)
    ui.confirm("Create the rule")
    made = "OSDs: operation latency above 2.5 s for 5 min"
    expect(ui.row(NAME)).to_contain_text(made, timeout=PATIENCE)

    ui.menu(NAME, "Edit")
    ui.field("Threshold (ms)").fill("3000")
    ui.field("For at least (minutes)").fill("10")
    ui.confirm("Save")
    expect(ui.row(NAME)).to_contain_text("above 3 s for 10 min", timeout=PATIENCE)
    (told,) = calamari.admin.get(f"alert_rule?name={NAME}").json()
    assert (told["threshold"], told["lasting"]) == (3, 600)

    ui.menu(NAME, "Mute")
    ui.field("Reason").fill("new disks come")
    ui.confirm("Mute")
    muted = ui.card("Muted")
    expect(muted).to_contain_text("reason: new disks come", timeout=PATIENCE)
    expect(ui.row(NAME)).to_contain_text("muted", timeout=PATIENCE)
    ui.button(f"Unmute {NAME}").click()
    ui.confirm("Unmute")
    expect(muted).to_have_count(0, timeout=PATIENCE)

    ui.menu(NAME, "Disable")
    ui.confirm("Disable")
    expect(ui.row(NAME)).to_contain_text("disabled", timeout=PATIENCE)
    ui.menu(NAME, "Delete")
    ui.confirm("Delete the rule")
    expect(ui.row(NAME)).to_have_count(0, timeout=PATIENCE)


def test_the_page_is_accessible(states: States, calamari: Calamari, tidy: None) -> None:
    attributes = {"name": NAME, "scope": "osd", "measure": "fill", "threshold": 0.97}
    made = calamari.admin.post("alert_rule", attributes).json()
    muted = calamari.admin.post("alert_mute", {"id": str(made["id"]), "reason": "as a test"})
    assert muted.status_code == 201
    states.check(
        "health?tab=alerts",
        resource="/api/v2/alert_rule",
        loaded=NAME,
        dialog=lambda ui: ui.button("New rule").click(timeout=PATIENCE),
    )


def test_what_fires_is_shown_with_how_old_its_value_is(ui: Ui, calamari: Calamari) -> None:
    """The reply is ours: the real cluster's OSDs are not full."""
    row = {
        "id": f"1.{calamari.fsid}.2",
        "rule": 1,
        "name": "An OSD is filling up",
        "severity": "WARNING",
        "fsid": calamari.fsid,
        "scope": "osd",
        "object": "2",
        "object_name": "osd.2",
        "unit": "ratio",
        "value": 0.834,
        "threshold": 0.8,
        "condition": "above",
        "since": "2026-12-17T10:00:00+00:00",
        "age": 1200.0,
        "verdict": {"state": "warning", "reason": "An OSD is filling up"},
        "muted": False,
        "mute": None,
    }
    ui.page.route("**/cluster/*/alert", lambda route: route.fulfill(json=[row]))
    ui.open("health?tab=alerts")
    firing = ui.row("osd.2")
    expect(firing).to_contain_text("83.4%, 20 min ago", timeout=PATIENCE)
    expect(firing.get_by_role("link", name="osd.2")).to_be_visible()
