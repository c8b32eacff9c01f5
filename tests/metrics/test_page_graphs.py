"""The graphs page: what it shows, its range in the address, and saved boards."""

from __future__ import annotations

import re
import socket
import time
from collections.abc import Iterator

import pytest
from playwright.sync_api import expect

from cthulhu.config import Config
from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, violations
from tests.fixtures.ui.kit import States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

BOARD = "Nightly look"


@pytest.fixture
def no_board(calamari: Calamari) -> Iterator[None]:
    yield
    calamari.remove("metrics/board", BOARD)


def test_a_board_shows_the_graphs_of_the_selected_object(ui: Ui) -> None:
    ui.open("graphs")
    expect(ui.card("Client operations")).to_be_visible(timeout=PATIENCE)
    ui.page.get_by_label("Board").select_option("osd")
    expect(ui.card("Latency: osd.0")).to_be_visible(timeout=PATIENCE)
    ui.page.get_by_label("OSD", exact=True).select_option("2")
    expect(ui.card("Latency: osd.2")).to_be_visible(timeout=PATIENCE)


def test_the_range_is_in_the_address(ui: Ui) -> None:
    ui.open("graphs")
    ui.page.get_by_text("1 h", exact=True).click(timeout=PATIENCE)
    expect(ui.page).to_have_url(re.compile("from=-1h"))
    ui.button("Earlier").click()
    expect(ui.page).to_have_url(re.compile(r"from=\d+&until=\d+|until=\d+.*from=\d+"))


def test_a_range_is_chosen_by_its_dates(ui: Ui) -> None:
    ui.open("graphs")
    first, last = (ui.page.get_by_label(name, exact=True) for name in ("From", "to"))
    last.fill("2026-03-02", timeout=PATIENCE)
    for typed, problem in (("2026-02-31", "Write a date as"), ("2026-03-03", "before the end")):
        first.fill(typed)
        first.press("Enter")
        expect(ui.page.get_by_role("alert").filter(has_text=problem)).to_be_visible()
    first.fill("2026-03-01 14:00")
    first.press("Enter")
    start = ui.page.evaluate("new Date(2026, 2, 1, 14).getTime() / 1000")
    expect(ui.page).to_have_url(re.compile(f"from={start}"))
    expect(last).to_have_value("2026-03-02 23:59")


def test_a_graph_is_exported_with_its_points(ui: Ui, calamari: Calamari) -> None:
    name, now = f"ceph.cluster.{calamari.fsid}.client_io.read_op_per_sec", int(time.time())
    with socket.create_connection(Config.load(calamari.config).carbon_line) as carbon:
        for back in range(30):
            carbon.sendall(f"{name} 4711 {now - 10 * back}\n".encode())
    render = f"/graphite/render?target={name}&from=-1h&format=json"
    calamari.wait_for(lambda: "4711" in calamari.admin.get(render).text, 60, 1)
    ui.open("graphs?from=-1h")
    with ui.page.expect_download() as download:
        ui.button("Export as CSV: Client operations").click(timeout=PATIENCE)
    text = download.value.path().read_text(encoding="utf-8-sig")
    assert text.startswith('time,"read')
    assert "Z,4711" in text


@pytest.mark.usefixtures("no_board")
def test_a_board_is_saved_shown_as_it_was_changed_and_deleted(ui: Ui) -> None:
    page = ui.page
    ui.open("graphs?board=osd&osd=1&from=-7d&compare=1")
    ui.button("Save as a board").click(timeout=PATIENCE)
    ui.field("Name").fill(BOARD)
    ui.dialog.get_by_role("group", name="OSD").get_by_label("Latency", exact=True).uncheck()
    ui.confirm("Save as a board")
    expect(ui.card("Space used: osd.1")).to_be_visible(timeout=PATIENCE)
    expect(ui.card("Latency: osd.1")).to_have_count(0)

    # A link to the board alone shows what was saved with it.
    found = re.search(r"board=\d+", page.url)
    assert found is not None
    ui.open(f"graphs?{found[0]}")
    expect(ui.card("Space used: osd.1")).to_be_visible(timeout=PATIENCE)
    expect(page.get_by_role("radio", name="7 days")).to_be_checked()
    expect(page.get_by_role("switch", name="Compare with the previous period")).to_be_checked()

    ui.menu(BOARD, "Edit")
    ui.dialog.get_by_label("Client operations", exact=True).check()
    ui.dialog.get_by_text("More settings").click()
    ui.field("Graphs pinned to one object").fill("osd_fill 2")
    assert violations(page) == []
    ui.confirm("Save")
    expect(ui.card("Client operations")).to_be_visible(timeout=PATIENCE)
    expect(ui.card("Space used: 2")).to_be_visible()
    ui.menu(BOARD, "Delete")
    ui.confirm("Delete")
    expect(ui.card("Client throughput")).to_be_visible(timeout=PATIENCE)


def test_the_page_is_accessible(states: States) -> None:
    states.check("graphs", resource="metrics", loaded="Client operations", empty=None)
