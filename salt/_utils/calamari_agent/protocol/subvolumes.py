"""CephFS subvolumes and groups: their ids, and the prefix of the agent's commands."""

from __future__ import annotations

from typing import NamedTuple

PREFIX = "calamari subvolume"
CLONING = ("init", "pending", "in-progress")
NO_GROUP = "_nogroup"
NOT_NAMES = ("", ".", "..", ".snap")
"""Invalid names. The manager would join them to a path without checking them."""


class SubvolumeId(NamedTuple):
    filesystem: str
    group: str = NO_GROUP
    name: str = ""
    """Empty for the group itself."""

    @classmethod
    def of(cls, identifier: str) -> SubvolumeId:
        return cls(*identifier.split("/"))

    def __str__(self) -> str:
        return "/".join(filter(None, self))

    @property
    def directory(self) -> str:
        """The directory that holds the subvolume's path and its snapshots."""
        return f"/volumes/{self.group}/{self.name}"


def not_serving(filesystem: str) -> str:
    return f"The file system {filesystem} has a rank without an active metadata server"
