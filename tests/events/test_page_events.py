"""The events page: what happened when, and Ceph's own log as it is written."""

from __future__ import annotations

import re
import uuid

import pytest
from playwright.sync_api import Locator, expect

from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE
from tests.fixtures.ui.kit import DONE, States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


def rows(ui: Ui, text: str) -> Locator:
    return ui.page.get_by_role("row").filter(has_text=text)


def log(ui: Ui) -> Locator:
    return ui.page.get_by_role("log")


def test_an_event_appears_automatically_and_is_found_again(ui: Ui, calamari: Calamari) -> None:
    page = ui.page
    ui.open("events?object=osd.2")
    expect(ui.card("Events").get_by_role("table")).to_be_visible(timeout=PATIENCE)
    out, came = rows(ui, "marked out"), rows(ui, "marked in")
    before = out.count()
    try:
        calamari.ceph("osd", "out", "2")
        expect(out).to_have_count(before + 1, timeout=DONE)
    finally:
        calamari.ceph("osd", "in", "2")
    expect(came.first).to_be_visible(timeout=DONE)
    expect(out.first.get_by_role("link", name="osd.2", exact=True)).to_be_visible()

    # The timeline counts the same, and is walked with the keyboard.
    expect(page.get_by_test_id("readout")).to_contain_text("informational event", timeout=PATIENCE)
    timeline = page.get_by_role("slider", name="Events over time")
    timeline.focus()
    page.keyboard.press("ArrowLeft")
    expect(timeline).to_have_attribute("aria-valuetext", re.compile(r"informational events?"))
    page.keyboard.press("Enter")
    expect(page).to_have_url(re.compile(r"[?&]from=\d+&until=\d+"))
    expect(came.first).to_be_visible(timeout=PATIENCE)
    # What is in the address is what others see who are sent it.
    page.reload()
    expect(came.first).to_be_visible(timeout=PATIENCE)

    page.get_by_label("Filter events").fill("no such message")
    expect(page.get_by_text("Nothing matches the filter.")).to_be_visible(timeout=PATIENCE)
    expect(page.get_by_test_id("readout")).to_have_text("no events", timeout=PATIENCE)
    page.get_by_label("Filter events").fill("")
    expect(came.first).to_be_visible(timeout=PATIENCE)
    page.get_by_text("Errors", exact=True).click()
    expect(came).to_have_count(0, timeout=PATIENCE)
    page.get_by_text("All", exact=True).click()
    ui.button("Clear the filter for osd.2").click()
    expect(page).not_to_have_url(re.compile("object="))

    # The list that comes without the filter would take the row away under the open menu.
    ui.open("events")
    came.first.get_by_role("button", name=re.compile("Actions for")).click(timeout=PATIENCE)
    page.get_by_role("menuitem", name="Graphs around this time").click()
    expect(page.get_by_role("heading", name="Graphs", level=1)).to_be_visible(timeout=PATIENCE)
    expect(page).to_have_url(re.compile(r"graphs\?from=\d+&until=\d+"))


def test_a_stretch_of_the_timeline_is_marked_with_the_pointer(ui: Ui, calamari: Calamari) -> None:
    ui.open("events?from=-1h")
    timeline = ui.page.get_by_role("slider", name="Events over time")
    expect(timeline).to_be_visible(timeout=PATIENCE)
    box = timeline.bounding_box()
    assert box is not None
    y = box["y"] + box["height"] / 2
    ui.page.mouse.move(box["x"] + box["width"] * 0.25, y)
    ui.page.mouse.down()
    ui.page.mouse.move(box["x"] + box["width"] * 0.75, y, steps=4)
    ui.page.mouse.up()
    expect(ui.page).to_have_url(re.compile(r"[?&]from=\d+&until=\d+"), timeout=PATIENCE)
    found = re.search(r"from=(\d+)&until=(\d+)", ui.page.url)
    assert found is not None
    assert 1500 <= int(found[2]) - int(found[1]) <= 2100
    ui.button("Zoom out").click()
    expect(ui.page).not_to_have_url(re.compile(found[0]))


