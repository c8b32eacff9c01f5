"""The hosts' page: servers, keys, monitors; the page of one host, and its doctor."""

from __future__ import annotations

import shutil
from collections.abc import Iterator

import pytest
from playwright.sync_api import expect

from calamari_demo.cluster_spec import Host
from calamari_demo.salt_cluster import minion_name
from calamari_demo.salt_master import fingerprint
from tests.fixtures.freezing import frozen
from tests.fixtures.release import ceph_release
from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, violations
from tests.fixtures.ui.kit import DONE, States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(300)]

STRANGERS = ("first.calamari.demo", "second.calamari.demo", "third.calamari.demo")


@pytest.fixture
def host(calamari: Calamari) -> Host:
    """Not the first, whose monitor mostly leads."""
    return calamari.cluster.hosts[2]


@pytest.fixture
def strangers(calamari: Calamari) -> Iterator[str]:
    """Keys that wait to be accepted, of hosts that do not exist; yields their fingerprint.

    They are copies of a real host's key: no minion can be made to come that often.
    """
    pki = calamari.salt.master_dir / "pki"
    real = pki / "minions" / calamari.cluster.hosts[0].fqdn
    shown = fingerprint(real)
    assert shown is not None
    for name in STRANGERS:
        shutil.copy(real, pki / "minions_pre" / name)
    yield shown
    for name in STRANGERS:
        calamari.salt.salt_key("-d", name, "-y")


def test_hosts_are_listed_and_one_shows_what_runs_on_it(
    ui: Ui, calamari: Calamari, host: Host
) -> None:
    ui.open("hosts")
    for each in calamari.cluster.hosts:
        row = ui.row(each.fqdn)
        expect(row).to_contain_text("online", timeout=PATIENCE)
        expect(row).to_contain_text("1 mon, 1 osd")
        expect(row).to_contain_text("ago")
        expect(row).to_contain_text("< 1 s")  # they share this machine's clock
    # Space comes with another call.
    expect(ui.row(host.fqdn)).to_contain_text("%", timeout=DONE)
    # The keyboard opens the row it stands on.
    ui.page.keyboard.press("j")
    ui.page.keyboard.press("Enter")
    first = calamari.cluster.hosts[0].fqdn
    expect(ui.page.get_by_role("heading", name=first, level=1)).to_be_visible(timeout=PATIENCE)
    daemons = ui.card("Daemons")
    expect(daemons.get_by_role("row").filter(has_text="mon.a")).to_contain_text(
        "running", timeout=PATIENCE
    )
    expect(ui.card("Host")).to_contain_text(f"{ceph_release()}.", timeout=PATIENCE)
    expect(ui.card("Machine")).to_contain_text("Linux", timeout=DONE)
    ui.page.get_by_role("tab", name="Events").click()
    expect(ui.card("Events").get_by_text(f"Added server {first}")).to_be_visible(timeout=PATIENCE)
    ui.page.get_by_role("tab", name="Graphs").click()
    expect(ui.card("Load average")).to_be_visible(timeout=PATIENCE)


def test_the_doctor_names_the_failed_check_and_sees_it_fixed(
    ui: Ui, calamari: Calamari, host: Host
) -> None:
    calamari.wait_for(
        lambda: calamari.admin.get(f"server/{host.fqdn}/doctor").json()["verdict"] == "ok", 90
    )
    links = ui.page.get_by_role("list", name=f"Checks of {host.fqdn}")
    contact = links.get_by_role("listitem").filter(has_text="Contact")
    with frozen(calamari, lambda process: process.name == minion_name(host)):
        ui.open(f"hosts/{host.fqdn}?tab=doctor")
        expect(contact).to_contain_text("failed", timeout=DONE)
        expect(contact).to_contain_text("did not respond within")
        # What to type, ready to be copied.
        fix = contact.get_by_role("group", name="What to do about: Contact")
        expect(fix).to_contain_text("systemctl restart salt-minion")
        # What lies behind the broken link is not called broken.
        expect(links.get_by_role("listitem").filter(has_text="Keyring")).to_contain_text("unknown")
        assert violations(ui.page) == []
    calamari.wait_for(
        lambda: calamari.admin.get(f"server/{host.fqdn}/doctor").json()["verdict"] == "ok", 90
    )
    ui.button(f"Run again for {host.fqdn}").click()
    expect(ui.page.get_by_text("All checks passed")).to_be_visible(timeout=DONE)


def test_the_services_of_an_unmanaged_cluster_are_listed_read_only(
    ui: Ui, calamari: Calamari
) -> None:
    osds = [f"osd.{number}" for number in calamari.cluster.command("osd ls")]
    mons = [f"mon.{mon['name']}" for mon in calamari.cluster.command("mon dump")["mons"]]
    daemons = [*mons, "mgr.x", *osds]
    assert len(daemons) == 7
    ui.open("hosts")
    ui.page.get_by_role("tab", name="Services").click()
    services = ui.card("Services")
    for daemon in daemons:
        row = services.get_by_role("row").filter(has_text=daemon)
        expect(row).to_contain_text("unmanaged", timeout=PATIENCE)
    expect(ui.row("mon").first).to_contain_text("3 of 3")
    panel = ui.page.get_by_role("tabpanel")
    expect(panel).to_contain_text("Calamari only monitors this cluster")
    expect(panel).to_contain_text("--manage")
    for action in ("Add a service", "Add from YAML", "Actions for"):
        expect(panel.get_by_role("button", name=action)).to_have_count(0)
    assert violations(ui.page) == []


