"""The page Work, the verdict of a grant, and changes that would break a grant."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from playwright.sync_api import Browser, Route, expect

from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, cut_off, session_of, violations
from tests.fixtures.ui.kit import DONE, Held, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(400)]

POOL = "ui-work"


@pytest.fixture(scope="module")
def granted_host(calamari: Calamari) -> Iterator[str]:
    """Reserve a host on which POOL has one of its three replicas."""
    calamari.ceph("osd", "pool", "create", POOL, "1", "--size", "3", "--autoscale-mode", "off")
    calamari.ceph("osd", "pool", "application", "enable", POOL, "rbd")
    calamari.cluster.wait_for_health()
    host = calamari.cluster.hosts[1].name
    reservations = calamari.cluster_path("host_reservation")
    created = calamari.admin.post(reservations, {"host": host})
    assert created.status_code == 201, created.text
    path = f"{reservations}/{created.json()['id']}"
    try:
        calamari.wait_for(lambda: calamari.admin.get(path).json()["granted_at"], 120)
        yield host
    finally:
        calamari.admin.patch(f"work_pause/{calamari.fsid}", {"paused": False})
        calamari.admin.post(f"{path}/cancel", {})
        calamari.ceph("osd", "pool", "rm", POOL, POOL, "--yes-i-really-really-mean-it")


def pretend_restore(route: Route) -> None:
    pauses = route.fetch().json()
    route.fulfill(json=[pause | {"after_restore": pause["paused"]} for pause in pauses])


def test_a_cluster_is_paused_and_resumed(ui: Ui, calamari: Calamari) -> None:
    path = f"work_pause/{calamari.fsid}"
    ui.open("/work")
    ui.button("Pause").click()
    ui.field("Reason").fill("power cut")
    ui.confirm("Pause")
    ui.open("")
    expect(ui.page.get_by_text("Reason: power cut")).to_be_visible(timeout=PATIENCE)

    ui.page.route("**/api/v2/work_pause", pretend_restore)
    ui.page.get_by_role("link", name="Show the work").click()
    expect(ui.page.get_by_text("A backup was restored")).to_be_visible(timeout=PATIENCE)
    assert violations(ui.page) == []
    ui.button("Resume").click()
    expect(ui.dialog.get_by_role("button", name="Resume")).to_be_disabled()
    cluster = calamari.admin.get(path).json()["cluster"]
    ui.field(f"Type {cluster} to confirm").fill(cluster)
    ui.confirm("Resume")
    ui.page.unroute_all(behavior="wait")
    assert not calamari.admin.get(path).json()["paused"]


def test_an_old_reply_does_not_let_a_host_go_down(ui: Ui, granted_host: str) -> None:
    ui.open("hosts")
    card = ui.card("Reservations")
    ui.menu(f"the reservation of {granted_host}", "Check again")
    expect(ui.toast("was checked again")).to_be_visible(timeout=DONE)
    expect(card).to_contain_text("May go down", timeout=DONE)
    held = Held()
    ui.page.route("**/host_reservation", held)
    expect(card).to_contain_text("Do not take it down", timeout=DONE)
    expect(card).not_to_contain_text("may go down", ignore_case=True)
    held.let_go()


@pytest.mark.parametrize("role", ["readonly", "ui tasks"])
def test_a_role_sees_what_it_may_read(
    browser: Browser, calamari: Calamari, granted_host: str, role: str
) -> None:
    username = "ui-work"
    password = "a-quiet-harbour-9"
    grants = {"cluster": ["read"], "task": ["read"]}
    calamari.admin.post("role", {"name": "ui tasks", "grants": grants})
    calamari.admin.post("user", {"username": username, "password": password, "role": role})
    try:
        session = session_of(browser, calamari.url, username, password)
        with browser.new_context(base_url=calamari.url, storage_state=session) as context:
            ui = Ui(context.new_page(), calamari.fsid)
            ui.open("/work")
            reads_all = role == "readonly"
            expected = granted_host if reads_all else "No work is running"
            expect(ui.card("Unfinished work")).to_contain_text(expected, timeout=PATIENCE)
            expect(ui.card("Automatic changes")).to_be_visible(visible=reads_all)
            expect(ui.button("Pause")).to_have_count(0)
            expect(ui.page.locator("#content [role=alert]")).to_have_count(0)
    finally:
        calamari.remove("user", username, "username")
        calamari.admin.delete("role/ui tasks")


def test_an_accepted_risk_breaks_the_grant(ui: Ui, calamari: Calamari, granted_host: str) -> None:
    ui.open("pools")
    ui.menu(POOL, "Edit")
    ui.field("Minimum replicas for I/O (min_size)").fill("3")
    assert "must be able to go down" in ui.accept_all_risks()
    try:
        ui.confirm("Save")
        ui.open("/work")
        expect(ui.row("Needs a person")).to_contain_text(granted_host, timeout=DONE)
        assert violations(ui.page) == []
        assert cut_off(ui.page) == []
        ui.page.get_by_role("link", name=f"Reservation of {granted_host}").click()
        card = ui.card("Reservations")
        expect(card.locator("[data-verdict=error]")).to_be_visible(timeout=PATIENCE)
        expect(card).not_to_contain_text("May go down")
    finally:
        calamari.ceph("osd", "pool", "set", POOL, "min_size", "2")
    expect(card).to_contain_text("May go down", timeout=DONE)


@pytest.mark.usefixtures("granted_host")
def test_a_risk_is_accepted_for_several_osds(ui: Ui, calamari: Calamari) -> None:
    ui.open("osds")
    ui.select("osd.0", "osd.2").get_by_role("button", name="Mark out").click()
    expect(ui.dialog.get_by_test_id("checks")).to_contain_text("could stop I/O", timeout=DONE)
    assert "must be able to go down" in ui.accept_all_risks()
    ui.type_if_demanded("2 OSDs")
    try:
        ui.confirm("Mark out")
        ui.done("mark 2 OSDs out")
    finally:
        calamari.ceph("osd", "in", "0", "2")
