"""The tab of rolling reboots. Its rows are scripted."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from tests.fixtures.ui.browser import PATIENCE

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]
HALTED = {
    "id": "1",
    "state": "halted",
    "status": "n2 has not returned in time. 1 of 2 hosts are done",
    "ended_at": None,
    "hosts": [
        {"host": "n1", "failure_domain": "r1", "stage": "done", "status": "The host is back"},
        {"host": "n2", "failure_domain": "r2", "stage": "returning", "status": "Waiting for osd.1"},
    ],
}


def test_a_series_is_started_shown_as_halted_and_resumed(ui, calamari, states):
    sent, (cluster,) = [], calamari.admin.get("cluster").json()

    def answer(route):
        if route.request.method == "GET":
            route.fulfill(json=[HALTED] if sent else [])
        else:
            sent.append((route.request.url.rpartition("/")[2], route.request.post_data_json))
            route.fulfill(json=HALTED)

    managed = [cluster | {"orchestrated": True}]
    ui.page.route("**/api/v2/cluster", lambda route: route.fulfill(json=managed))
    ui.page.route(lambda url: "/rolling_reboot" in url, answer)
    ui.open("hosts?tab=reboots")
    ui.button("Start a rolling reboot").click(timeout=PATIENCE)
    ui.dialog.get_by_role("textbox").first.fill("n1 n2")
    ui.confirm("Start a rolling reboot")
    assert (
        sent[0][1].items()
        >= {"hosts": ["n1", "n2"], "update_packages": True, "windows": []}.items()
    )
    ui.page.emulate_media(reduced_motion="reduce")
    ui.page.reload()
    expect(ui.row("n2")).to_contain_text("Waiting for osd.1", timeout=PATIENCE)
    states.judge(ui.page, "a halted series")
    ui.button("Resume the series").click()
    ui.confirm("Resume the series")
    assert sent[1][0] == "resume"
