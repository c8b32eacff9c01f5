"""An incident in a browser, on the real cluster: its suspects, its next step and its report."""

from __future__ import annotations

import signal
from contextlib import contextmanager
from pathlib import Path

import pytest
from playwright.sync_api import expect

from calamari_agent.protocol.caps import MANAGE
from calamari_demo import processes
from tests.fixtures.connected import bare_server, connected
from tests.fixtures.ui.browser import admin_session
from tests.fixtures.ui.kit import States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(900)]

OPTION = "osd_debug_inject_dispatch_delay_probability"
DURATION = "osd_debug_inject_dispatch_delay_duration"


@pytest.fixture
def site(new_path, ceph):
    with (
        bare_server(new_path("inc")) as bare,
        connected(bare, ceph, "manage") as it,
    ):
        caps = [word for pair in (MANAGE | {"osd": "allow *"}).items() for word in pair]
        ceph.command("auth caps", entity="client.conn-manage", caps=caps)
        yield it


@contextmanager
def delayed_twice(ceph):
    """The option is also set in the daemon, so restoring it in the database does not help."""
    bench = ["rados", "-c", str(ceph.conf), "-p", "data", "bench", "600", "write", "-b", "16"]
    ceph.command("config set", who="osd.1", name=OPTION, value="1")
    for name, value in ((DURATION, "0.5"), (OPTION, "1")):
        ceph.ceph("tell", "osd.1", "config", "set", name, value)
    processes.start(ceph.directory, "bench", bench, log=ceph.directory / "bench.log")
    try:
        yield
    finally:
        processes.end(ceph.directory, ["bench"], number=signal.SIGKILL)
        ceph.command("config rm", who="osd.1", name=OPTION)
        for name in (OPTION, DURATION):
            ceph.ceph("tell", "osd.1", "config", "unset", name)
        processes.run([*bench[:5], "cleanup", "--prefix", "benchmark_data"])


def test_a_step_is_taken_from_the_page_and_undone_when_it_does_not_help(browser, site, ceph):
    state = admin_session(browser, site.server)
    context = browser.new_context(base_url=site.url, storage_state=state, reduced_motion="reduce")
    ui = Ui(context.new_page(), site.fsid)
    ui.open("health?tab=incidents")
    expect(ui.page.get_by_text("There has been no incident.")).to_be_visible()
    with delayed_twice(ceph):
        link = ui.page.get_by_role("link", name="Incident 1")
        expect(link).to_be_visible(timeout=120_000)
        ui.open("health")
        expect(link).to_be_visible(timeout=60_000)
        States.judge(ui.page, "health with an open incident")
        ui.open("")
        ui.page.get_by_role("link", name="Diagnose").first.click()
        expect(ui.card("Conclusion")).to_contain_text(
            f"{OPTION} of osd.1, on strong", timeout=60_000
        )
        expect(ui.card("Suspects")).to_contain_text("probably made by client.admin")
        expect(ui.card("Ruled out")).to_contain_text(DURATION)
        States.judge(ui.page, "incident")
        ui.button(f"Restore the default of {OPTION} for osd.1").click()
        ui.confirm("Take this step")
        site.wait_for(lambda: OPTION not in str(ceph.command("config dump")))
        expect(ui.card("Steps that were taken")).to_contain_text("did not help", timeout=240_000)
        expect(ui.card("Ruled out")).to_contain_text(OPTION)
        States.judge(ui.page, "incident after a step")
        ui.page.get_by_role("button", name=f"Set {OPTION} for osd.1 back to").click()
        ui.confirm("Take this step")
        site.wait_for(lambda: OPTION in str(ceph.command("config dump")))
    with ui.page.expect_download() as download:
        ui.button("Report without names").click()
    text = Path(download.value.path()).read_text()
    assert OPTION in text
    assert "node2" not in text
    ui.button("Close incident").click()
    ui.confirm("Close incident")
    expect(ui.card("Conclusion")).to_contain_text("Closed by")
    context.close()
