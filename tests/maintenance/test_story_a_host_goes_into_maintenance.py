"""A host gets more memory: its OSDs are kept from being marked out, it goes down, comes back."""

from __future__ import annotations

import re
from collections.abc import Iterator

import pytest
from playwright.sync_api import expect

from calamari_demo.cluster_spec import Host
from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, violations
from tests.fixtures.ui.kit import DONE, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(400)]


@pytest.fixture
def host(calamari: Calamari) -> Iterator[Host]:
    """The host whose OSD is stopped; the cluster is well before and afterwards."""
    calamari.cluster.wait_for_health()
    host = calamari.cluster.hosts[1]
    yield host
    calamari.ceph("osd", "unset-group", "noout", host.name)
    for number in osds_of(calamari, host):
        calamari.cluster.start_daemon(f"osd.{number}")
    calamari.cluster.wait_for_health()


def osds_of(calamari: Calamari, host: Host) -> list[int]:
    nodes = calamari.cluster.command("osd tree")["nodes"]
    children: list[int] = next(
        node["children"] for node in nodes if node["name"] == host.name and node["type"] == "host"
    )
    return children


def flags_of(calamari: Calamari, host: Host) -> list[str]:
    flags: list[str] = calamari.cluster.command("osd dump")["crush_node_flags"].get(host.name, [])
    return flags


def sound_hosts(calamari: Calamari) -> list[str]:
    """Those on which every daemon runs."""
    rows = calamari.admin.get(calamari.cluster_path("server")).json()
    found = [row["fqdn"] for row in rows if all(one["running"] for one in row["services"])]
    assert found
    return found


def test_a_host_goes_into_maintenance(ui: Ui, calamari: Calamari, host: Host) -> None:
    number, *_ = osds_of(calamari, host)
    osd = f"osd.{number}"
    ui.open("hosts")
    ui.menu(host.fqdn, "Start maintenance")
    checks = ui.dialog.get_by_test_id("checks")
    # The cluster itself was asked, and what it means is said.
    expect(checks).to_contain_text("Every placement group stays available", timeout=DONE)
    expect(checks).to_contain_text("2 of 3 monitors remain: quorum is kept")
    expect(ui.dialog).to_contain_text("Ceph does not mark them out")
    expect(ui.dialog).to_contain_text("systemctl stop ceph.target")
    ui.field("Expected back within").select_option("4 hours")
    ui.field("Reason").fill("more memory")
    assert violations(ui.page) == []
    ui.confirm("Start maintenance")
    card = ui.card("Reservations")
    expect(card).to_contain_text("May go down", timeout=DONE)
    assert flags_of(calamari, host) == ["noout"]

    # The daemons are stopped, as one does on the host.
    calamari.cluster.stop_daemon(osd)
    # A manager that another test has removed may still be remembered as one that does not run.
    stopped = re.compile(rf"{re.escape(osd)} down|\d down")
    expect(ui.row(host.fqdn)).to_contain_text(stopped, timeout=DONE)
    ui.page.get_by_text("Needs attention").click()
    for sound in sound_hosts(calamari):
        expect(ui.row(sound)).to_have_count(0)
    ui.page.get_by_role("link", name=host.fqdn).click()
    expect(card).to_contain_text("more memory", timeout=PATIENCE)
    assert violations(ui.page) == []

    # A second one at the same time would cost data its last copies: that is not done by a slip.
    other = calamari.cluster.hosts[2]
    ui.open(f"hosts/{other.fqdn}")
    ui.button("Start maintenance").click()
    expect(checks).to_contain_text("would stop serving I/O", timeout=DONE)
    start = ui.dialog.get_by_role("button", name="Start maintenance")
    expect(start).to_be_disabled()
    expect(ui.dialog.get_by_role("button", name="Mark its OSDs out first")).to_be_visible()
    ui.dialog.get_by_role("button", name="Cancel").click()

    # Back again.
    ui.open(f"hosts/{host.fqdn}")
    ui.menu(f"the reservation of {host.name}", "End maintenance")
    ui.confirm("End maintenance")
    expect(card).to_contain_text(f"Waiting for {osd} to be back", timeout=DONE)
    assert flags_of(calamari, host) == ["noout"]
    calamari.cluster.start_daemon(osd)
    expect(card).to_have_count(0, timeout=3 * DONE)
    assert flags_of(calamari, host) == []
