"""The page and the command line take a plan from its creation to a failback. The tests run in order."""

from __future__ import annotations

import io
import json
import re
from contextlib import contextmanager, redirect_stderr, redirect_stdout

import pytest
from playwright.sync_api import expect

from calamari_client.main import main
from calamari_demo.server import ADMIN
from tests.fixtures.mirrored_images import mirrored_images, once
from tests.fixtures.two_sites import POOL, peer, two_sites
from tests.fixtures.ui.browser import PATIENCE, admin_session, concern, cut_off, session_of
from tests.fixtures.ui.kit import States, Ui

from .plans import Plan

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(1200)]

SPECS = [f"{POOL}/disk-{number}" for number in range(3)]
OPERATION_MS = 300_000
PASSWORD = "only-munich-Password-1"


@pytest.fixture(scope="module")
def plan(new_path):
    """The first test creates it."""
    with two_sites(new_path("sites")) as sites:
        peer(*sites)
        mirrored_images(*sites, SPECS)
        for site in sites:
            site.rbd("mirror", "snapshot", "schedule", "add", "--pool", POOL, "1m")
        yield Plan(*sites)


@pytest.fixture(scope="module")
def admin_state(browser, plan):
    return admin_session(browser, plan.server.server)


@pytest.fixture
def ui(browser, plan, admin_state):
    with signed_in(browser, plan, admin_state) as page:
        yield page


@pytest.fixture
def states(browser, plan, admin_state):
    return States(browser, plan.server.url, plan.berlin.fsid, admin_state)


@contextmanager
def signed_in(browser, plan, session):
    with browser.new_context(
        base_url=plan.server.url, storage_state=session, reduced_motion="reduce"
    ) as context:
        yield Ui(context.new_page(), plan.munich.fsid)


@pytest.fixture
def recovery(plan, monkeypatch, tmp_path):
    """Run `calamari recovery …`, and return all that it has printed."""
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path))
    password = io.BytesIO(plan.server.server.password().encode())
    monkeypatch.setattr("sys.stdin", io.TextIOWrapper(password))
    assert main(["login", plan.server.url, "--username", ADMIN]) == 0

    def run(line: str, status: int = 0) -> str:
        with redirect_stdout(io.StringIO()) as output, redirect_stderr(output):
            returned = main(["recovery", *line.split()])
        print(f"$ calamari recovery {line}\n{output.getvalue()}")
        assert returned == status
        return output.getvalue()

    return run


def shows(part, text, timeout: float = OPERATION_MS) -> None:
    expect(part).to_contain_text(text, timeout=timeout)


def primaries_in(site) -> list[str]:
    return [spec for spec, is_primary in once(site, "is_primary", SPECS).items() if is_primary]


def test_a_plan_is_created_and_names_what_is_missing(ui: Ui, plan: Plan) -> None:
    once(plan.berlin, "create", [f"{POOL}/scratch"], 1 << 20)
    ui.open("/recovery")
    ui.button("New plan").click()
    ui.field("Primary cluster").select_option(label="berlin")
    ui.field("Secondary cluster").select_option(label="munich")
    ui.field("Name").fill("vms")
    ui.field("Pools and namespaces").fill(POOL)
    States.judge(ui.page, "new plan")
    ui.confirm("Create the plan")
    shows(ui.card("Checks"), f"Not mirrored: {POOL}/scratch")
    expect(ui.page.get_by_text("Not ready", exact=True)).to_be_visible()
    States.judge(ui.page, "not ready, loaded")

    ui.open("")
    concern(ui.page, "The recovery plan vms is not ready").get_by_role("link").click()
    ui.menu("vms", "Edit")
    ui.dialog.get_by_text("More settings").click()
    ui.field("Excluded images").fill(f"{POOL}/scr*")
    ui.confirm("Save")
    shows(ui.card("Checks"), "All images are mirrored")
    assert (plan.get()["excluded"], plan.get()["target_age"]) == ([f"{POOL}/scr*"], 900)


def test_the_list_is_accessible_in_every_state(states: States) -> None:
    states.check(
        "/recovery",
        resource="/api/v2/recovery_plan",
        loaded="from berlin to munich",
        dialog=lambda ui: ui.menu("vms", "Delete"),
    )


def test_a_drill_makes_the_plan_ready(ui: Ui) -> None:
    ui.open("/recovery/vms")
    ui.button("Drill").click()
    ui.confirm("Start the drill")
    shows(ui.card("State"), "It has found 3 of 3 images equal")
    expect(ui.page.get_by_text("Ready", exact=True)).to_be_visible(timeout=OPERATION_MS)
    States.judge(ui.page, "ready")
    ui.page.get_by_role("tab", name="Operations").click()
    shows(ui.row(SPECS[0]), "It is equal")
    States.judge(ui.page, "operations")


def test_a_selection_is_switched(ui: Ui, plan: Plan) -> None:
    ui.open("/recovery/vms?tab=images")
    selection = ui.select(SPECS[0])
    States.judge(ui.page, "images")
    assert cut_off(ui.page) == []
    selection.get_by_role("button", name="Switch").click()
    shows(ui.dialog, "1 image would become primary in munich. No risk was found.")
    ui.confirm("Switch")
    shows(ui.page.get_by_test_id("open-operation"), SPECS[0])
    States.judge(ui.page, "switching")
    expect(ui.page.get_by_test_id("open-operation")).to_be_hidden(timeout=OPERATION_MS)
    shows(ui.row(SPECS[0]), "munich")
    assert primaries_in(plan.munich) == SPECS[:1]


