"""A new user follows the message about a lost site on a laptop, and fails over without scrolling.

The tests run in order. Each leaves pictures of what the user saw in its temporary directory.
"""

from __future__ import annotations

import json
import re

import pytest
from playwright.sync_api import Locator, expect

from calamari_demo.server import ADMIN
from tests.fixtures.mirrored_images import mirrored_images, once
from tests.fixtures.receivers import WebServer, listening
from tests.fixtures.two_sites import POOL, peer, two_sites
from tests.fixtures.ui.browser import PATIENCE, sign_in
from tests.fixtures.ui.kit import States, Ui
from tests.fixtures.ui.sight import LAPTOP, dialog_faults, out_of_sight

from .plans import Plan

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(1200)]

SPECS = [f"{POOL}/vm-10{number}-disk-0" for number in range(9)]
OPERATION_MS = 300_000
LOSS = re.compile(r"Contact with berlin was lost at \d{4}-\d\d-\d\d \d\d:\d\d:\d\d UTC\+05:30")


@pytest.fixture(scope="module")
def plan(new_path):
    with two_sites(new_path("sites")) as sites:
        peer(*sites)
        mirrored_images(*sites, SPECS)
        for site in sites:
            site.rbd("mirror", "snapshot", "schedule", "add", "--pool", POOL, "1m")
        created = Plan.create(*sites)
        created.server.wait_for(lambda: created.check()["copies"]["state"] == "ok", 180, 2)
        yield created


@pytest.fixture(scope="module")
def link(plan: Plan) -> str:
    """Lose berlin, and return the link of the message that a webhook gets about it."""
    with listening(WebServer()) as web:
        target = {"name": "on-call", "kind": "webhook", "webhook_url": web.url, "sends": "problems"}
        made = plan.server.admin.post("notification_target", target)
        assert made.status_code == 201, made
        plan.berlin.lose()

        def about_the_loss():
            messages = [json.loads(body) for _, _, body in web.posts]
            return [message for message in messages if "out of contact" in message["text"]]

        return plan.server.wait_for(about_the_loss, 240, 1, why="the message")[0]["link"]


@pytest.fixture(scope="module")
def ui(browser, plan: Plan):
    """One window for the whole night. Its user has not signed in yet."""
    options = {"base_url": plan.server.url, "viewport": LAPTOP, "reduced_motion": "reduce"}
    with browser.new_context(**options, timezone_id="Asia/Kolkata") as context:
        yield Ui(context.new_page(), plan.berlin.fsid)


@pytest.fixture
def picture(ui: Ui, tmp_path):
    yield lambda name: ui.page.screenshot(path=tmp_path / f"{name}.png")
    ui.page.screenshot(path=tmp_path / "end.png")


def seen(part: Locator, timeout: float = PATIENCE) -> Locator:
    """Wait for a part, and return it if it is in sight without scrolling."""
    expect(part).to_be_visible(timeout=timeout)
    assert out_of_sight(part) == []
    return part


def test_the_link_of_the_message_says_whether_the_other_site_can_take_over(
    ui: Ui, plan: Plan, link: str, picture
) -> None:
    ui.page.goto(link)
    sign_in(ui.page, ADMIN, plan.server.server.password())
    seen(ui.page.get_by_text(LOSS), OPERATION_MS)
    takeover = ui.card("Can munich take over?")
    seen(takeover.locator("[data-verdict=ok], [data-verdict=warning]"), OPERATION_MS)
    seen(takeover.get_by_role("button", name="Fail over to munich"))
    picture("plan")
    expect(ui.page.get_by_text("Unknown", exact=True)).to_have_count(0)
    for needs_berlin in ("Switch", "Fail back", "Drill"):
        expect(ui.button(needs_berlin)).to_have_count(0)
    States.judge(ui.page, "lost")


@pytest.mark.parametrize("where", ["health", "", "/clusters?tab=problems"])
def test_the_pages_of_the_lost_cluster_and_its_problem_lead_to_the_plan(
    ui: Ui, where: str, picture
) -> None:
    ui.open(where, live=False)
    to_plan = seen(ui.page.get_by_role("link", name="Open the recovery plan vms"))
    picture("before")
    States.judge(ui.page, where)
    to_plan.click()
    seen(ui.button("Fail over to munich"))


def test_the_list_of_plans_tells_of_the_loss(ui: Ui, plan: Plan, picture) -> None:
    ui.open("/recovery", live=False)
    seen(ui.row("vms").get_by_text(LOSS))
    seen(ui.row("vms").get_by_text(re.compile("munich can take over")))
    expect(ui.page.get_by_text("Unknown", exact=True)).to_have_count(0)


def test_the_failover_needs_no_scrolling_and_names_the_next_step(
    ui: Ui, plan: Plan, link: str, picture
) -> None:
    ui.page.goto(link)
    seen(ui.button("Fail over to munich")).click()
    dialog = ui.dialog
    seen(dialog.get_by_text(LOSS), OPERATION_MS)
    show_all = seen(dialog.get_by_role("button", name="Show all 9 images"))
    picture("dialog")
    expect(dialog.get_by_role("button", name=re.compile("berlin"))).to_have_count(0)
    last_column = dialog.get_by_role("columnheader").last.bounding_box()
    assert last_column["width"] > dialog.get_by_role("table").bounding_box()["width"] / 2
    assert dialog_faults(ui.page) == []
    States.judge(ui.page, "failover")
    show_all.click()
    expect(dialog.get_by_role("row")).to_have_count(1 + len(SPECS))

    for risk in ui.risks.all():
        seen(risk).check()
    submit = dialog.get_by_role("button", name="Fail over", exact=True)
    expect(submit).to_have_accessible_description("Type the confirmation to go on.")
    assert dialog_faults(ui.page) == []
    picture("accepted")
    seen(dialog.get_by_label("Type vms to confirm")).fill("vms")
    seen(submit).click()

    result = ui.card("Failover to munich")
    seen(result.get_by_text("It has moved 9 of 9 images"), OPERATION_MS)
    seen(result.get_by_test_id("next-step").filter(has_text=re.compile("[Ss]tart the clients")))
    expect(ui.page.get_by_text("Unknown", exact=True)).to_have_count(0)
    picture("result")
    States.judge(ui.page, "failed over")
    assert all(once(plan.munich, "is_primary", SPECS).values())


def test_the_snapshot_with_the_other_state_of_an_image_is_named(ui: Ui, plan: Plan) -> None:
    """The reply is a mock, because these images were not lost in the middle of a copy."""
    operations = plan.get("/operations")
    failover = next(row for row in operations if row["kind"] == "failover")
    failover["images"][0]["kept_as"] = f"{SPECS[0]}@other"
    with ui.page.route("**/vms/operations", lambda route: route.fulfill(json=operations)):
        ui.open("/recovery/vms", live=False)
        seen(ui.page.get_by_text(f"Its other state is kept in the snapshot {SPECS[0]}@other."))


def test_a_drill_that_still_runs_does_not_hide_the_failover(ui: Ui, plan: Plan) -> None:
    """The reply is a mock of a plan whose active site was lost during a drill."""
    row = plan.get()
    drill = row["operation"] | {"kind": "drill", "to": None, "state": "running", "ended_at": None}
    row |= {"active": plan.berlin.fsid, "operation": drill}
    with ui.page.route("**/recovery_plan/vms", lambda route: route.fulfill(json=row)):
        ui.open("/recovery/vms", live=False)
        seen(ui.button("Fail over to munich"))
        seen(ui.button("Cancel the operation"))
        expect(ui.page.get_by_test_id("next-step")).to_have_count(1)
