"""Services and disks of the rack's cluster, changed in a real browser."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from playwright.sync_api import expect

from tests.fixtures.deployed import Deployed
from tests.fixtures.ui.browser import PATIENCE, admin_session, chromium, violations
from tests.fixtures.ui.kit import Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

LONG = 200_000


@pytest.fixture
def ui(deployed: Deployed) -> Iterator[Ui]:
    with chromium() as browser:
        state = admin_session(browser, deployed.managed.server)
        context = browser.new_context(
            base_url=deployed.managed.url, storage_state=state, reduced_motion="reduce"
        )
        yield Ui(context.new_page(), deployed.fsid)


def test_a_service_is_previewed_added_and_removed(ui: Ui, deployed: Deployed) -> None:
    ui.open("hosts?tab=services")
    ui.button("Add from YAML").click()
    ui.field("Service spec").fill("service_type: crash\nplacement: {host_pattern: '*2'}")
    expect(ui.dialog).to_contain_text("n2", timeout=PATIENCE)
    ui.confirm("Add a service")
    expect(ui.row("crash")).to_contain_text("1 of 1", timeout=LONG)
    assert violations(ui.page) == []
    ui.button("Add from YAML").click()
    ui.field("Service spec").fill("service_type: crash\nplacement: {host_pattern: '*3'}")
    expect(ui.dialog).to_contain_text("crash exists already. Edit it", timeout=PATIENCE)
    ui.button("Cancel").click()
    ui.menu("crash", "Remove")
    ui.dialog.get_by_label("Type crash to confirm").fill("crash")
    ui.confirm("Remove")
    expect(ui.row("crash")).to_have_count(0, timeout=LONG)
    assert not deployed.daemons("crash")


def test_a_new_location_names_the_osds_that_it_moves(ui: Ui, deployed: Deployed) -> None:
    ui.open("hosts")
    ui.menu(deployed.hosts["n4"].fqdn, "Edit labels and location")
    ui.field("CRUSH location").fill("root=ssd")
    (disk,) = deployed.get("disk?host=n4")
    expect(ui.dialog.get_by_test_id("checks")).to_contain_text(f"osd.{disk['osd']}", timeout=LONG)


def test_a_stopped_osd_says_who_stopped_it(ui: Ui, deployed: Deployed) -> None:
    (disk,) = deployed.get("disk?host=n4")
    path = deployed.path(f"daemon/osd.{disk['osd']}")
    ui.open(f"osds/{disk['osd']}")
    expect(ui.page).to_have_title(f"osd.{disk['osd']} · lab · Calamari")
    why = ui.card(f"Why osd.{disk['osd']} is down")
    deployed.wait_for_request(deployed.admin.post(f"{path}/stop", {"force": True}))
    try:
        expect(why).to_contain_text("Stopped by admin", timeout=PATIENCE)
        deployed.managed.restart("cthulhu")
        ui.open(f"osds/{disk['osd']}")
        expect(why).to_contain_text("Stopped by admin", timeout=PATIENCE)
        assert violations(ui.page) == []
    finally:
        deployed.until(lambda: deployed.admin.post(f"{path}/start").status_code == 202)
    deployed.wait_until_settled()
    assert deployed.admin.get(path).json()["stopped"] is None


def test_a_stop_shows_what_the_admission_check_says(ui: Ui, deployed: Deployed) -> None:
    (gateway,), (manager, _) = deployed.daemons("rgw").values(), deployed.daemons("mgr").values()
    for row, text, risky in (
        (manager, "Nothing becomes unavailable", False),
        (gateway, "no daemon would serve rgw.web", True),
    ):
        ui.open(f"hosts/{deployed.hosts[row['host']].fqdn}")
        ui.menu(row["id"], "Stop")
        expect(ui.dialog).to_contain_text(text, timeout=PATIENCE)
        expect(ui.dialog.get_by_label(f"Type {row['id']} to confirm")).to_have_count(int(risky))
        assert violations(ui.page) == []
    path = f"host/{gateway['host']}"
    assert "rgw.web" in deployed.admin.get(f"{path}/ok_to_stop").json()["reason"]
    assert deployed.admin.post(f"{path}/enter_maintenance").json()["field"] == "accept_risks"


def test_a_removal_that_the_manager_cannot_judge_says_so_and_raises_an_alert(
    ui: Ui, deployed: Deployed
) -> None:
    def ceph(line: str) -> None:
        deployed.hosts["n1"].run("ceph", *line.split())

    (disk,) = deployed.get("disk?host=n4")
    (rule,) = deployed.admin.get("alert_rule?scope=wait").json()
    # No OSD gets this pool's PG, so its state stays unknown
    ceph("osd crush add-bucket nowhere root")
    ceph("osd crush rule create-replicated nowhere nowhere host")
    ceph("osd pool create nowhere 1 1 replicated nowhere")
    try:
        deployed.admin.patch(f"alert_rule/{rule['id']}", {"threshold": 0.05})
        assert (
            deployed.admin.post(deployed.path("osd_removal"), {"osd": disk["osd"]}).status_code
            == 201
        )
        ui.open(f"osds/{disk['osd']}?tab=replace")
        reason = "1 pgs have unknown state; cannot draw any conclusions (for "
        expect(ui.page.get_by_text(reason)).to_be_visible(timeout=LONG)
        deployed.until(lambda: deployed.get("alert?scope=wait"))
        ui.open("health?tab=alerts")
        expect(ui.row(f"osd.{disk['osd']}")).to_contain_text(rule["name"], timeout=PATIENCE)
    finally:
        deployed.admin.delete(deployed.path(f"osd_removal/{disk['osd']}"))
        deployed.admin.patch(f"alert_rule/{rule['id']}", {"threshold": rule["threshold"]})
        ceph("config set mon mon_allow_pool_delete true")
        ceph("osd pool rm nowhere nowhere --yes-i-really-really-mean-it")
        ceph("config rm mon mon_allow_pool_delete")
        ceph("osd crush rule rm nowhere")
        ceph("osd crush rm nowhere")
    deployed.wait_until_settled()


@pytest.mark.parametrize("can_drain", [True, False], ids=["drained", "not drained"])
def test_a_disk_is_replaced_without_a_shell(ui: Ui, deployed: Deployed, can_drain: bool) -> None:
    (old,) = deployed.get("disk?host=n4")
    if not can_drain:  # three replicas then have only two other hosts
        (other,) = deployed.get("disk?host=n3")
        deployed.says(f"osd out {other['osd']}")
    ui.open(f"osds/{old['osd']}?tab=replace")
    ui.button("Replace the disk").last.click()
    ui.confirm("Replace the disk")
    if not can_drain:
        ui.button("Skip draining").click(timeout=LONG)
        ui.dialog.get_by_label(f"Type osd.{old['osd']} to confirm").fill(f"osd.{old['osd']}")
        ui.accept_all_risks()
        ui.confirm("Skip draining")
    expect(ui.page.get_by_text("Pull the old disk out of n4")).to_be_visible(timeout=LONG)
    expect(ui.page.get_by_text("waits for a new disk in n4 (for ")).to_be_visible(timeout=PATIENCE)
    if not can_drain:
        deployed.says(f"osd in {other['osd']}")
    deployed.hosts["n4"].pull_disk(old["path"])
    deployed.hosts["n4"].add_disk()
    expect(ui.button("Replace the disk").last).to_be_visible(timeout=LONG)
    deployed.wait_until_settled()
    assert [row["osd"] for row in deployed.get("disk?host=n4")] == [old["osd"]]


def test_a_plan_with_risks_is_confirmed_and_applied_as_shown(ui: Ui, deployed: Deployed) -> None:
    deployed.wait_until_ready()
    before = deployed.declared()
    ui.open("/declared/lab")
    ui.button("Edit").click()
    ui.field("Cluster spec").fill("name: lab\nhosts: [n1, n2, n3, n4]\n")
    expect(ui.dialog).to_contain_text("Interrupts a service: Remove rgw.web", timeout=PATIENCE)
    expect(ui.button("Apply")).to_be_disabled()
    assert violations(ui.page) == []
    assert "rgw.web" in ui.accept_all_risks()
    ui.dialog.get_by_label("Type lab to confirm").fill("lab")
    # Meanwhile somebody applies a service, which adds a step to the plan
    crash = {"service_type": "crash", "placement": {"hosts": ["n2"]}}
    assert (
        deployed.admin.patch(f"orchestrator/{deployed.fsid}", {"paused": True}).status_code == 200
    )
    assert deployed.admin.post(deployed.path("service"), {"spec": crash}).status_code == 201
    ui.button("Apply").click()
    expect(ui.dialog).to_contain_text("nothing was applied", timeout=PATIENCE)
    expect(ui.dialog).to_contain_text("Deploy crash on n2", timeout=PATIENCE)
    assert deployed.declared()["version"] == before["version"]
    ui.accept_all_risks()
    ui.confirm("Apply")
    expect(ui.card("Plan")).to_contain_text("Interrupts a service", timeout=PATIENCE)
    assert deployed.admin.delete(deployed.path("service/crash")).status_code == 204
    ui.page.get_by_text(f"Version {before['version']}, by").click()
    ui.button(f"Revert to version {before['version']}").click()
    ui.type_if_demanded("lab")
    ui.confirm("Apply")
    assert (
        deployed.admin.patch(f"orchestrator/{deployed.fsid}", {"paused": False}).status_code == 200
    )
    assert deployed.declared()["document"] == before["document"]
    deployed.wait_until_ready()
