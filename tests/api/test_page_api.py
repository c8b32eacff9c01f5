"""The API page: the explorer of the schema, and the recorder."""

from __future__ import annotations

import subprocess
import sys

import pytest
from playwright.sync_api import expect

from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE
from tests.fixtures.ui.kit import DONE, States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

SCHEMA = "/api/v2/schema"
DISABLE = "osd", "pool", "application", "disable", "rbd", "demo", "--yes-i-really-mean-it"


def test_a_call_is_found_tried_and_shown_as_one_would_type_it(ui: Ui, calamari: Calamari) -> None:
    ui.open("/explorer")
    ui.page.get_by_label("Filter API calls").fill("cluster/{fsid}/mon get")
    ui.button("cluster/{fsid}/mon").click(timeout=PATIENCE)
    call = ui.page.get_by_role("region", name="GET cluster/{fsid}/mon")
    expect(call).to_contain_text(f"curl {calamari.url}/api/v2/cluster/{calamari.fsid}/mon")
    call.get_by_role("button", name="Send").click()
    expect(call).to_contain_text("Status 200", timeout=PATIENCE)
    expect(call).to_contain_text('"in_quorum": true')


def run_with_a_token(calamari: Calamari, program: str) -> None:
    body = {"username": "admin", "password": calamari.server.password()}
    token = calamari.admin.post("auth/token", body).json()
    try:
        given = {"CALAMARI_TOKEN": token["token"]}
        subprocess.run([sys.executable, "-c", program], env=given, check=True, timeout=120)
    finally:
        calamari.admin.delete(f"auth/token/{token['id']}")


def test_what_is_done_on_the_pages_is_recorded_as_a_script(ui: Ui, calamari: Calamari) -> None:
    def applications() -> list[str]:
        (pool,) = calamari.admin.get(calamari.cluster_path("pool?name=rbd")).json()
        return list(pool["applications"])

    ui.open("/explorer?tab=recorder")
    ui.button("Record").click()
    ui.page.get_by_role("link", name="Pools").click()
    ui.menu("rbd", "Edit")
    ui.field("Applications").fill("rbd demo")
    ui.confirm("Save")
    try:
        ui.open_configuration("API")
        ui.page.get_by_role("tab", name="Recorder").click()
        expect(ui.page.get_by_role("status").filter(has_text="1 call")).to_be_visible(timeout=DONE)
        script = ui.page.get_by_role("group", name="Script")
        expect(script).to_contain_text("curl -X PATCH")
        expect(script).to_contain_text('"applications":["rbd","demo"]')
        ui.page.get_by_text("Python", exact=True).click()
        expect(script).to_contain_text("api.patch(")

        calamari.wait_for(lambda: "demo" in applications())
        calamari.wait_for_request(calamari.admin.get("request").json()["results"][0]["id"])
        calamari.ceph(*DISABLE)
        calamari.wait_for(lambda: applications() == ["rbd"])
        run_with_a_token(calamari, script.inner_text())
        assert sorted(applications()) == ["demo", "rbd"]
    finally:
        calamari.ceph(*DISABLE)


def test_the_page_is_accessible(states: States) -> None:
    states.check(
        "/explorer",
        resource=SCHEMA,
        # The list draws only the rows on the screen.
        loaded="audit",
        empty={"paths": {}, "components": {"schemas": {}}},
    )
