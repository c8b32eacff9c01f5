"""The gateway's part of a measurement: the sizes of its garbage, uploads and old versions."""

from __future__ import annotations

import time
from collections.abc import Iterator, Sequence
from math import inf

from calamari_api.resources.bucket import BucketRow

from ...cluster.full_read import JOB_TIMEOUT
from ...cluster.view import ClusterView
from ..s3 import buckets, garbage
from ..s3.amounts import RESUME_WITHIN, listings_for
from ..s3.buckets import BucketInventory
from ..s3.gateways import S3Unavailable
from .s3_pools import DataPool
from .s3_sums import Targets, target_of
from .subject import Progress, Steps

READ_AT_ONCE, LISTED_AT_ONCE = 200, 50


def measure(view: ClusterView, data: DataPool) -> Steps:
    """List the buckets that are known to need it before the statistics of all are read again,
    because the time may not suffice for both. Raises CalamariError."""
    if data.problem:
        raise S3Unavailable(data.problem)
    inventory, began = buckets.inventory(view), time.monotonic()
    inventory.read_names()
    listed = set[str]()
    yield from _within(0.0, 0.4, _list(inventory, data.targets, listed))
    old = [each for each in inventory.by_id if inventory.read_at.get(each, -inf) < began]
    yield from _within(0.4, 0.6, _read(inventory, old))
    yield from _within(0.6, 0.8, _list(inventory, data.targets, listed))
    steps = (Progress(done, "Reading the gateway's garbage") for done in garbage.measure(view))
    yield from _within(0.8, 1.0, steps)


def _within(first: float, last: float, steps: Steps) -> Steps:
    return (Progress(first + (last - first) * done, doing) for done, doing in steps)


def _read(inventory: BucketInventory, ids: Sequence[str]) -> Steps:
    for at in range(0, len(ids), READ_AT_ONCE):
        inventory.measured(ids[at : at + READ_AT_ONCE])
        yield Progress(at / len(ids), "Reading the statistics of the buckets")


def _list(inventory: BucketInventory, targets: Targets, listed: set[str]) -> Iterator[Progress]:
    """List each bucket in the pool that needs it and is not in `listed`, the largest first."""

    def listings(row: BucketRow) -> list[str]:
        if not row.used_bytes or row.id in listed or target_of(row) not in targets:
            return []
        if targets[target_of(row)] is None:
            return listings_for(row, inventory.amounts.get(row.id))
        # Only a listing of all objects tells their storage classes
        return ["uploads"] * bool(row.uploads) + ["versions"]

    def order(row: BucketRow) -> tuple[bool, int]:
        """A repeated measurement goes on with the buckets that the last one has not reached."""
        last = inventory.amounts.get(row.id)
        is_listed = last and last.is_complete and time.time() - last.when < RESUME_WITHIN
        return bool(is_listed), -(row.used_bytes or 0)

    rows = sorted(filter(listings, inventory.by_id.values()), key=order)
    done = 0
    for at in range(0, len(rows), LISTED_AT_ONCE):
        fresh = inventory.measured(row.id for row in rows[at : at + LISTED_AT_ONCE])
        wanted = [(row, needed) for row in fresh if (needed := listings(row))]
        listed.update(row.id for row, _ in wanted)
        for finished in inventory.list_contents(wanted, JOB_TIMEOUT):
            done += len(finished)
            yield Progress(done / len(rows), "Listing unfinished uploads and old versions")
