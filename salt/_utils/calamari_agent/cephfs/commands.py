"""CephFS file systems: the agent's commands."""

from __future__ import annotations

from typing import Any

from ..mon_client import MonClient
from ..own_commands import Arguments, commands_of
from . import mirroring, mount, removal, schedules, sessions

MAX_SUBDIRECTORIES = 1000
BROWSING_TIME = 5.0
MAX_LARGEST = 30
SEARCHING_TIME = 1.5


def _browse(client: MonClient, arguments: Arguments) -> Any:
    where = arguments["filesystem"], arguments["path"]
    most = 0 if arguments.get("alone") else MAX_SUBDIRECTORIES
    return mount.run(client, "browse", *where, most=most, seconds=BROWSING_TIME)


def _content(client: MonClient, arguments: Arguments) -> Any:
    return mount.run(client, "content", arguments["filesystem"], "/")


def _largest(client: MonClient, arguments: Arguments) -> Any:
    where = arguments["filesystem"], "/"
    return mount.run(client, "largest", *where, most=MAX_LARGEST, seconds=SEARCHING_TIME)


def _set_quotas(client: MonClient, arguments: Arguments) -> None:
    where = arguments["filesystem"], arguments["path"]
    quotas, inode = arguments["quotas"], arguments.get("inode")
    mount.run(client, "set_quotas", *where, quotas=quotas, inode=inode)


COMMANDS = commands_of(
    "calamari cephfs",
    {
        "browse": _browse,
        "content": _content,
        "largest": _largest,
        "quota": _set_quotas,
        "fail": removal.fail,
        "rm": removal.remove,
        "rm pool": removal.remove_pool,
        "mirror peers": mirroring.peers,
        "mirror states": mirroring.states,
        "mirror snapshots": mirroring.snapshots,
        "mirror files": mirroring.files,
        "schedule ls": schedules.listed,
        "schedule target": schedules.target,
        "schedule room": schedules.room,
        "schedule set": schedules.apply,
        "schedule rm": schedules.remove,
    },
)
LOCAL_COMMANDS = {"calamari cephfs sessions": sessions.listed}
"""These only read, and take the settings in place of a connection."""
