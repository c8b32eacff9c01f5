"""The page of all clusters."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE
from tests.fixtures.ui.kit import PROBLEM, States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


def test_a_cluster_is_shown_with_what_it_is_and_how_old_that_is(ui: Ui, calamari: Calamari) -> None:
    ui.open("/clusters?tab=details")
    row = ui.page.get_by_role("row").filter(has_text=calamari.fsid[:8])
    expect(row).to_contain_text("3 up, 3 / 3 in", timeout=PATIENCE)
    expect(row).to_contain_text("3 of 3")
    expect(row).to_contain_text("ago")
    row.get_by_role("link").click()
    ui.page.wait_for_url(f"**/cluster/{calamari.fsid}", timeout=PATIENCE)


def test_one_that_cannot_be_asked_says_so_and_leaves_the_others_alone(
    ui: Ui, calamari: Calamari
) -> None:
    other = "00000000-0000-4000-8000-000000000000"
    known = calamari.admin.get("cluster").json()
    lost = {**known[0], "id": other, "display_name": "far", "stale": True, "age": 4000.0}
    ui.page.route("**/api/v2/cluster", lambda route: route.fulfill(json=[*known, lost]))
    ui.page.route(
        f"**/api/v2/cluster/{other}/**", lambda route: route.fulfill(status=503, json=PROBLEM)
    )
    ui.open("/clusters?tab=details")
    far = ui.page.get_by_role("row").filter(has_text="far")
    expect(far).to_contain_text("no monitor answers", timeout=PATIENCE)
    expect(far).to_contain_text("stale, 66 min")
    near = ui.page.get_by_role("row").filter(has_text=calamari.fsid[:8])
    expect(near).to_contain_text("3 up", timeout=PATIENCE)


def test_a_cluster_that_is_not_declared_is_given_a_name(ui: Ui, calamari: Calamari) -> None:
    ui.open("/clusters?tab=details")
    ui.menu("ceph", "Give it a name")
    ui.field("Name").fill("attic")
    try:
        ui.confirm("Save the name")
        ui.page.get_by_role("link", name="attic", exact=True).click(timeout=PATIENCE)
        expect(ui.page).to_have_title("Overview · attic · Calamari", timeout=PATIENCE)
        assert calamari.admin.get(f"cluster/{calamari.fsid}").json()["name"] == "ceph"
    finally:
        calamari.admin.post("cluster_spec/attic/release")
    expect(ui.page).to_have_title("Overview · ceph · Calamari", timeout=PATIENCE)


def test_clusters_of_the_same_name_are_told_apart(ui: Ui, calamari: Calamari) -> None:
    (known,) = calamari.admin.get("cluster").json()
    twin = {**known, "id": "00000000-0000-4000-8000-000000000000"}
    ui.page.route("**/api/v2/cluster", lambda route: route.fulfill(json=[known, twin]))
    ui.open("pools")
    expect(ui.page).to_have_title(f"Pools · ceph ({calamari.fsid[:8]}) · Calamari")


def test_the_page_is_accessible(states: States, calamari: Calamari) -> None:
    name = calamari.admin.get("cluster").json()[0]["name"]
    states.check(
        "/clusters?tab=details",
        resource="/api/v2/cluster",
        loaded=calamari.fsid[:8],
        dialog=lambda ui: ui.menu(name, "Forget"),
    )
