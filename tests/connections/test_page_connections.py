"""Connecting a cluster by its monitors' addresses and a key, and the pages of such a cluster."""

from __future__ import annotations

import re
import signal
import socket
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import Browser, Locator, Page, expect

from calamari_demo import processes
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.server import ADMIN
from tests.fixtures.connected import Bare, access_to, connected
from tests.fixtures.ui.browser import PATIENCE, concern, cut_off, osds_tile, sign_in
from tests.fixtures.ui.kit import DONE, States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(600)]

PASSWORD = "a-lantern-over-the-quay-7"
WRONG_KEY = "AQBAAAAAAAAAABAA" + "A" * 22 + "=="
KEPT = """JSON.stringify([location.href, history.state, {...localStorage}, {...sessionStorage}, document.cookie,
  [...document.querySelectorAll('input, textarea')].map((it) => it.value)])"""


def field(page: Page, label: str) -> Locator:
    return page.get_by_label(re.compile(rf"^{re.escape(label)}( \*)?$"))


def has_kept(page: Page, key: str) -> bool:
    return key in page.content() + page.evaluate(KEPT)


def signed_in(browser: Browser, bare: Bare, name: str, password: str) -> Page:
    context = browser.new_context(
        base_url=bare.url, reduced_motion="reduce", viewport={"width": 1280, "height": 900}
    )
    context.set_default_timeout(PATIENCE)
    page = context.new_page()
    page.goto("/")
    sign_in(page, name, password)
    expect(page.get_by_role("navigation", name="Pages")).to_be_visible(timeout=PATIENCE)
    return page


@pytest.fixture
def operator(browser: Browser, bare: Bare, ceph: CephCluster) -> Iterator[Ui]:
    """The superuser of a server without agents. No script may fail meanwhile."""
    page = signed_in(browser, bare, ADMIN, bare.server.password())
    errors: list[Any] = []
    page.on("pageerror", lambda error: errors.append(error))
    yield Ui(page, ceph.fsid)
    page.context.close()
    assert errors == []


@pytest.fixture
def access(bare: Bare, ceph: CephCluster) -> Iterator[dict[str, str]]:
    body = access_to(ceph, "manage")
    yield body
    bare.admin.delete(f"connection/{ceph.fsid}")
    ceph.command("auth del", entity=body["user"])


@pytest.fixture
def closed_port() -> Iterator[str]:
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        yield f"127.0.0.1:{unused.getsockname()[1]}"


def test_the_first_screen_has_the_command_and_names_a_bad_key_at_its_field(ui: Ui) -> None:
    page = ui.page
    page.route(re.compile(r"/api/v2/(cluster|key)$"), lambda route: route.fulfill(json=[]))
    page.goto("/")
    command = page.get_by_role("group", name="Command that creates the key")
    expect(command).to_contain_text("mon 'allow r' mgr 'allow r'", timeout=PATIENCE)
    page.get_by_role("radio", name="Manage").check()
    expect(command).to_contain_text("mon 'allow rw' mgr 'allow rw'")
    ui.button("Connect").click()
    expect(field(page, "Monitors")).to_be_focused()
    field(page, "Monitors").fill("127.0.0.1")
    field(page, "Key").fill("AQBcutoff")
    ui.button("Connect").click()
    refusal = re.compile("This is not a cephx key")
    expect(field(page, "Key")).to_have_accessible_description(refusal, timeout=PATIENCE)
    assert "AQBcutoff" not in page.content()
    expect(ui.card("Hosts with agents")).to_contain_text("Install a Salt minion")


def test_a_user_who_is_no_superuser_is_told_who_can_connect(browser: Browser, bare: Bare) -> None:
    made = bare.admin.post("user", {"username": "op", "password": PASSWORD, "role": "read/write"})
    page = signed_in(browser, bare, "op", PASSWORD)
    expect(page.get_by_text("Only a superuser can connect a cluster")).to_be_visible(
        timeout=PATIENCE
    )
    expect(field(page, "Key")).to_have_count(0)
    page.context.close()
    bare.admin.delete(f"user/{made.json()['id']}")


def test_faults_are_shown_at_their_fields_and_then_the_overview_opens(
    operator: Ui, access: dict[str, str], closed_port: str
) -> None:
    ui, page = operator, operator.page
    monitors, key = field(page, "Monitors"), field(page, "Key")
    expect(page.get_by_role("group", name="Command that creates the key")).to_be_visible(
        timeout=PATIENCE
    )
    States.judge(page, "first screen, loaded")
    monitors.fill(closed_port)
    field(page, "cephx user").fill(access["user"])
    key.fill(WRONG_KEY)
    ui.button("Connect").click()
    unreachable = re.compile(r"No monitor answers.*\(monitors_unreachable\)")
    expect(monitors).to_have_accessible_description(unreachable, timeout=PATIENCE)
    expect(page.get_by_text("What to do: Start the monitors")).to_be_visible()
    States.judge(page, "first screen, fault")

    monitors.fill(access["mon_host"])
    ui.button("Connect").click()
    expect(key).to_have_accessible_description(re.compile("monitors refuse"), timeout=PATIENCE)
    expect(key).to_be_focused()

    field(page, "cephx user").clear()
    key.fill(f"[{access['user']}]\n\tkey = {access['key']}\n")
    assert access["key"] not in page.content()
    ui.button("Connect").click()
    expect(page.get_by_text("Its key has the profile “Manage”")).to_be_visible(timeout=PATIENCE)
    assert not has_kept(page, access["key"])
    page.wait_for_url(f"**/cluster/{ui.fsid}", timeout=2 * DONE)
    expect(osds_tile(page)).to_contain_text("3 up", timeout=PATIENCE)
    expect(page.get_by_test_id("read-only")).to_have_count(0)
    assert not has_kept(page, access["key"])


