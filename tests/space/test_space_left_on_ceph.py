"""Every page and command shows the same space, from an empty BlueStore cluster to a full one.

The cluster is connected with a read-only key. The tests build on each other.
"""

from __future__ import annotations

import json
import os
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from datetime import UTC, datetime
from typing import Any

import pytest
import rados
from playwright.sync_api import expect

from calamari_client.sizes import rounded
from calamari_demo import ports
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec, PoolSpec
from cthulhu.config import Config
from tests.fixtures.connected import connected
from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import admin_session, chromium, violations
from tests.fixtures.ui.kit import Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(900)]

MIB, DAY = 2**20, 86400
WAIT = 150
USUAL = 0.85, 0.9, 0.95


@pytest.fixture(scope="module")
def calamari(bare, new_path) -> Iterator[Calamari]:
    band = ports.claim_band(600)
    spec = ClusterSpec(band.start, 1, 4, 4, "bluestore", pools=(PoolSpec("data", 16, "test"),))
    ceph = CephCluster.create(new_path("space"), spec)
    try:
        ceph.ceph("osd", "pool", "set", "data", "pg_autoscale_mode", "off")
        ceph.wait_for_health()  # until then the manager lacks its modules
        ceph.ceph("balancer", "off")
        with connected(bare, ceph, "read_only") as site:
            yield site
    finally:
        ceph.destroy()
        band.release()


@pytest.fixture
def ui(calamari: Calamari) -> Iterator[Ui]:
    with chromium() as browser:
        state = admin_session(browser, calamari.server)
        options = {"storage_state": state, "reduced_motion": "reduce"}
        yield Ui(browser.new_context(base_url=calamari.url, **options).new_page(), calamari.fsid)


def get(calamari: Calamari, path: str) -> Any:
    return calamari.admin.get(calamari.cluster_path(path)).json()


def left_when(calamari: Calamari, is_there) -> dict[str, Any]:
    def found() -> dict[str, Any] | None:
        calamari.admin.get("fleet")  # as the overview does
        left = get(calamari, "df").get("space_left")
        print(left)
        return left if left and is_there(left) else None

    return calamari.wait_for(found, WAIT, 2)


def pool_of(calamari: Calamari) -> dict[str, Any]:
    return next(pool for pool in get(calamari, "df")["pools"] if pool["name"] == "data")


def write(calamari: Calamari, prefix: str, count: int, size: int, offset: int = 0) -> None:
    before = pool_of(calamari)["stats"]["objects"]
    conf = str(calamari.cluster.conf)
    with rados.Rados(conffile=conf) as client, client.open_ioctx("data") as pool:
        for number in range(count):
            pool.write(f"{prefix}{number}", bytes(size), offset)
    calamari.wait_for(lambda: pool_of(calamari)["stats"]["objects"] == before + count, WAIT, 2)


def set_ratios(calamari: Calamari, *ratios: float) -> None:
    for name, ratio in zip(("nearfull", "backfillfull", "full"), ratios, strict=True):
        calamari.ceph("osd", f"set-{name}-ratio", f"{ratio:.4f}")


def look(ui: Ui, where: str, title: str | None, name: str, *texts: str) -> None:
    """Expect the texts in a card. With CALAMARI_SHOTS, keep a picture of each theme."""
    ui.open(where, live=False)
    part = ui.card(title) if title else ui.page.locator("#content")
    for text in texts:
        expect(part).to_contain_text(text, timeout=WAIT * 1000)
    assert violations(ui.page) == []
    for theme in ("dark", "light") if (place := os.environ.get("CALAMARI_SHOTS")) else ():
        ui.page.emulate_media(color_scheme=theme)
        ui.page.wait_for_timeout(500)
        ui.page.screenshot(path=f"{place}/{name}-{theme}.png")


