"""Declared clusters in the browser: the demonstration's cluster is adopted, changed and released."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from playwright.sync_api import expect

from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE
from tests.fixtures.ui.kit import States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

REEF = {"version": "18.2.7", "newer": True, "offered": False, "missing_on": ["node2"], "why": ""}
OFFERED = {"running": ["16.2.15"], "available": [], "versions": [REEF], "hosts": []}


@pytest.fixture(autouse=True)
def released(calamari: Calamari) -> Iterator[None]:
    yield
    calamari.admin.post("cluster_spec/old/release")


def test_a_cluster_is_adopted_with_an_empty_plan_and_no_restart(ui: Ui, calamari: Calamari) -> None:
    pids = calamari.cluster.pids()
    ui.open("/declared")
    ui.button("Adopt a cluster").click()
    ui.field("Name").fill("old")
    ui.field("Cluster").select_option(calamari.fsid)
    ui.confirm("Adopt")
    ui.page.get_by_role("link", name="old", exact=True).click(timeout=PATIENCE)
    expect(ui.card("Plan")).to_contain_text("Nothing to do", timeout=PATIENCE)
    expect(ui.card("Conditions")).to_contain_text("node1 is not managed")
    ui.button("Check the repositories").click()
    expect(ui.card("Ceph versions")).to_contain_text("on node1 are unknown", timeout=PATIENCE)
    # These hosts only report, so this reply stands for that of managed ones
    ui.page.route("**/versions", lambda route: route.fulfill(json=OFFERED))
    ui.button("Check the repositories").click()
    expect(ui.card("Ceph versions")).to_contain_text("18.2.7 Not available on node2.")
    assert "cannot remove it" in calamari.admin.delete("cluster_spec/old").json()["detail"]
    ui.button("Edit").click()
    text = ui.field("Cluster spec").input_value()
    ui.field("Cluster spec").fill(text + "config: {osd: {osd_max_backfills: 2}}")
    expect(ui.dialog).to_contain_text("Set osd_max_backfills of osd", timeout=PATIENCE)
    ui.field("Cluster spec").fill(text + "konfig: {}")
    expect(ui.dialog).to_contain_text("Did you mean `config`", timeout=PATIENCE)
    ui.field("Cluster spec").fill(text.replace("drift: report", "drift: repair"))
    ui.confirm("Apply")
    expect(ui.card("History")).to_contain_text("Version 2, by admin", timeout=PATIENCE)
    assert calamari.cluster.pids() == pids


def test_a_name_that_is_declared_is_not_planned_again(ui: Ui, calamari: Calamari) -> None:
    document = {"external": True, "fsid": calamari.fsid}
    assert calamari.admin.put("cluster_spec/old", {"document": document}).status_code == 201
    ui.open("/declared")
    expect(ui.row("old")).to_be_visible(timeout=PATIENCE)
    ui.button("Declare a cluster").click()
    ui.field("Name").fill("old")
    expect(ui.dialog).to_contain_text("It exists already")
    expect(ui.dialog.get_by_test_id("checks")).to_have_count(0)


def test_existing_storage_is_declared_on_request(ui: Ui) -> None:
    ui.open("/declared")
    ui.button("Adopt a cluster").click()
    ui.field("Name").fill("old")
    ui.dialog.get_by_role("switch", name="Declare existing storage").check()
    ui.confirm("Adopt")
    ui.page.get_by_role("link", name="old", exact=True).click(timeout=PATIENCE)
    expect(ui.card("Cluster spec")).to_contain_text("application: rbd", timeout=PATIENCE)
    expect(ui.card("Conditions")).to_contain_text("Storage ready", timeout=PATIENCE)


def test_the_page_of_an_external_cluster_is_accessible(states: States, calamari: Calamari) -> None:
    document = {"external": True, "fsid": calamari.fsid}
    assert calamari.admin.put("cluster_spec/old", {"document": document}).status_code == 201
    states.check(
        "/declared/old",
        resource="/api/v2/cluster_spec",
        loaded="Connected",
        dialog=lambda ui: ui.button("Edit").click(),
    )
