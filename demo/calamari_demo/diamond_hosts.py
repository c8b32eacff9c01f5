"""One Diamond process for each simulated host."""

from __future__ import annotations

import signal
import sys
from pathlib import Path

from calamari_demo import ports, processes
from calamari_demo.ceph_bootstrap import AGENT
from calamari_demo.cluster_spec import Host
from calamari_diamond import config


def diamond_name(host: Host) -> str:
    return f"diamond.{host.name}"


class DiamondHosts:
    """Configured in `directory`; they send to carbon on `carbon_port`."""

    def __init__(self, directory: Path, hosts: list[Host], carbon_port: int, interval: int) -> None:
        self.directory = directory.resolve()
        self.hosts = hosts
        self.carbon_port = carbon_port
        self.interval = interval

    def host_dir(self, host: Host) -> Path:
        return self.directory / host.name

    def spool_dir(self, host: Host) -> Path:
        return self.host_dir(host) / "spool"

    def configure(self) -> None:
        """Called at each start: ports may have changed."""
        for host in self.hosts:
            settings = config.HostConfig(
                fqdn=host.fqdn,
                carbon_host=ports.LOOPBACK,
                carbon_port=self.carbon_port,
                interval=self.interval,
                spool_dir=self.spool_dir(host),
                run_dirs=[str(host.run_dir)],
                ceph_conf=[str(host.conf)],
                client=AGENT,
                keyring=str(host.etc_dir / f"ceph.{AGENT}.keyring"),
            )
            config.write(settings, self.host_dir(host))

    def pids(self) -> dict[str, int | None]:
        names = map(diamond_name, self.hosts)
        return {name: processes.pid_of(self.directory, name) for name in names}

    def start(self) -> None:
        self.configure()
        for host in self.hosts:
            self.start_host(host)

    def start_host(self, host: Host) -> None:
        """Start one host's Diamond, unless it runs."""
        conf = self.host_dir(host) / "diamond.conf"
        argv = [sys.executable, "-m", "calamari_diamond", "--config", str(conf)]
        log = self.host_dir(host) / "diamond.log"
        processes.start(self.directory, diamond_name(host), argv, log=log)

    def stop_host(self, host: Host, number: int = signal.SIGTERM) -> None:
        processes.end(self.directory, [diamond_name(host)], number=number)

    def stop(self) -> None:
        processes.end(self.directory, [diamond_name(host) for host in self.hosts], timeout=5)
