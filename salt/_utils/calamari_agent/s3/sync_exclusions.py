"""Finds the buckets that a zone may not sync. The logs say nothing of them, so they look current.

It reads the buckets' metadata from RADOS, because `radosgw-admin` needs a process for each.
"""

from __future__ import annotations

import errno

from .. import objects
from ..containers.object_reader import Read
from ..mon_client import MonClient
from ..protocol.problems import CommandError, error_text
from ..rbd.program import query
from .data_markers import MAX_OBJECT_BYTES, pool_ids
from .encoding import Decoder

_INSTANCE = ".bucket.meta."
_SYNC_DISABLED, _OBJECT_LOCK = 0x8, 0x20
_ANY_VERSION = 255
"""For a structure that is only skipped."""


def excluded_buckets(client: MonClient, domain_root: str) -> list[str]:
    """Return the buckets whose sync is disabled, or that have a sync policy. Raises CommandError."""
    pool, _, namespace = domain_root.partition(":")
    if (pool_id := pool_ids(client).get(pool)) is None:
        return []
    listed = query(
        client, "rados", [f"--pool={pool}", f"--namespace={namespace}", "ls", "--format=json"]
    )
    names = {entry["name"] for entry in listed or ()}
    # The instance of a deleted bucket can stay behind
    instances = [name for name in names if name.startswith(_INSTANCE) and _bucket_of(name) in names]
    with objects.reader_of(client) as read:
        found = read(
            [Read(pool_id, namespace, name, length=MAX_OBJECT_BYTES) for name in instances]
        )
    excluded = set()
    for at, result in enumerate(found):
        if result.code not in (0, errno.ENOENT):
            cause = error_text(result.code, "")
            raise CommandError(errno.EIO, f"Cannot read the pool {pool}: {cause}")
        if result.data and may_be_excluded(result.data):
            excluded.add(_bucket_of(instances[at]))
    return sorted(excluded)


def _bucket_of(instance: str) -> str:
    """Return `[tenant/]name` for the object `.bucket.meta.[tenant:]name:id`."""
    return instance[len(_INSTANCE) :].rpartition(":")[0].replace(":", "/")


def may_be_excluded(data: bytes) -> bool:
    """Decode an `RGWBucketInfo` up to its sync policy. Raises UnknownFormat."""
    info = Decoder(data).structure(4)
    info.structure(_ANY_VERSION)  # the bucket
    info.text()  # its owner
    flags = info.number()
    if flags & _SYNC_DISABLED:
        return True
    if data[0] < 21:  # it was last written before there were sync policies
        return False
    info.text()  # the zone group
    info.take(8)  # its creation
    info.text()  # the placement rule
    info.take(1)
    info.structure(_ANY_VERSION)  # the quota
    info.take(1)  # whether the requester pays
    info.text()  # the owner's tenant
    if info.number("B"):
        info.structure(_ANY_VERSION)  # the website
    if info.number("B"):
        info.text()  # where Swift keeps versions
    info.take(8)  # its creation again
    for _ in range(info.number()):  # the searchable metadata
        info.text()
        info.take(4)
    info.take(1)  # the state of a resharding
    info.text()  # the instance that this makes
    if flags & _OBJECT_LOCK:
        info.structure(_ANY_VERSION)
    return bool(info.number("B"))
