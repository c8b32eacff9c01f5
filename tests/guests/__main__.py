"""Guests by hand: `python -m tests.guests --help`."""

from __future__ import annotations

import argparse
import os
import signal
from contextlib import ExitStack
from pathlib import Path

from calamari_demo import reaper
from tests.systemd import cgroups

from .guest import Guest
from .network import Network
from .server import Server


def parser() -> argparse.ArgumentParser:
    top = argparse.ArgumentParser(prog="python -m tests.guests")
    top.add_argument("directory", type=Path, help="of this set-up, such as /dev/shm/mine")
    commands = top.add_subparsers(dest="command", required=True)
    up = commands.add_parser("up", help="start a guest; all of it goes when this command ends")
    up.add_argument("--debian", default="bookworm", choices=("bookworm", "trixie"))
    up.add_argument("--no-ceph", action="store_true", help="without Ceph's packages")
    up.add_argument("--disks", type=int, default=12)
    up.add_argument("--server", action="store_true", help="and a server that manages it")
    on_server = commands.add_parser("server", help="run a command line on the server, or a shell")
    on_server.add_argument("line", nargs=argparse.REMAINDER)
    commands.add_parser("sync", help="give server and agent the Python code of this checkout")
    run = commands.add_parser("run", help="run a command line in the guest, or a shell")
    run.add_argument("line", nargs=argparse.REMAINDER)
    copy = commands.add_parser("copy", help="copy a file or directory into a directory there")
    copy.add_argument("source", type=Path)
    copy.add_argument("target")
    reboot = commands.add_parser("reboot", help="boot again, with these disks in this order")
    reboot.add_argument("--cut-power", action="store_true")
    reboot.add_argument("disks", type=int, nargs="*")
    return top


def up(network: Network, given: argparse.Namespace) -> None:
    network.directory.mkdir()
    with reaper.guard(network.directory), ExitStack() as stack:
        guest = Guest(network.start()).create(given.debian, ceph=not given.no_ceph)
        guest.boot(range(1, given.disks + 1))
        if given.server:
            cgroup = stack.enter_context(cgroups.subtree())
            Server(network).start(given.debian, cgroup).add_host(guest)
        print(f"Ready. To end it: Ctrl-C, or kill {os.getpid()}", flush=True)
        signal.pause()


def main() -> None:
    given = parser().parse_args()
    network = Network(given.directory.resolve())
    guest = Guest(network)
    if given.command == "up":
        up(network, given)
    elif given.command in ("run", "server"):
        ssh = (guest if given.command == "run" else Server(network)).ssh
        os.execvp(ssh[0], [*ssh, *given.line])
    elif given.command == "sync":
        Server(network).take_sources()
    elif given.command == "copy":
        print(guest.copy_in(given.source.resolve(), given.target))
    elif given.command == "reboot":
        if given.cut_power:
            guest.cut_power()
        guest.reboot(given.disks or None)


if __name__ == "__main__":
    main()
