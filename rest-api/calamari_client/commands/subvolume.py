"""The commands of `subvolume` (docs/subvolumes.md)."""

from __future__ import annotations

import argparse
from collections.abc import Callable

from . import arguments as given
from .arguments import CONFIRM, FRESH, SORT, argument, flag
from .output import Row, fields
from .parsers import AddCommand, Group
from .resource_command import add_subject, on


def _split(*names: str) -> Callable[[str], dict[str, str]]:
    """Parses an id into these fields; the first takes any extra parts."""

    def parse(text: str) -> dict[str, str]:
        parts = given.text(text).rsplit("/", len(names) - 1)
        if len(parts) != len(names):
            raise argparse.ArgumentTypeError(f"must be {'/'.join(names)}")
        return dict(zip(names, parts))

    return parse


def _owner(row: Row) -> str | None:
    owner = row["owner"]
    return (
        owner and f"{owner['kind']}:{'/'.join(filter(None, (owner['namespace'], owner['name'])))}"
    )


ID = "filesystem/group/name; without a group, filesystem/_nogroup/name"
SUBVOLUME = argument("SUBVOLUME", ID, field="id")
NEW = argument("NEW_SUBVOLUME", ID, _split("filesystem", "group", "name"), "name")
SNAPSHOT = "filesystem/group/subvolume/name"
USER = argument("USER", "a cephx user, such as client.web")
QUOTA = "with a unit, such as 10G, or none"
OF_FILESYSTEM = argument("--filesystem", "only those of this one", field="filesystem__eq")

subvolume = on("subvolume")
in_group, snap = on("subvolume_group", "group"), on("subvolume_snapshot", "snap")

GROUPS = {"group": "Subvolume groups", "snap": "Snapshots"}
# fmt: off
COMMANDS = (
    subvolume("list", "List subvolumes, with the details that are known", "list", OF_FILESYSTEM,
              argument("--group", "only those of this group", field="group__eq"),
              argument("--search", "words in the id or owner"), *SORT,
              flag("--measure", "read the details now; for up to 200 subvolumes"), FRESH,
              columns=fields("id", "state", used="used_bytes", quota="quota_bytes", owner=_owner,
                             measured="measured_at")),
    subvolume("show", "Show all about a subvolume", "get", SUBVOLUME),
    subvolume("create", "Create a subvolume", "create", NEW,
              argument("--quota", QUOTA, given.quota, "quota_bytes"),
              argument("--mode", "of its top directory, such as 775"),
              argument("--uid", "of its top directory", given.number),
              argument("--gid", "of its top directory", given.number),
              argument("--data-pool", "another data pool of the file system"),
              flag("--shared-namespace", "without a RADOS namespace of its own",
                   "namespace_isolated", False)),
    subvolume("resize", "Set or remove the quota", "update", SUBVOLUME,
              argument("--quota", QUOTA, given.quota, "quota_bytes", required=True),
              flag("--allow-below-used", "also below the used bytes, which stops all writing")),
    subvolume("clone", "Start to copy a snapshot into a new subvolume", "create",
              argument("SNAPSHOT", SNAPSHOT, field="clone_of"), NEW),
    subvolume("cancel-clone", "Stop copying", "cancel_clone", SUBVOLUME),
    subvolume("remove", "Delete a subvolume with its snapshots and users", "remove", SUBVOLUME,
              CONFIRM),
    subvolume("authorize", "Create a cephx user that may mount it", "authorize", SUBVOLUME, USER,
              argument("--access", "rw (the default) or r")),
    subvolume("deauthorize", "Delete such a user", "deauthorize", SUBVOLUME, USER,
              flag("--evict", "also evict its clients, which otherwise keep their access")),
    subvolume("users", "Show who may mount it", "get access", SUBVOLUME,
              columns=fields("user", "access")),
    subvolume("mount", "Show the commands that mount it", "get mount", SUBVOLUME,
              columns=fields("user", "fuse", "kernel")),

    in_group("list", "List groups", "list", OF_FILESYSTEM, columns=fields("id", "subvolumes")),
    in_group("create", "Create a group", "create",
             argument("GROUP", "filesystem/name", _split("filesystem", "name"), "name")),
    in_group("remove", "Delete an empty group", "remove",
             argument("GROUP", "filesystem/name", field="id"),
             flag("--force", "even if it is mounted or exported")),

    snap("list", "List the snapshots of a subvolume", "list", argument("SUBVOLUME", ID),
         columns=fields("name", "created", "pending_clones")),
    snap("create", "Create a snapshot", "create",
         argument("SNAPSHOT", SNAPSHOT, _split("subvolume", "name"), "name")),
    snap("remove", "Delete a snapshot", "delete", argument("SNAPSHOT", SNAPSHOT, field="id")),
)
# fmt: on


def add_commands(group: Group, command: AddCommand) -> None:
    text = "CephFS subvolumes, their groups, snapshots and users"
    add_subject(group, command, "subvolume", text, COMMANDS, GROUPS)
