"""Reads objects in the pools of a zone, and tells which of these pools are full."""

from __future__ import annotations

import errno
from collections.abc import Sequence
from typing import Any

from ..containers.object_reader import Found, Read
from ..mon_client import MonClient
from ..objects import ReadObjects
from ..protocol.problems import CommandError, error_text
from ..reply_shapes import read

_POOLS = [{"pool_name": str, "pool_id": int, "flags_names": str}]


class Pools:
    """The cluster's pools. A zone names a place in them as `pool` or `pool:namespace`."""

    def __init__(self, client: MonClient) -> None:
        listed = read(client.json, "osd pool ls", _POOLS, detail="detail")
        self._ids = {pool["pool_name"]: pool["pool_id"] for pool in listed}
        self.full = {it["pool_name"] for it in listed if "full" in it["flags_names"].split(",")}
        """By a full OSD, or by their quota."""

    def object(self, place: str, name: str, **what: Any) -> Read:
        """Return the read of an object. If its pool does not exist, it is not found."""
        pool, _, namespace = place.partition(":")
        return Read(self._ids.get(pool, -1), namespace, name, **what)


def fetch(read_objects: ReadObjects, reads: Sequence[Read]) -> list[Found]:
    """Read the objects, which need not exist. Raises CommandError."""
    found = read_objects(reads)
    for wanted, result in zip(reads, found):
        if result.code not in (0, errno.ENOENT):
            message = f"Cannot read the object {wanted.name}: {error_text(result.code, '')}"
            raise CommandError(errno.EIO, message)
    return found
