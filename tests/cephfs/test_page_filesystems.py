"""The pages of file systems, in a browser."""

from __future__ import annotations

import os
from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import expect

from tests.fixtures.cephfs import (
    agent_with_mds_cap,
    filesystems_in_ceph,
    mounted,
    schedule_module_restored,
    wait_until_served,
)
from tests.fixtures.changes import carried_out
from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE
from tests.fixtures.ui.kit import States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(400)]


@pytest.fixture(scope="module", autouse=True)
def served(calamari: Calamari, cephfs: str) -> Iterator[None]:
    wait_until_served(calamari, cephfs)
    with agent_with_mds_cap(calamari.cluster), schedule_module_restored(calamari):
        yield


def test_a_file_system_is_created_and_deleted_only_with_the_sentence(
    ui: Ui, calamari: Calamari, tmp_path: Path
) -> None:
    ui.open("filesystems")
    ui.button("Create file system").click()
    ui.field("Name").fill("no name")
    ui.dialog.get_by_role("button", name="Create", exact=True).click()
    expect(ui.field("Name")).to_have_attribute("aria-invalid", "true", timeout=PATIENCE)
    ui.field("Name").fill("typed")
    ui.confirm("Create")
    ui.done("Create the file system typed")
    expect(ui.row("typed")).to_contain_text("Active", timeout=PATIENCE)

    with mounted(calamari.cluster, "typed", tmp_path / "mnt") as mount:
        (mount / "directory").mkdir()
        ui.menu("typed", "Delete")
        expect(ui.dialog).to_contain_text("cephfs.typed.meta, cephfs.typed.data", timeout=PATIENCE)
        expect(ui.dialog).to_contain_text(str(mount))
        sentence = "delete typed with 0 bytes and 1 client"
        expect(ui.dialog.get_by_role("button", name="Delete", exact=True)).to_be_disabled()
        ui.dialog.get_by_label(f"Type {sentence} to confirm").fill(sentence)
        ui.confirm("Delete")
        ui.done("Delete the file system typed")
    expect(ui.row("typed")).to_be_hidden(timeout=PATIENCE)
    assert "typed" not in filesystems_in_ceph(calamari.cluster)


def test_a_directory_gets_a_quota_and_a_schedule_and_its_client_is_evicted(
    ui: Ui, calamari: Calamari, tmp_path: Path
) -> None:
    with mounted(calamari.cluster, "shared", tmp_path / "mnt") as mount:
        (mount / "home" / "ann & bob").mkdir(parents=True)
        (mount / "home" / "ann & bob" / "file").write_bytes(b"x" * 2**20)
        ui.open("filesystems/shared?tab=directories")
        ui.page.get_by_role("link", name="home", exact=True).click(timeout=PATIENCE)
        ui.menu("ann & bob", "Set quotas")
        ui.field("Size quota").fill("4 MiB")
        ui.confirm("Save")
        ui.done("Set the quotas of /home/ann & bob")
        expect(ui.row("ann & bob")).to_contain_text("of 4 MiB", timeout=PATIENCE)
        assert os.getxattr(mount / "home" / "ann & bob", "ceph.quota.max_bytes") == b"4194304"

        ui.menu("ann & bob", "Create schedule")
        ui.confirm("Create")
        ui.done("Create a snapshot schedule")
        ui.page.get_by_role("tab", name="Schedules").click()
        target = "shared:/home/ann & bob"
        # Keeping fewer is a risk only if there are some. This is how the module names them
        (mount / "home" / "ann & bob" / ".snap" / "scheduled-2026-01-01-00_00_00_UTC").mkdir()
        ui.menu(target, "Edit")
        ui.field("Daily snapshots to keep").fill("3")
        ui.accept_risks("older ones may be deleted")
        ui.confirm("Save")
        expect(ui.row(target)).to_contain_text("3 daily", timeout=PATIENCE)

        (client,) = calamari.admin.get(calamari.cluster_path("fs_client")).json()
        name = f"client.{client['client_id']}"
        ui.open("filesystems?tab=clients")
        ui.menu(name, "Evict")
        ui.dialog.get_by_label(f"Type {name} to confirm").fill(name)
        ui.confirm("Evict")
        ui.done(f"Evict {name}")
        expect(ui.row(name)).to_be_hidden(timeout=PATIENCE)
    calamari.cluster.command("osd blocklist", blocklistop="rm", addr=client["address"])


@pytest.mark.timeout(900)  # axe takes minutes for five pages in five states
def test_the_pages_are_accessible_in_every_state(
    states: States, calamari: Calamari, tmp_path: Path
) -> None:
    states.check(
        "filesystems",
        resource="filesystem",
        loaded="shared",
        dialog=lambda ui: ui.button("Create file system").click(),
    )
    states.check("filesystems/shared", resource="filesystem", loaded="cephfs.shared.meta")
    schedules = calamari.cluster_path("fs_schedule")
    body = {"filesystem": "shared", "path": "/", "every": 6, "unit": "hours", "keep_weekly": 5}
    carried_out(calamari, calamari.admin.post(schedules, body), 200)
    states.check("filesystems?tab=schedules", resource="fs_schedule", loaded="5 weekly")
    carried_out(calamari, calamari.admin.delete(f"{schedules}/shared"))
    with mounted(calamari.cluster, "shared", tmp_path / "mnt") as mount:
        (mount / "projects").mkdir(exist_ok=True)
        calamari.wait_for(lambda: calamari.admin.get(calamari.cluster_path("fs_client")).json())
        states.check("filesystems?tab=clients", resource="fs_client", loaded="client.admin")
        states.check(
            "filesystems/shared?tab=directories", resource="fs_directory", loaded="projects"
        )
