"""Place: the name of a subvolume or group, and the manager's commands about it."""

from __future__ import annotations

import errno
from typing import Any, NamedTuple

from ..mon_client import MonClient, decoded
from ..problems import CommandError

NO_GROUP = "_nogroup"
NOT_NAMES = ("", ".", "..", ".snap")
"""The manager joins names to a path without looking at them."""


class Place(NamedTuple):
    filesystem: str
    group: str = NO_GROUP
    name: str = ""
    """Empty for the group itself."""

    @classmethod
    def of(cls, identifier: str) -> Place:
        return cls(*identifier.split("/"))

    def __str__(self) -> str:
        return "/".join(filter(None, self))

    @property
    def directory(self) -> str:
        """It holds the subvolume's path and its snapshots."""
        return f"/volumes/{self.group}/{self.name}"

    def run(self, client: MonClient, prefix: str, **arguments: Any) -> Any:
        """Arguments that are None are left out."""
        names = {
            "vol_name": self.filesystem,
            "clone_name" if prefix.startswith("clone") else "sub_name": self.name or None,
            "group_name": None if self.group == NO_GROUP else self.group,
        }
        given = {key: value for key, value in {**names, **arguments}.items() if value is not None}
        return decoded(client.bytes(f"fs {prefix}", **given))

    def names(self, client: MonClient, prefix: str) -> list[str]:
        return [each["name"] for each in self.run(client, prefix)]


def serving(client: MonClient) -> dict[str, bool]:
    """By file system: whether all its ranks are active. If not, a command about its subvolumes
    blocks the manager's module until they are, for all file systems."""
    found = {}
    for system in client.json("fs dump")["filesystems"]:
        ranks = system["mdsmap"]
        active = {
            mds["rank"]
            for mds in ranks["info"].values()
            if mds["state"] in ("up:active", "up:stopping") and "laggy_since" not in mds
        }
        found[ranks["fs_name"]] = 0 in active and active >= set(ranks["in"])
    return found


def require_serving(client: MonClient, filesystem: str) -> None:
    state = serving(client).get(filesystem)
    if state is None:
        raise CommandError(errno.ENOENT, f"There is no file system {filesystem}")
    if not state:
        raise CommandError(errno.EHOSTDOWN, not_serving(filesystem))


def not_serving(filesystem: str) -> str:
    return f"The file system {filesystem} has a rank without an active metadata server"


def unless_missing(place: Place, client: MonClient, prefix: str, **arguments: Any) -> Any:
    """None if there is no such thing."""
    try:
        return place.run(client, prefix, **arguments)
    except CommandError as error:
        if error.code != errno.ENOENT:
            raise
        return None
