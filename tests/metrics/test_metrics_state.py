"""The Salt state calamari.diamond, applied as docs/install.md says: on the host, with the minion's key."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

import pytest
import yaml

from calamari_demo.processes import run
from calamari_demo.salt_cluster import SaltCluster

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


class OperatorOnHost:
    """Applies the state on the first host, into a directory; service management is off there."""

    def __init__(self, salt: SaltCluster, home: Path) -> None:
        host = salt.hosts[0]
        self.root = home / "root"
        self.fqdn = host.fqdn
        self._config = home / "apply"
        self._config.mkdir()
        minion = {
            "id": host.fqdn,
            "master": "127.0.0.1",
            "master_port": salt.publish_port + 1,
            "publish_port": salt.publish_port,
            "pki_dir": str(salt.minion_dir(host) / "pki"),
            "cachedir": str(home / "cache"),
            "sock_dir": str(home / "sock"),
            "log_file": str(home / "log"),
        }
        (self._config / "minion").write_text(yaml.safe_dump(minion))
        self._pillar = {
            "root": str(self.root),
            "manage_packages": False,
            "manage_service": False,
            "run_dirs": [str(host.run_dir)],
            "ceph_conf": [str(host.conf)],
        }
        # The tests' Python, which has librados
        venv = self.root / "opt/calamari-diamond/venv/bin"
        venv.mkdir(parents=True)
        (venv / "python").write_text(f'#!/bin/sh\nexec {sys.executable} "$@"\n')
        (venv / "python").chmod(0o755)
        # Of an earlier release
        self.lib = self.root / "opt/calamari-diamond/lib"
        (self.lib / "calamari_diamond").mkdir(parents=True)
        self.old = self.lib / "calamari_diamond/rados_client.py"
        self.old.write_text("")

    def apply(self, **settings: Any) -> dict[str, dict[str, Any]]:
        """The outcome of each state by its id."""
        pillar = {"calamari": {"diamond": self._pillar | settings}}
        salt_call = Path(sys.executable).with_name("salt-call")
        argv = [sys.executable, salt_call, "-c", self._config, "--out=json", "state.apply"]
        said = run([*argv, "calamari.diamond", f"pillar={json.dumps(pillar)}"], timeout=180)
        outcomes: dict[str, dict[str, Any]] = json.loads(said.stdout)["local"]
        return {key.split("_|-")[1]: outcome for key, outcome in outcomes.items()}


def changed(outcomes: dict[str, dict[str, Any]]) -> set[str]:
    assert all(outcome["result"] for outcome in outcomes.values()), outcomes
    return {name for name, outcome in outcomes.items() if outcome["changes"]}


def test_the_state_brings_diamond_to_a_host_and_is_idempotent(
    salt_cluster: SaltCluster, short_path: Path
) -> None:
    operator = OperatorOnHost(salt_cluster, short_path)
    automatic = operator.root / "etc/calamari-diamond/automatic"
    automatic.parent.mkdir(parents=True)
    automatic.touch()
    first = changed(operator.apply())
    assert not automatic.exists(), "the agent would overwrite root's settings"
    assert {
        "calamari-diamond-collectors",
        "calamari-diamond-config",
        "calamari-diamond-unit",
    } <= first
    assert changed(operator.apply()) == set()
    assert changed(operator.apply(rbd_images=False)) == {"calamari-diamond-config"}
    collector = operator.root / "etc/calamari-diamond/collectors/CephClusterCollector.conf"
    assert "rbd_images = False" in collector.read_text()
    assert changed(operator.apply(interval=30)) == {"calamari-diamond-config"}
    unit = (operator.root / "etc/systemd/system/calamari-diamond.service").read_text()
    assert f"ExecStart={operator.root}/opt/calamari-diamond/venv/bin/python" in unit
    assert "{{" not in unit
    assert not operator.old.exists()
    assert (operator.lib / "calamari_agent/ceph_conf.py").is_file()
    what_was_installed_runs(operator)


def what_was_installed_runs(operator: OperatorOnHost) -> None:
    """The copied package and the written files, by the unit's own command, until it has a spool."""
    home, etc = operator.root / "opt/calamari-diamond", operator.root / "etc/calamari-diamond"
    text = (etc / "diamond.conf").read_text()
    assert f"hostname = {operator.fqdn.replace('.', '_')}" in text
    assert "interval = 30" in text
    (etc / "diamond.conf").write_text(text.replace("interval = 30", "interval = 2"))
    handler = etc / "handlers/CalamariHandler.conf"
    handler.write_text(handler.read_text().replace("port = 2003", "port = 9"))  # nobody listens
    argv = [home / "venv/bin/python", "-m", "calamari_diamond", "--config", etc / "diamond.conf"]
    environment = {**os.environ, "PYTHONPATH": f"{home}/lib:{home}/libraries"}
    process = subprocess.Popen(argv, env=environment)
    try:
        spool = operator.root / "var/spool/calamari-diamond"
        deadline = time.monotonic() + 60
        # From a daemon's socket, and from the monitors
        wanted = (b".mon.a.daemon.up ", b".osds.up ")
        while not all(
            any(name in path.read_bytes() for path in spool.glob("*.points")) for name in wanted
        ):
            assert time.monotonic() < deadline
            assert process.poll() is None
            time.sleep(0.1)
    finally:
        process.terminate()
        process.wait(20)