def assert_all_agree(calamari: Calamari, command_line, state: str) -> dict[str, Any]:
    """Compare the API's resources and the commands. The OSDs' databases grow a little meanwhile."""

    def current() -> list[dict[str, Any]] | None:
        rows = [get(calamari, "capacity"), get(calamari, "df"), *calamari.admin.get("fleet").json()]
        verdicts = [row["space_left"]["verdict"] for row in rows]
        print(verdicts)  # they are unknown for a moment while a new OSD map is on its way
        return rows if all(verdict["state"] == state for verdict in verdicts) else None

    capacity, df, fleet = calamari.wait_for(current, WAIT, 2)
    left = df["space_left"]
    usable = pytest.approx(left["usable_bytes"], rel=0.02)
    assert capacity["usable_bytes"] == usable
    for other in (capacity, fleet):
        assert other["space_left"]["usable_bytes"] == usable
    assert get(calamari, "metrics/forecast")["fullest_osd"] in (
        None,  # without any metrics
        pytest.approx({name: left["fullest_osd"][name] for name in ("id", "fill")}, rel=0.02),
    )
    sizes = {rounded(round(left["usable_bytes"] * share)) for share in (0.98, 0.99, 1, 1.01, 1.02)}
    for command in ("status", "df", "capacity"):
        printed = command_line(command)
        print(printed)
        assert any(f"{size} can still be written" in printed for size in sizes)
        assert f"the fullest OSD is osd.{left['fullest_osd']['id']}" in printed
    return left


def test_a_few_tiny_objects_do_not_shrink_the_space(calamari, command_line):
    write(calamari, "tiny", 100, 100)
    left_when(calamari, lambda it: it["verdict"]["state"] == "ok")
    calamari.wait_for(lambda: get(calamari, "capacity").get("stored_bytes"), WAIT, 2)
    left = assert_all_agree(calamari, command_line, "ok")
    assert left["usable_bytes"] == pytest.approx(pool_of(calamari)["stats"]["max_avail"], rel=0.02)


def test_the_first_osd_limits_the_space_and_the_time(calamari, command_line, ui):
    write(calamari, "big", 100, 4 * MIB)
    now, used = int(time.time()), get(calamari, "df")["stats"]["total_used_raw_bytes"]
    line = Config.load(calamari.config).carbon_line
    with socket.create_connection(line) as carbon:
        for back in range(600, 3 * DAY, 600):
            name = f"ceph.cluster.{calamari.fsid}.df.total_used_raw_bytes"
            carbon.sendall(f"{name} {used * (1 - back / DAY / 10):.0f} {now - back}\n".encode())
    left_when(calamari, lambda it: not it["estimated_from"] and it["history_seconds"] > DAY)
    left = assert_all_agree(calamari, command_line, "ok")
    osds = calamari.cluster.command("osd df")["nodes"]
    fullest = max(osds, key=lambda osd: osd["utilization"])
    assert left["next_limit"]["object"] == fullest["name"]
    # Ceph's figure assumes that new data is spread evenly, and the fullest OSD gets more of it
    max_avail = pool_of(calamari)["stats"]["max_avail"]
    print(left, max_avail)
    assert 0.7 * max_avail < left["usable_bytes"] < 1.02 * max_avail
    forecast = get(calamari, "metrics/forecast")
    days = left["next_limit"]["days"]
    assert forecast["days_to_first_nearfull_osd"] == pytest.approx(days, rel=0.05)
    assert days < forecast["days_to_nearfull"]
    look(ui, "", "Capacity", "calm", "can still be written", f"until {fullest['name']} is nearfull")
    look(ui, "/clusters", None, "fleet")


def test_a_quota_limits_the_pool_and_is_among_the_quotas(calamari, command_line, ui):
    before = left_when(calamari, lambda it: not it["stale"])["usable_bytes"]
    write(calamari, "sparse", 10, 4096, offset=4 * MIB)  # Ceph counts their whole length
    calamari.ceph("osd", "pool", "set-quota", "data", "max_bytes", str(470 * MIB))
    calamari.wait_for(lambda: pool_of(calamari)["available_bytes"] < 31 * MIB, WAIT, 2)
    pool = pool_of(calamari)
    assert pool["available_bytes"] == pytest.approx(30 * MIB, rel=0.01)
    assert pool["stats"]["max_avail"] > 1000 * MIB
    left = assert_all_agree(calamari, command_line, "warning")
    assert (left["quota"]["pool"], left["usable_bytes"]) == (
        "data",
        pytest.approx(before, rel=0.06),
    )
    for words in (("df",), ("pool", "list")):
        assert rounded(pool["available_bytes"]) in command_line(*words)
    (quota,) = calamari.wait_for(lambda: get(calamari, "quota"), WAIT, 2)
    assert (quota["name"], quota["fill"]) == ("data", pytest.approx(pool["fill"]))
    look(ui, "", "Capacity", "quota", "The pool data has used 93")
    look(ui, f"pools/{pool['id']}", None, "pool", "of quota")
    look(ui, "pools", None, "pools", "93.6%")
    look(ui, "load?tab=quotas", None, "quotas", "data")
    calamari.wait_for(lambda: calamari.admin.rows("alert"), WAIT, 2)

    calamari.ceph("osd", "pool", "set-quota", "data", "max_bytes", str(400 * MIB))
    left = left_when(calamari, lambda it: it["reached"])
    assert (left["reached"]["kind"], pool_of(calamari)["available_bytes"]) == ("quota", 0)

    def has_one_row() -> bool:
        concerns = calamari.admin.get("fleet").json()[0]["concerns"]
        shown = [it for it in concerns if not it["folded"] and "quota" in json.dumps(it)]
        return [it["urgency"] for it in shown] == ["error"]

    calamari.wait_for(has_one_row, WAIT, 2)
    calamari.ceph("osd", "pool", "set-quota", "data", "max_bytes", "0")


