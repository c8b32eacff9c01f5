"""One change on each page of file and object storage, checked with a real client or Ceph's tools.

These tests share one file system and one gateway, and run on Ceph 18. Each feature's suite tests
its page on Ceph 20.
"""

from __future__ import annotations

import os
from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import expect

from calamari_demo.storage import Gateway
from tests.fixtures import nfs
from tests.fixtures.cephfs import (
    agent_with_mds_cap,
    mounted,
    schedule_module_restored,
    wait_until_served,
)
from tests.fixtures.declared import PATH, DeclaredStorage
from tests.fixtures.release import ceph_release
from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, cut_off
from tests.fixtures.ui.kit import DONE, Ui
from tests.s3.test_page_s3 import client_of_dialog

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18"), pytest.mark.timeout(400)]

MIB = 2**20
HOME = "shared/_nogroup/home"


@pytest.fixture(scope="module", autouse=True)
def declared_objects(calamari: Calamari, cephfs: str, radosgw: Gateway) -> Iterator[None]:
    storage = {
        "subvolumes": [{"filesystem": cephfs, "name": "home", "quota": "4M"}],
        "s3_users": [{"name": "ann"}],
    }
    wait_until_served(calamari, cephfs)
    with (
        agent_with_mds_cap(calamari.cluster),
        schedule_module_restored(calamari),
        nfs.nfs_cluster(calamari),
    ):
        try:
            DeclaredStorage(calamari).apply(storage)
        finally:
            calamari.admin.post(f"{PATH}/release")
        yield


def test_a_declared_subvolume_is_listed_and_its_quota_is_changed(ui: Ui, calamari: Calamari):
    ui.open("subvolumes")
    expect(ui.row(HOME)).to_contain_text("4 MiB", timeout=PATIENCE)
    assert cut_off(ui.page) == []
    ui.open(f"subvolumes/{HOME}")
    ui.button("Change quota").click(timeout=PATIENCE)
    ui.field("Quota").fill("16 MiB")
    ui.confirm("Save")
    expect(ui.card("Summary")).to_contain_text("16 MiB", timeout=DONE)
    held = calamari.cluster.command("fs subvolume info", vol_name="shared", sub_name="home")
    assert held["bytes_quota"] == 16 * MIB


def test_a_new_s3_user_uploads_to_a_new_bucket(ui: Ui) -> None:
    ui.open("s3users")
    expect(ui.page.get_by_role("link", name="ann", exact=True)).to_be_visible(timeout=PATIENCE)
    ui.button("Create S3 user").click()
    ui.field("Name").fill("ben")
    ui.confirm_into("Create", "New key of ben")
    client = client_of_dialog(ui)
    ui.page.get_by_role("link", name="ben", exact=True).click(timeout=PATIENCE)
    ui.button("Create bucket").click(timeout=PATIENCE)
    ui.field("Name").fill("photos")
    ui.field("Object quota").fill("5")
    ui.confirm("Create")
    ui.done("Create the bucket photos")
    client.put_object(Bucket="photos", Key="a", Body=b"x")
    ui.open("buckets")
    ui.page.get_by_role("link", name="photos", exact=True).click(timeout=PATIENCE)
    expect(ui.card("Summary")).to_contain_text("1 of 5", timeout=PATIENCE)
    ui.open("buckets")
    bulk = ui.select("photos")
    assert cut_off(ui.page) == []
    bulk.get_by_role("button", name="Delete").click()
    ui.type_the_phrase(ui.item("photos"))
    ui.dialog.get_by_role("button", name="Delete").click()
    expect(ui.item("photos")).to_contain_text("Done", timeout=DONE)
    assert client.list_buckets()["Buckets"] == []


def test_a_new_nfs_export_is_served(ui: Ui, calamari: Calamari) -> None:
    with nfs.ganesha(calamari) as server:
        ui.open("nfs")
        ui.button("Create export").click(timeout=PATIENCE)
        ui.field("NFS path").fill("/files")
        ui.field("Subvolume").fill(HOME)
        ui.field("Clients").fill("127.0.0.1")
        ui.confirm("Create")
        ui.done("Create the export /files")
        expect(ui.row("/files")).to_contain_text("127.0.0.1", timeout=PATIENCE)
        if ceph_release() < 20:  # Debian's Ganesha does not know cmount_path
            calamari.wait_for(lambda: server.write("/files/a", "hello"), 120, interval=1)
            assert server.read("/files/a") == "hello"


def test_a_directory_gets_a_quota_and_a_snapshot_schedule(
    ui: Ui, calamari: Calamari, tmp_path: Path
) -> None:
    with mounted(calamari.cluster, "shared", tmp_path / "mnt") as mount:
        (mount / "projects").mkdir(exist_ok=True)
        ui.open("filesystems/shared?tab=directories")
        ui.menu("projects", "Set quotas")
        ui.field("Size quota").fill("4 MiB")
        ui.confirm("Save")
        ui.done("Set the quotas of /projects")
        quota = b"%d" % (4 * MIB)
        calamari.wait_for(lambda: os.getxattr(mount / "projects", "ceph.quota.max_bytes") == quota)
    ui.menu("projects", "Create schedule")
    ui.confirm("Create")
    ui.done("Create a snapshot schedule")
    ui.page.get_by_role("tab", name="Schedules").click()
    expect(ui.row("shared:/projects")).to_contain_text("daily", timeout=PATIENCE)
    (held,) = calamari.cluster.command("fs snap-schedule status", path="/projects", fs="shared")
    assert held["active"]


def test_the_load_page_names_its_sources_and_lists_the_quotas(ui: Ui) -> None:
    ui.open("load")
    expect(ui.button("Enable stats")).to_be_visible(timeout=DONE)
    ui.open("load?tab=quotas")
    expect(ui.row(HOME)).to_contain_text("not enough history", timeout=2 * DONE)
