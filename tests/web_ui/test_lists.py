"""All lists on a cluster with every kind of storage: their width, links and bulk actions."""

from __future__ import annotations

import json
import re
import uuid
from collections.abc import Iterator
from typing import Any

import pytest
from playwright.sync_api import expect

from calamari_demo.storage import Gateway
from tests.fixtures import load
from tests.fixtures.changes import carried_out
from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, concern, cut_off, show_details, violations
from tests.fixtures.ui.kit import DONE, Ui

from . import showcase

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(600)]

PROJECTS = "shared/_nogroup/projects"
OBJECT_PAGES = (
    *("hosts/node1.calamari.demo", "osds/0", "filesystems/shared", f"subvolumes/{PROJECTS}"),
    *("buckets/website", "buckets/application-logs", "s3users/backup", "/declared/stored"),
)


@pytest.fixture(scope="module", autouse=True)
def filled(
    calamari: Calamari, cephfs: str, radosgw: Gateway, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[None]:
    with showcase.storage(calamari, cephfs, tmp_path_factory.mktemp("showcase") / "mnt"):
        yield


def send(ui: Ui, button: str) -> None:
    ui.dialog.get_by_role("button", name=button, exact=True).click(timeout=DONE)


def create(calamari: Calamari, resource: str, **body: Any) -> None:
    carried_out(calamari, calamari.admin.post(calamari.cluster_path(resource), body), 150)


def test_no_column_of_any_list_is_cut_off_at_1280_pixels(ui: Ui, images: Any) -> None:
    name = f"csi-vol-{uuid.uuid4()}"
    parent = images.create(f"template-{name[-4:]}")
    images.done(images.post("rbd_snapshot", image=parent, name="golden"))
    clone = {"pool": images.pool, "name": name, "clone_of": f"{parent}@golden"}
    images.done(images.post("rbd_image", **clone))
    images.done(images.post(f"rbd_image/{parent}/command/remove", keep_days=7))
    ui.page.set_viewport_size({"width": 1280, "height": 900})
    ui.open("")
    links = ui.page.locator("#navigation a").evaluate_all("all => all.map(it => it.pathname)")
    found, tables = {}, 0
    for where in (*dict.fromkeys(links), *OBJECT_PAGES):
        ui.open(where)
        busy = ui.page.locator("#content [aria-busy=true]")
        expect(busy).to_have_count(0, timeout=DONE)
        for tab in ui.page.locator("#content").get_by_role("tab").all() or [None]:
            if tab:
                tab.click()
                expect(tab).to_have_attribute("aria-selected", "true")
            expect(busy).to_have_count(0, timeout=DONE)
            tables += ui.page.locator("#content table").count()
            if cut := cut_off(ui.page):
                found[ui.page.url] = cut
    assert not found, json.dumps(found)
    assert tables > 40


def test_names_of_other_objects_are_links(ui: Ui) -> None:
    def follow(name: str, title: str) -> None:
        ui.page.locator("#content").get_by_role("link", name=name).first.click(timeout=PATIENCE)
        expect(ui.page.locator("#content h1")).to_contain_text(title, timeout=PATIENCE)

    ui.open("filesystems/shared")
    follow("Show its exports", "NFS exports")
    follow(PROJECTS, "shared/projects")
    expect(ui.page.get_by_text("A cluster spec declares this")).to_be_visible(timeout=PATIENCE)
    follow("cephfs.shared.data", "cephfs.shared.data")
    ui.open("filesystems/shared")
    follow("mds.", "node")
    ui.open("filesystems/shared?tab=graphs")
    expect(ui.page.get_by_role("tabpanel").get_by_role("region").first).to_be_visible(timeout=DONE)
    ui.open("buckets/application-logs")
    expect(ui.row("old")).to_contain_text("Expiration: (Days: 9)", timeout=PATIENCE)


def test_the_overview_names_alerts_full_quotas_and_services(ui: Ui, calamari: Calamari) -> None:
    rule = {"name": "ui full", "scope": "subvolume", "measure": "quota_fill", "threshold": 0.5}
    try:
        made = calamari.admin.post("alert_rule", rule | {"condition": "above", "lasting": 0})
        assert made.status_code == 201, made.text
        quotas = calamari.cluster_path("quota?fill__gt=0.9")
        calamari.wait_for(lambda: calamari.admin.get(quotas).json(), 400, 2)
        ui.page.set_viewport_size({"width": 1280, "height": 1200})
        ui.open("")
        expect(concern(ui.page, "ui full")).to_contain_text(PROJECTS, timeout=3 * DONE)
        show_details(ui.page)
        expect(ui.page.get_by_role("group", name="Quotas")).to_contain_text(
            "1 full or nearly full", timeout=PATIENCE
        )
        expect(ui.page.get_by_role("group", name="S3 gateways")).to_contain_text("1 running")
        expect(ui.page.get_by_role("group", name="NFS", exact=True)).to_contain_text("3 exports")
        assert violations(ui.page) == []
    finally:
        calamari.remove("alert_rule", "ui full")


def test_a_bulk_deletion_needs_the_sentence_of_each_bucket_with_objects(
    ui: Ui, calamari: Calamari, radosgw: Gateway
) -> None:
    for name in ("empty", "changed"):
        create(calamari, "bucket", name=name, owner="web")
    ui.open("buckets")
    bulk = ui.select("empty", "changed", "website", "nightly-backups")
    bulk.get_by_role("button", name="Delete").click()
    ui.type_the_phrase(ui.item("website"))
    ui.item("nightly-backups").get_by_role("textbox").fill("nightly-backups", timeout=DONE)
    expect(ui.dialog).to_contain_text("This applies to 3 of 4", timeout=DONE)
    assert violations(ui.page) == []
    change = {"owner": "backup", "accept_risks": ["in_use", "wider_access"]}
    carried_out(calamari, calamari.admin.patch(calamari.cluster_path("bucket/changed"), change))
    send(ui, "Delete")
    for name in ("empty", "website"):
        expect(ui.item(name)).to_contain_text("Done", timeout=DONE)
    expect(ui.item("changed")).to_contain_text(re.compile("Refused.*owner"))
    expect(ui.item("nightly-backups")).to_contain_text("Skipped")
    left = json.loads(radosgw.admin("bucket", "list"))
    assert sorted(left) == ["application-logs", "changed", "nightly-backups"]


def test_images_get_snapshots_and_are_trashed_and_purged_together_but_not_one_in_use(
    ui: Ui, calamari: Calamari, images: Any
) -> None:
    idle, kept, busy = images.create("a,b"), images.create("a"), f"{images.pool}/busy"
    with load.busy_image(calamari, busy):
        images.shown(busy, timeout=60)
        clients = calamari.cluster_path(f"rbd_image/{busy}/clients")
        calamari.wait_for(lambda: calamari.admin.get(clients).json(), 60, 1)
        ui.open(f"images?place={images.pool}")
        bulk = ui.select(idle, busy)
        bulk.get_by_role("button", name="Create snapshot").click()
        ui.field("Name").fill("both")
        send(ui, "Create")
        for image in (idle, busy):
            expect(ui.item(image)).to_contain_text("Done", timeout=DONE)
            assert images.rbd("snap", "ls", image, "--format=json")[0]["name"] == "both"
        ui.done("Create snapshots of 2 images")
        ui.confirm("Close the report")
        bulk.get_by_role("button", name="Move to the trash").click()
        expect(ui.item(busy)).to_contain_text(re.compile("Skipped.*in use"), timeout=DONE)
        send(ui, "Move to the trash")
        expect(ui.item(idle)).to_contain_text("Done", timeout=DONE)
        assert {busy, kept} <= {
            f"{images.pool}/{name}" for name in images.rbd("ls", images.pool, "--format=json")
        }
        images.rbd("snap", "purge", busy)
    ui.open(f"images?tab=trash&find={images.pool}/a,b")
    ui.select(idle).get_by_role("button", name="Purge").click()
    count = ui.dialog.get_by_label("Type the number of objects, 1, to confirm")
    expect(count).to_be_visible(timeout=PATIENCE)
    expect(ui.dialog.get_by_role("button", name="Purge")).to_be_disabled()
    count.fill("1")
    send(ui, "Purge")
    expect(ui.dialog.get_by_role("listitem")).to_contain_text("Done", timeout=DONE)
    assert "a,b" not in str(images.rbd("trash", "ls", images.pool, "--format=json"))


def test_subvolumes_are_deleted_together(ui: Ui, calamari: Calamari) -> None:
    names = [f"shared/_nogroup/{name}" for name in ("one", "two")]
    for name in ("one", "two"):
        create(calamari, "subvolume", filesystem="shared", name=name)
    create(calamari, "subvolume_snapshot", subvolume=names[1], name="kept")
    ui.open("subvolumes")
    ui.select(*names).get_by_role("button", name="Delete").click()
    ui.type_the_phrase(ui.item(names[1]))
    send(ui, "Delete")
    for name in names:
        expect(ui.item(name)).to_contain_text("Done", timeout=DONE)
    left = calamari.cluster.command("fs subvolume ls", vol_name="shared")
    assert not {"one", "two"} & {each["name"] for each in left}


def test_a_key_that_an_export_uses_is_deleted_when_that_risk_is_accepted(
    ui: Ui, calamari: Calamari, radosgw: Gateway
) -> None:
    create(calamari, "s3_user", name="exported")
    create(calamari, "bucket", name="exported", owner="exported")
    create(calamari, "nfs_export", pseudo_path="/bucket", bucket="exported", clients=["192.0.2.7"])
    (key,) = json.loads(radosgw.admin("user", "info", "--uid=exported"))["keys"]
    ui.open("s3users/exported")
    ui.menu(key["access_key"], "Delete")
    ui.accept_risks("/bucket")
    ui.dialog.get_by_label(f"Type {key['access_key']} to confirm").fill(key["access_key"])
    ui.confirm("Delete")
    ui.done(f"Delete the key {key['access_key']}")
    assert json.loads(radosgw.admin("user", "info", "--uid=exported"))["keys"] == []


def test_exports_and_users_are_changed_together_and_refusals_are_reported(
    ui: Ui, calamari: Calamari, radosgw: Gateway
) -> None:
    ui.open("nfs")
    ui.select("/home", "/scratch").get_by_role("button", name="Delete").click()
    for export in ("share:/home", "share:/scratch"):
        ui.item(export).get_by_label("may have mounted").check(timeout=DONE)
    send(ui, "Delete")
    ui.done("Delete 2 exports")
    assert "/home" not in calamari.ceph("nfs", "export", "ls", "share")

    create(calamari, "s3_user", name="idle")
    ui.open("s3users")
    ui.select("idle", "backup").get_by_role("button", name="Delete").click()
    ui.dialog.get_by_label("Type the number of objects").fill("2")
    send(ui, "Delete")
    expect(ui.item("idle")).to_contain_text("Done", timeout=DONE)
    expect(ui.item("backup")).to_contain_text(re.compile("Refused.*bucket"))
    ui.open("s3users")
    ui.select("backup").get_by_role("button", name="Suspend").click()
    ui.item("backup").get_by_label("No client could use the buckets").check(timeout=DONE)
    send(ui, "Suspend")
    expect(ui.item("backup")).to_contain_text("Done", timeout=DONE)
    assert json.loads(radosgw.admin("user", "info", "--uid=backup"))["suspended"]
    ui.open("s3users/backup")
    expect(ui.button("Resume")).to_be_visible(timeout=PATIENCE)
    expect(ui.button("Create bucket")).to_have_count(0)

    create(calamari, "cephx_user", name="client.ui-bulk", caps={"mon": "allow r"})
    ui.open("cephx")
    ui.select("client.ui-bulk", "client.admin").get_by_role("button", name="Delete").click()
    expect(ui.item("client.admin")).to_contain_text("Skipped")
    ui.dialog.get_by_label("Type the number of objects").fill("1", timeout=DONE)
    send(ui, "Delete")
    expect(ui.item("client.ui-bulk")).to_contain_text("Done", timeout=DONE)
    assert "client.ui-bulk" not in str(calamari.cluster.command("auth ls"))
