"""`cephx`: cephx users and their keys (docs/cephx.md)."""

from __future__ import annotations

import argparse
import os
import sys
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ..errors import CommandError
from . import arguments as given
from .arguments import argument, local, switch
from .calls import Calls
from .command import command, perform
from .output import Row, print_rows, sparse
from .subjects import Subject

SERVICES = ("mon", "mgr", "osd", "mds")


def _key_created(row: Row) -> str:
    return str(row["key_created"] or "")[:10] + (" (pending)" if row["pending_key_created"] else "")


def sessions(options: argparse.Namespace, calls: Calls) -> Any:
    row = calls.read("cephx_user", options.id)
    if row["in_use"] is None:
        raise CommandError("The sessions are not known: the host of a monitor did not answer")
    print_rows(row["sessions"], sparse("address", "host"))
    return row["sessions"]


def _caps(options: argparse.Namespace) -> dict[str, str]:
    return {name: cap for name in SERVICES if (cap := getattr(options, name)) is not None}


def create(options: argparse.Namespace, calls: Calls) -> Any:
    options.fields["caps"] = _caps(options) or None
    return perform(options, calls)


def change_caps(options: argparse.Namespace, calls: Calls) -> Any:
    before = calls.read("cephx_user", options.id)["caps"]
    after = {service: cap for service, cap in (before | _caps(options)).items() if cap}
    for line in _difference(before, after):
        calls.say(line)
    if options.dry_run:
        calls.changed = after != before
        return {"changed": calls.changed, "before": before, "after": after}
    options.fields |= {"caps": _caps(options), "previous_caps": before}
    return perform(options, calls)


def _difference(before: Mapping[str, str], after: Mapping[str, str]) -> Iterator[str]:
    for service in SERVICES:
        old, new = before.get(service, ""), after.get(service, "")
        for mark, cap in ((" ", old),) if old == new else (("-", old), ("+", new)):
            if cap:
                yield f"{mark} {service} {cap}"


def show_key(options: argparse.Namespace, calls: Calls) -> Any:
    found = calls.send("cephx_key", "create", fields=options.fields).data
    if found["pending"]:
        print("This is the pending key: its first use ends the old one", file=sys.stderr)
    if options.directory is None:
        print(found["keyring"], end="")
        return found
    keyring = f"ceph.{options.user.replace('/', '_')}.keyring"
    files = ("ceph.conf", found["conf"], 0o644), (keyring, found["keyring"], 0o600)
    try:
        options.directory.mkdir(mode=0o700)
        for name, text, mode in files:
            path = options.directory / name
            with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, mode), "w") as file:
                file.write(text)
            print(path)
    except OSError as error:
        raise CommandError(f"{error.filename}: {error.strerror}") from error
    return [str(options.directory / name) for name, _, _ in files]


NAME = argument("NAME", "id", help="The user, such as client.backup")
CAPS = [local(f"--{it}", f"The {it} cap", given.text_or_empty, metavar="CAP") for it in SERVICES]
DIRECTORY = local("--directory", "Write ceph.conf and the keyring into this new directory", Path)

# fmt: off
SUBJECTS = (
    Subject("cephx", "cephx_user", help="cephx users, their caps and keys", id=NAME, commands=[
        command("list", "list", columns=sparse(
            user="id",
            sessions=lambda row: "not known" if row["in_use"] is None else len(row["sessions"]),
            protected="protected", key_created=_key_created,
            key_type=lambda row: row.get("key_type"),
            caps=lambda row: " ".join(f"{name} {cap!r}" for name, cap in row["caps"].items()))),
        command("show", "get"),
        command("sessions", "get", help="Show who is connected as a user", run=sessions),
        command("create", "create", argument("NAME"), *CAPS, without="caps", run=create),
        command("caps", "update", *CAPS, switch("--dry-run", "Only show the difference"),
                help="Change the caps of some services. An empty cap removes one",
                without="caps previous_caps", run=change_caps),
        command("key", "create", argument("NAME", "user", offers="cephx_user"), DIRECTORY,
                resource="cephx_key", help="Print a user's keyring", run=show_key)]),
)
# fmt: on
