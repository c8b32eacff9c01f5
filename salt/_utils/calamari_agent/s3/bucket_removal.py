"""What a bucket holds, and deleting it."""

from __future__ import annotations

import errno
import threading
import time
from concurrent.futures import Future, wait
from typing import Any

from ..own_commands import Arguments
from ..protocol.problems import CommandError
from . import buckets
from .admin import Admin
from .buckets import Bucket
from .restrictions import require
from .s3_xml import from_xml
from .signed import Refused

LOOK_EVERY = 2.0
STALLED = 120.0
"""Seconds without a deleted object after which a purge is given up."""
PURGE_LIMIT = 7 * 86400.0


def contents(admin: Admin, arguments: Arguments) -> dict[str, Any] | None:
    bucket = buckets.find(admin, arguments["bucket"])
    if bucket is None:
        return None
    return {
        "instance": bucket.instance,
        "owner": bucket.owner,
        "object_lock": bucket.object_lock,
        "used_bytes": bucket.usage("size"),
        "entries": _entries(admin, bucket),
        "restrictions": bucket.restrictions,
    }


def remove(admin: Admin, arguments: Arguments) -> None:
    bucket = buckets.find(admin, arguments["bucket"])
    if bucket is None:
        return
    buckets.require_same(bucket, arguments)
    require(bucket.name, bucket.restrictions, "delete")
    if _entries(admin, bucket) == 0:
        admin.s3("DELETE", bucket.name, {})  # the gateway checks it again
    elif bucket.object_lock:
        raise CommandError(errno.ENOTEMPTY, f"{bucket.name} has object lock and is not empty")
    elif not arguments["purge"]:
        message = f"{bucket.name} has gained objects since this request was made"
        raise CommandError(errno.ENOTEMPTY, message)
    else:
        _purge(admin, bucket)


def _entries(admin: Admin, bucket: Bucket) -> int | None:
    """The statistics have no delete markers, and may be wrong."""
    counted = bucket.usage("num_objects")
    if counted != 0:
        return counted
    versions = from_xml(admin.s3("GET", bucket.name, {"versions": "", "max-keys": 1}))
    uploads = from_xml(admin.s3("GET", bucket.name, {"uploads": "", "max-uploads": 1}))
    return len({*versions, *uploads} & {"Version", "DeleteMarker", "Upload"})


def _purge(admin: Admin, bucket: Bucket) -> None:
    """The gateway answers only at the end, so its progress is watched beside that call."""
    outcome: Future[None] = Future()

    def ask() -> None:
        query = {"bucket": bucket.name, "purge-objects": True}
        try:
            outcome.set_result(admin.call("DELETE", "bucket", query, limit=PURGE_LIMIT))
        except CommandError as error:
            outcome.set_exception(error)

    threading.Thread(target=ask, daemon=True).start()
    total = last = bucket.usage("num_objects") or 1
    moved = time.monotonic()
    while not wait([outcome], LOOK_EVERY).done:
        now = buckets.find(admin, bucket.name)
        left = (now.usage("num_objects") if now else None) or 0
        if left != last:
            last, moved = left, time.monotonic()
            admin.client.on_progress(max(0, 100 - 100 * left // total))
        if time.monotonic() - moved > STALLED:
            message = f"The gateway has deleted no object for {STALLED:g} s; the purge may still be running"
            raise CommandError(errno.EIO, message)
    try:
        outcome.result()
    except Refused:
        # The gateway goes on with the purge of an attempt that was killed, and may have won
        if buckets.find(admin, bucket.name) is not None:
            raise
