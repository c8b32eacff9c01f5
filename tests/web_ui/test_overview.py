"""The overview: is it OK, what is wrong, what is it doing, will it last."""

from __future__ import annotations

import json
import re
import socket
import time
from collections.abc import Iterator

import pytest
from playwright.sync_api import Browser, Locator, Page, Route, expect

from cthulhu.config import Config
from tests.fixtures.mutes import mutes
from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import (
    PATIENCE,
    card,
    concern,
    open_overview,
    osds_tile,
    session_of,
    show_details,
)
from tests.fixtures.ui.kit import DONE, States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


@pytest.fixture
def flagged(calamari: Calamari) -> Iterator[None]:
    """The cluster has a health check: somebody set a flag."""
    calamari.ceph("osd", "set", "noscrub")
    yield
    calamari.ceph("health", "unmute", "OSDMAP_FLAGS")
    calamari.ceph("osd", "unset", "noscrub")


def tile(page: Page, title: str) -> Locator:
    return page.get_by_role("group", name=title, exact=True)


@pytest.mark.smoke
def test_the_overview_answers_its_questions_with_the_real_cluster(
    overview: Page, calamari: Calamari
) -> None:
    calamari.cluster.wait_for_health()
    expect(overview.get_by_test_id("health")).to_contain_text("HEALTH_OK", timeout=PATIENCE)
    count = len(calamari.cluster.command("osd ls"))
    expect(osds_tile(overview)).to_have_text(f"{count} up · {count} in")
    expect(tile(overview, "Monitors")).to_contain_text("3 of 3")
    expect(tile(overview, "Managers")).to_contain_text("1 active", timeout=PATIENCE)
    expect(tile(overview, "Placement groups")).to_contain_text("100% clean", timeout=DONE)
    # After a restart of cthulhu a host is not known yet until it is heard: each 10 s.
    expect(overview.get_by_test_id("hosts")).to_have_text("3 of 3", timeout=DONE)
    expect(card(overview, "Running work")).to_be_visible(timeout=PATIENCE)
    expect(card(overview, "Client operations")).to_be_visible(timeout=PATIENCE)
    # In words where nobody collects metrics; tests of metrics may have left some.
    throughput = card(overview, "Client throughput")
    expect(throughput).to_contain_text(re.compile(r"Diamond|B/s"), timeout=PATIENCE)
    show_details(overview)
    osd_map = overview.get_by_role("application", name=f"Map of {count} OSDs")
    expect(osd_map).to_be_visible(timeout=PATIENCE)
    osd_map.focus()
    overview.keyboard.press("ArrowRight")
    expect(overview.get_by_test_id("map-line")).to_contain_text("osd.0, host node1")

    space = card(overview, "Capacity")
    expect(space).to_contain_text("can still be written", timeout=PATIENCE)
    told = "A forecast needs"
    expect(space).to_contain_text(told, timeout=PATIENCE)
    expect(overview.get_by_test_id("host")).to_have_count(3, timeout=PATIENCE)
    expect(card(overview, "Monitors")).to_contain_text("leader", timeout=PATIENCE)

    osd_map.focus()
    overview.keyboard.press("ArrowRight")
    overview.keyboard.press("Enter")
    overview.wait_for_url("**/osds/*", timeout=PATIENCE)


def test_what_metrics_say_is_drawn_and_each_card_fails_alone(
    overview: Page, calamari: Calamari
) -> None:
    line = Config.load(calamari.config).carbon_line
    assert line is not None
    now = int(time.time()) // 10 * 10
    name = f"ceph.cluster.{calamari.fsid}.recovery.bytes_sec"
    with socket.create_connection(line) as carbon:
        for back in range(60):
            carbon.sendall(f"{name} {1048576 * (60 - back)} {now - 10 * back}\n".encode())

    def broken(route: Route) -> None:
        """As if the store could not tell one of them."""
        reply = route.fetch()
        body = reply.json()
        problem = {"status": 503, "code": "metrics_unavailable", "detail": "the disk is gone"}
        for part in body["graphs"]:
            if part["graph"] == "cluster_client_ops":
                part |= {"data": None, "problem": problem}
        route.fulfill(response=reply, body=json.dumps(body))

    overview.route("**/metrics/batch?*", broken)
    overview.reload()
    show_details(overview)
    expect(card(overview, "Client operations")).to_contain_text("the disk is gone", timeout=DONE)
    recovery = card(overview, "Recovery throughput")
    expect(recovery).to_contain_text("MiB/s", timeout=PATIENCE)
    expect(recovery.get_by_role("img", name="Last hour")).to_be_visible()
    overview.unroute("**/metrics/batch?*")


