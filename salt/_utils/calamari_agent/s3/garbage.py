"""The gateway's garbage: the parts of deleted objects, which wait in the queues `gc.N`.

`radosgw-admin gc list` has no sizes and no pages, and hangs in a full cluster. So the queues are
read through RADOS. Each is a ring buffer behind a head.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import Any, NamedTuple

from .. import objects
from ..containers.object_reader import Found
from ..mon_client import MonClient
from ..objects import ReadObjects
from ..own_commands import Arguments
from . import own_user
from .admin import answering
from .encoding import Decoder, UnknownFormat
from .zone_pools import Pools, fetch

PER_JOB = 1 << 20
"""Bytes of the queues that one job reads. They name about 4,500 objects."""
COLLECT_LIMIT = 24 * 3600.0
QUEUES_AT_ONCE = 64
HEAD_BYTES = 4096
_HEAD_MARK, _ENTRY_MARK = 0xDEAD, b"\xef\xbe"
_ENTRY_HEADER = 10


class Queue(NamedTuple):
    """Its positions count the bytes that it has ever held, so they stay valid between jobs."""

    name: str
    first_offset: int
    capacity: int
    front: int
    tail: int

    def extents(self, position: int, length: int) -> list[tuple[int, int]]:
        """Return the offsets and lengths of a range in the object. It has two if it wraps."""
        start = position % self.capacity
        before_end = min(length, self.capacity - start)
        both = (self.first_offset + start, before_end), (self.first_offset, length - before_end)
        return [each for each in both if each[1]]


class Entry(NamedTuple):
    due_at: int
    parts: list[tuple[str, str]]
    """The pool and the name of each object."""


def read(client: MonClient, arguments: Arguments) -> dict[str, Any]:
    """Add up the garbage behind the positions `after`, as far as one job gets.

    `read` and `left` are bytes of the queues, and `after` is for the next job.
    """
    place, pools = own_user.places(client, answering(client))["gc_pool"], Pools(client)
    after, entries = dict(arguments.get("after") or {}), []
    done = left = 0
    with objects.reader_of(client) as read_objects:

        def content(queue: Queue, position: int, length: int) -> bytes:
            extents = queue.extents(position, min(length, queue.tail - position))
            reads = [pools.object(place, queue.name, offset=at, length=n) for at, n in extents]
            return b"".join(each.data for each in fetch(read_objects, reads))

        for queue in _queues(read_objects, pools, place):
            position = max(queue.front, after.get(queue.name, 0))
            if position < queue.tail and done < PER_JOB:
                data = content(queue, position, max(PER_JOB - done, _ENTRY_HEADER))
                if len(data) < _entry_length(data):
                    data = content(queue, position, _entry_length(data))
                found, length = decode_entries(data)
                # No entry is there if the gateway has just collected it
                position = position + length if length else queue.tail
                entries += found
                done += length
            after[queue.name] = position
            left += max(0, queue.tail - position)
        return {
            "pools": _sums(read_objects, pools, entries),
            "read": done,
            "left": left,
            "after": after,
        }


def collect(client: MonClient, arguments: Arguments) -> None:
    words = ["gc", "process", *["--include-all"] * arguments["include_all"]]
    own_user.run(client, answering(client), *words, limit=COLLECT_LIMIT)


def _queues(read_objects: ReadObjects, pools: Pools, place: str) -> Iterator[Queue]:
    """A gateway creates `rgw_gc_max_objs` of them when it starts."""
    first = 0
    while True:
        names = [f"gc.{number}" for number in range(first, first + QUEUES_AT_ONCE)]
        heads = fetch(read_objects, [pools.object(place, it, length=HEAD_BYTES) for it in names])
        yield from (decode_head(it, head.data) for it, head in zip(names, heads) if not head.code)
        if heads[-1].code:
            return
        first += QUEUES_AT_ONCE


def decode_head(name: str, data: bytes) -> Queue:
    """Decode a `cls_queue_head`. Gateways before Ceph 15 have none."""
    outer = Decoder(data)
    if outer.number("H") != _HEAD_MARK:
        raise UnknownFormat
    outer.number("Q")
    head = outer.structure(1)
    first_offset, markers = head.number("Q"), (head.structure(1), head.structure(1))
    capacity = head.number("Q") - first_offset
    if capacity <= 0:
        raise UnknownFormat
    front, tail = (it.number("Q") * capacity + it.number("Q") - first_offset for it in markers)
    return Queue(name, first_offset, capacity, front, tail)


def _entry_length(data: bytes) -> int:
    """Return the length of the first entry with its header, or 0 if none begins here."""
    if len(data) < _ENTRY_HEADER or not data.startswith(_ENTRY_MARK):
        return 0
    return _ENTRY_HEADER + int.from_bytes(data[2:_ENTRY_HEADER], "little")


def decode_entries(data: bytes) -> tuple[list[Entry], int]:
    """Decode each whole `cls_rgw_gc_obj_info` at the beginning. Also returns their length."""
    entries, at = [], 0
    while 0 < (length := _entry_length(data[at : at + _ENTRY_HEADER])) <= len(data) - at:
        info = Decoder(data[at + _ENTRY_HEADER : at + length]).structure(1)
        info.text()  # its tag
        chain = info.structure(1)
        parts = [chain.structure(2) for _ in range(chain.number())]
        entries.append(Entry(info.number(), [(it.text(), it.text()) for it in parts]))
        at += length
    return entries, at


def _sums(read_objects: ReadObjects, pools: Pools, entries: list[Entry]) -> dict[str, Any]:
    """Return for each pool the bytes by the id of the bucket, and when the last is due."""
    mentions = Counter(part for entry in entries for part in entry.parts)
    due_at = {part: entry.due_at for entry in sorted(entries) for part in entry.parts}
    found = fetch(read_objects, [pools.object(*part, stat=True) for part in mentions])
    sums: dict[str, Any] = {}
    for (place, name), stored in zip(mentions, found):
        if stored.code or _references(stored) > mentions[place, name]:
            continue
        pool = sums.setdefault(place.partition(":")[0], {"buckets": Counter(), "due_at": 0})
        pool["buckets"][name.partition("__")[0]] += stored.size
        pool["due_at"] = max(pool["due_at"], due_at[place, name])
    return sums


def _references(stored: Found) -> int:
    """Copies of an S3 object share its parts, which stay until the last copy is deleted."""
    encoded = stored.xattrs.get(b"refcount")
    return Decoder(encoded).structure(2).number() if encoded else 1
