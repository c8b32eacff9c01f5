"""The page of NFS exports, in a browser."""

from __future__ import annotations

import json
from collections.abc import Iterator

import pytest
from playwright.sync_api import expect

from tests.fixtures.changes import carried_out
from tests.fixtures.nfs import nfs_cluster
from tests.fixtures.one_field import changes_only
from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE
from tests.fixtures.ui.kit import States, Ui

from .foreign_exports import CUSTOM, NAMED, ONE_RULE, ForeignExport

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(600)]


def test_an_unmanaged_cluster_without_a_gateway_says_who_deploys_one(ui: Ui) -> None:
    ui.open("nfs")
    expect(ui.card("No NFS gateway")).to_contain_text("Use the tool that does", timeout=PATIENCE)


class TestWithAnNfsCluster:
    @pytest.fixture(scope="class", autouse=True)
    @classmethod
    def _exported(cls, calamari: Calamari, cephfs: str) -> Iterator[None]:
        with nfs_cluster(calamari):
            body = {"pseudo_path": "/public", "filesystem": cephfs, "clients": ["*"]}
            body["accept_risks"] = ["wider_access"]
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
        expect(ui.field("Squashing")).to_have_value("root")
        ui.dialog.get_by_role("button", name="Create", exact=True).click()
        expect(ui.dialog.get_by_text("This field is required")).to_be_visible()
        ui.field("Clients").fill("*")
        ui.accept_risks("Everybody who can reach a gateway")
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
        ui.field("Squashing").select_option("none")
        assert "root" in ui.accept_all_risks()
        ui.confirm("Save")
        ui.done("Change the export /files")
        (rule,) = json.loads(calamari.ceph("nfs", "export", "info", "share", "/files"))["clients"]
        assert (rule["addresses"], rule["squash"]) == (["10.0.0.0/24", "10.0.1.5"], "none")

        ui.menu("/files", "Delete")
        ui.accept_risks("may have mounted the export")
        ui.confirm("Delete")
        expect(ui.row("/files")).to_be_hidden(timeout=PATIENCE)

    def test_the_form_sends_and_changes_one_field(self, ui: Ui, calamari: Calamari) -> None:
        export = ForeignExport(calamari, "/named").apply(ONE_RULE)
        assert export.row()["clients"] == NAMED
        ui.open("nfs")
        expect(ui.row("/named")).to_contain_text("Kerberos is required (krb5p)", timeout=PATIENCE)
        ui.menu("/named", "Edit access")
        expect(ui.button("Save")).to_be_disabled(timeout=PATIENCE)
        ui.field("Squashing").select_option("root")
        ui.accept_all_risks()
        with changes_only(export.dump, "clients.0.squash"):
            with ui.page.expect_request(lambda it: it.method == "PATCH") as sent:
                ui.confirm("Save")
            ui.done("Change the export /named")
        assert set(sent.value.post_data_json or {}) == {"squash", "accept_risks"}

    def test_custom_rules_are_shown_and_replaced_only_on_purpose(
        self, ui: Ui, calamari: Calamari
    ) -> None:
        export = ForeignExport(calamari, "/custom").apply(CUSTOM, sectype=["krb5", "sys"])
        assert export.row()["custom_rules"]
        ui.open("nfs")
        expect(ui.row("/custom")).to_contain_text("Open to everybody", timeout=PATIENCE)
        ui.menu("/custom", "Edit access")
        expect(ui.dialog.locator("ol > li")).to_have_text(
            [
                "192.0.2.0/24: read and write (squashing: None)",
                "198.51.100.9: no access",
                "All others: read-only (squashing: All users)",
            ],
            timeout=PATIENCE,
        )
        expect(ui.button("Save")).to_be_disabled()
        ui.field("Access").select_option(label="Read-only")
        ui.accept_risks("may have mounted")
        with changes_only(export.dump, "clients.0.access_type"):
            ui.confirm("Save")
            ui.done("Change the export /custom")

        ui.open("nfs")
        ui.menu("/custom", "Replace rules")
        ui.button("Save").click(timeout=PATIENCE)  # no clients does not mean everybody here
        expect(ui.field("Clients")).to_have_attribute("aria-invalid", "true")
        ui.field("Clients").fill("192.0.2.7")
        ui.accept_all_risks()
        ui.confirm("Save")
        calamari.wait_for(lambda: not export.row()["custom_rules"], 60)
        narrowest = {"clients": ["192.0.2.7"], "access": "ro", "squash": "all"}
        assert (export.row()["rules"][0], export.row()["public"]) == (narrowest, False)

    def test_the_plan_of_a_spec_marks_an_open_export(self, ui: Ui, calamari: Calamari) -> None:
        export = {"nfs_cluster": "share", "pseudo_path": "/new", "filesystem": "shared"}
        storage = {"nfs_exports": [export | {"clients": ["*"]}]}
        document = {"external": True, "fsid": calamari.fsid, "storage": storage}
        ui.open("/declared")
        ui.button("Declare a cluster").click(timeout=PATIENCE)
        ui.field("Name").fill("open")
        ui.field("Cluster spec").fill(json.dumps(document))
        expect(ui.dialog).to_contain_text("Opens data to everybody", timeout=PATIENCE)
        expect(ui.risks).to_have_count(1)
        expect(ui.dialog.get_by_label("Type create to confirm")).to_be_visible()

    def test_the_page_is_accessible_in_every_state(self, states: States) -> None:
        states.check(
            "nfs",
            resource="nfs_export",
            loaded="/public",
            dialog=lambda ui: ui.button("Create export").click(),
        )
