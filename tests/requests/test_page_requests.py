"""The Requests page, whose URL is `tasks`: progress and outcome of each request."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import Locator, expect

from tests.fixtures.changes import accepted, create_pool
from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, violations
from tests.fixtures.ui.kit import DONE, States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


@pytest.fixture
def headline(calamari: Calamari) -> str:
    """Of a request that has just been made, and ended."""
    path = calamari.cluster_path("osd/0/command/scrub")
    request = calamari.wait_for_request(calamari.admin.post(path).json()["request_id"])
    return str(request["headline"])


def test_a_request_is_listed_with_its_steps(ui: Ui, headline: str) -> None:
    ui.open("tasks")
    link = ui.page.get_by_role("table").get_by_role("button", name=headline, exact=True).first
    link.click(timeout=PATIENCE)
    expect(ui.dialog).to_contain_text("Queued", timeout=PATIENCE)
    expect(ui.dialog).to_contain_text("done")
    expect(ui.dialog).to_contain_text("ceph osd scrub 0", timeout=PATIENCE)
    steps = ui.dialog.get_by_role("list", name="Steps")
    expect(steps.get_by_role("listitem")).to_have_count(4)
    expect(ui.dialog.get_by_role("link", name="osd 0")).to_be_visible()
    # It has an address of its own.
    assert "task=" in ui.page.url
    ui.page.reload()
    expect(ui.dialog).to_contain_text(headline, timeout=PATIENCE)


def test_a_request_from_another_client_appears_automatically(ui: Ui, calamari: Calamari) -> None:
    ui.open("tasks")
    expect(ui.card("Requests")).to_be_visible(timeout=PATIENCE)
    path = calamari.cluster_path("osd/1/command/deep_scrub")
    made = calamari.wait_for_request(calamari.admin.post(path).json()["request_id"])
    row = ui.page.get_by_role("row").filter(has_text=made["headline"]).first
    expect(row).to_contain_text("done", timeout=DONE)


def test_a_failed_request_is_retried_with_the_same_call(ui: Ui, calamari: Calamari) -> None:
    command = {"command": "rbd info rbd/is-not-there"}
    first = accepted(calamari.admin.post(calamari.cluster_path("async_command"), command))
    assert calamari.wait_for_request(first)["error"]
    ui.open(f"tasks?task={first}")
    ui.dialog.get_by_role("button", name="Try again…").click(timeout=PATIENCE)
    expect(ui.dialog).to_contain_text("No such file or directory")
    expect(ui.dialog).to_contain_text("rbd info rbd/is-not-there")
    ui.confirm("Try again")
    expect(ui.toast("Failed: Running rbd info").first).to_be_visible(timeout=DONE)
    asked = calamari.admin.get("request").json()["results"]
    newest = next(row["id"] for row in asked if "rbd info" in row["headline"])
    assert newest != first
    calls = [calamari.admin.get(f"request/{each}").json()["call"] for each in (first, newest)]
    assert calls[0] == calls[1]


def request_tray(ui: Ui, says: str) -> Locator:
    """Open it on the page that is there, once its button says so."""
    button = ui.page.get_by_role("banner").get_by_role("button", name=says)
    expect(button).to_be_visible(timeout=DONE)
    ui.page.keyboard.press("t")
    expect(ui.dialog.get_by_role("heading", name="Running")).to_be_visible(timeout=PATIENCE)
    return ui.dialog


def test_a_command_streams_its_output_and_is_cancelled(
    ui: Ui, calamari: Calamari, pool_name: str
) -> None:
    create_pool(calamari, pool_name)
    image = f"{pool_name}/told"
    for words in (
        ["rbd", "create", image, "-s8M"],
        # Ten writes a second: it must run for long, not exhaust the machine.
        ["rbd", "config", "image", "set", image, "rbd_qos_iops_limit", "10"],
    ):
        path = calamari.cluster_path("cli")
        assert calamari.admin.post(path, {"command": words}).json()["status"] == 0
    writing = ["rbd", "bench", "--io-type", "write", "--io-threads", "1", "--io-size", "512"]
    identifier = accepted(
        calamari.admin.post(
            calamari.cluster_path("async_command"),
            {"command": [*writing, "--io-total", "100G", image]},
        )
    )
    try:
        ui.open(f"tasks?task={identifier}")
        output = ui.dialog.get_by_role("region", name="Output")
        expect(output).to_contain_text("OPS/SEC", timeout=DONE)
        # Line by line, as it writes them: nobody asks again for what is live.
        asked: list[str] = []
        ui.page.on("request", lambda request: asked.append(request.url))
        lines = output.inner_text().count("\n")
        expect(output).to_have_text(re.compile(rf"(?:[^\n]*\n){{{lines + 3}}}"), timeout=DONE)
        assert sum("/output" in url for url in asked) <= 1, asked
        ui.dialog.get_by_role("button", name="Close").click()
        tray = request_tray(ui, "1 request running")
        # Not one of another test's, which failed and is kept there until somebody looks.
        mine = tray.get_by_role("link", name=re.compile("rbd bench .*--io-threads 1"))
        expect(mine).to_be_visible()
        assert violations(ui.page) == []
        tray.get_by_role("button", name="Cancel").click()
        ui.confirm("Cancel the request")
        row = ui.page.get_by_role("row").filter(has_text="rbd bench").first
        expect(row).to_contain_text("cancelled", timeout=DONE)
        expect(request_tray(ui, "No requests running")).to_contain_text("No requests running.")
    finally:
        calamari.admin.post(f"request/{identifier}/cancel")
        calamari.wait_for_request(identifier)


def test_requests_are_found_by_the_server(ui: Ui, headline: str) -> None:
    ui.open("tasks")
    ui.page.get_by_label("Filter requests").fill("no such headline")
    expect(ui.page.get_by_text("Nothing matches the filter.")).to_be_visible(timeout=PATIENCE)
    ui.page.get_by_label("Filter requests").fill(headline)
    link = ui.page.get_by_role("table").get_by_role("button", name=headline, exact=True).first
    expect(link).to_be_visible(timeout=PATIENCE)


def test_the_page_is_accessible(states: States, headline: str) -> None:
    def details(ui: Ui) -> None:
        ui.page.get_by_role("table").get_by_role("button", name=headline, exact=True).first.click()

    states.check(
        "tasks",
        resource="request",
        loaded=headline,
        dialog=details,
        empty={"count": 0, "next": None, "previous": None, "results": []},
    )
