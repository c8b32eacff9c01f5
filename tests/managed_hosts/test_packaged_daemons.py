"""Daemons in the units of Ceph's packages. Scripts stand for systemctl and journalctl, and a mock for
the monitors; test_packaged_daemons_under_systemd.py has the real ones."""

from __future__ import annotations

from unittest.mock import MagicMock

import pytest

from calamari_agent.daemons import Found
from calamari_agent.managing import lifecycle, report
from calamari_agent.managing.host import Host
from calamari_agent.managing.site import Daemon, remember
from calamari_agent.protocol.problems import AgentError
from tests.fixtures.managed_host import FSID

UUID, OTHER = "a" + FSID[1:], "b" + FSID[1:]
VOLUME = f"ceph-volume@lvm-3-{UUID}.service"
CRASHED = "Id=ceph-osd@3.service ActiveState=failed Result=signal ExecMainStatus=6"


def shows(systemctl, facts):
    systemctl.does(f'[ "$1" != show ] || printf "%s\\n" {facts}')


def rows(host):
    return {row["id"]: row for row in report.of(host, Found({}, [], []))["daemons"]}


def changes(systemctl):
    return [line for line in systemctl.told() if not line.startswith("show")]


@pytest.fixture
def osd(booted, tmp_path):
    """The directory of osd.3, which has data of its own."""
    (tmp_path / "journalctl").write_text("#!/bin/sh\necho FAILED ceph_assert\n")
    (tmp_path / "journalctl").chmod(0o755)
    (tmp_path / "multi-user.target.wants").mkdir()
    (tmp_path / "multi-user.target.wants" / VOLUME).touch()
    directory = booted.places.lib / "osd/ceph-3"
    directory.mkdir(parents=True)
    (directory / "fsid").write_text(f"{UUID}\n")
    return directory


@pytest.fixture
def osd_map(monkeypatch):
    osds, client = [], MagicMock()
    client.__enter__().json.return_value = {"osds": osds}
    monkeypatch.setattr(Host, "connect", lambda *_: client)
    return osds


def test_an_empty_directory_is_no_daemon_unless_a_unit_starts_it(booted, osd):
    (osd / "fsid").unlink()
    (osd.parent / "ceph-4").mkdir()
    assert {key: row["uuid"] for key, row in rows(booted).items()} == {"3": UUID}


def test_a_directory_of_another_cluster_is_no_daemon_of_this_one(booted, osd):
    (osd / "ceph_fsid").write_text(OTHER)
    assert rows(booted) == {}


def test_one_that_has_crashed_is_an_error_with_its_last_log_lines(booted, osd, systemctl):
    shows(systemctl, CRASHED)
    row = rows(booted)["3"]
    assert (row["state"], row["why"]) == ("error", "systemd: signal, status 6: FAILED ceph_assert")
    with pytest.raises(AgentError, match=r"osd\.3 did not start.*FAILED ceph_assert"):
        lifecycle.restart(booted, FSID, "osd.3")
    assert changes(systemctl) == ["reset-failed ceph-osd@3.service", "restart ceph-osd@3.service"]


def test_one_that_runs_outside_its_unit_cannot_be_controlled(booted, osd):
    service = {"fsid": FSID, "type": "osd", "id": "3", "pid": None, "version": "16.2.15"}
    (row,) = report.of(booted, Found({"ceph-osd.3": service}, [], []))["daemons"]
    assert (row["state"], row["controllable"]) == ("running", False)


def test_one_that_the_host_does_not_have_is_refused(booted, osd):
    for fsid, name in ((FSID, "osd.4"), (OTHER, "osd.3")):
        with pytest.raises(AgentError, match=name):
            lifecycle.stop(booted, fsid, name)


@pytest.mark.parametrize(
    ("uuid", "state", "code"), [(None, "exists", "osd_in_use"), (OTHER, "destroyed", "other_osd")]
)
def test_an_osd_that_is_needed_or_not_meant_stays(
    booted, osd, osd_map, systemctl, uuid, state, code
):
    osd_map.append({"osd": 3, "uuid": UUID, "state": [state]})
    with pytest.raises(AgentError) as caught:
        lifecycle.remove(booted, FSID, "osd.3", uuid=uuid)
    assert caught.value.problem["code"] == code
    assert changes(systemctl) == []


def test_an_osd_stays_when_the_monitors_cannot_be_asked(booted, osd, systemctl):
    with pytest.raises(AgentError):
        lifecycle.remove(booted, FSID, "osd.3", last=True)
    assert changes(systemctl) == []


def test_a_purged_osd_is_no_daemon_any_more_and_keeps_its_data(booted, osd, osd_map, systemctl):
    osd_map.append({"osd": 3, "uuid": OTHER, "state": ["exists", "up"]})  # its number is used again
    lifecycle.remove(booted, FSID, "osd.3", uuid=UUID)
    assert changes(systemctl)[0] == f"disable --now {VOLUME} ceph-osd@3.service"
    (booted.units.directory / "multi-user.target.wants" / VOLUME).unlink()  # as systemctl would
    assert (osd / "fsid").exists()
    assert rows(booted) == {}


def test_our_own_osd_on_lvm_takes_its_directory_with_it(booted):
    directory = booted.places.lib / "osd/ceph-5"
    directory.mkdir(parents=True)
    remember(booted, Daemon(FSID, "osd", "5", options={"method": "lvm", "uuid": UUID}))
    with pytest.raises(AgentError, match=f"has the uuid {UUID}"):
        lifecycle.remove(booted, FSID, "osd.5", uuid=OTHER)
    lifecycle.remove(booted, FSID, "osd.5", uuid=UUID)
    assert not directory.exists()
