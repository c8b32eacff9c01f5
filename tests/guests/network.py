"""The only network that guests see: a bridge in a network namespace that has no way out."""

from __future__ import annotations

import os
import sys
from pathlib import Path

from calamari_demo import processes

ADDRESS = "192.0.2.1"


class Network:
    """The namespace has no name: it ends with the last process in it."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.served = directory / "served"
        """What `http://192.0.2.1/` serves: the guests' apt repositories."""

    def start(self) -> Network:
        self.served.mkdir(parents=True)
        script = f"""
            ip link set lo up
            ip link add br0 address 52:54:00:00:00:01 up type bridge
            ip address add {ADDRESS}/24 dev br0
            exec "$0" -m http.server --bind {ADDRESS} --directory "$1" 80"""
        words = ["unshare", "--net", "sh", "-ec", script, sys.executable, self.served]
        log = self.directory / "network.log"
        pid = processes.spawn(self.directory, "network", words, log=log).pid
        listens = processes.wait_until(
            lambda: (
                not os.path.samefile(f"/proc/{pid}/ns/net", "/proc/self/ns/net")
                and ":0050 " in Path(f"/proc/{pid}/net/tcp").read_text()
            ),
            120,
        )
        assert listens, log.read_text()
        return self

    @property
    def namespace(self) -> str:
        pid = processes.pid_of(self.directory, "network")
        assert pid, f"no network runs in {self.directory}"
        return f"/proc/{pid}/ns/net"

    @property
    def within(self) -> list[str]:
        """The words before a command that is to run in it."""
        return ["nsenter", f"--net={self.namespace}"]

    def run(self, script: str) -> str:
        return processes.run([*self.within, "sh", "-ec", script]).stdout
