"""The health page: what is wrong, what to do about it, muting, and what was wrong before."""

from __future__ import annotations

import re
from collections.abc import Iterator

import pytest
from playwright.sync_api import Locator, expect

from tests.fixtures.mutes import mutes, permanent_mutes
from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, violations
from tests.fixtures.ui.kit import DONE, States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

FLAGS = "OSDMAP_FLAGS"


@pytest.fixture
def flags(calamari: Calamari) -> Iterator[None]:
    """Flags that a test sets are gone afterwards, and their check is not muted."""
    yield
    calamari.ceph("osd", "unset", "noout")
    for code in mutes(calamari):
        calamari.ceph("health", "unmute", code)
    calamari.cluster.wait_for_health()


def check(ui: Ui, code: str) -> Locator:
    return ui.page.get_by_test_id("check").filter(has_text=code)


def test_a_check_that_comes_is_explained_muted_and_unmuted(
    ui: Ui, calamari: Calamari, flags: None
) -> None:
    ui.open("health")
    expect(ui.card("Connection and agents")).to_contain_text("no problem", timeout=PATIENCE)
    calamari.ceph("osd", "set", "noout")
    # By itself: nothing was reloaded.
    expect(check(ui, FLAGS)).to_contain_text("noout", timeout=DONE)
    expect(check(ui, FLAGS)).to_contain_text("What to do:")
    expect(check(ui, FLAGS).get_by_role("listitem").filter(has_text="noout")).to_be_visible()

    ui.button(f"Mute {FLAGS}").click()
    expect(ui.dialog).to_contain_text(f"ceph health mute {FLAGS} 4h", timeout=PATIENCE)
    ui.field("Duration").select_option("custom")
    ui.field("Hours").fill("3")
    ui.field("Reason").fill("the test works here")
    expect(ui.dialog).to_contain_text(f"ceph health mute {FLAGS} 3h", timeout=PATIENCE)
    ui.confirm("Mute")
    ui.done(f"mute {FLAGS}")
    muted = ui.card("Muted")
    expect(muted).to_contain_text("the test works here", timeout=DONE)
    expect(muted).to_contain_text("by admin")
    expect(check(ui, FLAGS)).to_have_count(0)
    told = mutes(calamari)[FLAGS]
    assert told["ttl"]
    assert not told["sticky"]

    ui.button(f"Unmute {FLAGS}").click()
    expect(ui.dialog).to_contain_text(f"ceph health unmute {FLAGS}", timeout=PATIENCE)
    ui.confirm("Unmute")
    expect(check(ui, FLAGS)).to_be_visible(timeout=DONE)
    expect(muted.filter(has_text=FLAGS)).to_have_count(0)
    expect(muted).to_have_count(1 if permanent_mutes(calamari) else 0)
    assert FLAGS not in mutes(calamari)

    calamari.ceph("osd", "unset", "noout")
    expect(check(ui, FLAGS)).to_have_count(0, timeout=DONE)
    ui.page.get_by_role("tab", name="History").click()
    ui.page.get_by_label("Filter health check history").fill(FLAGS)
    link = ui.page.get_by_role("row").get_by_role("link", name=FLAGS).first
    expect(link).to_be_visible(timeout=PATIENCE)
    link.click()
    expect(ui.page.get_by_role("heading", name=FLAGS, level=1)).to_be_visible(timeout=PATIENCE)
    expect(ui.card("Check")).to_contain_text("This check is not active.", timeout=PATIENCE)
    # It still says what it would mean, and has been there before.
    expect(ui.card("Check")).to_contain_text("Cluster-wide flags are set.")
    expect(ui.card("History").get_by_role("row").nth(1)).to_contain_text("noout", timeout=PATIENCE)
    assert violations(ui.page) == []


def test_a_check_leads_to_what_it_is_about(ui: Ui, calamari: Calamari) -> None:
    calamari.cluster.stop_daemon("osd.1")
    try:
        calamari.ceph("osd", "down", "1")
        ui.open("health")
        # One incident: the host without a running OSD, and what follows from it.
        incident = check(ui, "OSD_HOST_DOWN").first
        expect(incident).to_contain_text("1 osds down", timeout=DONE)
        detail = incident.get_by_text(re.compile(r"^host \w+ \(root=default\)"))
        incident.get_by_text(re.compile(r"\d+ details?$")).click()
        expect(detail).to_be_visible()
        # What is unfolded is in the address.
        expect(ui.page).to_have_url(re.compile("open=OSD_HOST_DOWN"))
        ui.page.reload()
        expect(detail).to_be_visible(timeout=PATIENCE)
        incident.get_by_role("link", name="OSD_DOWN", exact=True).click()
        affected = ui.page.get_by_role("link", name="osd.1", exact=True).first
        affected.click(timeout=PATIENCE)
        title = ui.page.get_by_role("heading", name="osd.1", level=1)
        expect(title).to_be_visible(timeout=PATIENCE)
    finally:
        calamari.cluster.start_daemon("osd.1")
        calamari.cluster.wait_for_health()


def test_what_keeps_calamari_from_knowing_is_said_with_its_remedy(
    ui: Ui, calamari: Calamari
) -> None:
    path = f"/api/v2/cluster/{calamari.fsid}/server"
    servers = ui.page.request.get(path).json()
    servers[0]["agent"]["problems"] = [
        {"code": "keyring", "message": "The keyring cannot be read.", "fix": "chmod it."}
    ]
    ui.page.route(re.compile(re.escape(path) + "$"), lambda route: route.fulfill(json=servers))
    ui.open("health")
    connection = ui.card("Connection and agents")
    expect(connection).to_contain_text(servers[0]["fqdn"], timeout=PATIENCE)
    expect(connection).to_contain_text("The keyring cannot be read.")
    expect(connection).to_contain_text("What to do: chmod it.")


def test_the_page_is_accessible(states: States, calamari: Calamari, flags: None) -> None:
    calamari.ceph("osd", "set", "noout")
    path = calamari.cluster_path(f"health_check/{FLAGS}")
    calamari.wait_for(lambda: calamari.admin.get(path).status_code == 200)
    states.check(
        "health",
        resource="health_check",
        loaded=FLAGS,
        dialog=lambda ui: ui.button(f"Mute {FLAGS}").click(),
    )
