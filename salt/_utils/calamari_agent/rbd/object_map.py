"""Checking an image's object map against its data objects."""

from __future__ import annotations

import errno
from collections.abc import Iterator, Sequence
from itertools import islice

from ..containers.object_reader import Found, Read
from ..managing import own_caps
from ..mon_client import MonClient
from ..objects import reader_of
from ..protocol.problems import CommandError
from . import caps, unreadable
from .formats import OBJECT_MAP_HEADER, Row, map_length, mapped_objects
from .images import MAX_OBJECT_MAP

BATCH = 10_000


def exists(client: MonClient, image: Row, snapshot_id: int) -> bool:
    """Whether this snapshot has an object map. Raises CommandError if that is not known."""
    name = f"rbd_object_map.{image['id']}.{snapshot_id:016x}"
    with reader_of(client) as read:
        return _all_exist(client, read([Read(image["pool"], image["namespace"], name, length=1)]))


def is_consistent(client: MonClient, image: Row) -> bool:
    """Whether every object that it marks as existing does exist. Raises CommandError.

    librbd updates the map before it writes an object, so a client that is killed leaves such marks.
    """
    try:
        return _is_consistent(client, image)
    except CommandError as error:
        if error.code != errno.EPERM or not own_caps.obtain(client, caps.TO_CHANGE):
            raise
    return _is_consistent(client, image)


def _is_consistent(client: MonClient, image: Row) -> bool:
    pool, namespace = image["pool"], image["namespace"]
    the_map = Read(pool, namespace, f"rbd_object_map.{image['id']}", length=OBJECT_MAP_HEADER)
    header = Read(pool, namespace, f"rbd_header.{image['id']}", "object_prefix")
    with reader_of(client) as read:
        start, names = found = read([the_map, header])
        if not _all_exist(client, found):
            return False
        length = map_length(mapped_objects(start.data))
        if length > MAX_OBJECT_MAP or b"object_prefix" not in names.omap:
            return False
        (whole,) = found = read([the_map._replace(length=length)])
        if not _all_exist(client, found) or len(whole.data) != length:
            return False
        prefix = names.omap[b"object_prefix"][4:].decode(errors="replace")
        data_pool = image.get("data_pool", int(pool))
        reads = (
            Read(data_pool, namespace, f"{prefix}.{number:016x}", length=1)
            for number in _existing(whole.data[OBJECT_MAP_HEADER:])
        )
        while batch := list(islice(reads, BATCH)):
            if not _all_exist(client, read(batch)):
                return False
    return True


def _existing(states: bytes) -> Iterator[int]:
    """Two bits for each object, the first in the highest; the states 1 and 3 mean "exists"."""
    for at, byte in enumerate(states):
        if byte:
            yield from (4 * at + part for part in range(4) if byte & 0x40 >> 2 * part)


def _all_exist(client: MonClient, found: Sequence[Found]) -> bool:
    """Raises CommandError if that is not known."""
    for code in {each.code for each in found} - {0, errno.ENOENT}:
        raise CommandError.from_problem(code, unreadable.of_code(client, code, caps.TO_CHANGE))
    return not any(each.code for each in found)
