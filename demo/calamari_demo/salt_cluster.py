"""A salt-master and one salt-minion per simulated host, on the loopback interface."""

from __future__ import annotations

import signal
from pathlib import Path
from typing import Any

from calamari_demo import ports, processes
from calamari_demo.ceph_bootstrap import AGENT
from calamari_demo.cluster_spec import Host
from calamari_demo.salt_conf import minion_settings, write_config
from calamari_demo.salt_master import MASTER, SaltMaster
from calamari_demo.waiting import cpu_meter


def minion_name(host: Host) -> str:
    return f"salt-minion.{host.name}"


class SaltCluster(SaltMaster):
    """The master publishes on `publish_port` and takes returns on the next port."""

    hosts: list[Host]

    def cpu_seconds(self) -> float:
        return cpu_meter(self.directory, [minion_name(host) for host in self.hosts])()

    def connections(self) -> list[Path]:
        return [Path("/proc/net/tcp")]

    def names(self) -> list[str]:
        """Process names, the master first."""
        return [MASTER, *(minion_name(host) for host in self.hosts)]

    def pids(self) -> dict[str, int | None]:
        return {name: processes.pid_of(self.directory, name) for name in self.names()}

    def ports(self) -> list[int]:
        return [self.publish_port, self.publish_port + 1]

    def configure(self) -> None:
        """Called at each start: paths and ports may have changed."""
        self.configure_master()
        for host in self.hosts:
            directory = self.minion_dir(host)
            agent = self.agent_settings(host)
            settings = minion_settings(directory, host, self.address, self.publish_port, agent)
            write_config(directory, "minion", settings)

    def agent_settings(self, host: Host) -> dict[str, Any]:
        """The `calamari:` section of a minion: this host's /etc/ceph and admin sockets."""
        return {
            "ceph_conf": [str(host.conf)],
            "run_dir": str(host.run_dir),
            "client_name": AGENT,
            "keyring": str(host.etc_dir / f"ceph.{AGENT}.keyring"),
            "log_root": str(host.log_dir),
            "kernel_log": str(host.log_dir.parent / "kmsg"),
        }

    def start(self, timeout: float = 60) -> None:
        """Start master and minions, and accept their keys by fingerprint. PortTaken, DemoError.

        The minions respond a second or two later.
        """
        if not self.pids()[MASTER]:
            ports.require_free(dict.fromkeys(self.ports(), "--salt-port"))
        self.configure()
        self.start_master()
        for host in self.hosts:
            self.start_minion(host)
        self.accept_keys(timeout)

    def start_minion(self, host: Host) -> None:
        self._start(minion_name(host), "salt-minion", self.minion_dir(host))

    def stop_minion(self, host: Host, number: int = signal.SIGTERM) -> None:
        processes.end(self.directory, [minion_name(host)], number=number)

    def stop(self) -> None:
        # A minion's clean shutdown takes up to ten seconds, and agents must survive a kill anyway.
        processes.end(self.directory, self.names(), timeout=2)
        processes.sweep(self.directory)
