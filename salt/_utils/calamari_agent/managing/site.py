"""One daemon's context on a host: its files, its socket and its cluster connection."""

from __future__ import annotations

import json
import re
import shutil
import socket
import time
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Any

from .. import admin_socket, programs
from ..ceph_conf import ClusterConf
from ..mon_client import MonClient
from ..protocol.problems import invalid
from . import files
from .host import Host
from .types import TYPES
from .units import Unit, UnitState

if TYPE_CHECKING:
    from typing import Self  # which older Pythons of hosts do not have

_ADDRESS = re.compile(r"\[v2:(\S+):(\d{1,5})(?:/0)?,v1:\1:(\d{1,5})(?:/0)?\]")


@dataclass(frozen=True)
class Daemon:
    """A daemon's desired state. `options` are service spec fields, and identify an OSD's disk."""

    fsid: str
    type: str
    id: str
    service: str = ""
    address: str = ""
    options: Mapping[str, Any] = field(default_factory=dict)
    complete: bool = False
    """Whether it has been ready at least once."""

    @property
    def name(self) -> str:
        return f"{self.type}.{self.id}"

    @property
    def unit(self) -> str:
        return f"calamari-{self.fsid}-{self.name}"


class Site:
    """A context manager: it holds a connection to the cluster once that has been used."""

    def __init__(self, host: Host, daemon: Daemon, client: MonClient | None = None) -> None:
        self.host = host
        self.daemon = daemon
        self.kind = TYPES[daemon.type]
        self.directory = host.places.lib / daemon.fsid / daemon.name
        self.logs = host.places.log / daemon.fsid
        self.crashes = host.places.lib / daemon.fsid / "crash"
        self._client = client
        self._opened: MonClient | None = None

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        if self._opened is not None:
            self._opened.close()

    @property
    def client(self) -> MonClient:
        """A connection with caps to deploy daemons. Raises AgentError (`no_access`, ...)."""
        if self._client is None:
            opened = self.host.connect(self.daemon.fsid)
            opened.open()
            self._client = self._opened = opened
        return self._client

    @property
    def cluster_conf(self) -> ClusterConf:
        """Raises AgentError (`no_access`)."""
        return self.host.conf(self.daemon.fsid)

    @property
    def conf(self) -> Path:
        """The ceph.conf that every program of this cluster reads here."""
        return self.cluster_conf.path

    @property
    def socket(self) -> Path:
        """Its admin socket. The name is short, since the whole path is limited to 107 bytes."""
        return self.host.places.run / self.daemon.fsid / f"{self.daemon.name}.asok"

    def make_directories(self) -> None:
        """Create the directories that the daemon writes to, owned by `ceph`."""
        owner = files.ceph()
        for path in (self.directory, self.logs, self.socket.parent, self.crashes / "posted"):
            files.make_directory(path, owner)

    def write(self, name: str, text: str | bytes, mode: int = 0o600) -> Path:
        """Write a file in its directory, owned by `ceph`."""
        files.write(self.directory / name, text, files.ceph(), mode)
        return self.directory / name

    def unit(self) -> Unit:
        program, *args = self.kind.command(self)
        return Unit(
            self.daemon.unit,
            f"Ceph's {self.daemon.name} of cluster {self.daemon.fsid}",
            (shutil.which(program) or program, *args),
            str(self.socket.parent),
            self.kind.environment(self),
            tmpfs=self.kind.tmpfs(self),
            **self.kind.unit,
        )

    @property
    def ports(self) -> list[int]:
        """The ports that it listens on, as far as they are known in advance."""
        if self.daemon.type == "mon":
            return monitor_address(self.daemon.address)[1]
        return self.kind.ports(self.daemon.options)

    @property
    def firewall_ports(self) -> list[str]:
        return [*(f"{port}/tcp" for port in self.ports), *self.kind.more_ports]

    # -- the running daemon -----------------------------------------------------------------------

    def state(self) -> UnitState:
        return self.host.units.states([self.daemon.unit])[self.daemon.unit]

    def ask(self, prefix: str) -> Any:
        """Run an admin socket command; None if the daemon does not respond."""
        try:
            return admin_socket.ask(self.socket, prefix, timeout=5.0)
        except admin_socket.AdminSocketError:
            return None

    def listens(self, port: int) -> bool:
        """Whether any program accepts connections on this port of the daemon's address."""
        try:
            socket.create_connection((self.daemon.address or "127.0.0.1", port), 1.0).close()
        except OSError:
            return False
        return True

    def has_run_for(self, seconds: float) -> bool:
        pid = self.state().pid
        return pid is not None and time.time() - programs.started_at(pid) >= seconds

    def last_log_lines(self) -> str:
        """The last six lines of its output, else of its log file."""
        output = self.host.units.last_log_lines(self.daemon.unit).strip()
        if not output:
            logs = sorted(self.logs.glob(f"*{self.daemon.name}.log"))
            output = logs[0].read_text(errors="replace")[-4000:].strip() if logs else ""
        # Ganesha prints its stack after the cause
        lines = [line for line in output.splitlines() if not re.search(r"\) ?\[0x\w+\]$", line)]
        return "\n".join(lines[-6:])

    last_words = last_log_lines  # its released name


# -- records of the daemons that Calamari has deployed -------------------------------------------


def _record(host: Host, fsid: str, name: str) -> Path:
    return host.places.home / "daemons" / fsid / f"{name}.json"


def remember(host: Host, daemon: Daemon) -> None:
    path = _record(host, daemon.fsid, daemon.name)
    files.make_directory(path.parent)
    files.write(path, json.dumps(asdict(daemon)))


def recall(host: Host, fsid: str, name: str) -> Daemon | None:
    """The record of a daemon, whether its deployment is complete or not."""
    try:
        return Daemon(**json.loads(_record(host, fsid, name).read_text()))
    except FileNotFoundError:
        return None


def forget(host: Host, daemon: Daemon) -> None:
    files.remove(_record(host, daemon.fsid, daemon.name))


def all_daemons(host: Host) -> list[Daemon]:
    """All daemons that Calamari has deployed on this host."""
    paths = sorted((host.places.home / "daemons").glob("*/*.json"))
    return [Daemon(**json.loads(path.read_text())) for path in paths]


def monitor_address(value: str) -> tuple[str, list[int]]:
    """The IP address and both ports of `[v2:192.0.2.1:3300,v1:192.0.2.1:6789]`."""
    found = _ADDRESS.fullmatch(value)
    if not found:
        raise invalid("address", f"must be like [v2:IP:3300,v1:IP:6789], not {value!r:.80}")
    return found[1].strip("[]"), [int(found[2]), int(found[3])]
