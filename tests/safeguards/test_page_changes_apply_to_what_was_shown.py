"""A colleague changes an object with Ceph's own tools, while a page or a dialog shows it."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from typing import Any

import pytest
from playwright.sync_api import Locator, expect

from tests.fixtures.changes import carried_out
from tests.fixtures.images import MIB, Images
from tests.fixtures.nfs import nfs_cluster
from tests.fixtures.s3 import S3
from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE
from tests.fixtures.ui.kit import DONE, States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(600)]


def button(ui: Ui, name: str) -> Locator:
    return ui.dialog.get_by_role("button", name=name, exact=True)


def held_back(ui: Ui, name: str, *texts: str) -> None:
    for text in texts:
        expect(ui.dialog.get_by_test_id("outdated")).to_contain_text(text, timeout=DONE)
    expect(button(ui, name)).to_be_disabled()


def refused(ui: Ui, name: str, *texts: str) -> None:
    """By the server, so the call had If-Match."""
    with ui.page.expect_response(lambda reply: reply.status == 412, timeout=DONE):
        button(ui, name).click(timeout=DONE)
    held_back(ui, name, *texts)


def open_dialog(ui: Ui, row: str, item: str) -> None:
    """Returns when the dialog has read its object."""
    with ui.page.expect_response(lambda it: "x-calamari-etag-fields" in it.headers, timeout=DONE):
        ui.menu(row, item)


def recreate(images: Images, name: str) -> None:
    images.rbd("rm", f"{images.pool}/{name}")
    images.create(name, size="8M")


def test_a_confirmation_does_not_shrink_another_image_of_that_name(ui: Ui, images: Images) -> None:
    image = images.create("race", size="64M")
    images.shown(image, timeout=30)
    ui.open("images")
    open_dialog(ui, image, "Resize")
    expect(button(ui, "Resize")).to_be_disabled()
    for text, advice in (("1,000 GiB", "without a comma"), ("500", "Add a unit")):
        ui.field("Size").fill(text)
        button(ui, "Resize").click()
        expect(ui.dialog).to_contain_text(advice)
    ui.field("Size").fill("6M")
    expect(ui.dialog).to_contain_text("= 6 MiB (6,291,456 bytes)")
    recreate(images, "race")  # before the confirmation opens
    button(ui, "Resize").click()
    ui.dialog.get_by_label("Type race to confirm").fill("race", timeout=PATIENCE)
    refused(
        ui, "Shrink and discard the data", "image_id", "64 MiB", "8 MiB", "Open this dialog again"
    )
    assert images.rbd("info", image, "--format=json")["size"] == 8 * MIB


def test_a_row_that_is_older_than_its_dialog_is_noticed(ui: Ui, images: Images) -> None:
    image = images.create("old-row")
    first = images.shown(image, timeout=30)["image_id"]
    ui.open("images")
    expect(ui.button(f"Actions for {image}")).to_be_visible(timeout=PATIENCE)
    lists = re.compile(r"/rbd_image\?")
    ui.page.route(lists, lambda route: route.abort())
    recreate(images, "old-row")
    images.calamari.wait_for(lambda: images.shown(image)["image_id"] != first, 90)
    ui.menu(image, "Move to the trash")
    held_back(ui, "Move to the trash", first)

    ui.page.keyboard.press("Escape")
    images.done(images.delete("rbd_image", image))
    ui.menu(image, "Rename")
    held_back(ui, "Rename", "no longer exists")


def test_neither_a_form_nor_an_undo_overwrites_a_later_quota(
    ui: Ui, calamari: Calamari, pool_name: str
) -> None:
    def set_quota(size: int) -> None:
        calamari.ceph("osd", "pool", "set-quota", pool_name, "max_bytes", str(size))
        pools = calamari.cluster_path(f"pool?name={pool_name}")
        calamari.wait_for(lambda: calamari.admin.get(pools).json()[0]["quota_max_bytes"] == size)

    calamari.ceph("osd", "pool", "create", pool_name, "1", "--autoscale-mode=off")
    ui.open("pools")
    open_dialog(ui, pool_name, "Set quota")
    ui.field("Quota, objects").fill("900")
    set_quota(5 * MIB)
    refused(ui, "Save", "Quota, bytes", "5 MiB")
    States.judge(ui.page, "quota")
    button(ui, "Use the current state").click()
    ui.field("Quota, bytes").fill("3 MiB")
    held_back(ui, "Save", "Open this dialog again")
    ui.field("Quota, bytes").fill("")
    ui.confirm("Save")
    ui.done(f"set the quota of {pool_name}")
    set_quota(7 * MIB)
    ui.button("Undo").click()
    expect(ui.toast("have changed since: quota_max_bytes")).to_be_visible(timeout=PATIENCE)
    quota = calamari.cluster.command("osd pool get-quota", pool=pool_name)
    assert (quota["quota_max_bytes"], quota["quota_max_objects"]) == (7 * MIB, 900)


def test_saving_a_policy_keeps_a_deny_that_was_added_meanwhile(ui: Ui, s3: S3) -> None:
    def policy(*statements: Any) -> str:
        return json.dumps({"Version": "2012-10-17", "Statement": statements})

    rule = {"Principal": "*", "Action": "s3:GetObject"}
    allow = {"Effect": "Allow", **rule, "Resource": "arn:aws:s3:::site/a/*"}
    deny = {"Effect": "Deny", **rule, "Resource": "arn:aws:s3:::site/a/private"}
    s3.create("s3_user", "web")
    s3.create("bucket", "site", owner="web", policy=policy(allow), accept_risks=["wider_access"])
    colleague = s3.client("web")
    ui.open("buckets/site")
    ui.button("Edit policy").click(timeout=DONE)
    expect(button(ui, "Save")).to_be_disabled()
    ui.field("Policy").fill(policy(allow).replace("/a/", "/b/"))
    assert "everybody" in ui.accept_all_risks().lower()
    States.judge(ui.page, "public")
    colleague.put_bucket_policy(Bucket="site", Policy=policy(allow, deny))
    refused(ui, "Save", '"Effect": "Deny"', "Open this dialog again")
    States.judge(ui.page, "policy")
    assert colleague.get_bucket_policy(Bucket="site")["Policy"] == policy(allow, deny)


class TestExports:
    @pytest.fixture(scope="class", autouse=True)
    @classmethod
    def _nfs(cls, calamari: Calamari, cephfs: str) -> Iterator[None]:
        with nfs_cluster(calamari):
            yield

    def edit_new(self, ui: Ui, calamari: Calamari, path: str) -> Any:
        body = {"pseudo_path": path, "filesystem": "shared", "clients": ["10.88.0.0/24"]}
        carried_out(calamari, calamari.admin.post(calamari.cluster_path("nfs_export"), body), 120)
        ui.open("nfs")
        open_dialog(ui, path, "Edit access")
        expect(button(ui, "Save")).to_be_disabled()
        ui.field("Squashing").select_option("all")
        ui.accept_risks("may have mounted")
        return self.info(calamari, path)

    def info(self, calamari: Calamari, path: str) -> Any:
        return json.loads(calamari.ceph("nfs", "export", "info", "share", path))

    def test_an_export_that_got_the_same_id_is_left_alone(self, ui: Ui, calamari: Calamari) -> None:
        payroll = self.edit_new(ui, calamari, "/payroll")
        calamari.ceph("nfs", "export", "rm", "share", "/payroll")
        where = "--cluster-id=share", "--pseudo-path=/hr", "--fsname=shared"
        calamari.ceph(
            "nfs", "export", "create", "cephfs", *where, "--readonly", "--client_addr=10.9.0.5"
        )
        before = self.info(calamari, "/hr")
        assert before["export_id"] == payroll["export_id"]
        refused(ui, "Save", "/payroll", "/hr", "Open this dialog again")
        assert self.info(calamari, "/hr") == before

    def test_a_change_of_squashing_keeps_narrowed_access(
        self, ui: Ui, calamari: Calamari, tmp_path: Any
    ) -> None:
        export = self.edit_new(ui, calamari, "/team")
        export["clients"][0] |= {"addresses": ["10.88.0.7"], "access_type": "ro"}
        (tmp_path / "export.json").write_text(json.dumps(export))
        calamari.ceph("nfs", "export", "apply", "share", "-i", str(tmp_path / "export.json"))
        refused(ui, "Save", "10.88.0.0/24", "10.88.0.7")
        ui.page.keyboard.press("Escape")
        expect(ui.row("/team")).to_contain_text("10.88.0.7", timeout=PATIENCE)
        ui.menu("/team", "Edit access")
        ui.field("Squashing").select_option("all")
        ui.accept_risks("may have mounted")
        with ui.page.expect_request(lambda call: call.method == "PATCH") as sent:
            ui.confirm("Save")
        assert set(sent.value.post_data_json or {}) == {"squash", "accept_risks"}
        ui.done("Change the export /team")
        (rule,) = self.info(calamari, "/team")["clients"]
        assert rule == {"addresses": ["10.88.0.7"], "access_type": "ro", "squash": "all"}
