"""Clusters whose daemons run in containers (cephadm, Rook).

Such a host may have no Ceph packages, or ones too old for the cluster's keys and maps. So the agent
uses the programs and librados in its monitor's container: `enter` runs a program there, and
`bindings` calls librados through a socket. No container engine is involved.
"""

from __future__ import annotations

import errno
import inspect
import os
import sys
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from types import ModuleType

from .. import admin_socket
from ..connections import confine
from ..protocol.connections import CLIENT_PYTHON
from ..protocol.problems import CommandError

Argv = Sequence["str | Path"]
CLIENTS = ("ceph", "rados", "radosgw-admin", "rbd")
_WITH_PARTS = """
import sys, types
for name, package, text in {modules}:
    for parent in (package.rpartition(".")[0], package):
        sys.modules.setdefault(parent, types.ModuleType(parent)).__path__ = []
    module = types.ModuleType(name)
    module.__package__ = package
    if name != "__main__":
        sys.modules[name] = module
        setattr(sys.modules[package], name.rpartition(".")[2], module)
    exec(compile(text, name, "exec"), vars(module))
"""


@dataclass(frozen=True)
class Tools:
    """Where a cluster's programs are: in the container of process `pid`, or on the host."""

    pid: int | None = None
    connection: Path | None = None
    """On the server: the directory of the connection, to which Ceph's clients are confined."""

    def python(self, of_host: str = sys.executable) -> str:
        """Name a Python that can load the libraries of these programs."""
        if self.pid:
            return "python3"
        return os.environ.get(CLIENT_PYTHON) or of_host

    def require_may_open_data(self) -> None:
        """Raise CommandError if an image's data could lead librbd to the server's own files."""
        if self.connection and not confine.may_open_data():
            raise CommandError(errno.ENOTSUP, confine.NO_LANDLOCK)

    def script(self, source: Path, *files: Path, parts: Sequence[ModuleType] = ()) -> list[str]:
        """Return the command line that runs a Python file as one of Ceph's clients.

        `parts` are the agent's modules that it imports, each after those that it needs.
        """
        # A confined process cannot read the agent's files
        code = source.read_text()
        if parts:
            modules = [(it.__name__, it.__package__, inspect.getsource(it)) for it in parts]
            code = _WITH_PARTS.format(modules=ascii([*modules, ("__main__", __name__, code)]))
        argv = self.command([self.python(), "-I", "-S", "-c", code, *files])
        return confine.command(self.connection, argv) if self.connection else argv

    def command(self, args: Argv, writes: Path | None = None) -> list[str]:
        """The command line that runs `args`. Each Path among them is a file of the host, of which a
        container gets a copy; only `writes` is brought back. Raises as `require_may_open_data`."""
        plain = [str(word) for word in args]
        if plain[0] == "rbd" and not confine.DATA_WORDS.isdisjoint(plain):
            self.require_may_open_data()
        if self.connection and plain[0] in CLIENTS:
            return confine.command(self.connection, plain)
        if self.pid is None:
            return plain
        uses = "".join(
            "w" if word == writes else "r" if isinstance(word, Path) else "-" for word in args
        )
        return [
            sys.executable,
            "-I",
            str(Path(__file__).with_name("enter.py")),
            str(self.pid),
            uses,
            *plain,
        ]


OF_HOST = Tools()


def of_process(pid: int | None) -> Tools:
    """A daemon runs in a container if its /usr differs from ours."""
    try:
        return OF_HOST if os.path.samefile(f"/proc/{pid}/root/usr", "/usr") else Tools(pid)
    except OSError:
        return OF_HOST


def of_cluster(run_dir: Path, fsid: str | None) -> Tools:
    """Use only a monitor's container: it sees the agent's cephx key, which monitors know anyway."""
    for socket in admin_socket.find(run_dir):
        if socket.type != "mon":
            continue
        tools = of_process(admin_socket.pid_of(socket.path))
        try:
            if tools.pid and fsid in (
                None,
                admin_socket.ask(socket.path, "config get", var="fsid").get("fsid"),
            ):
                return tools
        except admin_socket.AdminSocketError:
            continue
    return OF_HOST
