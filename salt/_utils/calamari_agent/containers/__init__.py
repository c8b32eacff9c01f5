"""Clusters whose daemons run in containers (cephadm, Rook).

Such a host may have no package of Ceph, or one too old for the cluster's keys and maps. The image of its
monitor has the right programs and the right librados, so the agent borrows those: `enter` runs a program
there, and `bindings` is librados at the other end of a socket. No container engine is asked.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from .. import admin_socket

Words = Sequence["str | Path"]


@dataclass(frozen=True)
class Tools:
    """Where the programs of one cluster are: in the container of the process `pid`, or on the host."""

    pid: int | None = None

    def command(self, words: Words, writes: Path | None = None) -> list[str]:
        """The command line that runs `words`. Each Path among them is a file of the host, of which a
        container gets a copy; only `writes` is brought back."""
        plain = [str(word) for word in words]
        if self.pid is None:
            return plain
        uses = "".join(
            "w" if word == writes else "r" if isinstance(word, Path) else "-" for word in words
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
    """Those of a daemon: it is in a container when it sees other programs than we do."""
    try:
        return OF_HOST if os.path.samefile(f"/proc/{pid}/root/usr", "/usr") else Tools(pid)
    except OSError:
        return OF_HOST


def of_cluster(run_dir: Path, fsid: str | None) -> Tools:
    """Only a monitor's container is used: it gets the agent's key, and a monitor knows all keys."""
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
