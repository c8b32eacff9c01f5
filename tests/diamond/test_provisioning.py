"""Which hosts are asked to install Diamond and when, and how a failure is shown."""

from __future__ import annotations

import shutil
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path
from types import SimpleNamespace

import gevent
import pytest

from cthulhu.orchestrator.hosts import HostInventory
from cthulhu.persistence.orchestrator import DesiredHost
from cthulhu.provisioning import diamond
from cthulhu.provisioning.diamond import DiamondKeeper
from cthulhu.remote.jobs import NoAnswer
from cthulhu.resources.shared import doctor
from tests.fixtures.service.world import FSID, Clock, config

pytestmark = pytest.mark.thorough

OURS = "2.0.0+new"
RUNNING = {"error": False, "results": [{"state": "running", "carbon": "192.0.2.10:2003"}]}


def failure(code):
    return {"error": True, "problem": {"code": code, "message": "It is wrong", "fix": "Mend it"}}


class Site:
    """Hosts whose agents all give the same answer."""

    def __init__(self, world, settings):
        self.world, self.clock, self.answer = world, Clock(), RUNNING
        self.calls = []
        self.inventory = HostInventory(world.store, world.servers, self, None)
        self.agents = SimpleNamespace(version=OURS, sync_error=lambda _: None)
        parts = settings, self, world.eventer, self.inventory, self.agents
        self.keeper = DiamondKeeper(*parts, self.clock)

    def add(self, name, *, agent=OURS, listed=True, joined=True, manage=True):
        self.world.heartbeat(name, agent_version=agent)
        if manage:
            clusters = {FSID: {}} if joined else {}
            report = {"hostname": name, "ceph_version": "16.2.15", "clusters": clusters}
            self.inventory.take_report(name, report)
        if listed:
            self.inventory.save(
                DesiredHost(name, name, name, datetime.now(UTC), "", clusters=[FSID])
            )

    def run(self, minion_id, function, arguments, *_, **__):
        if function != "ceph_daemon.install_diamond":
            return True
        self.calls.append((minion_id, arguments[0]))
        if isinstance(self.answer, Exception):
            raise self.answer
        return self.answer

    def asked_after(self, seconds):
        self.calls.clear()
        self.clock.advance(seconds)
        self.keeper.tick()
        gevent.idle()
        return [minion_id for minion_id, _ in self.calls]

    def events(self):
        return [event for event in self.world.events() if event[0] != "INFO"]

    def doctor(self, name):
        """The last link: its name, state and message."""
        manager = SimpleNamespace(
            config=SimpleNamespace(path=Path("/etc/calamari/calamari.conf")),
            servers=self.world.servers,
            gateway=SimpleNamespace(keys=lambda: [{"id": name, "status": "accepted"}]),
            jobs=self,
            agents=self.agents,
            diamond=self.keeper,
            clusters=list,
        )
        link = doctor.examine(manager, name).links[-1]
        return link.name, link.state, link.message


@pytest.fixture
def site(world, tmp_path):
    made = Site(world, replace(config(tmp_path), carbon_bind="192.0.2.10"))
    made.add("n1")
    return made


def test_only_managed_hosts_of_a_cluster_with_the_current_agent_are_asked(site):
    site.add("unmanaged", manage=False)
    site.add("not-added", listed=False)
    site.add("joining", joined=False)
    site.add("older", agent="2.0.0+old")
    assert site.doctor("n1")[:2] == ("metrics", "skipped")
    assert site.asked_after(0) == ["n1"]
    given = {"address": "192.0.2.10", "port": 2003, "interval": 60}
    assert site.calls[0][1] == {**given, "release": diamond.shipped_release()}
    assert site.doctor("n1") == ("metrics", "ok", "Diamond runs and reaches 192.0.2.10:2003")
    assert site.doctor("unmanaged")[0] == "watch_engine"
    site.world.heartbeat("older", agent_version=OURS)
    assert site.asked_after(10) == ["older"]
    assert site.events() == []


