"""The pages of buckets and S3 users, in a browser."""

from __future__ import annotations

import json
from typing import Any
from urllib.parse import quote

import pytest
from botocore.exceptions import ClientError
from playwright.sync_api import expect

from calamari_demo.storage import Gateway
from tests.fixtures.changes import carried_out
from tests.fixtures.release import ceph_release
from tests.fixtures.s3 import foreign_user
from tests.fixtures.stack import Calamari
from tests.fixtures.storage import s3_client
from tests.fixtures.ui.browser import PATIENCE
from tests.fixtures.ui.kit import States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(600)]

NO_ROWS = {"count": 0, "next": None, "previous": None, "results": []}
ODD = "acme$zoë o'neil"
RULES = {"Rules": [{"ID": "old", "Status": "Enabled", "Prefix": "", "Expiration": {"Days": 9}}]}


def client_of_dialog(ui: Ui) -> Any:
    """With nothing but what the dialog shows."""
    ui.button("Show secret").click(timeout=PATIENCE)
    labels = ("Endpoint", "Access key", "Secret key", "For ~/.aws/config", "For ~/.s3cfg")
    endpoint, access_key, secret, *settings = (
        ui.dialog.get_by_role("group", name=label, exact=True).inner_text(timeout=2 * PATIENCE)
        for label in labels
    )
    assert all(secret in text for text in settings)
    ui.page.keyboard.press("Escape")
    expect(ui.dialog).to_be_hidden()
    assert secret not in ui.page.content()
    return s3_client(endpoint, access_key, secret)


def type_and_delete(ui: Ui, typed: str) -> None:
    ui.dialog.get_by_label(f"Type {typed} to confirm").fill(typed, timeout=PATIENCE)
    ui.confirm("Delete")


@pytest.mark.parametrize("page", ["buckets", "s3users"])
def test_an_unmanaged_cluster_without_a_gateway_says_who_deploys_one(ui: Ui, page: str) -> None:
    ui.open(page)
    expect(ui.card("No S3 gateway")).to_contain_text("Use the tool that does", timeout=PATIENCE)


@pytest.fixture(scope="module")
def stored(calamari: Calamari, radosgw: Gateway) -> None:
    users = calamari.cluster_path("s3_user")
    calamari.wait_for(lambda: calamari.admin.get(users).json(), 60)
    carried_out(calamari, calamari.admin.post(users, {"name": ODD, "quota_bytes": 2**30}))
    bucket = {"name": "archive", "owner": ODD, "object_lock": True, "lifecycle": RULES}
    carried_out(calamari, calamari.admin.post(calamari.cluster_path("bucket"), bucket))


@pytest.mark.usefixtures("stored")
def test_a_new_user_uploads_to_a_new_bucket_and_both_are_deleted(ui: Ui) -> None:
    ui.open("s3users")
    ui.button("Create S3 user").click()
    ui.field("Name").fill("anna")
    ui.confirm_into("Create", "New key of anna")
    client = client_of_dialog(ui)

    ui.page.get_by_role("link", name="anna", exact=True).click(timeout=PATIENCE)
    ui.button("Create bucket").click(timeout=PATIENCE)
    ui.field("Name").fill("photos")
    ui.field("Object quota").fill("5")
    ui.confirm("Create")
    ui.done("Create the bucket photos")
    client.put_object(Bucket="photos", Key="a", Body=b"x" * 2048)

    ui.card("Buckets").get_by_role("link", name="photos").click(timeout=PATIENCE)
    expect(ui.card("Summary")).to_contain_text("1 of 5", timeout=PATIENCE)
    ui.button("Edit policy").click()
    example = ui.field("Policy").get_attribute("placeholder") or ""
    ui.field("Policy").fill("{not json")
    ui.button("Save").click()
    expect(ui.field("Policy")).to_have_attribute("aria-invalid", "true", timeout=PATIENCE)
    ui.field("Policy").fill(example)
    ui.accept_risks("The policy allows")
    ui.confirm("Save")
    expect(ui.card("Policy")).to_contain_text("s3:GetObject", timeout=PATIENCE)
    assert json.loads(client.get_bucket_policy(Bucket="photos")["Policy"]) == json.loads(example)
    ui.button("Edit lifecycle").click()
    ui.field("Lifecycle").fill(ui.field("Lifecycle").get_attribute("placeholder") or "")
    ui.accept_risks("The rule old-logs of photos deletes")
    ui.confirm("Save")
    expect(ui.card("Lifecycle")).to_contain_text("old-logs", timeout=PATIENCE)
    ui.button("Edit").click()
    ui.dialog.get_by_role("switch", name="Versioning").check()
    ui.confirm("Save")
    expect(ui.card("Summary")).to_contain_text("VersioningOn", timeout=PATIENCE)

    ui.button("Delete").click()
    type_and_delete(ui, "delete photos with 2 KiB and 0 clients")
    ui.done("Delete the bucket photos")
    assert client.list_buckets()["Buckets"] == []

    ui.open("s3users?find=ann")
    expect(ui.page.locator("tbody tr")).to_have_count(1, timeout=PATIENCE)
    ui.menu("anna", "Suspend")
    ui.confirm("Suspend")
    expect(ui.row("anna")).to_contain_text("Suspended", timeout=PATIENCE)
    with pytest.raises(ClientError, match="UserSuspended"):
        client.list_buckets()
    ui.menu("anna", "Delete")
    type_and_delete(ui, "anna")
    expect(ui.row("anna")).to_be_hidden(timeout=PATIENCE)