def test_lines_of_the_log_come_as_they_are_written(ui: Ui, calamari: Calamari) -> None:
    page = ui.page
    page.context.grant_permissions(["clipboard-read", "clipboard-write"])
    first, second = f"first {uuid.uuid4()}", f"second {uuid.uuid4()}"
    ui.open("events?tab=log")
    expect(log(ui)).to_be_visible(timeout=PATIENCE)
    calamari.ceph("log", first)
    expect(log(ui).get_by_text(first)).to_be_visible(timeout=DONE)
    expect(log(ui).get_by_role("listitem").filter(has_text=first)).to_contain_text("client.admin")

    ui.button("Pause").click()
    calamari.ceph("log", second)
    expect(page.get_by_text(re.compile(r"paused, [1-9]\d* new lines?"))).to_be_visible(timeout=DONE)
    expect(log(ui).get_by_text(second)).to_have_count(0)
    ui.button("Resume").click()
    expect(log(ui).get_by_text(second)).to_be_visible(timeout=PATIENCE)

    page.get_by_label("Filter the log").fill(second)
    expect(log(ui).get_by_role("listitem")).to_have_count(1, timeout=PATIENCE)
    ui.button("Copy the lines").click()
    expect(ui.button("Copied")).to_be_visible()
    copied = page.evaluate("navigator.clipboard.readText()")
    assert copied.endswith(f"client.admin cluster [INFO] {second}")
    with page.expect_download() as started:
        ui.button("Download").click()
    assert started.value.suggested_filename.startswith("ceph-cluster-")
    assert started.value.path().read_text() == f"{copied}\n"
    page.get_by_text("Error", exact=True).click()
    expect(page.get_by_text(second)).to_have_count(0, timeout=PATIENCE)

    # Who commanded what is in the audit channel.
    ui.open("events?tab=log&channel=audit")
    expect(page.get_by_role("link", name="audit trail")).to_be_visible(timeout=PATIENCE)
    try:
        calamari.ceph("osd", "set", "nodeep-scrub")
    finally:
        calamari.ceph("osd", "unset", "nodeep-scrub")
    expect(log(ui).get_by_text("nodeep-scrub").first).to_be_visible(timeout=DONE)


def test_the_log_of_a_stretch_of_time_is_asked_for(ui: Ui, calamari: Calamari) -> None:
    words = f"just now {uuid.uuid4()}"
    calamari.ceph("log", words)
    ui.open("events?tab=log")
    expect(log(ui).get_by_text(words)).to_be_visible(timeout=DONE)
    ui.page.get_by_label("To", exact=True).fill("2020-01-01T00:00")
    expect(ui.page.get_by_text("No log lines in this range")).to_be_visible(timeout=PATIENCE)
    expect(ui.page).to_have_url(re.compile(r"until=20(20-01-01|19-12-31)T"))
    # Somebody may go on typing.
    expect(ui.page.get_by_label("To", exact=True)).to_be_focused()
    ui.button("Any time").click()
    expect(log(ui).get_by_text(words)).to_be_visible(timeout=PATIENCE)
    ui.page.get_by_label("From", exact=True).fill("2020-01-01T00:00")
    expect(log(ui).get_by_text(words)).to_be_visible(timeout=PATIENCE)


def test_the_page_is_accessible(states: States, calamari: Calamari) -> None:
    calamari.ceph("osd", "out", "2")
    path = calamari.cluster_path("event?service_id=2&limit=1")
    calamari.wait_for(lambda: calamari.admin.get(path).json()["count"])
    calamari.ceph("osd", "in", "2")
    states.check(
        "events",
        resource="event",
        loaded="osd.2",
        empty={"count": 0, "next": None, "previous": None, "results": []},
    )


def test_the_log_is_accessible(states: States, calamari: Calamari) -> None:
    words = f"for everybody {uuid.uuid4()}"
    calamari.ceph("log", words)
    path = calamari.cluster_path("log_entry")
    calamari.wait_for(lambda: words in calamari.admin.get(path).text)
    states.check("events?tab=log", resource="log_entry", loaded=words)
