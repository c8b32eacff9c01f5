"""Reads a zone's position in the data log of another zone, from the objects in its log pool.

`radosgw-admin data sync status` prints the same, but fails unless the other zone's gateway answers.
"""

from __future__ import annotations

import errno
import struct
from collections.abc import Sequence
from typing import Any

from .. import objects
from ..containers.object_reader import Found, Read
from ..mon_client import MonClient
from ..protocol.problems import CommandError, error_text
from ..reply_shapes import checked

NEVER_BEGUN: dict[str, Any] = {"state": "init", "shard_count": 0, "shards": []}
INCREMENTAL = 1
MAX_OBJECT_BYTES = 65536
_STATES = ("init", "building-full-sync-maps", "sync")
_HEADER = struct.Struct("<BBI")
"""Ceph's version of an encoding, the oldest version that can read it, and its length."""


def read(client: MonClient, log_pool: str, source_id: str) -> dict[str, Any]:
    """Return the state of the sync, and each shard's marker and retries. Raises CommandError."""
    pool_name, _, namespace = log_pool.partition(":")
    pools = pool_ids(client)
    if pool_name not in pools:
        return NEVER_BEGUN
    with objects.reader_of(client) as read_objects:

        def fetch(names: Sequence[str], **what: Any) -> list[Found]:
            found = read_objects(
                [Read(pools[pool_name], namespace, name, **what) for name in names]
            )
            for result in found:
                if result.code not in (0, errno.ENOENT):
                    cause = error_text(result.code, "")
                    raise CommandError(errno.EIO, f"Cannot read the pool {pool_name}: {cause}")
            return found

        (info,) = fetch([f"datalog.sync-status.{source_id}"], length=MAX_OBJECT_BYTES)
        if not info.data:
            return NEVER_BEGUN
        state, count = decode_info(info.data)
        names = [f"datalog.sync-status.shard.{source_id}.{number}" for number in range(count)]
        markers = fetch(names, length=MAX_OBJECT_BYTES)
        # After the markers: a gateway records a failure before it moves the marker past it
        retries = fetch([f"{name}.retry" for name in names], prefix="")
    shards = [
        {"id": number, "retries": len(retries[number].omap), **decode_marker(marker.data)}
        for number, marker in enumerate(markers)
        if marker.data
    ]
    return {"state": state, "shard_count": count, "shards": shards}


def pool_ids(client: MonClient) -> dict[str, int]:
    listed = checked("osd lspools", client.json("osd lspools"), [{"poolname": str, "poolnum": int}])
    return {pool["poolname"]: pool["poolnum"] for pool in listed}


def decode_info(data: bytes) -> tuple[str, int]:
    """Return the state and the number of shards in a `rgw_data_sync_info`."""
    try:
        state, count = struct.unpack_from("<HI", _body(data))
        return _STATES[state], count
    except (struct.error, IndexError):
        raise _unknown_format() from None


def decode_marker(data: bytes) -> dict[str, Any]:
    """Decode a `rgw_data_sync_marker`."""
    try:
        body = _body(data)
        (state,) = struct.unpack_from("<H", body)
        marker, rest = _string(body[2:])
        _next_step_marker, rest = _string(rest)
        _entries, _position, seconds, nanoseconds = struct.unpack_from("<QQII", rest)
    except struct.error:
        raise _unknown_format() from None
    return {
        "is_incremental": state == INCREMENTAL,
        "marker": marker,
        "applied_at": seconds + nanoseconds / 1e9,
    }


def _body(data: bytes) -> bytes:
    _version, oldest_reader, length = _HEADER.unpack_from(data)
    if oldest_reader > 1:
        raise _unknown_format()
    return data[_HEADER.size : _HEADER.size + length]


def _string(data: bytes) -> tuple[str, bytes]:
    """Return the string at the beginning, and what follows it."""
    (length,) = struct.unpack_from("<I", data)
    return data[4 : 4 + length].decode(errors="replace"), data[4 + length :]


def _unknown_format() -> CommandError:
    return CommandError(errno.EIO, "The zone's sync status has a format that Calamari cannot read")
