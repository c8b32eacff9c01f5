"""The page of data movement in a browser, with a movement on the real cluster."""

from __future__ import annotations

import time

import pytest
from playwright.sync_api import expect

from tests.fixtures.stack import Calamari
from tests.fixtures.ui.kit import States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

CALCULATED = 90_000
"""Milliseconds."""


@pytest.fixture
def movable(calamari: Calamari, pool_name: str):
    """With three replicas on three hosts nothing can move, so this pool has two."""
    command = calamari.cluster.command
    weight = command("osd df")["nodes"][0]["crush_weight"]
    command("osd pool create", pool=pool_name, pg_num=32, pgp_num=32, size=2)
    command("osd pool application enable", pool=pool_name, app="test")
    calamari.cluster.wait_for_health()
    yield weight
    for row in calamari.admin.get(calamari.cluster_path("movement")).json()[:1]:
        calamari.admin.post(calamari.cluster_path(f"movement/{row['id']}/cancel"))
    command("osd crush reweight", name="osd.0", weight=weight + 1e-6)


@pytest.mark.smoke
def test_a_new_weight_waits_for_its_window_and_is_then_carried_out(
    ui: Ui, calamari: Calamari, movable
) -> None:
    command, path = calamari.cluster.command, calamari.cluster_path("movement")
    before = command("osd dump")["flags"], command("balancer status")["active"]
    days = "Mon" if 1 < time.gmtime().tm_wday < 6 else "Thu"
    goal = {"kind": "change", "weights": [{"osd": 0, "weight": movable * 2.5}], "windows": [days]}
    assert (
        made := calamari.admin.post(path, goal | {"backfills_per_osd": 32})
    ).status_code == 201, made
    ui.open("movement")
    expect(ui.card("Current movement")).to_contain_text("next time window", timeout=CALCULATED)
    expect(ui.card("Fill of each OSD")).to_contain_text("osd.2", timeout=CALCULATED)
    ui.button("Change the pace").click()
    ui.field("Pace").select_option("automatic")
    ui.dialog.get_by_text("More settings").click()
    ui.field("Time windows").fill("")
    ui.confirm("Save")
    expect(ui.card("Last movement")).to_contain_text("All data has moved", timeout=2 * CALCULATED)
    osd_map = command("osd dump")
    assert (osd_map["flags"], command("balancer status")["active"]) == before
    # Pins lead away from osd.0. Ceph's balancer is on again, and may have made upmaps towards it
    assert 0 not in [pair["from"] for it in osd_map["pg_upmap_items"] for pair in it["mappings"]]
    assert command("osd df")["nodes"][0]["crush_weight"] == pytest.approx(movable * 2.5, rel=0.02)
    sent = [it["headline"] for it in calamari.admin.get("request?page_size=20").json()["results"]]
    assert {"Pinning", "Releasing"} <= {headline.split()[0] for headline in sent}


def test_failures_are_shown_and_new_disks_are_tried(ui: Ui) -> None:
    ui.open("movement?tab=failures")
    expect(ui.row("node1")).to_contain_text("Cannot heal", timeout=CALCULATED)
    ui.open("movement?tab=whatIf")
    ui.page.get_by_label("Hosts that get disks").fill("node4")
    ui.page.get_by_label("Disks for each").fill("1")
    ui.page.get_by_label("Size of a disk").fill("5 GiB")
    ui.button("Calculate").click()
    expect(ui.card("Result")).to_contain_text("the cluster heals", timeout=CALCULATED)
    ui.button("Add or drain").click()
    ui.field("Drain").fill("node1")
    expect(ui.dialog).to_contain_text("would lose a replica", timeout=CALCULATED)


def test_the_page_is_accessible_in_every_state(states: States) -> None:
    states.check(
        "movement?tab=failures",
        resource="failure_domain",
        loaded="node1",
        dialog=lambda ui: ui.button("Add or drain").click(),
    )
