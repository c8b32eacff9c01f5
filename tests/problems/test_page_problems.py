"""The tab Problems of the page Clusters, with its silences."""

from __future__ import annotations

import re
from collections.abc import Iterator
from datetime import datetime, timedelta

import pytest
from playwright.sync_api import expect

from tests.fixtures.changes import wait_until_it_knows_enough
from tests.fixtures.connected import osd_held_down
from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, cut_off
from tests.fixtures.ui.kit import States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

TAB = "/clusters?tab=problems"
MARKUP = "<b>new</b> & $t(title) {{disks}}"


@pytest.fixture
def no_silence(calamari: Calamari) -> Iterator[None]:
    yield
    for silence in calamari.admin.get("silence").json():
        calamari.admin.delete(f"silence/{silence['id']}")


@pytest.mark.usefixtures("no_silence")
def test_an_outage_is_listed_silenced_and_linked(ui: Ui, calamari: Calamari) -> None:
    wait_until_it_knows_enough(calamari)
    ui.open(TAB)
    link = ui.page.get_by_role("link", name=re.compile(r"osd\.1\b"))
    row = ui.card("Problems").get_by_role("row").filter(has=link)
    with osd_held_down(calamari.cluster, 1):
        row.get_by_role("button").click(timeout=90_000)
        ui.page.get_by_role("menuitem", name="Silence…").click()
        expect(ui.field("Cluster")).to_have_value(calamari.fsid)
        ui.field("Reason").fill(MARKUP)
        ui.confirm("Create the silence")
        expect(row).to_contain_text("silenced", timeout=PATIENCE)
        expect(ui.row(MARKUP)).to_contain_text("active")

        ui.card("Silences").get_by_role("button", name="Actions for").first.click()
        ui.page.get_by_role("menuitem", name="End").click()
        expect(ui.dialog).to_contain_text(MARKUP)
        ui.confirm("End the silence")
        expect(row).not_to_contain_text("silenced", timeout=PATIENCE)
        link.click()
        expect(ui.page).to_have_url(re.compile(f"/cluster/{calamari.fsid}/health"))


@pytest.mark.usefixtures("no_silence")
def test_a_silence_is_set_in_advance(ui: Ui, calamari: Calamari) -> None:
    start = (datetime.now() + timedelta(days=2)).astimezone().replace(second=0, microsecond=0)
    ui.open(TAB)
    ui.button("New silence").click()
    ui.field("Reason").fill("load tests")
    ui.dialog.get_by_role("button", name="Create the silence").click()
    expect(ui.dialog).to_contain_text("Give a cluster, a host or labels", timeout=PATIENCE)
    ui.field("Labels").fill("env=test")
    ui.field("Start").press_sequentially("12")
    ui.dialog.get_by_role("button", name="Create the silence").click()
    expect(ui.field("Start")).to_be_focused()
    ui.field("Start").fill(f"{start:%Y-%m-%dT%H:%M}")
    ui.field("Duration").select_option("other")
    ui.field("Hours").fill("3")
    calamari.admin.patch(f"cluster/{calamari.fsid}", {"labels": {"env": "test"}})
    try:
        ui.confirm("Create the silence")
    finally:
        calamari.admin.patch(f"cluster/{calamari.fsid}", {"labels": {"env": None}})
    expect(ui.row("load tests")).to_contain_text("pending", timeout=PATIENCE)
    (made,) = [one for one in calamari.admin.get("silence").json() if one["state"] == "pending"]
    assert made["labels"] == {"env": "test"}
    assert datetime.fromisoformat(made["starts_at"]) == start
    assert datetime.fromisoformat(made["ends_at"]) == start + timedelta(hours=3)


def test_marks_are_shown_and_texts_stay_text(ui: Ui) -> None:
    plain = {
        "id": "disk",
        "fsid": None,
        "cluster": None,
        "topic": "server",
        "severity": "CRITICAL",
        "title": "The disk is full",
        "details": [],
        "hosts": [],
        "since": "2026-01-01T10:00:00Z",
        "is_present": True,
        "is_known": True,
        "planned": None,
        "silence": None,
        "incident": None,
        "page": "",
        "recovery_plans": [],
    }
    marked = plain | {
        "id": "host",
        "fsid": ui.fsid,
        "cluster": "berlin",
        "topic": "outage",
        "severity": "WARNING",
        "title": MARKUP,
        "details": ["Degraded data redundancy: 12 pgs degraded", "x" * 300],
        "is_present": False,
        "is_known": False,
        "planned": "<i>reboot</i>",
        "silence": "0123abcd",
        "page": f"cluster/{ui.fsid}/health/incident/7",
    }
    ui.page.route("**/api/v2/problem", lambda route: route.fulfill(json=[plain, marked]))
    ui.open(TAB)
    for text in ("planned: <i>reboot</i>", "silenced", "no signs now", "last known state"):
        expect(ui.row("berlin")).to_contain_text(text, timeout=PATIENCE)
    expect(ui.page.get_by_role("link", name=MARKUP)).to_have_attribute("href", f"/{marked['page']}")
    expect(ui.row("Calamari itself").get_by_role("button")).to_have_count(0)
    assert cut_off(ui.page) == []
    States.judge(ui.page, "problems, loaded")
    ui.button("New silence").click()
    expect(ui.dialog).to_be_visible()
    States.judge(ui.page, "problems, dialog")


def test_a_time_without_contact_links_to_no_check(ui: Ui) -> None:
    row = {"severity": "HEALTH_ERR", "message": "m", "from": "2026-01-01T10:00:00Z", "to": None}
    codes = "CALAMARI_NO_CONTACT", "OSD_DOWN"
    rows = [row | {"id": at, "code": code} for at, code in enumerate(codes)]
    body = {"count": 2, "next": None, "previous": None, "results": rows}
    ui.page.route(re.compile("/health_history"), lambda route: route.fulfill(json=body))
    ui.open("health?tab=history")
    expect(ui.row("OSD_DOWN").get_by_role("link")).to_be_visible(timeout=PATIENCE)
    expect(ui.row("CALAMARI_NO_CONTACT")).to_be_visible()
    expect(ui.row("CALAMARI_NO_CONTACT").get_by_role("link")).to_have_count(0)