@pytest.mark.usefixtures("stored")
def test_a_bucket_names_its_uploads_and_old_versions_and_aborts_the_uploads(
    ui: Ui, radosgw: Gateway
) -> None:
    client = foreign_user(radosgw, "uploader")
    client.create_bucket(Bucket="drafts")
    client.put_bucket_versioning(Bucket="drafts", VersioningConfiguration={"Status": "Enabled"})
    for size in (3072, 1024):
        client.put_object(Bucket="drafts", Key="a", Body=bytes(size))
    upload = client.create_multipart_upload(Bucket="drafts", Key="b")["UploadId"]
    client.upload_part(Bucket="drafts", Key="b", UploadId=upload, PartNumber=1, Body=bytes(5120))

    ui.open("buckets/drafts")
    expect(ui.card("Summary")).to_contain_text("5 KiB in 1 upload", timeout=PATIENCE)
    expect(ui.card("Summary")).to_contain_text("Old versions3 KiB")
    ui.button("Abort uploads").click()
    expect(ui.field("Hours since the last part")).to_have_value("24", timeout=PATIENCE)
    ui.field("Hours since the last part").fill("0")
    ui.confirm("Abort")
    ui.done("Abort unfinished uploads of drafts")
    expect(ui.toast("1 aborted, 0 kept")).to_be_visible()
    assert "Uploads" not in client.list_multipart_uploads(Bucket="drafts")
    expect(ui.button("Abort uploads")).to_have_count(0, timeout=PATIENCE)


@pytest.mark.usefixtures("stored")
def test_keys_subusers_and_limits_of_a_tenant_s_user_are_changed(ui: Ui, radosgw: Gateway) -> None:
    def in_ceph() -> Any:
        return json.loads(radosgw.admin("user", "info", f"--uid={ODD}"))

    ui.open("s3users")
    ui.page.get_by_role("link", name=ODD).click(timeout=PATIENCE)
    ui.button("Create subuser").click(timeout=PATIENCE)
    ui.field("Name").fill("viewer")
    ui.confirm_into("Create", f"New key of {ODD}")
    viewer = client_of_dialog(ui)
    assert viewer.list_objects_v2(Bucket="archive")["KeyCount"] == 0
    with pytest.raises(ClientError, match="AccessDenied"):
        viewer.put_object(Bucket="archive", Key="a", Body=b"")
    ui.menu("viewer", "Delete")
    type_and_delete(ui, "viewer")
    ui.done("Delete the subuser viewer")
    # The message precedes the refresh, and a dialog that is opened between them refuses to submit.
    expect(ui.button("Actions for viewer")).to_have_count(0, timeout=PATIENCE)

    (first,) = (key["access_key"] for key in in_ceph()["keys"])
    ui.button("Create key").click()
    ui.confirm_into("Create key", f"New key of {ODD}")
    second = client_of_dialog(ui)
    ui.menu(first, "Delete")
    type_and_delete(ui, first)
    ui.done(f"Delete the key {first}")
    expect(ui.button(f"Actions for {first}")).to_have_count(0, timeout=PATIENCE)
    assert len(second.list_buckets()["Buckets"]) == len(in_ceph()["keys"]) == 1

    ui.button("Edit").click()
    ui.field("Size quota").fill("2 GiB")
    ui.confirm("Save")
    ui.done(f"Change the S3 user {ODD}")
    assert in_ceph()["user_quota"]["max_size"] == 2**31
    expect(ui.page.locator("#content")).to_contain_text("2 GiB", timeout=PATIENCE)
    if ceph_release() == 16:
        expect(ui.card("Rate limits")).to_have_count(0)
    else:
        ui.button("Edit rate limits").click()
        ui.field("Reads per minute").fill("600")
        ui.confirm("Save")
        expect(ui.card("Rate limits")).to_contain_text("600", timeout=PATIENCE)


@pytest.mark.usefixtures("stored")
def test_the_palette_finds_a_bucket_whose_compliance_lock_is_typed(ui: Ui) -> None:
    ui.open("")
    ui.page.keyboard.press("Control+k")
    ui.dialog.get_by_role("combobox").fill("archive")
    ui.page.get_by_role("option", name="acme/archive").click(timeout=PATIENCE)
    ui.button("Set retention").click(timeout=PATIENCE)
    ui.field("Mode").select_option("compliance")
    ui.field("Days").fill("2")
    ui.button("Save").click()
    ui.dialog.get_by_label("Type acme/archive to confirm").fill("acme/archive")
    ui.confirm("Save")
    expect(ui.card("Summary")).to_contain_text("Compliance, 2 days", timeout=PATIENCE)


@pytest.mark.usefixtures("stored")
@pytest.mark.parametrize(
    ("where", "resource", "button", "empty"),
    [
        ("buckets", "bucket", "Create bucket", NO_ROWS),
        ("s3users", "s3_user", "Create S3 user", NO_ROWS),
        ("buckets/acme/archive", "bucket/acme%2Farchive", "Edit lifecycle", None),
        (f"s3users/{quote(ODD)}", f"s3_user/{quote(ODD, safe=chr(39))}", "Show key", None),
    ],
    ids=["buckets", "users", "bucket", "user"],
)
def test_the_pages_are_accessible_in_every_state(
    states: States, where: str, resource: str, button: str, empty: Any
) -> None:
    states.check(
        where,
        resource=resource,
        loaded="acme/archive" if where == "buckets" else "zoë",
        dialog=lambda ui: ui.button(button).click(),
        empty=empty,
    )