def test_a_host_is_added_by_one_command(ui: Ui) -> None:
    ui.open("hosts")
    ui.button("Add a host").click()
    expect(ui.card("Add a host")).to_contain_text("/bootstrap", timeout=PATIENCE)


def test_keys_are_accepted_by_their_fingerprints_rejected_and_deleted(
    ui: Ui, calamari: Calamari, strangers: str
) -> None:
    def status(name: str) -> str | None:
        keys = {key["id"]: key["status"] for key in calamari.admin.get("key").json()}
        return keys.get(name)

    first, second, third = STRANGERS
    calamari.wait_for(lambda: status(third) == "pre", 30)
    # The overview asks for a decision, and takes several at once.
    ui.open("")
    for name in (first, second):
        ui.page.get_by_label(f"Select {name}").check(timeout=PATIENCE)
    ui.button("Accept 2 selected").click()
    expect(ui.dialog).to_contain_text(f"Fingerprint of {second}{strangers}")
    ui.dialog.get_by_role("button", name="Cancel").click()

    ui.open("hosts?tab=keys")
    expect(ui.row(first)).to_contain_text(strangers, timeout=PATIENCE)
    expect(ui.row(first)).to_contain_text("waiting to be accepted")
    expect(ui.page.get_by_role("tab", name="Minion keys 3 waiting")).to_be_visible()

    ui.menu(third, "Reject")
    ui.confirm("Reject")
    expect(ui.row(third)).to_contain_text("rejected", timeout=PATIENCE)

    for name in (first, second):
        ui.row(name).get_by_role("checkbox").check()
    ui.button("Accept").click()
    expect(ui.dialog).to_contain_text("salt-call --local key.finger", timeout=PATIENCE)
    for name in (first, second):
        expect(ui.dialog).to_contain_text(f"Fingerprint of {name}{strangers}")
    assert violations(ui.page) == []
    ui.confirm("Fingerprints match: accept 2")
    expect(ui.row(second)).to_contain_text("accepted", timeout=PATIENCE)
    assert (status(first), status(second), status(third)) == ("accepted", "accepted", "rejected")

    # A host that never became a server has a page, too: with the doctor.
    ui.menu(first, "Check the agent")
    expect(ui.page.get_by_role("heading", name=first, level=1)).to_be_visible(timeout=PATIENCE)
    contact = ui.page.get_by_role("listitem").filter(has_text="Contact")
    expect(contact).to_contain_text("never reported", timeout=DONE)
    assert violations(ui.page) == []
    ui.button("Delete").click()
    delete = ui.dialog.get_by_role("button", name="Delete the minion key")
    expect(delete).to_be_disabled()
    ui.dialog.get_by_label(f"Type {first} to confirm").fill(first)
    ui.confirm("Delete the minion key")
    expect(ui.page.get_by_text(f"{first} does not exist.")).to_be_visible(timeout=PATIENCE)
    assert status(first) is None


def test_monitors_and_managers_are_shown_with_their_clocks_and_hosts(
    ui: Ui, calamari: Calamari
) -> None:
    ui.open("hosts?tab=mons")
    monitors = ui.card("Monitors")
    expect(monitors).to_contain_text("3 of 3 in quorum; 1 more can fail", timeout=PATIENCE)
    leader = calamari.cluster.command("quorum_status")["quorum_leader_name"]
    row = ui.row(f"mon.{leader}")
    expect(row).to_contain_text("leader")
    # From the monitors themselves.
    expect(row).to_contain_text(f"{ceph_release()}.", timeout=DONE)
    expect(row).to_contain_text(" ms")
    expect(ui.button("Sessions")).to_be_visible()
    expect(ui.row("mgr.x")).to_contain_text("active", timeout=DONE)
    assert violations(ui.page) == []
    row.get_by_role("link").click()
    expect(ui.page.get_by_role("tab", name="Doctor")).to_be_visible(timeout=PATIENCE)


def test_a_host_that_is_drained_says_so_and_is_taken_back(
    ui: Ui, calamari: Calamari, host: Host
) -> None:
    number = next(
        osd["id"]
        for osd in calamari.admin.get(calamari.cluster_path("osd")).json()
        if osd["server"] == host.fqdn
    )
    calamari.ceph("osd", "out", str(number))  # in a shell: it makes no difference who does it
    try:
        ui.open("hosts")
        expect(ui.row(host.fqdn)).to_contain_text("drained", timeout=DONE)
        ui.menu(host.fqdn, "Mark its OSDs in")
        ui.type_if_demanded(host.name)
        ui.confirm("Mark in")
        ui.done(f"mark the OSDs of {host.name} in")
        expect(ui.row(host.fqdn)).not_to_contain_text("drained", timeout=DONE)
    finally:
        calamari.ceph("osd", "in", str(number))
        calamari.cluster.wait_for_health()


def test_the_page_is_accessible(states: States, calamari: Calamari) -> None:
    fqdn = calamari.cluster.hosts[0].fqdn
    states.check(
        "hosts",
        resource="/api/v2/server",
        loaded=fqdn,
        dialog=lambda ui: ui.menu(fqdn, "Start maintenance"),
    )


def test_the_page_of_a_host_is_accessible(states: States, calamari: Calamari) -> None:
    fqdn = calamari.cluster.hosts[0].fqdn
    states.check(
        f"hosts/{fqdn}",
        resource="/api/v2/server",
        loaded="CRUSH location",
        dialog=lambda ui: ui.button("Start maintenance").click(),
        empty=None,  # then it is a host of which there is only a key: see above
    )