def test_the_monthly_report_has_the_day_of_the_first_osd(calamari):
    def forecast() -> dict[str, Any] | None:
        (row,) = calamari.admin.get("report").json()
        return row["forecast"] if row["forecast"] and row["forecast"]["has_first_osd"] else None

    left = left_when(calamari, lambda it: not it["reached"])
    day = datetime.fromisoformat(calamari.wait_for(forecast, 600, 5)["first_osd_nearfull_at"])
    days = (day - datetime.now(UTC)).total_seconds() / DAY
    assert days == pytest.approx(left["days_to_nearfull"], rel=0.1)


def test_one_osd_makes_it_nearfull_and_full_while_the_mean_is_below(
    calamari, command_line, ui, tmp_path
):
    left = left_when(calamari, lambda it: not it["reached"])
    fill, name = left["fullest_osd"]["fill"], f"osd.{left['fullest_osd']['id']}"
    mean = get(calamari, "df")["stats"]["total_used_raw_ratio"]
    between = (fill + mean) / 2
    set_ratios(calamari, between, 3 * fill, 6 * fill)
    assert assert_all_agree(calamari, command_line, "warning")["reached"]["object"] == name
    look(ui, "", "Capacity", "nearfull", f"{name} is nearfull", f"until {name} is full")

    set_ratios(calamari, between - 0.002, between - 0.001, between)
    calamari.wait_for(lambda: "OSD_FULL" in calamari.cluster.command("health")["checks"], WAIT, 2)
    assert assert_all_agree(calamari, command_line, "error")["usable_bytes"] == 0
    look(ui, "", "Capacity", "full", "0 B", f"{name} is full")
    report = tmp_path / "report.json"
    report.write_text(calamari.cluster.ceph("report"))
    set_ratios(calamari, *USUAL)
    status = [sys.executable, "-m", "calamari_client", "status", "--from", str(report)]
    printed = subprocess.run(status, capture_output=True, text=True, check=False).stdout
    assert "0B can still be written" in printed


def test_a_dead_osd_is_not_the_fullest_and_its_data_takes_room_before_it_has_moved(calamari):
    if pool_of(calamari)["stats"]["stored"] < 400 * MIB:  # it runs alone
        write(calamari, "big", 100, 4 * MIB)
    before = left_when(calamari, lambda it: not it["reached"] and it["fullest_osd"])
    dead = before["fullest_osd"]["id"]
    calamari.ceph("osd", "set", "norecover")
    calamari.ceph("osd", "set", "nobackfill")
    calamari.cluster.stop_daemon(f"osd.{dead}")
    calamari.ceph("osd", "out", str(dead))
    # Each of the three others will hold a replica of everything
    expected = pytest.approx(0.95 * 5 * 1024 * MIB - 400 * MIB, rel=0.03)

    def is_analysed(left: dict[str, Any]) -> bool:
        print(get(calamari, "capacity"))  # on a busy machine, the fleet asks for one only rarely
        return not left["stale"] and left["usable_bytes"] == expected

    after = left_when(calamari, is_analysed)
    assert after["fullest_osd"]["id"] != dead


def test_without_a_manager_the_space_is_not_shown_as_fine(calamari, ui):
    calamari.cluster.stop_daemon(next(it for it in calamari.cluster.pids() if "mgr." in it))
    assert left_when(calamari, lambda it: it["verdict"]["state"] == "unknown")["stale"]
    look(ui, "", "Capacity", "no-manager", "when last known", "No manager answers")
