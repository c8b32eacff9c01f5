"""The page follows the cluster by one stream, and never shows the past as the present."""

from __future__ import annotations

import time
from typing import Any

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, chip, open_overview, osds_tile, show_details

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

# The aim is one second; the machine of the tests is shared with a cluster and other tests.
ON_SCREEN_WITHIN = 2.5


def inside(calamari: Calamari) -> int:
    """OSDs that are in; the overview shows them as `3 in`."""
    return sum(osd["in"] for osd in calamari.cluster.command("osd dump")["osds"])


def seconds_until(page: Page, text: str) -> float:
    began = time.monotonic()
    expect(osds_tile(page)).to_contain_text(text, timeout=PATIENCE)
    return time.monotonic() - began


def test_what_is_typed_in_a_shell_is_on_the_screen_in_a_moment(
    overview: Page, calamari: Calamari, record_property: Any
) -> None:
    count = inside(calamari)
    times = []
    for verb, text in (("out", f"{count - 1} in"), ("in", f"{count} in")) * 3:
        calamari.ceph("osd", verb, "0")
        times.append(seconds_until(overview, text))
    record_property("seconds_to_screen", times)
    assert sorted(times)[len(times) // 2] <= ON_SCREEN_WITHIN, times
    show_details(overview)
    event = overview.get_by_test_id("event").filter(has_text="marked in").first
    expect(event).to_be_visible(timeout=PATIENCE)


def test_a_second_tab_goes_on_when_the_first_is_closed(
    browser: Browser, calamari: Calamari, admin_state: Any
) -> None:
    count = inside(calamari)
    context = browser.new_context(base_url=calamari.url, storage_state=admin_state)
    first, second = context.new_page(), context.new_page()
    open_overview(first)
    open_overview(second)
    calamari.ceph("osd", "out", "2")
    expect(osds_tile(first)).to_contain_text(f"{count - 1} in", timeout=PATIENCE)
    expect(osds_tile(second)).to_contain_text(f"{count - 1} in", timeout=PATIENCE)
    first.close()
    calamari.ceph("osd", "in", "2")
    expect(osds_tile(second)).to_contain_text(f"{count} in", timeout=PATIENCE)
    context.close()


@pytest.mark.timeout(300)
def test_an_idle_overview_asks_at_most_twice_a_minute(overview: Page, calamari: Calamari) -> None:
    calamari.cluster.wait_for_health()
    # All of it is loaded before it is left alone.
    show_details(overview)
    expect(overview.locator("#content [aria-busy=true]")).to_have_count(0, timeout=PATIENCE)
    asked: list[str] = []
    overview.on("request", lambda request: asked.append(request.url))
    # What other tests did may still have its effects in the cluster: one minute of quiet will do.
    for _ in range(3):
        asked.clear()
        overview.wait_for_timeout(60_000)
        if len(asked) <= 2:
            return
    raise AssertionError(asked)


def test_the_page_says_that_the_service_is_gone_and_that_it_is_back(
    overview: Page, calamari: Calamari
) -> None:
    calamari.kill("cthulhu")
    try:
        expect(chip(overview)).to_have_text("disconnected", timeout=PATIENCE)
        # What was known stays on the screen.
        expect(osds_tile(overview)).to_contain_text("up")
    finally:
        calamari.start("cthulhu")
    expect(chip(overview)).to_have_text("live", timeout=60_000)
    count = inside(calamari)
    calamari.ceph("osd", "out", "0")
    expect(osds_tile(overview)).to_contain_text(f"{count - 1} in", timeout=PATIENCE)
    calamari.ceph("osd", "in", "0")
    expect(osds_tile(overview)).to_contain_text(f"{count} in", timeout=PATIENCE)


def test_a_page_opened_without_the_service_says_why_in_each_card_and_recovers(
    overview: Page, calamari: Calamari
) -> None:
    calamari.kill("cthulhu")
    try:
        overview.reload()
        expect(chip(overview)).to_have_text("disconnected", timeout=PATIENCE)
        told = overview.get_by_text("The Calamari service is not responding")
        expect(told.first).to_be_visible(timeout=PATIENCE)
    finally:
        calamari.start("cthulhu")
    expect(osds_tile(overview)).to_contain_text("up", timeout=60_000)
    expect(overview.get_by_role("button", name="Try again")).to_have_count(0, timeout=60_000)
