"""A new operator signs in to a server that has no cluster yet, and is led to one."""

from __future__ import annotations

import signal
from collections.abc import Iterator
from contextlib import contextmanager

import pytest
from playwright.sync_api import Browser, expect

from calamari_demo import ports, processes
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.salt_cluster import SaltCluster, minion_name
from calamari_demo.salt_master import fingerprint
from calamari_demo.server import ADMIN, CalamariServer
from tests.fixtures.ceph import NewPath
from tests.fixtures.stack import make_server
from tests.fixtures.ui.browser import PATIENCE, card, chip, osds_tile, sign_in, violations

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(240)]


@pytest.fixture
def salt(ceph: CephCluster, new_path: NewPath) -> Iterator[SaltCluster]:
    """A master to which one host of the cluster has shown its key; nobody has accepted it."""
    band = ports.claim_band(10)
    made = SaltCluster(new_path("salt-first"), ceph.hosts[:1], band.start)
    try:
        made.configure()
        made.start_master()
        yield made
    finally:
        made.stop()
        band.release()


@pytest.fixture
def server(salt: SaltCluster, new_path: NewPath) -> Iterator[CalamariServer]:
    band = ports.claim_band(10)
    made = make_server(new_path("srv-first"), band.start, salt)
    try:
        made.configure()
        made.initialize()
        made.start()
        yield made
    finally:
        made.stop()
        band.release()


@contextmanager
def stopped(salt: SaltCluster, name: str) -> Iterator[None]:
    """The processes of this name do not go on for a while."""
    found = [process.pid for process in processes.find(salt.directory) if process.name == name]
    for pid in found:
        processes.send(pid, signal.SIGSTOP)
    try:
        yield
    finally:
        for pid in found:
            processes.send(pid, signal.SIGCONT)


def test_a_new_operator_is_told_what_is_missing_and_accepts_the_first_host(
    browser: Browser, server: CalamariServer, salt: SaltCluster
) -> None:
    (host,) = salt.hosts
    context = browser.new_context(base_url=server.url, reduced_motion="reduce")
    page = context.new_page()
    page.goto("/")
    sign_in(page, ADMIN, server.password())

    expect(page.get_by_role("heading", name="No cluster yet")).to_be_visible(timeout=PATIENCE)
    expect(page.get_by_text("No host has contacted this server yet.")).to_be_visible()
    assert violations(page) == []

    salt.start_minion(host)
    waiting = card(page, "Hosts waiting to be accepted")
    expect(waiting).to_contain_text(host.fqdn, timeout=60_000)
    shown = fingerprint(salt.minion_dir(host) / "pki" / "minion.pub")
    assert shown is not None
    expect(waiting).to_contain_text(shown)
    assert violations(page) == []

    page.get_by_role("button", name=f"Accept {host.fqdn}").click()
    dialog = page.get_by_role("dialog", name=f"Accept the minion key of {host.fqdn}?")
    expect(dialog).to_contain_text(shown)
    assert violations(page) == []
    # "Accepted, but no cluster": the page says which link is broken, and how to mend it.
    with stopped(salt, minion_name(host)):
        dialog.get_by_role("button", name="Fingerprint matches: accept").click()
        expect(dialog).to_be_hidden(timeout=PATIENCE)
        links = page.get_by_role("list", name=f"Checks of {host.fqdn}")
        broken = links.get_by_role("listitem").filter(has_text="Contact")
        expect(broken).to_contain_text("it has never reported", timeout=60_000)
        expect(broken).to_contain_text("failed")
        fix = broken.get_by_role("group", name="What to do about: Contact")
        expect(fix).to_contain_text("systemctl restart salt-minion")
        # What holds is shown to who wants to see it.
        accepted = links.get_by_role("listitem").filter(has_text="The minion key is accepted")
        expect(accepted).to_have_count(0)
        page.get_by_role("button", name="Show all checks").click()
        expect(accepted).to_contain_text("ok")
        assert violations(page) == []

    # The cluster comes by itself, as soon as the agent has reported.
    page.wait_for_url("**/cluster/*", timeout=120_000)
    expect(osds_tile(page)).to_contain_text("3 up", timeout=60_000)
    expect(chip(page)).to_have_text("live", timeout=PATIENCE)
    context.close()
