"""The pages show what other tools have set on a bucket."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from tests.fixtures.s3 import S3, foreign_user
from tests.fixtures.ui.browser import PATIENCE
from tests.fixtures.ui.kit import Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(600)]


def test_a_public_bucket_is_marked_and_its_page_has_the_acl_and_cors(s3: S3, ui: Ui) -> None:
    client = foreign_user(s3.gateway, "ann")
    client.create_bucket(Bucket="site", ACL="public-read")
    client.create_bucket(Bucket="closed")
    rule = {"AllowedMethods": ["GET"], "AllowedOrigins": ["https://shop.example"]}
    client.put_bucket_cors(Bucket="site", CORSConfiguration={"CORSRules": [rule]})
    client.put_object(Bucket="site", Key="a", Body=bytes(2048))
    s3.gateway.admin("quota", "set", "--bucket=site", "--max-size=1G")
    ui.open("buckets")
    expect(ui.row("site")).to_contain_text("Public (ACL)", timeout=PATIENCE)
    expect(ui.row("closed")).not_to_contain_text("Public")
    ui.page.get_by_role("link", name="site", exact=True).click()
    expect(ui.card("Summary")).to_contain_text("AllUsers: READ", timeout=PATIENCE)
    for text in (client.meta.endpoint_url, "https://shop.example"):
        expect(ui.card("Endpoint and CORS")).to_contain_text(text, timeout=PATIENCE)
    expect(ui.page.get_by_text("not enabled: quota_bytes 1 GiB")).to_be_visible()
    ui.button("Edit").click()
    ui.field("Size quota").fill("1 KiB")
    expect(ui.dialog).to_contain_text("site holds 2 KiB", timeout=PATIENCE)
