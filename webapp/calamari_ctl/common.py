"""What the commands share: calls to cthulhu, files, tables and sub-parsers."""

from __future__ import annotations

import argparse
import sys
import time
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path

from cthulhu.config import Config
from cthulhu.rpc.client import RpcClient, Sender

from .errors import CommandError
from .failures import real_user

Run = Callable[[argparse.Namespace, Config], None]
AddCommand = Callable[..., argparse.ArgumentParser]
POLL_INTERVAL = 0.5


class Calls:
    """Calls to cthulhu, as the calling user."""

    def __init__(self, options: argparse.Namespace, config: Config) -> None:
        self.client = RpcClient(config.rpc_socket)
        self.caller = Sender(user=real_user(), remote="calamari-ctl")
        self._given: str | None = getattr(options, "cluster", None)

    def cluster(self) -> str:
        """The fsid that was given, or that of the only cluster."""
        known = self.client.list("cluster").decode()
        declared = (
            {row["id"]: row["fsid"] for row in self.client.list("cluster_spec").decode()}
            if self._given
            else {}
        )
        if self._given in declared:
            return str(declared[self._given])
        found = [each["id"] for each in known if self._given in (None, each["id"], each["name"])]
        if len(found) == 1:
            return str(found[0])
        if self._given is None and found:
            raise CommandError(f"Choose a cluster with --cluster: {', '.join(found)}")
        raise CommandError("There is no cluster" + (f" {self._given}" if self._given else " yet"))

    def follow(self, request: str, show: Callable[[str], None] = print) -> None:
        """Print what becomes of a request, until it has ended. Raises CommandError when it fails."""
        said = ""
        while True:
            row = self.client.get("request", request).decode()
            if row["status"] != said:
                said = row["status"]
                show(f"{row['headline']}: {said}")
            if row["state"] == "complete":
                break
            time.sleep(POLL_INTERVAL)
        if row["error"]:
            raise CommandError(row["error_message"])


def read_file(name: str) -> bytes:
    """Raises CommandError."""
    try:
        return sys.stdin.buffer.read() if name == "-" else Path(name).read_bytes()
    except OSError as error:
        raise CommandError(f"{name}: {error.strerror}") from error


def table(rows: Iterable[Sequence[object]], head: Sequence[str]) -> None:
    """Columns as wide as they need to be."""
    lines = [
        tuple(head),
        *(tuple("" if cell is None else str(cell) for cell in row) for row in rows),
    ]
    widths = [max(len(line[column]) for line in lines) for column in range(len(head))]
    for line in lines:
        cells = (cell.ljust(width) for cell, width in zip(line, widths, strict=True))
        print("  ".join(cells).rstrip())


def commands_below(
    group: argparse._SubParsersAction[argparse.ArgumentParser],
    command: AddCommand,
    name: str,
    text: str,
) -> AddCommand:
    """What adds the commands that begin with this word."""
    parser = group.add_parser(name, help=text, description=text)
    return command_adder(parser.add_subparsers(required=True, metavar="command"), command, name)


def command_adder(
    inner: argparse._SubParsersAction[argparse.ArgumentParser], command: AddCommand, name: str
) -> AddCommand:
    def add(verb: str, run: Run, text: str, audited: bool = True) -> argparse.ArgumentParser:
        made = command(inner, verb, run, text, audited)
        made.set_defaults(command=f"{name} {verb}")
        made.add_argument("--cluster", help="fsid or name; not needed where there is only one")
        return made

    return add
