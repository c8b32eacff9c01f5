"""The network of a rack: an isolated bridge in its own network namespace."""

from __future__ import annotations

from pathlib import Path

from calamari_demo import processes
from calamari_demo.errors import DemoError

NETWORK = "10.88.0"
BRIDGE = "rack"
SWITCH = "switch"


class Switch:
    """A sleeping process holds the namespace.

    A server for the hosts is started with the command prefix `entrance`, and listens on `address`.
    """

    address = f"{NETWORK}.254"

    def __init__(self, directory: Path) -> None:
        self._directory = directory

    def start(self) -> None:
        log = self._directory / "switch.log"
        argv = ["unshare", "--net", "sleep", "infinity"]
        holder = processes.spawn(self._directory, SWITCH, argv, log=log)

        def made() -> bool:
            # Its mark cannot be read while it turns from `unshare` into `sleep`
            name = Path(f"/proc/{holder.pid}/comm").read_text()
            return name == "sleep\n" and processes.mark_of(holder.pid) is not None

        if not processes.wait_until(made, 10, 0.002):
            raise DemoError(f"The rack has no network: {log.read_text().strip()}")
        self._ip(
            "link set lo up",
            f"link add {BRIDGE} type bridge",
            f"address add {self.address}/24 dev {BRIDGE}",
            f"link set {BRIDGE} up",
        )

    @property
    def namespace(self) -> str:
        """The namespace, as a path. DemoError when the switch does not run."""
        pid = processes.pid_of(self._directory, SWITCH)
        if pid is None:
            raise DemoError(f"The rack in {self._directory} is not running")
        return f"/proc/{pid}/ns/net"

    @property
    def entrance(self) -> tuple[str, ...]:
        return ("nsenter", f"--net={self.namespace}")

    def turn(self, port: str, state: str) -> None:
        """Turn a host's port `up` or `down`."""
        self._ip(f"link set {port} {state}")

    def unplug(self, port: str) -> None:
        """Delete a host's veth pair, if it exists."""
        processes.run([*self.entrance, "ip", "link", "delete", port], check=False)

    def _ip(self, *commands: str) -> None:
        processes.run([*self.entrance, "ip", "-batch", "-"], stdin="\n".join(commands))