def test_a_connection_is_made_from_files_and_is_checked_changed_and_deleted(
    operator: Ui, bare: Bare, access: dict[str, str], closed_port: str, tmp_path: Path
) -> None:
    ui, page = operator, operator.page
    ui.open("/explorer?tab=recorder", live=False)
    ui.button("Record").click()
    page.get_by_role("link", name="Connections").click()
    ui.button("Connect a cluster").click()
    page.get_by_text("ceph.conf and keyring", exact=True).click()
    field(page, "Text of ceph.conf").fill(
        f"[global]\nfsid = {ui.fsid}\nmon_host = {access['mon_host']},{closed_port}\n"
    )
    keyring = tmp_path / "keyring"
    keyring.write_text(f"[{access['user']}]\n\tkey = {access['key']}\n")
    with page.expect_file_chooser() as chooser:
        ui.button("Choose a keyring file").click()
    chooser.value.set_files(keyring)
    expect(field(page, "Text of the keyring")).to_have_value(keyring.read_text())
    field(page, "Name").fill("attic")
    States.judge(page, "files")
    ui.button("Connect").click()

    # A problem stays until it has been read, and then needs attention.
    problem = "1 of 4 monitors cannot be reached"
    expect(page.get_by_text(problem)).to_be_visible(timeout=PATIENCE)
    expect(ui.button("Open the overview")).to_be_enabled(timeout=2 * DONE)
    States.judge(page, "connected with a problem")
    ui.button("Open the overview").click()
    concern(page, problem).get_by_role("link").click()
    expect(ui.card("Problems")).to_contain_text(problem, timeout=PATIENCE)
    expect(ui.card("Addresses and user")).to_contain_text("[v2:127.0.0.1:")
    expect(ui.card("What the key allows")).to_contain_text("Manage: allowed")
    States.judge(page, "connection, loaded")
    ui.button("Check again").click()
    expect(ui.toast("The check found no problems.")).to_be_visible(timeout=PATIENCE)
    expect(ui.card("Problems")).to_have_count(0, timeout=PATIENCE)

    ui.button("Change").click()
    ui.field("Key").fill(WRONG_KEY)
    ui.dialog.get_by_role("button", name="Save").click()
    expect(ui.dialog).to_contain_text("monitors refuse", timeout=PATIENCE)
    States.judge(page, "change")
    ui.field("Key").fill(access["key"])
    ui.field("Monitors").fill(access["mon_host"])
    ui.field("Name").fill("cellar")
    ui.confirm("Save")
    expect(page.get_by_role("heading", name="cellar", level=1)).to_be_visible(timeout=PATIENCE)
    assert bare.admin.get(f"connection/{ui.fsid}").json()["mon_host"] == access["mon_host"]
    assert not has_kept(page, access["key"])

    page.get_by_role("navigation", name="Pages").get_by_role("link", name="Connections").click()
    expect(ui.row("cellar")).to_contain_text("connected", timeout=PATIENCE)
    States.judge(page, "connections")
    assert cut_off(page) == []
    page.get_by_role("link", name="cellar").click()
    ui.button("Delete").click()
    ui.dialog.get_by_label("Type cellar to confirm").fill("cellar")
    ui.confirm("Delete the connection")
    expect(page.get_by_text("No cluster is connected by key.")).to_be_visible(timeout=PATIENCE)
    assert bare.admin.get("cluster").json() == []

    page.get_by_role("link", name="API", exact=True).click()
    page.get_by_role("tab", name="Recorder").click()
    expect(page.get_by_role("tabpanel")).to_contain_text('"keyring":"…"')
    assert not has_kept(page, access["key"])


PAGES = (
    *("", "health", "graphs", "events", "pools", "pools/1", "images", "filesystems", "subvolumes"),
    *("nfs", "buckets", "s3users", "load", "cephx", "hosts", "hosts/node1", "osds", "osds/0"),
    "?details=1",
    *("crush", "pgs", "pgs/1.0", "tasks", "configuration", "/clusters", "/connections"),
)
FAILED = re.compile(
    r"Could not load the data|This part of the page failed|Try again|Page not found"
)


