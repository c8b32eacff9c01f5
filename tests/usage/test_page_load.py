"""The page of load and quotas, and the contents of a pool, in a browser."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import expect

from tests.fixtures import load
from tests.fixtures.ceph import NewPath
from tests.fixtures.changes import carried_out, pool_named
from tests.fixtures.stack import Calamari
from tests.fixtures.storage import fuse_mount
from tests.fixtures.ui.browser import PATIENCE
from tests.fixtures.ui.kit import States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(600)]

MEASURED = 120_000
"""Milliseconds."""


def test_a_busy_image_is_listed_and_its_pool_names_it(ui: Ui, calamari: Calamari) -> None:
    with load.busy_image(calamari, "rbd/ui-busy"):
        ui.open("load")
        expect(ui.row("rbd/ui-busy")).to_contain_text("KiB/s", timeout=MEASURED)
        expect(ui.card("Sources")).to_contain_text("The cluster has no S3 gateway")
        pool = pool_named(calamari, "rbd")
        assert pool
        ui.open(f"pools/{pool['id']}?tab=contents")
        stored = ui.page.get_by_role("listitem").filter(has=ui.button("Images"))
        expect(stored).to_contain_text("4 MiB", timeout=MEASURED)
        ui.row("Images").get_by_role("link").click()
        expect(ui.page).to_have_url(re.compile(r"images\?place=rbd"))


def test_a_missing_module_is_enabled_only_on_request(
    ui: Ui, calamari: Calamari, cephfs: str
) -> None:
    with load.module_restored(calamari, "stats"):
        ui.open("load")
        ui.button("Enable stats").click(timeout=MEASURED)
        expect(ui.dialog).to_contain_text("ceph mgr module enable stats", timeout=PATIENCE)
        assert "stats" not in calamari.cluster.command("mgr dump")["modules"]
        ui.confirm("Enable")
        expect(ui.row("CephFS clients")).to_contain_text("half minute", timeout=MEASURED)


def test_a_quota_is_listed_and_can_get_a_rule(
    ui: Ui, calamari: Calamari, cephfs: str, new_path: NewPath
) -> None:
    name, path = f"{cephfs}/_nogroup/home", calamari.cluster_path("subvolume")
    body = {"filesystem": cephfs, "name": "home", "quota_bytes": 4 * 2**20}
    carried_out(calamari, calamari.admin.post(path, body))
    root = calamari.admin.get(f"{path}/{name}").json()["path"]
    with fuse_mount(new_path("mnt"), ["-c", calamari.cluster.conf, "-r", root]) as mount:
        (mount / "file").write_bytes(bytes(2**20))
    calamari.wait_for(lambda: calamari.admin.get(f"{path}/{name}").json()["used_bytes"], 90, 1)
    ui.open("load?tab=quotas")
    expect(ui.row(name)).to_contain_text("1 MiB of 4 MiB", timeout=MEASURED)
    expect(ui.row(name)).to_contain_text("not enough history")
    try:
        ui.open("health?tab=alerts")
        ui.button("New rule").click(timeout=PATIENCE)
        ui.field("Name").fill("ui quota")
        ui.field("Metric").select_option("subvolume days_until_full")
        ui.field("Alert when the value is").select_option("below")
        ui.field("Threshold (days)").fill("30")
        ui.confirm("Create the rule")
        expect(ui.row("ui quota")).to_contain_text("is full below 30 d", timeout=PATIENCE)
    finally:
        calamari.remove("alert_rule", "ui quota")


def test_the_page_is_accessible_in_every_state(states: States) -> None:
    nothing: dict[str, list[str]] = {"sources": [], "consumers": []}
    states.check("load", resource="load", loaded="Sources", empty=nothing)
    page = {"count": 0, "next": None, "previous": None, "results": []}
    states.check("load?tab=quotas", resource="quota", loaded="Sources", empty=page)
