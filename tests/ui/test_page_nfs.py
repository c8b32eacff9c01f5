"""The page of NFS exports, in a browser."""

from __future__ import annotations

import json
from collections.abc import Iterator

import pytest
from playwright.sync_api import expect

from tests.fixtures.nfs import nfs_cluster
from tests.fixtures.stack import Calamari
from tests.integration.changes import carried_out

from .browser import PATIENCE
from .kit import States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.long, pytest.mark.timeout(600)]


def test_a_cluster_without_a_gateway_links_to_the_services(ui: Ui) -> None:
    ui.open("nfs")
    expect(ui.card("No NFS gateway").get_by_role("link")).to_be_visible(timeout=PATIENCE)


class TestWithAnNfsCluster:
    @pytest.fixture(scope="class", autouse=True)
    @classmethod
    def _exported(cls, calamari: Calamari, cephfs: str) -> Iterator[None]:
        with nfs_cluster(calamari):
            body = {"pseudo_path": "/public", "filesystem": cephfs}
            reply = calamari.admin.post(calamari.cluster_path("nfs_export"), body)
            carried_out(
                calamari, reply, 120
            )  # the agent waits up to 90 s for the manager's restart
            yield

    def test_an_export_is_created_changed_and_deleted(self, ui: Ui, calamari: Calamari) -> None:
        ui.open("nfs")
        expect(ui.row("/public")).to_contain_text("Everybody", timeout=PATIENCE)
        ui.button("Create export").click(timeout=PATIENCE)
        ui.field("NFS path").fill("/files")
        ui.field("File system").fill("shared")
        expect(ui.dialog.get_by_text("without a password")).to_be_visible(timeout=PATIENCE)
        ui.field("Clients").fill("10.0.0.5/24")
        ui.dialog.get_by_role("button", name="Create", exact=True).click()
        expect(ui.field("Clients")).to_have_attribute("aria-invalid", "true", timeout=PATIENCE)
        ui.field("Clients").fill("10.0.0.0/24, 10.0.1.5")
        ui.confirm("Create")
        ui.done("Create the export /files")

        ui.menu("/files", "Mount command")
        expect(ui.dialog.get_by_role("group")).to_contain_text("GATEWAY:/files /mnt")
        ui.page.keyboard.press("Escape")

        ui.menu("/files", "Edit access")
        ui.field("Squashing").select_option("root")
        ui.confirm("Save")
        ui.done("Change the export /files")
        (rule,) = json.loads(calamari.ceph("nfs", "export", "info", "share", "/files"))["clients"]
        assert (rule["addresses"], rule["squash"]) == (["10.0.0.0/24", "10.0.1.5"], "root")

        ui.menu("/files", "Delete")
        ui.confirm("Delete")
        expect(ui.row("/files")).to_be_hidden(timeout=PATIENCE)

    def test_the_page_is_accessible_in_every_state(self, states: States) -> None:
        states.check(
            "nfs",
            resource="nfs_export",
            loaded="/public",
            dialog=lambda ui: ui.button("Create export").click(),
        )
