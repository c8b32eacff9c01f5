"""The commands that connect a cluster by its monitors' addresses and a key."""

from __future__ import annotations

import argparse
from typing import Any

from .arguments import argument, local
from .calls import Calls
from .command import command
from .files import read_text
from .output import fields, tell
from .subjects import Subject

FILES = (
    argument("--ceph-conf", help="Read the monitors from this ceph.conf", metavar="FILE"),
    local("--keyring", "Read user and key from this keyring; - is standard input", metavar="FILE"),
)
COLUMNS = fields("name", "user", "profile", "state", fsid="id")


def with_files(options: argparse.Namespace, calls: Calls) -> Any:
    for name in ("ceph_conf", "keyring"):
        if (file := getattr(options, name)) is not None:
            options.fields[name] = read_text(file)
    return with_problems(options, calls)


def with_problems(options: argparse.Namespace, calls: Calls) -> Any:
    it = options.shared
    fsid = calls.id_of(it.resource, options.id) if "id" in options else None
    row = calls.send(it.resource, it.operation, fsid, options.fields).data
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
        command("check", "check", run=with_problems)]),
)
# fmt: on