@pytest.mark.usefixtures("flagged")
def test_a_check_is_muted_for_a_while_and_unmuted(
    ui: Ui, calamari: Calamari, browser: Browser
) -> None:
    ui.open("")
    check = concern(ui.page, "OSDMAP_FLAGS")
    expect(check).to_contain_text("noscrub", timeout=PATIENCE)
    expect(ui.page.get_by_test_id("health")).to_contain_text("HEALTH_WARN")

    who_may_only_read_sees_it_and_no_controls(browser, calamari)

    ui.button("Mute OSDMAP_FLAGS").click()
    expect(ui.dialog).to_contain_text("ceph health mute OSDMAP_FLAGS 4h", timeout=PATIENCE)
    ui.confirm("Mute")
    expect(check).to_have_count(0, timeout=DONE)
    ui.page.get_by_role("button", name="Muted, accepted or over").click()
    expect(check).to_contain_text("Muted")
    expect(ui.page.get_by_test_id("health")).to_contain_text("HEALTH_OK", timeout=PATIENCE)
    (mute,) = mutes(calamari).values()
    assert mute["code"] == "OSDMAP_FLAGS"
    assert mute["ttl"]

    ui.button("Unmute OSDMAP_FLAGS").click()
    ui.confirm("Unmute")
    expect(check.get_by_role("button", name="Mute OSDMAP_FLAGS", exact=True)).to_be_visible(
        timeout=DONE
    )
    assert mutes(calamari) == {}
    check.get_by_role("link", name="OSDMAP_FLAGS").click()
    expect(ui.page.get_by_role("heading", name="OSDMAP_FLAGS", level=1)).to_be_visible(
        timeout=PATIENCE
    )


def who_may_only_read_sees_it_and_no_controls(browser: Browser, calamari: Calamari) -> None:
    password = "looks-but-does-not-touch-7"
    user = {"username": "reader", "password": password, "role": "readonly"}
    made = calamari.admin.post("user", user)
    assert made.status_code == 201, made.text
    context = browser.new_context(
        base_url=calamari.url,
        storage_state=session_of(browser, calamari.url, "reader", password),
    )
    page = context.new_page()
    try:
        open_overview(page)
        expect(page.get_by_role("button", name="Account of reader")).to_be_visible()
        check = concern(page, "OSDMAP_FLAGS")
        expect(check).to_contain_text("noscrub", timeout=PATIENCE)
        expect(page.get_by_role("button", name="Mute OSDMAP_FLAGS")).to_have_count(0)
    finally:
        context.close()
        calamari.admin.delete(f"user/{made.json()['id']}")


@pytest.mark.usefixtures("flagged")
def test_the_page_is_accessible(states: States) -> None:
    states.check(
        "",
        resource="mon",
        loaded="noscrub flag(s) set",
        dialog=lambda ui: ui.button("Mute OSDMAP_FLAGS").click(timeout=PATIENCE),
    )


def test_a_release_that_is_not_known_has_a_note(ui: Ui) -> None:
    """No such release exists, so the server's reply is changed on its way."""

    def newer(route: Route) -> None:
        reply = route.fetch()
        rows = [row | {"release": 22, "release_note": "newer"} for row in reply.json()]
        route.fulfill(response=reply, body=json.dumps(rows))

    ui.page.route("**/api/v2/cluster", newer)
    ui.open("")
    expect(ui.page.get_by_role("note")).to_contain_text("Ceph 22 is newer", timeout=PATIENCE)
    ui.page.unroute_all(behavior="ignoreErrors")


def test_an_alert_rule_without_values_is_listed_with_the_alerts_and_not_on_the_overview(
    ui: Ui, calamari: Calamari
) -> None:
    """These hosts have no Diamond, so their CPU is not measured."""
    rule = {"name": "ui busy", "scope": "host", "measure": "cpu", "threshold": 0.9}
    try:
        assert (made := calamari.admin.post("alert_rule", rule)).status_code == 201, made
        ui.open("")
        expect(card(ui.page, "Client operations")).to_be_visible(timeout=PATIENCE)
        expect(ui.page.get_by_text(re.compile("lacks? values"))).to_have_count(0)
        ui.open("health?tab=alerts")
        expect(card(ui.page, "Rules that lack values")).to_contain_text("ui busy", timeout=PATIENCE)
    finally:
        calamari.remove("alert_rule", "ui busy")
