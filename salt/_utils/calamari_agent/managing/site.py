"""One daemon's place on a host: its files, its socket, and the cluster that it belongs to."""

from __future__ import annotations

import json
import shutil
import socket
import time
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field
from pathlib import Path
from types import TracebackType
from typing import TYPE_CHECKING, Any

from .. import admin_socket, programs
from ..ceph_conf import ClusterConf
from ..mon_client import MonClient
from . import files
from .host import Host
from .inputs import monitor_address
from .types import TYPES
from .units import Unit, UnitState

if TYPE_CHECKING:
    from typing import Self  # which older Pythons of hosts do not have


@dataclass(frozen=True)
class Daemon:
    """What was asked for. `options` are fields of the service's specification, and for OSDs what
    tells their disk."""

    fsid: str
    type: str
    id: str
    service: str = ""
    address: str = ""
    options: Mapping[str, Any] = field(default_factory=dict)
    complete: bool = False
    """Whether it has answered once."""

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

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        if self._opened is not None:
            self._opened.close()

    @property
    def client(self) -> MonClient:
        """The cluster, with the rights to create daemons. Raises AgentError (`no_access`, ...)."""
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
        """Where its admin socket is. The name is short, since the kernel takes 107 bytes in all."""
        return self.host.places.run / self.daemon.fsid / f"{self.daemon.name}.asok"

    def make_directories(self) -> None:
        """All that the daemon writes into, of the user `ceph`."""
        owner = files.ceph()
        for path in (self.directory, self.logs, self.socket.parent, self.crashes / "posted"):
            files.make_directory(path, owner)

    def write(self, name: str, text: str | bytes, mode: int = 0o600) -> Path:
        """A file in its directory, which it can read."""
        files.write(self.directory / name, text, files.ceph(), mode)
        return self.directory / name

    def unit(self) -> Unit:
        """How it is run."""
        program, *words = self.kind.command(self)
        return Unit(
            self.daemon.unit,
            f"Ceph's {self.daemon.name} of cluster {self.daemon.fsid}",
            (shutil.which(program) or program, *words),
            str(self.socket.parent),
            self.kind.environment(self),
            tmpfs=self.kind.tmpfs(self),
            **self.kind.unit,
        )

    @property
    def ports(self) -> list[int]:
        """Where it listens, as far as that is known before."""
        if self.daemon.type == "mon":
            return monitor_address(self.daemon.address)[1]
        return self.kind.ports(self.daemon.options)

    @property
    def firewall_ports(self) -> list[str]:
        return [*(f"{port}/tcp" for port in self.ports), *self.kind.more_ports]

    # -- the daemon that runs -----------------------------------------------------------------------

    def state(self) -> UnitState:
        return self.host.units.states([self.daemon.unit])[self.daemon.unit]

    def ask(self, prefix: str) -> Any:
        """What its admin socket answers; None when nobody does."""
        try:
            return admin_socket.ask(self.socket, prefix, timeout=5.0)
        except admin_socket.AdminSocketError:
            return None

    def listens(self, port: int) -> bool:
        """Whether somebody takes connections at this port of the daemon's address."""
        try:
            socket.create_connection((self.daemon.address or "127.0.0.1", port), 1.0).close()
        except OSError:
            return False
        return True

    def has_run_for(self, seconds: float) -> bool:
        pid = self.state().pid
        return pid is not None and time.time() - programs.started_at(pid) >= seconds

    def last_words(self) -> str:
        """The end of what it said, else of its log: at most six lines."""
        said = self.host.units.last_words(self.daemon.unit).strip()
        if not said:
            logs = sorted(self.logs.glob(f"*{self.daemon.name}.log"))
            said = logs[0].read_text(errors="replace")[-4000:].strip() if logs else ""
        return "\n".join(said.splitlines()[-6:])


# -- what is remembered of the daemons that we have made ---------------------------------------------


def _record(host: Host, fsid: str, name: str) -> Path:
    return host.places.home / "daemons" / fsid / f"{name}.json"


def remember(host: Host, daemon: Daemon) -> None:
    path = _record(host, daemon.fsid, daemon.name)
    files.make_directory(path.parent)
    files.write(path, json.dumps(asdict(daemon)))


def recall(host: Host, fsid: str, name: str) -> Daemon | None:
    """A daemon of this host that we have made, or begun to make."""
    try:
        return Daemon(**json.loads(_record(host, fsid, name).read_text()))
    except FileNotFoundError:
        return None


def forget(host: Host, daemon: Daemon) -> None:
    files.remove(_record(host, daemon.fsid, daemon.name))


def all_daemons(host: Host) -> list[Daemon]:
    """All that we have made on this host."""
    paths = sorted((host.places.home / "daemons").glob("*/*.json"))
    return [Daemon(**json.loads(path.read_text())) for path in paths]
