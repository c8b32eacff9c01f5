"""The story of an operator with two clusters, one of which cannot be reached any more: nothing of
it is shown as the present, the other one works on, and it comes back without a reload."""

from __future__ import annotations

import re
from collections.abc import Iterator

import pytest
from playwright.sync_api import Locator, Page, expect

from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.salt_cluster import SaltCluster
from tests.fixtures.ceph import NewPath
from tests.fixtures.second import second_cluster
from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, chip
from tests.fixtures.ui.kit import DONE, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(420)]

# Contact is lost after 15 s of silence here; daemons and minions take their time to come back.
LOST = 90_000
BACK = 120_000


@pytest.fixture
def second(
    calamari: Calamari, new_path: NewPath, salt_cluster: SaltCluster
) -> Iterator[CephCluster]:
    directory = new_path("story2")
    directory.mkdir()
    with second_cluster(calamari, directory, salt_cluster) as cluster:
        yield cluster


def row_of(page: Page, cluster: str) -> Locator:
    return page.get_by_role("row").filter(has_text=cluster[:8])


def says_once_that_it_is_stale(page: Page) -> None:
    expect(page.locator("#content [aria-busy=true]")).to_have_count(0, timeout=DONE)
    expect(page.locator("#content").get_by_text("last known state")).to_have_count(1)


def test_the_lost_one_is_shown_as_lost_and_the_other_works_on(
    ui: Ui, calamari: Calamari, second: CephCluster
) -> None:
    # One page shows both; another one is on the cluster that is going to be lost.
    ui.open("/clusters?tab=details")
    near, far = row_of(ui.page, calamari.fsid), row_of(ui.page, second.fsid)
    expect(near).to_contain_text("3 up, 3 / 3 in", timeout=PATIENCE)
    expect(far).to_contain_text("1 up, 1 / 1 in", timeout=DONE)
    expect(far).to_contain_text("ago", timeout=DONE)
    other = Ui(ui.page.context.new_page(), second.fsid)
    other.open("osds")
    expect(other.row("osd.0")).to_be_visible(timeout=PATIENCE)

    second.stop()

    # The list: stale, with its age; its figures are the last ones, and say so.
    # The manager's figures become stale first.
    expect(far).to_contain_text("last: 1 up, 1 / 1 in", timeout=LOST)
    expect(far).to_contain_text("stale, ")
    expect(far).to_contain_text(re.compile("last: (Healthy|Warning|Error|Unknown)"))
    expect(far.get_by_text("all clean")).to_have_count(0)
    # Its own pages: the chip, and a line above everything.
    expect(chip(other.page)).to_have_text(re.compile("stale .*"), timeout=PATIENCE)
    banner = other.page.get_by_test_id("stale-banner")
    expect(banner).to_contain_text("no contact with the cluster")
    expect(other.row("osd.0")).to_be_visible()
    says_once_that_it_is_stale(other.page)
    for where in ("", "pools", "configuration?tab=flags"):
        other.open(where, live=False)
        expect(chip(other.page)).to_have_text(re.compile("stale .*"), timeout=PATIENCE)
        expect(banner).to_be_visible()
        says_once_that_it_is_stale(other.page)
    # What is asked of it is refused in words, and nothing is pretended.
    other.button("Set noout").click()
    other.dialog.get_by_role("button", name="Set noout").click(timeout=PATIENCE)
    expect(other.dialog.get_by_role("alert")).to_contain_text("no contact", timeout=DONE)
    other.dialog.get_by_role("button", name="Cancel").click()

    # The other cluster is as it was, and is worked with.
    expect(near).to_contain_text("3 up, 3 / 3 in")
    expect(near.get_by_text("stale")).to_have_count(0)
    mine = Ui(ui.page.context.new_page(), calamari.fsid)
    mine.open("configuration?tab=flags")
    expect(mine.page.get_by_test_id("stale-banner")).to_have_count(0)
    mine.button("Set nosnaptrim").click()
    try:
        mine.confirm("Set nosnaptrim")
        mine.done("set nosnaptrim")
        assert "nosnaptrim" in calamari.ceph("osd", "dump")
    finally:
        calamari.ceph("osd", "unset", "nosnaptrim")
    mine.page.close()

    second.start()

    # It is back on both pages, neither of which was loaded again.
    expect(far.get_by_text("stale")).to_have_count(0, timeout=BACK)
    expect(far).to_contain_text("ago")
    expect(far.get_by_text("last:")).to_have_count(0, timeout=BACK)
    expect(chip(other.page)).to_have_text("live", timeout=BACK)
    expect(banner).to_have_count(0)
    expect(other.page.get_by_text("last known state")).to_have_count(0, timeout=DONE)
    second.ceph("osd", "set", "noin")
    expect(other.card("Active flags").get_by_role("row").filter(has_text="noin")).to_be_visible(
        timeout=DONE
    )
