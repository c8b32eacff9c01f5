"""The commands that connect a cluster by its monitors' addresses and a key."""

from __future__ import annotations

import argparse
import re
import sys
import time
from typing import Any

from ..errors import CommandError
from . import judging
from .arguments import argument, local
from .calls import Calls
from .command import command
from .files import read_text
from .output import Row, fields, tell, verdict_text
from .subjects import Subject

FILES = (
    argument("--ceph-conf", help="Read the monitors from this ceph.conf", metavar="FILE"),
    local(
        "--keyring",
        "Read user and key from this keyring, or everything from Rook's export; - is standard input",
        metavar="FILE",
    ),
)
COLUMNS = fields("name", "user", "profile", "state", fsid="id")
CONNECTING_POLL = 1.0
PASTED_TEXT = re.compile(r'\n|ROOK_EXTERNAL_\w+=|"userKey"')
START_OF_EXPORT = re.compile(r"\W*export |\s*\[\s*$")


def with_files(options: argparse.Namespace, calls: Calls) -> Any:
    for name in ("ceph_conf", "keyring"):
        if (file := getattr(options, name)) is not None:
            # The error for a missing file would print the text with its keys
            if PASTED_TEXT.search(file):
                raise CommandError("Give the name of a file, not its text", code="invalid")
            options.fields[name] = read_text(file)
            # A shell leaves such a file if the command that was to fill it has failed
            if not options.fields[name].strip():
                source = "The standard input" if file == "-" else f"The file {file}"
                raise CommandError(f"{source} is empty", code="invalid")
    is_key_piped = options.key == "-" and not sys.stdin.isatty()
    if is_key_piped and START_OF_EXPORT.match(options.fields["key"]):
        options.fields["key"] += "\n" + sys.stdin.read()
    return _print(_send(options, calls), calls)


def check(options: argparse.Namespace, calls: Calls) -> Any:
    row = _send(options, calls)
    # The server ends this state within a minute
    while row["state"] == "connecting" and not options.nagios:
        time.sleep(CONNECTING_POLL)
        row = calls.read("connection", row["id"])
    verdict = row.get("verdict") or _verdict_of_an_older_server(row)
    calls.status = judging.conclude(options, verdict, by_default="error")
    _print(row, calls)
    health = row.get("health_verdict")
    if health and health["state"] == "unknown":
        tell(f"The cluster's health is {verdict_text(health)}")
    return row | {"verdict": verdict}


def _verdict_of_an_older_server(row: Row) -> Row:
    connected = "warning" if row["problems"] else "ok"
    state = {"lost": "error", "connected": connected}.get(row["state"], "unknown")
    return {"state": state, "reason": "; ".join(each["message"] for each in row["problems"])}


def _send(options: argparse.Namespace, calls: Calls) -> Any:
    command = options.shared
    fsid = calls.id_of(command.resource, options.id) if "id" in options else None
    return calls.send(command.resource, command.operation, fsid, options.fields).data


def _print(row: Row, calls: Calls) -> Row:
    tell(f"{row['name']} ({row['id']}) is {row['state']}, with the profile {row['profile']}")
    for problem in row["problems"]:
        calls.warn(f"{problem['message']}. {problem['fix']}")
    return row


# fmt: off
SUBJECTS = (
    Subject("connection", "connection", help="Clusters that are connected by address and key", commands=[
        command("list", "list", columns=COLUMNS),
        command("create", "create", *FILES, without="keyring", run=with_files),
        command("update", "update", *FILES, without="keyring", run=with_files),
        command("check", "check", *judging.OPTIONS, run=check)]),
)
# fmt: on
