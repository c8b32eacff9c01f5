"""The checkup and the past states in a browser, on the real cluster."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from tests.fixtures.stack import Calamari
from tests.fixtures.ui.kit import States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

FLAG = "flag_left_on:noout.osd.1"


def test_a_finding_is_accepted_and_fixed_and_its_cause_is_in_the_history(
    ui: Ui, calamari: Calamari, time_before_noout
) -> None:
    ui.open(f"osds?tab=past&at={time_before_noout}")
    expect(ui.card("What has changed since")).to_contain_text('["noout"]')
    expect(ui.row("osd.2")).to_contain_text("up, in")
    ui.open("osds?tab=past&at=2020-01-01T00:00:00Z")
    expect(ui.page.get_by_text("The history of this cluster begins at")).to_be_visible()
    ui.open("health?tab=checkup")
    ui.button(f"Accept: {FLAG}").click()
    ui.field("Reason").fill("a disk is being replaced")
    ui.confirm("Accept")
    expect(ui.card("Accepted findings")).to_contain_text("a disk is being replaced")
    ui.button(f"Reopen: {FLAG}").click()
    ui.confirm("Reopen")
    ui.button(f"Fix: {FLAG}").click()
    expect(ui.dialog).to_contain_text("Unset noout on osd 1")
    ui.confirm("Fix")
    expect(ui.button(f"Fix: {FLAG}")).to_have_count(0, timeout=20_000)
    assert "noout" not in calamari.cluster.command("osd dump")["osds"][1]["state"]


@pytest.mark.parametrize("page", ["health", "osds", "pools", "crush", "configuration"])
def test_the_tabs_are_accessible(ui: Ui, time_before_noout, page) -> None:
    ui.open("health?tab=checkup" if page == "health" else f"{page}?tab=past&at={time_before_noout}")
    expect(ui.page.get_by_role("table").last).to_be_visible(timeout=30_000)
    States.judge(ui.page, page)