def test_the_command_line_shows_the_plan_and_switches_back(recovery, plan: Plan) -> None:
    other = "create other --primary berlin --secondary munich --namespaces missing"
    assert "The plan other is created" in recovery(other)
    assert "berlin has no pool missing, nor has munich: if the name is wrong" in recovery(
        "set-up other", status=1
    )
    recovery("delete other")
    assert "berlin -> munich" in recovery("list")
    assert re.search(r"ok +contact +Both clusters answer", recovery("show vms"))
    assert re.search(rf"{SPECS[0]} +munich", recovery("images vms"))
    assert "1 of 1 image" in recovery(f"switch vms --to berlin --image {SPECS[0]}")
    assert primaries_in(plan.berlin) == SPECS
    assert "1 of 1 image" in recovery(f"drill vms --image {SPECS[1]}")
    refusal = recovery("failover vms", status=1)
    assert "--accept-risk writes_lost --accept-risk two_primaries" in refusal
    assert primaries_in(plan.munich) == []
    assert "switch" in recovery("operations vms")


def test_the_page_of_a_copy_names_the_risks_of_its_promotion(ui: Ui, plan: Plan) -> None:
    ui.open(f"/cluster/{plan.munich.fsid}/images/{SPECS[2]}")
    shows(ui.card("Mirroring"), "non-primary")
    expect(ui.button("Resize")).to_have_count(0)
    States.judge(ui.page, "copy")
    ui.button("Promote").click()
    expect(ui.risks).to_have_count(2, timeout=OPERATION_MS)
    shows(ui.dialog, "berlin works, and would also have")
    ui.dialog.get_by_role("button", name="Cancel").click()
    ui.menu(SPECS[2], "Resync")
    expect(ui.dialog.get_by_role("switch")).to_be_checked()
    shows(ui.dialog, "discarded-")


def test_ten_thousand_images_are_searched_and_selected(ui: Ui, plan: Plan) -> None:
    image = plan.get("/images")[0]
    body = json.dumps([image | {"id": f"{POOL}/many-{number}"} for number in range(10_000)])
    ui.page.route(
        "**/recovery_plan/vms/images",
        lambda route: route.fulfill(content_type="application/json", body=body),
    )
    ui.open("/recovery/vms?tab=images")
    ui.page.get_by_role("checkbox", name="Select all").click(timeout=PATIENCE)
    shows(ui.card("Images"), re.compile("10,?000 selected"), PATIENCE)
    assert ui.page.get_by_role("row").count() < 100
    ui.open("/recovery/vms?tab=images&find=many-9999")
    expect(ui.row(f"{POOL}/many-9999")).to_be_visible(timeout=PATIENCE)


def test_a_role_with_only_the_surviving_cluster_fails_over(browser, plan: Plan) -> None:
    server = plan.server
    user = {"username": "munich", "password": PASSWORD, "role": "munich"}
    role = {"name": "munich", "clusters": [plan.munich.fsid]}
    grants = {"rbd": ["read", "update"], "cluster": ["read"]}
    assert server.admin.post("role", role | {"grants": grants}).status_code == 201
    assert server.admin.post("user", user).status_code == 201
    plan.berlin.lose()
    session = session_of(browser, server.url, "munich", PASSWORD)
    with signed_in(browser, plan, session) as ui:
        ui.open("/recovery/vms")
        shows(ui.page.locator("[data-check=contact]"), re.compile("Unknown.*berlin"))
        expect(ui.button("Switch")).to_have_count(0)
        States.judge(ui.page, "lost")
        ui.button("Fail over").click()
        shows(ui.dialog.get_by_role("row").filter(has_text=SPECS[0]), "may be lost (")
        ui.dialog.get_by_label("Type vms to confirm").fill("vms")
        expect(ui.dialog.get_by_role("button", name="Fail over")).to_be_disabled()
        ui.accept_risks("may be lost in")
        States.judge(ui.page, "failover")
        ui.confirm("Fail over")
        shows(ui.card("State"), "It has moved 3 of 3 images")
        shows(ui.card("State"), "from munich to berlin")
    assert primaries_in(plan.munich) == SPECS


def test_a_failback_that_waits_is_found_in_the_work_and_cancelled(ui: Ui, plan: Plan) -> None:
    plan.berlin.come_back()
    ui.open("/recovery/vms")
    ui.button("Check now").click()
    shows(ui.page.locator("[data-check=copies]"), "primary in both")
    shows(ui.page.locator("[data-check=daemons] pre"), "rbd-mirror")
    States.judge(ui.page, "returned")
    ui.button("Fail back").click()
    ui.accept_risks("No rbd-mirror of berlin")
    ui.dialog.get_by_label("Type vms to confirm").fill("vms")
    ui.confirm("Fail back")
    ui.open("/work")
    ui.page.get_by_role("link", name="Failing back 3 images").first.click(timeout=PATIENCE)
    ui.button("Cancel the operation").click(timeout=PATIENCE)
    ui.confirm("Cancel the operation")
    shows(ui.card("State"), re.compile("Failback.*Cancelled"))
    assert primaries_in(plan.munich) == SPECS


def test_the_plan_is_deleted(ui: Ui) -> None:
    ui.open("/recovery/vms")
    ui.menu("vms", "Delete")
    ui.dialog.get_by_label("Type vms to confirm").fill("vms")
    ui.confirm("Delete the plan")
    shows(ui.card("Recovery plans"), "There is no recovery plan yet.", PATIENCE)
