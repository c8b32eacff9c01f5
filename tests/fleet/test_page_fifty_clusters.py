"""Three real clusters without agents, beside 47 simulated ones. The tests build on each other.

With CALAMARI_SHOTS=DIRECTORY, the pages are saved as pictures."""

from __future__ import annotations

import os
import platform
import shlex
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from statistics import median
from types import SimpleNamespace

import pytest
from playwright.sync_api import expect

from calamari_demo import ports, processes
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec
from calamari_demo.server import CalamariServer
from calamari_sim.control import Shape
from calamari_sim.stack import SimulatedStack
from tests.fixtures.connected import access_to
from tests.fixtures.stack import SETTINGS, Stack
from tests.fixtures.ui.browser import admin_session
from tests.fixtures.ui.kit import States, Ui

pytestmark = [
    pytest.mark.slow,
    pytest.mark.rotating("ceph20"),
    pytest.mark.alone,
    pytest.mark.timeout(600),
]

SITES = {"prod": "berlin", "backup": "paris", "lab": "berlin"}
THREE_HOSTS_EACH = Shape(hosts=3 * 47, clusters=47, osds_per_host=1)
"""With fewer hosts than replicas, each row would be taller, to explain its undersized PGs."""
SLOW = 40_000
WHEN_LISTED = """new MutationObserver(() => {
  if (document.querySelector("[data-testid=fleet-cluster]")) window.listedAt ??= performance.now();
}).observe(document, {childList: true, subtree: true})"""


@pytest.fixture(scope="module")
def fleet(new_path):
    home = new_path("fleet")
    with ExitStack() as cleanup:

        def first_port():
            cleanup.callback((band := ports.claim_band(600)).release)
            return band.start

        cleanup.callback(processes.sweep, home)
        simulated = SimulatedStack(home, port := first_port(), THREE_HOSTS_EACH, SETTINGS)
        simulated.server = CalamariServer(
            home / "srv", port, simulated.salt.master_config, SETTINGS, carbon_port=port + 10
        )
        with ThreadPoolExecutor() as other:  # Playwright has the event loop of this thread
            other.submit(simulated.start, copy_keys=True).result()
        stack, real = Stack(simulated.server), {}
        for name, site in SITES.items():
            spec = ClusterSpec(first_port(), mons=1, osds=1 if name == "backup" else 3)
            real[name] = ceph = CephCluster.create(home / name, spec)
            ceph.wait_for_health()
            access = access_to(ceph, "read_only")
            if name == "lab":
                create = stack.admin.get("connection_profile/read_only").json()["listing_command"]
                ceph.command("auth caps", entity=access["user"], caps=shlex.split(create)[4:])
            assert stack.admin.post("connection", access | {"name": name}).status_code == 201
            stack.server.wait_for_cluster(ceph.fsid)
            assert (
                stack.admin.patch(f"cluster/{name}", {"labels": {"site": site}}).status_code == 200
            )
        processes.run(["rbd", "-c", real["lab"].conf, "create", "vm-100-disk-0", "--size=4M"])
        real["lab"].command("osd pool set", pool="rbd", var="min_size", val="1")
        real["backup"].stop()
        real["prod"].command("osd set", key="noup")
        real["prod"].command("osd down", ids=["1"])
        stack.wait_for(
            lambda: [row["name"] for row in stack.admin.rows("fleet")[:2]] == ["backup", "prod"],
            120,
            2,
        )
        yield SimpleNamespace(stack=stack, **real)


@pytest.fixture
def ui(browser, fleet):
    state, size = admin_session(browser, fleet.stack.server), {"width": 1280, "height": 900}
    context = browser.new_context(
        base_url=fleet.stack.url, storage_state=state, viewport=size, reduced_motion="reduce"
    )
    yield Ui(context.new_page(), fleet.prod.fsid)
    context.close()


def judge(ui, name):
    """In both themes, and on a phone."""
    States.judge(ui.page, name)
    for width in (390, 1280):
        ui.page.set_viewport_size({"width": width, "height": 900})
        ui.page.wait_for_timeout(300)
        for theme in ("dark", "light") if (place := os.environ.get("CALAMARI_SHOTS")) else ():
            ui.page.emulate_media(color_scheme=theme)
            ui.page.wait_for_timeout(300)
            ui.page.screenshot(path=f"{place}/{name}-{width}-{theme}.png")
        assert ui.page.evaluate("document.documentElement.scrollWidth") <= width, name


def test_the_lost_one_and_the_one_with_an_incident_come_first(ui, fleet):
    ui.open("/")
    rows = ui.page.get_by_test_id("fleet-cluster")
    expect(rows).to_have_count(50, timeout=SLOW)
    expect(rows.nth(0).get_by_role("link").first).to_have_text("backup")
    expect(rows.nth(0).locator("[data-verdict=ok]")).to_have_count(0)
    expect(rows.nth(1)).to_contain_text("prod", timeout=SLOW)
    ui.page.set_viewport_size({"width": 1440, "height": 900})
    expect(rows.nth(14)).to_be_in_viewport(ratio=0.99)
    judge(ui, "fleet")


