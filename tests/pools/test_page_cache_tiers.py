"""Cache tiers on the page of a pool: added, changed, taken back, and removed in the safe order."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from tests.fixtures.changes import ceph_pools, create_pool
from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, violations
from tests.fixtures.ui.kit import DONE, Ui

from .test_cache_tiers import cache_name

__all__ = ["cache_name"]

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


@pytest.mark.usefixtures("cephx_user")  # the gate reads the caps that name the pool
def test_a_cache_tier_is_added_changed_and_removed_in_the_order_that_loses_nothing(
    ui: Ui, calamari: Calamari, pool_name: str, cache_name: str
) -> None:
    base = create_pool(calamari, pool_name)
    create_pool(calamari, cache_name)
    ui.open(f"pools/{base['id']}?tab=tier")
    card = ui.card("Cache tier")
    card.get_by_role("button", name="Add a cache tier").click(timeout=PATIENCE)
    ui.field("Cache pool").select_option(cache_name)
    ui.dialog.get_by_role("button", name="Add a cache tier").click()
    limit = ui.field("Target max bytes")
    expect(limit).to_have_attribute("aria-invalid", "true", timeout=PATIENCE)
    limit.fill("1 GiB")
    expect(ui.dialog).to_contain_text(
        f"ceph osd tier set-overlay {pool_name} {cache_name}", timeout=PATIENCE
    )
    ui.confirm("Add a cache tier")
    expect(card).to_contain_text("writeback: the cache serves reads and writes", timeout=DONE)
    expect(card).to_contain_text("1 GiB", timeout=DONE)
    assert violations(ui.page) == []

    card.get_by_role("button", name="Edit mode and limits").click()
    # `none` would forget what was not written back.
    expect(ui.field("Mode").locator("option")).to_have_count(3)
    assert violations(ui.page) == []
    ui.field("Mode").select_option("proxy")
    ui.confirm("Save")
    expect(card).to_contain_text("proxy: reads and writes are proxied", timeout=DONE)
    ui.page.get_by_role("region", name="Messages").get_by_role("button", name="Undo").click()
    expect(card).to_contain_text("writeback: the cache", timeout=DONE)

    card.get_by_role("button", name="Remove overlay").click()
    checks = ui.dialog.get_by_test_id("checks")
    expect(checks).to_contain_text("The cache is in writeback mode", timeout=PATIENCE)
    past = ui.dialog.get_by_role("button", name="Remove overlay")
    expect(past).to_be_disabled()
    safer = ui.dialog.get_by_role("region", name="Safer alternatives")
    safer.get_by_role("button", name="Remove the cache tier").click()
    steps = ui.dialog.get_by_role("listitem")
    expect(steps.filter(has_text="Flush and evict all objects")).to_be_visible()
    ui.confirm("Remove the cache tier")
    expect(card).to_contain_text("This pool has no cache tier", timeout=DONE)
    assert ceph_pools(calamari)[cache_name]["tier_of"] == -1