def settled(page: Page, where: str) -> str:
    """The text of the page, once all of its parts have been in sight and have loaded."""
    expect(page.locator("#content h1"), where).to_be_visible(timeout=PATIENCE)
    waiting = page.locator("#content [aria-busy=true], #content [aria-label='Loading…']")
    for _ in range(2):
        page.wait_for_timeout(300)
        expect(waiting, where).to_have_count(0, timeout=DONE)
    return page.locator("#content").inner_text()


def walk(ui: Ui) -> dict[str, str]:
    """The text of each page and tab."""
    ui.page.set_viewport_size({"width": 1280, "height": 2600})
    texts = {}
    for where in PAGES:
        ui.open(where, live=False)
        texts[where] = settled(ui.page, where)
        for tab in ui.page.get_by_role("tab").all()[1:]:
            tab.click()
            name = f"{where}: {tab.inner_text()}"
            texts[name] = settled(ui.page, name)
    return texts


@pytest.mark.parametrize("profile", ["read_only", "storage"])
def test_every_page_works_or_says_what_it_needs(
    operator: Ui, bare: Bare, ceph: CephCluster, profile: str
) -> None:
    with connected(bare, ceph, profile):
        texts = walk(operator)
    assert {where: text for where, text in texts.items() if FAILED.search(text)} == {}
    assert "3\nAll daemons running" in texts[""]
    assert "An agent on a host is optional" in texts["hosts"]
    assert "of this host need an agent on it" in texts["hosts/node1"]
    assert "This key belongs to the Calamari server" in texts["hosts: Minion keys"]
    assert "These graphs need an agent" in texts["hosts/node1: Graphs"]
    assert "Highest commit latency" in texts["?details=1"]
    assert ("Images cannot be listed" in texts["images"]) == (profile == "read_only")
    assert ("cannot change this cluster" in texts[""]) == (profile == "read_only")


def test_a_read_only_key_disables_changes_until_its_caps_are_extended(
    operator: Ui, bare: Bare, ceph: CephCluster
) -> None:
    ui, page = operator, operator.page

    def is_locked(button: str) -> None:
        submit = ui.dialog.get_by_role("button", name=button, exact=True)
        reason = re.compile("The key of client.conn-read_only is read-only")
        expect(submit).to_have_accessible_description(reason, timeout=PATIENCE)
        expect(ui.dialog.locator("[aria-busy=true]")).to_have_count(0, timeout=DONE)
        expect(submit).to_be_disabled()

    with connected(bare, ceph, "read_only"):
        ui.open("osds")
        ui.menu("osd.1", "Mark out")
        is_locked("Mark out")
        expect(ui.dialog.get_by_test_id("checks")).not_to_contain_text("could not be run")
        ui.accept_risks("could never be clean")
        expect(ui.dialog).to_contain_text("ceph osd out 1", timeout=PATIENCE)
        States.judge(page, "read-only dialog")

        # An alert rule is Calamari's own.
        ui.open("health?tab=alerts")
        ui.button("New rule").click()
        expect(ui.dialog.get_by_role("button", name="Create the rule")).to_be_enabled()
        expect(ui.dialog.get_by_test_id("read-only")).to_have_count(0)

        ui.open("pools")
        expect(ui.row("rbd")).to_be_visible(timeout=PATIENCE)
        States.judge(page, "read-only page")
        ui.button("Create pool").click()
        is_locked("Create")
        ui.dialog.get_by_role("link", name="How to allow changes").click()
        command = page.get_by_role("group", name="Command that allows “Manage”").inner_text()
        expect(ui.dialog).to_be_hidden()
        subprocess.run(["env", f"CEPH_CONF={ceph.conf}", "sh", "-c", command], check=True)
        expect(ui.card("What the key allows")).to_contain_text("Manage: allowed", timeout=DONE)
        page.get_by_role("link", name="Pools", exact=True).click()
        ui.button("Create pool").click()
        expect(ui.dialog.get_by_role("button", name="Create", exact=True)).to_be_enabled()
        expect(page.get_by_test_id("read-only")).to_have_count(0)


def test_the_banner_of_a_stale_cluster_leads_to_its_lost_connection(
    operator: Ui, bare: Bare, ceph: CephCluster
) -> None:
    ui, page = operator, operator.page
    with connected(bare, ceph, "manage"):
        ui.open("")
        found = processes.find(bare.server.directory)
        minion = [process.pid for process in found if process.name == "calamari-minion"]
        try:
            for pid in minion:
                processes.send(pid, signal.SIGSTOP)
            banner = page.get_by_test_id("stale-banner")
            expect(banner).to_be_visible(timeout=DONE)
            expect(concern(page, "The cluster is out of contact")).to_be_visible(timeout=DONE)
            States.judge(page, "stale")
            banner.get_by_role("link", name="Show the connection").click()
            expect(ui.card("Problems")).to_contain_text(
                "journalctl -u calamari-minion", timeout=DONE
            )
            States.judge(page, "lost")
        finally:
            for pid in minion:
                processes.send(pid, signal.SIGCONT)
        expect(page.get_by_text("Calamari receives")).to_be_visible(timeout=DONE)
