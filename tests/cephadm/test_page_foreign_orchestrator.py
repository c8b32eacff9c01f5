"""The pages of hosts, services and OSDs for a cluster of cephadm or Rook. Its rows are scripted."""

from __future__ import annotations

import re
from typing import Any

import pytest
from playwright.sync_api import Route, expect

from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, cut_off
from tests.fixtures.ui.kit import States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

SEEN = {"why_no_commands": "", "request": None, "checked_at": "2026-01-01T00:00:00+00:00"}
WAITS = {"why": "", "waiting_since": None}
RISK = {"code": "no_manager", "detail": "n1 cannot stop", "accept": ["no_manager:mgr.a"]}


class Orchestrator:
    """Answers for the orchestrator in place of the server, and notes the changes that it is sent."""

    def __init__(self, ui: Ui, calamari: Calamari, backend: str = "cephadm") -> None:
        self.sent: list[tuple[str, Any]] = []
        self.admits = True
        self.fqdn = calamari.cluster.host_of("osd.0").fqdn
        fsid = ui.fsid

        def offered(*commands: str) -> dict[str, Any]:
            if backend == "rook":
                return SEEN | {"commands": [], "why_no_commands": "Rook runs this cluster"}
            return SEEN | {"commands": commands}

        def host(name: str, fqdn: str, *daemons: str) -> dict[str, Any]:
            named = {"id": f"{name}.{fsid}", "name": name, "fqdn": fqdn, "daemons": daemons}
            rest = {"backend": backend, "status": "ok", "labels": [], "location": {}}
            return named | rest | WAITS | offered("enter_maintenance", "drain")

        # fmt: off
        self.state = offered("start_upgrade", "update") | {
            "id": fsid, "name": "ceph", "backend": backend, "paused": False, "waiting": [],
            "working": [], "upgrade": None, "unknown": []}
        daemon = offered("restart", "stop", "redeploy") | {
            "id": "osd.0", "type": "osd", "daemon_id": "0", "host": "n1", "state": "running",
            "why": "", "stopped": None}
        service = WAITS | offered("restart", "redeploy") | {
            "id": "osd.all", "type": "osd", "placement": "*", "unmanaged": False, "running": 1,
            "size": 1, "daemons": ["osd.0"], "status": "ok", "changed_at": None}
        disk = offered("make_osd") | {
            "id": "n1:sdb", "host": "n1", "path": "/dev/sdb", "device_id": "", "vendor": "",
            "model": "", "type": "hdd", "size": 2**40, "available": True, "osd": None, "holds": [],
            "kept_empty": False, "identity": ""}
        self.rows: dict[str, Any] = {
            "orchestrator": self.state, "host": [host("n1", self.fqdn, "osd.0"), host("n9", "n9")],
            "daemon": [daemon], "daemon/osd.0": daemon, "service": [service], "disk": [disk],
            "osd_removal": []}
        # fmt: on
        own = "orchestrator|host|daemon|service|disk|osd_removal"
        self._path = re.compile(rf"/api/v2/(?:cluster/{fsid}/)?((?:{own})(?:/.*)?)$")
        ui.page.route(self._path, self._answer)
        (cluster,) = calamari.admin.get("cluster").json()
        listed = [cluster | {"release": 20}]
        ui.page.route("**/api/v2/cluster", lambda route: route.fulfill(json=listed))

    def _answer(self, route: Route) -> None:
        (path,) = self._path.findall(route.request.url)
        if route.request.method != "GET":
            self.sent.append((path, route.request.post_data_json))
            route.fulfill(json={})
        elif path.endswith("/ok_to_stop"):
            risks = [] if self.admits else [RISK]
            route.fulfill(
                json={"ok_to_stop": self.admits, "reason": RISK["detail"], "risks": risks}
            )
        else:
            route.fulfill(json=self.rows.get(re.sub("^(orchestrator)/.*", r"\1", path), {}))


def has_menu(ui: Ui, row: str, *items: str) -> None:
    ui.button(f"Actions for {row}").click(timeout=PATIENCE)
    expect(ui.page.get_by_role("menuitem")).to_have_text(list(items), timeout=PATIENCE)
    ui.button(f"Actions for {row}").click()


def test_a_host_is_added_and_activated_and_a_spec_is_edited(ui: Ui, calamari: Calamari) -> None:
    cephadm, text = Orchestrator(ui, calamari), "service_type: osd\nservice_id: all\n"
    cephadm.rows["host"][1] |= {"status": "new", "commands": ["activate"]}
    cephadm.rows["service"][0] |= {"commands": ["replace"], "text": text, "spec": {"other": 1}}
    disk = {"host": "n1", "disk": "/dev/sdb", "db": None, "wal": None}
    plan = {"service": "osd.all", "adds": [], "removes": [], "osds": [disk], "notes": []}
    ui.page.route("**/service_plan", lambda route: route.fulfill(json=[plan]))
    ui.open("hosts")
    ui.menu("n9", "Activate")
    ui.confirm("Activate")
    assert cephadm.sent.pop()[0] == f"host/n9.{ui.fsid}/activate"
    ui.button("Add a host").click()
    ui.field("Host name").fill("n10")
    ui.confirm("Add the host")
    assert cephadm.sent.pop()[1].items() >= {"name": "n10", "cluster": ui.fsid}.items()
    ui.page.get_by_role("tab", name="Services").click()
    ui.menu("osd.all", "Edit")
    ui.dialog.get_by_role("textbox").first.fill(text + "unmanaged: false")
    expect(ui.dialog).to_contain_text("n1: create an OSD on /dev/sdb")
    ui.confirm("Save")
    assert cephadm.sent.pop() == ("service/osd.all", {"spec": text + "unmanaged: false"})


