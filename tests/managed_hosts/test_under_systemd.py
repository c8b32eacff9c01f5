"""What systemd is told, and how its answers are read.

A script stands for `systemctl`; test_daemons_over_years.py has the real one.
"""

from __future__ import annotations

import configparser
import errno
from unittest.mock import Mock

import pytest

from calamari_agent.managing.site import Daemon, Site
from calamari_agent.managing.units import STOPPED, Unit, UnitState
from calamari_agent.protocol.problems import AgentError, CommandError
from tests.fixtures.managed_host import FSID


def test_a_unit_is_enabled_just_while_it_shall_run_and_nothing_is_said_twice(booted, systemctl):
    units, unit = booted.units, Unit("a", "A", ("/bin/true",), "/run/ceph/1", {})
    units.put(unit)
    units.put(unit)
    for step in (units.start, units.restart, units.stop, units.remove, units.stop):
        step("a")
    assert systemctl.told() == [
        "daemon-reload",
        "enable --now a.service",
        "enable a.service",
        "restart a.service",
        "disable --now a.service",
        "reset-failed a.service",
        "daemon-reload",
    ]


def test_a_unit_that_waits_for_its_restart_has_failed(booted, systemctl):
    shown = (
        "MainPID=7 Id=a.service ActiveState=active  MainPID=0 Id=b.service ActiveState=inactive  "
        "MainPID=0 Result=exit-code ExecMainStatus=1 Id=c.service ActiveState=activating"
    ).replace(" ", "\n")
    systemctl.does(f"echo '{shown}'")
    assert booted.units.states([]) == {}
    assert booted.units.states("abc") == {
        "a": UnitState("running", 7),
        "b": STOPPED,
        "c": UnitState("error", None, "systemd: exit-code, status 1"),
    }


def test_a_refusal_is_passed_on_in_its_words(booted, systemctl):
    systemctl.does("echo Unit is masked >&2; exit 1")
    with pytest.raises(AgentError, match="Unit is masked"):
        booted.units.start("a")


def test_iscsi_gateways_share_a_password_that_only_root_reads(booted, host, systemctl):
    stored = []

    def get(_prefix, key):
        if not stored:
            raise CommandError(errno.ENOENT, key)
        return stored[-1]

    client = Mock(bytes=get, raw=lambda _, given: stored.append(given) or (0, b"", ""))
    path, before = host.places.etc / "iscsi-gateway.cfg", set(host.places.etc.iterdir())
    for name in "ab":
        site = Site(booted, Daemon(FSID, "iscsi", name, options={"pool": "rbd"}), client)
        site.directory.mkdir(parents=True)
        (site.directory / "keyring").write_text("a key")
        site.kind.prepare(site)
        written = configparser.ConfigParser()
        written.read(path)
        assert [written["config"]["api_password"].encode()] == stored
        assert written["config"]["cluster_client_name"] == f"client.iscsi.{name}"
        assert path.stat().st_mode & 0o777 == 0o600
        site.kind.leave(site)
    assert set(host.places.etc.iterdir()) == before
    assert systemctl.told() == ["enable --now tcmu-runner.service"] * 2
    with pytest.raises(AgentError, match="only systemd starts"):
        site.kind.prepare(Site(host, site.daemon, client))
