"""Salt in the network of a rack: the master, and what each host has in /etc/salt."""

from __future__ import annotations

from pathlib import Path

from calamari_demo.rack.host import ETC_SALT, RESTART_MINION, RackHost
from calamari_demo.rack.switch import Switch
from calamari_demo.salt_conf import minion_settings, write_config
from calamari_demo.salt_master import SaltMaster
from calamari_demo.waiting import cpu_meter

PUBLISH_PORT = 4505
"""Salt's default: the rack has its own network."""


class RackSalt(SaltMaster):
    """The master of the rack in `directory`. Each host's init runs its minion."""

    def __init__(self, directory: Path, hosts: list[RackHost], switch: Switch) -> None:
        # Each worker costs five CPU seconds at start, and one is enough for a few hosts
        settings = {"worker_threads": 1}
        where = (switch.address, switch.entrance)
        super().__init__(directory / "salt", hosts, PUBLISH_PORT, *where, settings)
        self.hosts: list[RackHost] = hosts
        self._rack = directory

    def cpu_seconds(self) -> float:
        return cpu_meter(self._rack, [host.name for host in self.hosts])()

    def connections(self) -> list[Path]:
        return [host.connections for host in self.hosts]

    def configure_minion(self, host: RackHost, manage: bool) -> None:
        agent = {
            "manage": manage,
            "devices": ["/dev/loop*"],
            "s3_plain_http": True,  # the rack's network does not leave this machine
            "restart_command": list(RESTART_MINION),
        }
        settings = minion_settings(ETC_SALT, host, self.address, self.publish_port, agent)
        # In /etc it would survive a power cut, and then name an unrelated process
        settings["pidfile"] = "/run/salt-minion.pid"
        write_config(self.minion_dir(host), "minion", settings)
