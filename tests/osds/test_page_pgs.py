"""The page of placement groups: the map and the table, one group, and what is done to it."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import expect

from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, violations
from tests.fixtures.ui.kit import DONE, States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


@pytest.fixture
def pool(calamari: Calamari, pool_name: str) -> int:
    """The id of a pool with eight placement groups, all of them clean."""
    calamari.ceph("osd", "pool", "create", pool_name, "8", "--autoscale-mode", "off")
    listed = calamari.cluster.command("osd pool ls", detail="detail")
    number = next(row["pool_id"] for row in listed if row["pool_name"] == pool_name)

    def clean() -> bool:
        reply = calamari.admin.get(calamari.cluster_path(f"pool/{number}/pg?state=active%2Bclean"))
        return reply.status_code == 200 and len(reply.json()) == 8

    calamari.wait_for(clean, 90, why="the pool's placement groups")
    return int(number)


def test_the_map_and_the_table_show_and_filter_the_same(ui: Ui, pool: int, pool_name: str) -> None:
    ui.open(f"pools/{pool}")
    ui.card("Placement").get_by_role("link", name="8", exact=True).click(timeout=PATIENCE)
    pg_map = ui.page.get_by_role("application", name="Map of 8 placement groups")
    expect(pg_map).to_be_visible(timeout=PATIENCE)
    last = f"{pool}.7"
    expect(ui.row(last)).to_contain_text(pool_name, timeout=PATIENCE)
    expect(ui.row(last)).to_contain_text("ago", timeout=PATIENCE)
    expect(ui.page.get_by_role("row")).to_have_count(9)

    pg_map.focus()
    line = ui.page.get_by_test_id("map-line")
    ui.page.keyboard.press("ArrowRight")
    expect(line).to_contain_text(f"{pool}.0, pool {pool_name}, active", timeout=PATIENCE)
    ui.page.keyboard.press("End")
    expect(line).to_contain_text(f"{last}, pool {pool_name}, active", timeout=PATIENCE)
    ui.page.keyboard.press("Space")
    expect(ui.row(last).get_by_role("checkbox")).to_be_checked()
    ui.page.get_by_role("switch", name="Selected only").click()
    expect(ui.page.get_by_role("row")).to_have_count(2, timeout=PATIENCE)
    ui.page.get_by_role("switch", name="Selected only").click()
    expect(ui.page.get_by_role("row")).to_have_count(9, timeout=PATIENCE)

    ui.page.get_by_role("button", name="degraded 0").click()
    expect(ui.page.get_by_text("No placement group matches the filter.")).to_be_visible(
        timeout=PATIENCE
    )
    ui.page.get_by_role("button", name="degraded 0").click()
    expect(ui.row(last)).to_be_visible(timeout=PATIENCE)
    ui.page.get_by_label("State", exact=True).select_option("stuck")
    expect(ui.row(last)).to_have_count(0, timeout=PATIENCE)
    ui.page.get_by_label("State", exact=True).select_option("clean")
    ui.page.get_by_label("OSD", exact=True).fill("0")
    expect(ui.row(last)).to_be_visible(timeout=PATIENCE)
    ui.page.get_by_role("button", name="Scrubbed", exact=True).click()
    expect(ui.page).to_have_url(re.compile("sort=last_scrub"))
    expect(ui.page.get_by_role("row")).to_have_count(9, timeout=PATIENCE)


def test_the_map_reads_again_while_its_rows_are_behind(ui: Ui, pool: int) -> None:
    """The replies are altered, because a real change would have to follow a read within a second."""
    altered = []

    def be_behind(route):
        response = route.fetch()
        altered.append(response.headers.get("x-calamari-behind"))
        headers = response.headers | {"x-calamari-behind": "true", "x-calamari-age": "0.1"}
        body = response.text().replace("active+clean", "active+degraded")
        route.fulfill(response=response, headers=headers, body=body)

    ui.page.route(f"**/pg_states/{pool}", be_behind, times=5)
    ui.open(f"pgs?pool={pool}")
    expect(ui.page.get_by_role("button", name="degraded 8")).to_be_visible(timeout=PATIENCE)
    expect(ui.page.get_by_role("button", name="degraded 0")).to_be_visible(timeout=2 * PATIENCE)
    assert set(altered) <= {"true", "false"}


def test_a_group_has_a_page_and_is_scrubbed_and_repaired_there(
    ui: Ui, pool: int, calamari: Calamari
) -> None:
    group = f"{pool}.3"
    ui.open(f"pgs/{group}")
    place = ui.card("Placement")
    expect(place).to_contain_text("no: the acting set matches the up set", timeout=PATIENCE)
    expect(ui.card("State")).to_contain_text("It serves reads and writes.")
    expect(ui.card("Scrubs")).to_contain_text("ago")
    expect(ui.card("Peers")).to_contain_text("up to date")
    expect(ui.card("Recovery state")).to_contain_text("Started/Primary/Active")
    assert violations(ui.page) == []
    ui.page.get_by_role("tab", name="JSON").click()
    expect(ui.card("JSON")).to_contain_text('"recovery_state"', timeout=PATIENCE)
    assert violations(ui.page) == []
    ui.page.get_by_role("tab", name="Summary").click()

    def stamp(name: str) -> str:
        told = calamari.cluster.command("pg ls", pool=pool)["pg_stats"]
        return str(next(row[name] for row in told if row["pgid"] == group))

    before = stamp("last_deep_scrub_stamp")
    ui.button("Deep scrub").click(timeout=PATIENCE)
    expect(ui.dialog).to_contain_text(f"ceph pg deep-scrub {group}", timeout=PATIENCE)
    ui.confirm("Deep scrub")
    ui.done(f"deep-scrub {group}")
    calamari.wait_for(lambda: stamp("last_deep_scrub_stamp") > before, 90, why="the deep scrub")

    ui.button("Repair").click()
    dialog = ui.dialog
    expect(dialog.get_by_test_id("checks")).to_contain_text(
        "No scrub has found an inconsistency", timeout=PATIENCE
    )
    repair = dialog.get_by_role("button", name="Repair", exact=True)
    expect(repair).to_be_disabled()
    dialog.get_by_label(f"Type {group} to confirm").fill(group)
    expect(dialog).to_contain_text(f"ceph pg repair {group}", timeout=PATIENCE)
    ui.confirm("Repair")
    ui.done(f"repair {group}")

    place.get_by_role("link", name=re.compile(r"^osd\.")).click()
    ui.page.get_by_role("tab", name="Placement groups").click(timeout=PATIENCE)
    ui.card("Placement groups").get_by_role("link", name=group, exact=True).click(timeout=PATIENCE)
    expect(ui.page.get_by_role("heading", name=group, level=1)).to_be_visible(timeout=PATIENCE)


def test_a_group_that_is_not_there_is_said_to_be_missing(ui: Ui) -> None:
    ui.open("pgs/9999.0")
    expect(ui.page.get_by_text("9999.0 not found")).to_be_visible(timeout=DONE)


def test_the_page_is_accessible(states: States, pool: int) -> None:
    empty: dict[str, object] = {"count": 0, "next": None, "previous": None, "results": []}
    states.check(
        f"pgs?pool={pool}",
        resource="pg",
        loaded=f"{pool}.0",
        dialog=lambda ui: ui.menu(f"{pool}.0", "Repair"),
        empty=empty,
    )
