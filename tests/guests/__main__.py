"""Guests by hand: `python -m tests.guests --help`."""

from __future__ import annotations

import argparse
import os
import signal
from pathlib import Path

from calamari_demo import reaper

from .guest import Guest
from .network import Network


def parser() -> argparse.ArgumentParser:
    top = argparse.ArgumentParser(prog="python -m tests.guests")
    top.add_argument("directory", type=Path, help="of this set-up, such as /dev/shm/mine")
    commands = top.add_subparsers(dest="command", required=True)
    up = commands.add_parser("up", help="start a guest; all of it goes when this command ends")
    up.add_argument("--debian", default="bookworm", choices=("bookworm", "trixie"))
    up.add_argument("--no-ceph", action="store_true", help="without Ceph's packages")
    up.add_argument("--disks", type=int, default=6)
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
    guard = reaper.guard(network.directory)
    try:
        guest = Guest(network.start()).create(given.debian, ceph=not given.no_ceph)
        guest.boot(range(1, given.disks + 1))
        print(f"Ready. To end it: Ctrl-C, or kill {os.getpid()}", flush=True)
        signal.pause()
    finally:
        guard.communicate()


def main() -> None:
    given = parser().parse_args()
    network = Network(given.directory.resolve())
    guest = Guest(network)
    if given.command == "up":
        up(network, given)
    elif given.command == "run":
        os.execvp(guest.ssh[0], [*guest.ssh, *given.line])
    elif given.command == "copy":
        print(guest.copy_in(given.source.resolve(), given.target))
    elif given.command == "reboot":
        if given.cut_power:
            guest.cut_power()
        guest.reboot(given.disks or None)


if __name__ == "__main__":
    main()