def test_cephadms_hosts_disks_and_services_offer_what_the_server_lists(
    ui: Ui, calamari: Calamari
) -> None:
    cephadm = Orchestrator(ui, calamari)
    ui.open("hosts")
    # It has no daemons and no agent, so only cephadm knows it.
    has_menu(ui, "n9", "Check the agent", "Graphs", "Start maintenance", "Drain the host")
    cephadm.admits = False
    ui.menu(cephadm.fqdn, "Drain the host")
    ui.accept_risks("n1 cannot stop")
    ui.type_if_demanded("n1")
    ui.confirm("Drain the host")
    assert cephadm.sent.pop() == (f"host/n1.{ui.fsid}/drain", {"accept_risks": RISK["accept"]})

    ui.page.get_by_role("tab", name="Disks").click()
    has_menu(ui, "n1:sdb", "Create OSD")
    ui.page.get_by_role("tab", name="Services").click()
    has_menu(ui, "osd.all", "Restart", "Redeploy")
    has_menu(ui, "all services", "Pause")
    expect(ui.button("Add a service")).to_be_visible()
    ui.menu("osd.all", "Restart")
    ui.confirm("Restart")
    assert cephadm.sent.pop() == ("service/osd.all/restart", {})

    ui.button("Upgrade Ceph").click()
    ui.field("Version").fill("20.2.5")
    ui.dialog.get_by_label("Type ceph to confirm").fill("ceph")
    upgrade = WAITS | {"version": "20.2.5", "done": 1, "left": ["osd.0"], "paused": False}
    cephadm.state |= {"upgrade": upgrade, "commands": ["pause_upgrade", "stop_upgrade"]}
    ui.confirm("Start the upgrade")
    assert cephadm.sent.pop() == (f"orchestrator/{ui.fsid}/start_upgrade", {"version": "20.2.5"})
    expect(ui.page.get_by_text("1 of 2 daemons have been upgraded")).to_be_visible(timeout=PATIENCE)
    States.judge(ui.page, "upgrade")
    assert cut_off(ui.page) == []
    ui.button("Pause the upgrade").click()
    ui.confirm("Pause the upgrade")
    assert cephadm.sent == [(f"orchestrator/{ui.fsid}/pause_upgrade", {})]


def test_a_replacement_by_cephadm_says_that_the_old_disk_is_erased(
    ui: Ui, calamari: Calamari
) -> None:
    cephadm = Orchestrator(ui, calamari)
    ui.open("osds/0?tab=replace")
    expect(ui.page.get_by_text("cephadm drains and destroys")).to_be_visible(timeout=PATIENCE)
    ui.button("Replace the disk").click()
    expect(ui.dialog).to_contain_text("cephadm erases its disk")
    ui.dialog.get_by_label("Type osd.0 to confirm").fill("osd.0")
    # fmt: off
    cephadm.rows["osd_removal"] = [{
        "osd": 0, "host": "n1", "disk": "", "replace": True, "phase": "waiting_for_disk",
        "status": "", "pgs": None, "new_disk": "", "new_disks": ["/dev/sdb"], "commands": ["update"]}]
    # fmt: on
    ui.confirm("Replace the disk")
    assert cephadm.sent.pop() == ("osd_removal", {"osd": 0, "replace": True, "zap": True})
    ui.button("Use /dev/sdb").click(timeout=PATIENCE)
    ui.confirm("Use it")
    assert cephadm.sent == [("osd_removal/0", {"new_disk": "/dev/sdb"})]


def test_rooks_clusters_have_lists_and_no_actions(ui: Ui, calamari: Calamari) -> None:
    Orchestrator(ui, calamari, "rook")
    ui.open("hosts")
    expect(ui.page.get_by_text("Calamari only lists them")).to_be_visible(timeout=PATIENCE)
    has_menu(ui, "n9", "Check the agent", "Graphs")
    for tab, row in (("Services", "osd.all"), ("Disks", "/dev/sdb")):
        ui.page.get_by_role("tab", name=tab).click()
        expect(ui.row(row)).to_be_visible(timeout=PATIENCE)
        expect(ui.page.get_by_role("button", name=re.compile("Actions for|Upgrade"))).to_have_count(
            0
        )
    ui.open("osds/0?tab=replace")
    expect(ui.page.get_by_text("Rook runs this cluster")).to_be_visible(timeout=PATIENCE)
    expect(ui.button("Replace the disk")).to_have_count(0)
