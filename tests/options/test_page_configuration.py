"""The configuration page: options of Ceph, flags, and everything that can be done to them."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from typing import Any

import pytest
from playwright.sync_api import expect

from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, violations
from tests.fixtures.ui.kit import DONE, States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

OPTION = "osd_max_scrubs"
NO_PAGE: dict[str, Any] = {"count": 0, "next": None, "previous": None, "results": []}


@pytest.fixture
def no_option(calamari: Calamari) -> Iterator[None]:
    """The option has its default, before and afterwards."""
    calamari.ceph("config", "rm", "osd", OPTION)
    yield
    calamari.ceph("config", "rm", "osd", OPTION)


@pytest.fixture
def no_flags(calamari: Calamari) -> Iterator[None]:
    yield
    calamari.ceph("osd", "unset", "noout")
    calamari.ceph("osd", "unset-group", "noin", "osd.2")


def stored(calamari: Calamari) -> str | None:
    """What the database holds for all OSDs."""
    entries = json.loads(calamari.ceph("config", "dump", "-f", "json"))
    return next((e["value"] for e in entries if (e["section"], e["name"]) == ("osd", OPTION)), None)


def flag(calamari: Calamari) -> dict[str, Any]:
    """`noout`, as the API has it."""
    found: dict[str, Any] = calamari.admin.get(calamari.cluster_path("flag/noout")).json()
    return found


def test_an_option_is_found_set_undone_and_followed(
    ui: Ui, calamari: Calamari, no_option: None
) -> None:
    ui.open("configuration")
    ui.page.get_by_label("Filter options").fill("concurrent scrubs osd_max")
    row = ui.page.get_by_role("row").filter(
        has=ui.page.get_by_role("button", name=OPTION, exact=True)
    )
    expect(row).to_contain_text("default", timeout=PATIENCE)

    ui.menu(OPTION, "Set")
    # Suggested is the kind of daemon that it is for.
    expect(ui.field("Applies to")).to_have_value("osd")
    expect(ui.dialog.get_by_test_id("checks")).to_contain_text("apply the new value immediately")
    ui.field("Value").fill("many")
    ui.dialog.get_by_role("button", name="Set the option").click()
    expect(ui.dialog.get_by_text("Expected a whole number").first).to_be_visible(timeout=PATIENCE)
    ui.field("Value").fill("3")
    expect(ui.dialog).to_contain_text(f"ceph config set osd {OPTION} 3", timeout=PATIENCE)
    ui.confirm("Set the option")
    ui.done(f"set {OPTION} for osd")
    # Before the message goes by itself.
    ui.page.get_by_role("region", name="Messages").get_by_role("button", name="Undo").click()
    ui.done(f"remove {OPTION} for osd")
    assert stored(calamari) is None
    expect(row).to_contain_text("default", timeout=DONE)

    # What somebody types in a shell is seen without asking.
    calamari.ceph("config", "set", "osd", OPTION, "7")
    expect(row).to_contain_text("7", timeout=DONE)
    ui.menu(OPTION, "Edit")
    expect(ui.field("Value")).to_have_value("7")
    ui.field("Value").fill("4")
    ui.confirm("Set the option")
    expect(row).to_contain_text("4", timeout=DONE)
    assert stored(calamari) == "4"
    ui.menu(OPTION, "Remove")
    ui.confirm("Remove")
    expect(row).to_contain_text("default", timeout=DONE)
    assert stored(calamari) is None


def test_an_option_shows_its_description_and_impact(ui: Ui) -> None:
    ui.open("configuration?level=dev&find=osd_op_queue")
    ui.page.get_by_role("button", name="osd_op_queue", exact=True).click(timeout=PATIENCE)
    expect(ui.dialog).to_contain_text("mclock_scheduler", timeout=PATIENCE)
    expect(ui.dialog).to_contain_text("after a restart")
    assert "option=osd_op_queue" in ui.page.url
    ui.dialog.get_by_role("button", name="Set", exact=True).click()
    expect(ui.dialog.get_by_test_id("checks")).to_contain_text(
        "only after a restart", timeout=PATIENCE
    )
    assert "wpq" in ui.field("Value").locator("option").all_inner_texts()


def test_a_daemon_shows_its_values_and_their_sources(ui: Ui) -> None:
    ui.open("configuration?show=daemon&daemon=osd.1&find=osd_objectstore")
    row = ui.page.get_by_role("row").filter(has_text="osd_objectstore").last
    expect(row).to_contain_text("memstore", timeout=PATIENCE)
    expect(row).to_contain_text("ceph.conf", timeout=PATIENCE)


def test_a_flag_is_set_for_a_reason_and_a_time_and_taken_back(
    ui: Ui, calamari: Calamari, no_flags: None
) -> None:
    ui.open("configuration?tab=flags")
    ui.button("Set noout").click(timeout=PATIENCE)
    expect(ui.dialog).to_contain_text("no data moves away")
    ui.field("Reason").fill("new memory")
    ui.field("Unset automatically").select_option(label="after 2 hours")
    expect(ui.dialog).to_contain_text("ceph osd set noout", timeout=PATIENCE)
    ui.confirm("Set noout")
    row = ui.card("Active flags").get_by_role("row").filter(has_text="new memory")
    expect(row).to_contain_text("left", timeout=DONE)
    expect(row).to_contain_text("admin")
    ui.done("set noout")
    assert "noout" in calamari.ceph("osd", "dump")
    messages = ui.page.get_by_role("region", name="Messages")
    messages.get_by_role("button", name="Close").click()

    # Another reason leaves the end as it is, and taking that back leaves the flag.
    end = flag(calamari)["expires_at"]
    ui.menu("noout", "Edit reason and expiry")
    ui.field("Reason").fill("a new board")
    ui.confirm("Set noout")
    changed = ui.card("Active flags").get_by_role("row").filter(has_text="a new board")
    expect(changed).to_contain_text("left", timeout=DONE)
    assert flag(calamari)["expires_at"] == end
    messages.get_by_role("button", name="Undo").click(timeout=DONE)
    expect(row).to_contain_text("left", timeout=DONE)
    assert flag(calamari)["expires_at"] == end
    ui.page.reload()

    ui.menu("noout", "Unset")
    ui.confirm("Unset")
    ui.done("unset noout")
    expect(row).to_have_count(0, timeout=DONE)

    ui.button("For a host, class or OSD").click()
    ui.field("Flag").select_option("noin")
    ui.field("Scope").select_option("osd")
    ui.field("OSD ID").fill("99")
    ui.dialog.get_by_role("button", name="Set the flag").click()
    expect(ui.dialog.get_by_text("There is no OSD '99'", exact=True)).to_be_visible(
        timeout=PATIENCE
    )
    ui.field("OSD ID").fill("2")
    expect(ui.dialog).to_contain_text("ceph osd set-group noin osd.2", timeout=PATIENCE)
    ui.confirm("Set the flag")
    part = ui.card("Active flags").get_by_role("row").filter(has_text="osd.2")
    expect(part).to_contain_text("until unset", timeout=DONE)

    # What stops every client is never one click away.
    ui.button("Set pause").click()
    confirm = ui.dialog.get_by_role("button", name="Set pause")
    expect(ui.dialog.get_by_label("Type pause to confirm")).to_be_visible(timeout=PATIENCE)
    expect(confirm).to_be_disabled()
    ui.dialog.get_by_role("button", name="Cancel").click()


@pytest.fixture
def no_iostat(calamari: Calamari) -> Iterator[None]:
    yield
    calamari.ceph("mgr", "module", "disable", "iostat")


def test_a_module_is_enabled_and_its_options_are_found(
    ui: Ui, calamari: Calamari, no_iostat: None
) -> None:
    ui.open("configuration?tab=modules")
    expect(ui.row("balancer")).to_contain_text("always on", timeout=PATIENCE)
    expect(ui.row("iostat")).to_contain_text("disabled")
    ui.menu("iostat", "Enable")
    expect(ui.dialog.get_by_test_id("checks")).to_contain_text("The active manager restarts")
    expect(ui.dialog).to_contain_text("ceph mgr module enable iostat", timeout=PATIENCE)
    ui.confirm("Enable")
    expect(ui.row("iostat")).to_contain_text("enabled", timeout=DONE)
    assert "iostat" in json.loads(calamari.ceph("mgr", "dump", "-f", "json"))["modules"]
    assert violations(ui.page) == []

    ui.menu("iostat", "Disable")
    expect(ui.dialog.get_by_test_id("checks")).to_contain_text("Provides the command ceph iostat")
    ui.dialog.get_by_role("button", name="Cancel").click()
    ui.row("devicehealth").get_by_role("link").click()
    name = "mgr/devicehealth/enable_monitoring"
    expect(ui.page.get_by_role("button", name=name, exact=True)).to_be_visible(timeout=PATIENCE)


def test_a_tab_has_its_own_order_and_filter(ui: Ui) -> None:
    page = ui.page
    ui.open("configuration?tab=flags")
    ui.button("Expires").click(timeout=PATIENCE)
    expect(page).to_have_url(re.compile("sort=left"))
    page.get_by_role("tab", name="Options").click()
    page.get_by_label("Filter options").fill("osd_max_scrubs", timeout=PATIENCE)
    expect(page.get_by_role("button", name=OPTION, exact=True)).to_be_visible(timeout=PATIENCE)
    page.get_by_role("tab", name="Flags").click()
    expect(page).to_have_url(re.compile("sort=left"))
    expect(page.get_by_label("Filter flags")).to_have_value("")
    # Somebody may have been sent such an address.
    ui.open("configuration?sort=left&find=osd_max_scrubs")
    expect(page.get_by_role("button", name=OPTION, exact=True)).to_be_visible(timeout=PATIENCE)


def test_the_options_are_accessible(states: States) -> None:
    # The demonstration's database holds this one.
    name = "mgr/devicehealth/enable_monitoring"
    states.check(
        "configuration",
        resource="config_option",
        loaded=name,
        dialog=lambda ui: ui.menu(name, "Edit"),
        empty=NO_PAGE,
    )


def test_the_flags_are_accessible(states: States) -> None:
    states.check(
        "configuration?tab=flags",
        resource="flag",
        loaded="nodeep-scrub",
        dialog=lambda ui: ui.button("Set noout").click(),
    )
