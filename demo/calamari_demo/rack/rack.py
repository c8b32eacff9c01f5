"""Simulated hosts and their salt-master, in one directory."""

from __future__ import annotations

import shutil
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from functools import cached_property
from pathlib import Path

from calamari_demo import processes
from calamari_demo.errors import DemoError
from calamari_demo.rack.host import RackHost
from calamari_demo.rack.overlay import add_layer, populate_upper
from calamari_demo.rack.prerequisites import unmet_prerequisite
from calamari_demo.rack.salt import RackSalt
from calamari_demo.rack.server import RackServer
from calamari_demo.rack.switch import Switch
from calamari_demo.server import CalamariServer


class Rack:
    """`hosts` simulated hosts (n1, n2, ...) with `disks` disks each, and a salt-master that has
    accepted their minion keys. `manage`: whether Calamari may deploy daemons on them. `layer`: the
    image of a file system with further packages for each host."""

    def __init__(
        self,
        directory: Path,
        hosts: int = 4,
        disks: int = 1,
        manage: bool = True,
        say: Callable[[str], None] = lambda _: None,
        layer: Path | None = None,
    ) -> None:
        self.directory = directory.resolve()
        self.switch = Switch(self.directory)
        numbers = range(1, hosts + 1)
        made = [RackHost(self.directory, number, self.switch) for number in numbers]
        self.hosts = {host.name: host for host in made}
        self._disks = disks
        self._manage = manage
        self._say = say
        self._layer = layer

    @cached_property
    def salt(self) -> RackSalt:
        """The master; available once the switch runs."""
        return RackSalt(self.directory, list(self.hosts.values()), self.switch)

    def start(self) -> None:
        """Start everything; on return each minion answers. DemoError."""
        self.switch_on()
        self.salt.accept_keys()
        self._say("Rack: accepted the minion keys by fingerprint")
        self.salt.wait_for_minions()

    def switch_on(self) -> None:
        """Start the network, the master and the hosts; does not wait for the minions. DemoError."""
        if reason := unmet_prerequisite():
            raise DemoError(reason)
        self._say(f"Rack: starting {len(self.hosts)} hosts")
        self.directory.mkdir(parents=True, exist_ok=True)
        self.switch.start()
        self.salt.configure_master()
        self.salt.start_master()
        with ThreadPoolExecutor(len(self.hosts)) as pool:
            list(pool.map(self._install, self.hosts.values()))

    def _install(self, host: RackHost) -> None:
        addresses = {other.fqdn: other.address for other in self.hosts.values()}
        populate_upper(host.home / "upper", host.fqdn, {**addresses, "salt": self.switch.address})
        if self._layer:
            add_layer(host.home, self._layer)
        self.salt.configure_minion(host, self._manage)
        for _ in range(self._disks):
            host.add_disk()
        host.boot()

    def server(
        self,
        directory: Path,
        port: int,
        settings: Mapping[str, Mapping[str, str]] | None = None,
        carbon_port: int | None = None,
    ) -> CalamariServer:
        """Start a Calamari server in `directory`; its web listens on the machine's loopback.

        With a `carbon_port` it stores metrics, and so installs Diamond on the hosts.
        """
        config = self.salt.master_config
        server = RackServer(directory, port, config, settings, self._say, carbon_port, self.switch)
        server.configure()
        server.initialize()
        server.start()
        return server

    def destroy(self) -> None:
        """End everything at once and remove the directory."""
        processes.sweep(self.directory)
        shutil.rmtree(self.directory, ignore_errors=True)
