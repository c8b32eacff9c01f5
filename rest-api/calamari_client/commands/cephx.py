"""`cephx`: cephx users and their keys (docs/cephx.md)."""

from __future__ import annotations

import argparse
import os
import sys
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ..connection import Reply
from ..errors import CommandError
from .calls import Calls, Options
from .output import table
from .parsers import AddCommand, Group, Run, commands_below

USER = "cephx_user"
TIMEOUT = 75.0
SERVICES = ("mon", "mgr", "osd", "mds")
TEMPLATES = (
    *("rbd", "rbd_read_only", "cephfs", "cephfs_read_only", "read_only"),
    *("kubernetes_rbd", "kubernetes_cephfs", "proxmox"),
    *("openstack_glance", "openstack_cinder", "openstack_cinder_backup"),
)
FIELDS = (
    *("pool", "namespace", "data_pool", "vms_pool", "images_pool"),
    *("fs", "path", "subvolume_group"),
)


def list_users(options: argparse.Namespace, calls: Calls) -> Any:
    where = _where(calls)
    users = calls.list(USER, **where).data
    rows = [
        (
            row["id"],
            "not known" if row["in_use"] is None else len(row["sessions"]),
            row["protected"],
            (row["key_created"] or "")[:10] + (" (pending)" if row["pending_key_created"] else ""),
            " ".join(f"{service} {cap!r}" for service, cap in row["caps"].items()),
        )
        for row in users
    ]
    table(rows, ("USER", "SESSIONS", "PROTECTED", "KEY CREATED", "CAPS"))
    return users


def sessions(options: argparse.Namespace, calls: Calls) -> Any:
    where = _where(calls)
    row = calls.get(USER, options.name, **where).data
    if row["in_use"] is None:
        raise CommandError("Not known: the host of a monitor did not answer")
    table([(each["address"], each["host"]) for each in row["sessions"]], ("ADDRESS", "HOST"))
    return row["sessions"]


def create(options: argparse.Namespace, calls: Calls) -> Any:
    where = _where(calls)
    body = _given(options, "name", "template", *FIELDS)
    if caps := _given(options, *SERVICES):
        body["caps"] = caps
    _follow(calls, calls.create(USER, body, **where))


def change_caps(options: argparse.Namespace, calls: Calls) -> Any:
    where = _where(calls)
    before = calls.get(USER, options.name, **where).data["caps"]
    changes = _given(options, *SERVICES)
    after = {service: cap for service, cap in (before | changes).items() if cap}
    for line in _difference(before, after):
        calls.say(line)
    if options.dry_run:
        calls.changed = after != before
        return {"changed": calls.changed, "before": before, "after": after}
    body = {"caps": changes, "previous_caps": before}
    _follow(calls, calls.update(USER, options.name, body, **where))
    return None


def _difference(before: Mapping[str, str], after: Mapping[str, str]) -> Iterator[str]:
    for service in SERVICES:
        old, new = before.get(service, ""), after.get(service, "")
        for mark, cap in ((" ", old),) if old == new else (("-", old), ("+", new)):
            if cap:
                yield f"{mark} {service} {cap}"


def _applying(command: str) -> Run:
    def run(options: argparse.Namespace, calls: Calls) -> Any:
        where = _where(calls)
        body = _given(options, "force", "immediately")
        _follow(calls, calls.apply(USER, options.name, command, body, **where))

    return run


def show_key(options: argparse.Namespace, calls: Calls) -> Any:
    where = _where(calls)
    found = calls.create("cephx_key", {"user": options.name}, **where).data
    if found["pending"]:
        print("This is the pending key: its first use ends the old one", file=sys.stderr)
    if options.directory is None:
        print(found["keyring"], end="")
        return found
    keyring = f"ceph.{options.name.replace('/', '_')}.keyring"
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


def _where(calls: Calls) -> Options:
    return Options(fsid=calls.cluster(), timeout=TIMEOUT)


def _given(options: argparse.Namespace, *names: str) -> dict[str, Any]:
    return {name: value for name in names if (value := getattr(options, name, None)) is not None}


def _follow(calls: Calls, reply: Reply) -> None:
    if reply.status == 304:
        print("Nothing to change")
    else:
        calls.follow(reply.data["request_id"])


def add_commands(group: Group, command: AddCommand) -> None:
    add = commands_below(group, command, "cephx", "cephx users, their caps and keys")

    def on_user(verb: str, run: Run, text: str, audited: bool = True) -> argparse.ArgumentParser:
        made = add(verb, run, text, audited)
        made.add_argument("name", help="such as client.backup")
        return made

    add("list", list_users, "List cephx users with their caps", False)
    on_user("sessions", sessions, "Show who is connected as a user", False)
    creating = on_user("create", create, "Create a user from a template, or with these caps")
    creating.add_argument("--template", choices=TEMPLATES)
    for field in sorted(FIELDS):
        creating.add_argument(f"--{field.replace('_', '-')}", help="for a template")
    changing = on_user("caps", change_caps, "Change the caps of some services; '' removes one")
    changing.add_argument("--dry-run", action="store_true", help="only show the difference")
    for made in (creating, changing):
        for service in SERVICES:
            made.add_argument(f"--{service}", metavar="CAP")
    rotating = on_user("rotate", _applying("rotate"), "Create a pending key")
    rotating.add_argument("--immediately", action="store_true", help="end the old key now")
    for made in (
        rotating,
        on_user("commit-key", _applying("commit_key"), "Replace the key with the pending key"),
        on_user("remove", _applying("remove"), "Delete a user"),
    ):
        made.add_argument("--force", action="store_true", help="even if it is or may be in use")
    on_user("discard-key", _applying("discard_key"), "Discard the pending key")
    showing = on_user("key", show_key, "Print a user's keyring")
    text = "write ceph.conf and the keyring into this new directory instead"
    showing.add_argument("--directory", type=Path, help=text)
