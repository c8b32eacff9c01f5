"""A managed host whose places are in a directory of the test."""

from __future__ import annotations

import dataclasses
import os
import shutil
import signal
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest

from calamari_agent.managing.host import Host, Places
from calamari_agent.managing.supervised_units import SupervisedUnits
from calamari_agent.managing.systemd_units import SystemdUnits
from calamari_agent.settings import Settings

FSID = "0f9a4f0e-5a1c-4f64-8b0e-1f2d3c4b5a69"


@pytest.fixture
def host(settings: Settings, tmp_path: Path) -> Iterator[Host]:
    sockets = Path(tempfile.mkdtemp(prefix="cal-"))  # paths of sockets must be short
    sockets.chmod(0o755)
    places = Places(
        etc=tmp_path / "etc",
        lib=tmp_path / "lib",
        log=tmp_path / "log",
        run=sockets,
        home=tmp_path / "home",
        root=tmp_path / "root",
    )
    managed = dataclasses.replace(settings, manage=True, devices=())
    units = SupervisedUnits(places.home)
    yield Host(managed, places, units)
    for unit in (places.home / "units").glob("*.json"):
        units.stop(unit.stem)
    supervisor = places.home / "supervisor.pid"
    if supervisor.exists():
        os.kill(int(supervisor.read_text()), signal.SIGTERM)
    shutil.rmtree(sockets)


class Systemctl:
    def __init__(self, directory):
        self.program, self.log = directory / "systemctl", directory / "told"
        self.does("")

    def does(self, script):
        self.program.write_text(f'#!/bin/sh\necho "$@" >>{self.log}\n{script}\n')
        self.program.chmod(0o755)

    def told(self):
        return self.log.read_text().splitlines()


@pytest.fixture
def systemctl(tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    return Systemctl(tmp_path)


@pytest.fixture
def booted(host, systemctl, tmp_path):
    (host.places.etc / "ceph.conf").write_text(f"[global]\nfsid = {FSID}\n")
    return Host(host.settings, host.places, SystemdUnits(tmp_path))