def test_a_host_is_asked_hourly_and_when_its_minion_starts_until_it_is_removed(site):
    assert [site.asked_after(seconds) for seconds in (0, 3000, 600)] == [["n1"], [], ["n1"]]
    site.keeper.on_start("n1")
    assert site.asked_after(0) == ["n1"]
    site.inventory.save(replace(site.inventory.get("n1"), deleting=True))
    assert site.asked_after(3600) == []
    site.inventory.drop(site.inventory.get("n1"))
    site.keeper.on_start("n1")
    assert site.asked_after(3600) == []


@pytest.mark.parametrize(
    "off", [{"install_diamond": False}, {"carbon_line": None, "carbon_query": ()}]
)
def test_no_host_is_asked_when_it_is_switched_off_or_there_is_no_carbon(world, tmp_path, off):
    site = Site(world, replace(config(tmp_path), **off))
    site.add("n1")
    assert site.asked_after(0) == []
    assert site.doctor("n1")[0] == "watch_engine"


def test_a_lasting_failure_is_one_event_and_is_retried_until_it_ends(site):
    site.answer = failure("diamond_not_installed")
    site.asked_after(0)
    assert site.doctor("n1") == ("metrics", "failed", "It is wrong")
    assert site.events() == []
    assert [len(site.asked_after(seconds)) for seconds in (20, 20, 20)] == [1, 0, 1]
    site.answer = RUNNING
    site.asked_after(900)
    assert site.events() == [
        ("WARNING", "Metrics of host n1: It is wrong. Mend it"),
        ("RECOVERY", "Metrics of host n1: Diamond runs and reaches 192.0.2.10:2003"),
    ]


def test_a_carbon_on_loopback_is_one_event_for_all_hosts(site):
    site.add("n2")
    site.answer = failure("carbon_on_loopback")
    assert site.asked_after(0) == site.asked_after(20) == ["n1", "n2"]
    assert site.events() == [("WARNING", "Metrics of managed hosts: It is wrong. Mend it")]


def test_a_host_that_does_not_answer_has_not_failed(site):
    site.answer = NoAnswer("n1 did not return")
    assert [site.asked_after(20) for _ in range(3)] == [["n1"]] * 3
    assert (site.events(), site.doctor("n1")[1]) == ([], "skipped")


def test_the_doctor_says_how_to_hand_over_a_diamond_that_was_set_up_by_hand(site):
    site.answer = {"error": False, "results": [{"state": "manual"}]}
    site.asked_after(0)
    _, state, message = site.doctor("n1")
    assert state == "skipped"
    assert "touch /etc/calamari-diamond/automatic" in message


@pytest.mark.parametrize(
    ("bind", "line", "address"),
    [
        ("192.0.2.10", "127.0.0.1", "192.0.2.10"),
        ("0.0.0.0", "127.0.0.1", None),
        ("::", "::1", None),
        ("127.0.0.1", "127.0.0.1", "127.0.0.1"),
        ("127.0.0.1", "graphite.example.com", "graphite.example.com"),
    ],
)
def test_hosts_send_to_where_carbon_listens(tmp_path, bind, line, address):
    settings = replace(config(tmp_path), carbon_bind=bind, carbon_line=(line, 2003))
    assert diamond.carbon_address(settings) == address


@pytest.mark.parametrize(
    "changed", ["init.sls", "files/libraries.zip", "files/lib/calamari_diamond/perf.py"]
)
def test_any_file_of_the_state_makes_a_new_release(tmp_path, changed):
    copy = shutil.copytree(diamond.STATE, tmp_path / "state", ignore=lambda *_: ["__pycache__"])
    assert diamond.shipped_release(copy) == diamond.shipped_release()
    (copy / changed).write_text("newer")
    assert diamond.shipped_release(copy) != diamond.shipped_release()
