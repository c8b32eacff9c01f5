"""A Calamari server in front of a rack: what the hosts connect to runs in their network."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from pathlib import Path

from calamari_demo import processes
from calamari_demo.rack.switch import Switch
from calamari_demo.server import CalamariServer

INSIDE = ("salt-gateway", "carbon-cache", "cthulhu", "calamari-minion")


class RackServer(CalamariServer):
    """The web process stays on the machine's loopback, so it reads only points that are on disk."""

    def __init__(
        self,
        directory: Path,
        port: int,
        salt_config: Path,
        settings: Mapping[str, Mapping[str, str]] | None,
        say: Callable[[str], None],
        carbon_port: int | None,
        switch: Switch,
    ) -> None:
        inside = dict.fromkeys(INSIDE, switch.entrance)
        super().__init__(directory, port, salt_config, settings, say, carbon_port, inside)

    def _metrics_settings(self) -> dict[str, str]:
        if self.carbon_port is None:
            return super()._metrics_settings()
        return super()._metrics_settings() | {
            "carbon_bind": Switch.address,
            "carbon_line": f"{Switch.address}:{self.carbon_port}",
            "carbon_query": "",
        }

    def carbon_ports(self) -> tuple[int, ...]:
        """It takes none of the machine's."""
        return ()

    def _carbon_listens(self) -> bool:
        pid = processes.pid_of(self.directory, "carbon-cache")
        try:
            table = Path(f"/proc/{pid}/net/tcp").read_text()
        except OSError:
            return False
        return f":{self.carbon_port:04X} 00000000:0000 0A " in table  # listening
