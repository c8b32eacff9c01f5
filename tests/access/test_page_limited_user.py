"""Roles and tokens get their clusters in the browser, and the pages work for who has only some."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

import pytest
from playwright.sync_api import Browser, expect

from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, session_of
from tests.fixtures.ui.kit import Ui

pytestmark = [
    pytest.mark.slow,
    pytest.mark.rotating("ceph20"),
    pytest.mark.usefixtures("no_limited_user_left"),
]

ROLE, NAME, PASSWORD = "ui limited", "ui-limited", "a-quiet-harbour-9"
GONE = "00000000-0000-4000-8000-000000000000"
PAGES = (
    *("", "health", "health?tab=alerts", "graphs", "events", "hosts", "hosts?tab=keys"),
    *("hosts/node1.calamari.demo", "osds", "osds/0", "crush", "pools", "pgs", "tasks", "images"),
    *("filesystems", "cephx", "configuration", "/clusters", "/work", "/declared", "/explorer"),
    *(f"/administration?tab={tab}" for tab in ("users", "roles", "tokens", "notifications")),
)


@pytest.fixture
def no_limited_user_left(calamari: Calamari) -> Iterator[None]:
    yield
    calamari.remove("user", NAME, "username")
    calamari.admin.delete(f"role/{ROLE}")


def make_role(calamari: Calamari, *fsids: str) -> None:
    grants = calamari.admin.get("role/superuser").json()["grants"]
    made = calamari.admin.post("role", {"name": ROLE, "grants": grants, "clusters": fsids})
    assert made.status_code == 201, made.text


@contextmanager
def limited_ui(browser: Browser, calamari: Calamari) -> Iterator[Ui]:
    make_role(calamari, calamari.fsid)
    calamari.admin.post("user", {"username": NAME, "password": PASSWORD, "role": ROLE})
    state = session_of(browser, calamari.url, NAME, PASSWORD)
    context = browser.new_context(
        base_url=calamari.url, storage_state=state, reduced_motion="reduce"
    )
    try:
        yield Ui(context.new_page(), calamari.fsid)
    finally:
        context.close()


def test_the_clusters_of_a_role_are_chosen(ui: Ui, calamari: Calamari) -> None:
    def saved() -> list[str] | None:
        ui.confirm("Save")
        return calamari.admin.get(f"role/{ROLE}").json()["clusters"]

    make_role(calamari, GONE)
    ui.open("/administration?tab=roles")
    ui.menu(ROLE, "Edit")
    ui.dialog.get_by_role("checkbox", name="ceph", exact=True).check()
    assert saved() == sorted([GONE, calamari.fsid])
    expect(ui.row(ROLE)).to_contain_text("ceph", timeout=PATIENCE)
    ui.menu(ROLE, "Edit")
    ui.dialog.get_by_role("switch", name="Limit to some clusters").click()
    assert saved() is None
    expect(ui.row(ROLE).get_by_role("cell", name="all", exact=True)).to_be_visible(timeout=PATIENCE)
    ui.menu(ROLE, "Edit")
    ui.dialog.get_by_role("switch", name="Limit to some clusters").click()
    assert saved() == []


def test_no_page_is_refused_anything(browser: Browser, calamari: Calamari) -> None:
    with limited_ui(browser, calamari) as ui:
        wrong: list[str] = []
        ui.page.on("pageerror", lambda error: wrong.append(str(error)))
        ui.page.on("response", lambda it: it.status in (403, 404, 500) and wrong.append(it.url))
        for where in PAGES:
            ui.open(where)
            expect(ui.page.locator("#content [aria-busy=true]")).to_have_count(0, timeout=PATIENCE)
        assert wrong == []

        ui.open("/administration?tab=tokens")
        ui.button("Create token").click()
        ui.field("Name").fill("one cluster")
        ui.field("Your password").fill(PASSWORD)
        ui.dialog.get_by_role("switch", name="Limit to some clusters").click()
        ui.dialog.get_by_role("checkbox", name="ceph", exact=True).check()
        ui.confirm_into("Create", "Your new token")
        (token,) = calamari.admin.get("auth/token?user=all&name=one+cluster").json()
        assert token["clusters"] == [calamari.fsid]

        calamari.admin.patch(f"role/{ROLE}", {"clusters": []})
        ui.page.goto("/")
        expect(ui.page.get_by_text("Your access is limited")).to_be_visible(timeout=PATIENCE)


def test_what_the_role_lacks_is_left_out_or_said_once(browser: Browser, calamari: Calamari) -> None:
    with limited_ui(browser, calamari) as ui:
        ui.page.goto(f"/cluster/{GONE}")
        expect(ui.page.get_by_text("This cluster does not exist")).to_be_visible(timeout=PATIENCE)
        expect(ui.page.get_by_text("not_found")).to_have_count(0)
        expect(ui.page.get_by_role("banner")).not_to_contain_text("ceph")
        ui.page.get_by_role("link", name="Go to the list of clusters").click()
        expect(ui.page.get_by_role("link", name="ceph", exact=True)).to_be_visible(timeout=PATIENCE)

        calamari.admin.patch(f"role/{ROLE}", {"grants": {"cluster": ["read"], "pool": ["read"]}})
        ui.page.reload()
        links = ui.page.locator("#navigation").get_by_role("link")
        expect(links.filter(has_text="Pools")).to_have_count(1, timeout=PATIENCE)
        expect(links.filter(has_text="OSDs")).to_have_count(0, timeout=PATIENCE)
        expect(links.filter(has_text="Buckets")).to_have_count(0)

        ui.open("pools", live=False)
        expect(ui.row("rbd")).to_contain_text("replicated_rule", timeout=PATIENCE)
        expect(ui.row("rbd").get_by_role("link")).to_have_text(["rbd"])
        ui.page.keyboard.press("Control+k")
        expect(ui.dialog.get_by_role("option", name="Pools").first).to_be_visible(timeout=PATIENCE)
        expect(ui.dialog.get_by_role("option", name="OSDs")).to_have_count(0)
        ui.open("osds", live=False)
        expect(ui.page.locator("#content h1")).to_have_text("Your role may not view this page")