def test_a_label_narrows_every_tab(ui, fleet):
    ui.open("/clusters")
    ui.menu("lab", "Edit the labels")
    ui.field("Labels").fill("site = berlin, env=test")
    ui.confirm("Save the labels")
    expect(ui.button("env=test")).to_be_visible(timeout=SLOW)
    ui.button("site=berlin").click()
    expect(ui.page.get_by_test_id("fleet-cluster")).to_have_count(2)
    judge(ui, "berlin")
    for tab, text in {
        "Findings": "lab, prod",
        "Incidents": "noup",
        "Events": "Connected to cluster lab",
        "Requests": "There has been no request",
        "Alerts": "The pool rbd accepts writes without redundancy",
    }.items():
        ui.page.get_by_role("tab", name=tab).click()
        expect(ui.page.get_by_role("tabpanel")).to_contain_text(text, timeout=2 * SLOW)
        expect(ui.page.get_by_role("tabpanel").get_by_role("link", name="backup")).to_have_count(0)
        judge(ui, tab.lower())


def test_the_search_finds_an_image_of_another_cluster_and_names_its_gaps(ui, fleet):
    fleet.stack.wait_for(
        lambda: fleet.stack.admin.get("search?text=vm-100&label=site=berlin").json()["hits"], 60, 1
    )
    gaps = fleet.stack.admin.get("search?text=vm-100&label=site=berlin").json()["gaps"]
    assert [(gap["cluster"], gap["resource"]) for gap in gaps] == [("prod", "rbd_image")]
    ui.open("/cluster/prod/pools")
    ui.page.wait_for_url(f"**/cluster/{fleet.prod.fsid}/pools")
    ui.page.keyboard.press("Control+k")
    box, options = ui.dialog.get_by_role("combobox"), ui.dialog.get_by_role("option")
    for text in ("checkup", "alerts", "token", "noout", "osd_max_backfills", "vm-100-disk-0"):
        box.fill(text)
        expect(options.first).to_contain_text(text, ignore_case=True, timeout=SLOW)
    expect(ui.dialog).to_contain_text("Not fully searched (backup)")
    judge(ui, "search")
    options.filter(has_text="lab ·").click()
    ui.page.wait_for_url(f"**/cluster/{fleet.lab.fsid}/images/rbd/vm-100-disk-0")


def test_a_host_without_an_agent_has_its_own_name_cephs_facts_and_one_note(ui, fleet):
    ui.open(f"/cluster/{fleet.lab.fsid}")
    expect(ui.page.get_by_role("group", name="OSDs", exact=True)).to_be_visible(timeout=SLOW)
    expect(ui.page.get_by_role("group", name="NFS")).to_have_count(0)
    judge(ui, "overview")
    ui.open(f"/cluster/{fleet.lab.fsid}/hosts")
    ui.page.get_by_role("link", name="node1", exact=True).click()
    expect(ui.page.get_by_role("heading", level=1)).to_have_text("node1")
    expect(ui.card("Machine")).to_contain_text(platform.release(), timeout=SLOW)
    expect(ui.page.locator("#content")).to_contain_text(fleet.lab.ceph("version").split()[2])
    judge(ui, "host")
    ui.page.get_by_role("tab", name="Graphs").click()
    expect(ui.page.get_by_text("These graphs need an agent")).to_be_visible(timeout=SLOW)
    expect(ui.page.get_by_role("tabpanel").locator("section")).to_have_count(0, timeout=SLOW)
    judge(ui, "graphs")
    ui.open("/connections/new")
    ui.page.get_by_label("Also list images").check()
    expect(ui.page.get_by_text("object_prefix rbd_directory")).to_be_visible()
    judge(ui, "connect")


def test_the_page_is_usable_within_a_second_and_follows_a_change_within_two(ui, fleet):
    ui.page.add_init_script(WHEN_LISTED)
    lab, loads, changes = ui.page.locator(f"[data-fsid='{fleet.lab.fsid}']"), [], []
    for number in range(5):
        ui.open("/")
        expect(lab).to_be_attached(timeout=SLOW)
        loads.append(ui.page.evaluate("window.listedAt") / 1000)
        fleet.lab.command("osd unset" if number % 2 else "osd set", key="norebalance")
        began = time.monotonic()
        assert processes.wait_until(
            lambda is_unset=number % 2: ("norebalance flag(s) set" in lab.inner_html()) != is_unset,
            60,
        )
        changes.append(time.monotonic() - began)
    print(f"usable after {loads}, changed after {changes}")
    assert median(loads) <= 1
    assert median(changes) <= 2
