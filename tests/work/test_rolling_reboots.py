"""A rolling reboot on the model: failures, windows, and the check before each reboot."""

from __future__ import annotations

import dataclasses
from collections import Counter

import pytest
from msgspec.structs import replace

from cthulhu.errors import Conflict
from cthulhu.fleet import concerns, notes
from tests.fixtures.orchestrator.model import FSID

from .model_ceph import HOSTS

pytestmark = pytest.mark.thorough


def roll(site, **given):
    return "rolling_reboot/" + site.call("POST", "rolling_reboot", **given)["id"]


def until(site, path, state):
    site.until(lambda: site.call("GET", path)["state"] == state)
    return site.call("GET", path)


@pytest.mark.refuses("rolling_reboot create")
def test_it_does_not_begin_if_a_pool_cannot_spare_a_host(site):
    site.by_hand("osd pool create", pool="scratch")
    site.by_hand("osd pool set", pool="scratch", var="min_size", val=3)
    site.wait(8)
    with pytest.raises(Conflict, match="pgs_inactive:pool scratch"):
        roll(site)
    assert site.call("GET", "rolling_reboot") == site.call("GET", "host_reservation") == []


@pytest.mark.parametrize("function", ["update_packages", "reboot"])
def test_a_failure_halts_the_series_until_it_is_resumed(site, function):
    site.failing = {function}
    path = roll(site, hosts=["n2", "n6"], return_within=120)
    assert "E: no" in until(site, path, "halted")["status"]
    attention = concerns.as_attention(notes.work_note("", work) for work in site.work())
    assert "warning" in [
        item.urgency for item in attention if item.text.startswith("Rolling reboot")
    ]
    site.failing = set()
    site.wait(60)
    assert not site.ceph.boots
    site.command(path, "resume")
    until(site, path, "complete")
    assert site.ceph.boots == {"n2": 1, "n6": 1}


def test_a_cancelled_series_whose_order_has_failed_names_the_way_out(site):
    site.failing = {"reboot"}
    path = roll(site, hosts=["n2"], return_within=60)
    until(site, path, "halted")
    site.command(path, "cancel")
    site.wait(8)
    assert "`calamari reservation cancel n2`" in site.call("GET", path)["status"]
    site.command(f"host_reservation/{site.work('host_reservation')[0].object}", "cancel")
    until(site, path, "cancelled")


def test_no_host_reboots_after_a_failure_elsewhere_during_its_update(site):
    site.stalled = {"update_packages"}
    path = roll(site, hosts=["n3"])
    site.until(site.safe_hosts)
    site.ceph.stop("mon.a")
    site.stalled = set()
    site.wait(60)
    assert "lose quorum" in site.call("GET", path)["status"]
    assert not site.ceph.boots


def test_a_series_waits_for_its_window_and_can_be_cancelled(site):
    path = roll(site, hosts=["n2", "n6"], windows=["Mon"])
    site.wait(20)
    assert "n2: Waiting for the next time window" in site.call("GET", path)["status"]
    site.clock.now += 3 * 86400
    site.until(lambda: site.ceph.boots)
    site.command(path, "cancel")
    assert [host["stage"] for host in until(site, path, "cancelled")["hosts"]] == [
        "done",
        "skipped",
    ]
    assert site.ceph.all_flags() == set()


@pytest.mark.parametrize("update", [True, False])
def test_only_hosts_that_need_it_are_rebooted_if_that_is_asked_for(site, update):
    until(
        site,
        roll(site, hosts=["n3", "n4"], only_if_needed=True, update_packages=update),
        "complete",
    )
    assert site.ceph.boots == {"n4": 1}


@pytest.mark.blocking
@pytest.mark.parametrize(
    "seed", [0, *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(1, 30))]
)
def test_each_host_reboots_once_although_cthulhu_dies_around_its_writes(site):
    path = roll(site)
    site.crashes_per_write = 0.05
    site.until(
        lambda: not site.work() or site.ceph.stopped_pgs() or not site.ceph.has_quorum(), 3000
    )
    assert site.call("GET", path)["state"] == "complete"
    assert (site.ceph.boots, site.ceph.all_flags()) == (Counter(HOSTS), set())


def enter_maintenance(site, monkeypatch):
    site.command("host/n6", "enter_maintenance")


def move_calamari_there(site, monkeypatch):
    monkeypatch.setattr("socket.gethostname", lambda: "n6")


def start_daemon_of_another_cluster(site, monkeypatch):
    daemons = site.ceph.hosts["n6"].daemons
    own = next(iter(daemons.values()))
    foreign = replace(own, fsid="another", type="crash", id="n6")
    report = site.ceph.hosts["n6"].report
    monkeypatch.setattr(
        site.ceph.hosts["n6"],
        "report",
        lambda: replace(report(), daemons=(*daemons.values(), foreign)),
    )
    site.ceph.epoch += 1


EXCLUSIONS = [
    (enter_maintenance, "n6 is in maintenance"),
    (move_calamari_there, "n6 runs Calamari"),
    (start_daemon_of_another_cluster, "n6 has daemons of another cluster"),
]


def row_of_n6(site, path):
    return next(host for host in site.call("GET", path)["hosts"] if host["host"] == "n6")


@pytest.mark.parametrize(("exclude", "reason"), EXCLUSIONS)
def test_a_host_that_is_excluded_during_a_pause_is_skipped(site, monkeypatch, exclude, reason):
    path = roll(site, hosts=["n6"])
    site.command(path, "pause")
    site.wait(20)
    exclude(site, monkeypatch)
    site.wait(20)
    site.command(path, "resume")
    until(site, path, "complete")
    row = row_of_n6(site, path)
    assert (row["stage"], row["status"].startswith(reason)) == ("skipped", True)
    assert not site.ceph.boots
    assert "ceph_daemon.update_packages" not in [command for command, _ in site.sent]


@pytest.mark.parametrize(("exclude", "reason"), EXCLUSIONS)
def test_a_host_that_is_excluded_during_its_update_is_not_rebooted(
    site, monkeypatch, exclude, reason
):
    site.stalled = {"update_packages"}
    path = roll(site, hosts=["n6"])
    site.until(site.safe_hosts)
    site.wait(10)
    exclude(site, monkeypatch)
    site.stalled = set()
    site.until(lambda: row_of_n6(site, path)["stage"] in ("skipped", "done"))
    assert not site.ceph.boots
    assert row_of_n6(site, path)["status"].startswith(reason)
    if exclude is enter_maintenance:
        site.command("host/n6", "exit_maintenance")
    until(site, path, "complete")
    site.until(lambda: not site.ceph.all_flags())


def test_a_host_whose_maintenance_ends_during_the_pause_is_rebooted(site):
    path = roll(site, hosts=["n6"])
    site.command(path, "pause")
    site.wait(20)
    site.command("host/n6", "enter_maintenance")
    site.wait(60)
    site.command("host/n6", "exit_maintenance")
    site.command(path, "resume")
    until(site, path, "complete")
    assert site.ceph.boots == {"n6": 1}


def test_a_host_that_is_no_longer_managed_is_skipped(site, monkeypatch):
    path = roll(site, hosts=["n6"], windows=["Mon"])
    engine = site.manager.orchestrator
    snapshot = engine.snapshot(FSID)
    hosts = {name: host for name, host in snapshot.hosts.items() if name != "n6"}
    monkeypatch.setattr(engine, "snapshot", lambda _: dataclasses.replace(snapshot, hosts=hosts))
    site.clock.now += 3 * 86400
    until(site, path, "complete")
    assert row_of_n6(site, path)["status"].startswith("n6 is no managed host")
