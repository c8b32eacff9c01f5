"""The advice for large omap objects that are shards of a bucket's index."""

from __future__ import annotations

import math
import re
import shlex
from collections.abc import Iterable
from dataclasses import dataclass, field
from itertools import count
from typing import NamedTuple

import msgspec

from ...cluster.sync_objects import SyncType
from ...cluster.view import ClusterView
from ...errors import listed
from .fitting import MOST_NAMES, Advice, is_held

LARGE_OMAP = "LARGE_OMAP_OBJECTS"
KEYS_PER_SHARD = 50_000
"""What the gateway's own resharding aims at: half of rgw_max_objs_per_shard."""
RESHARDS_IN_A_REALM_SINCE = 18
_FOUND = re.compile(
    r"Large omap object found\. Object: (?P<pool>\d+):\w+:::\.dir\.(?P<instance>[^.\s]+\.\d+\.\d+)"
    r"(?:(?:\.(?P<generation>\d+))?\.\d+)?:head .*?Key count: (?P<keys>\d+)"
)


class Shard(NamedTuple):
    instance: str
    """The id of its bucket."""
    generation: int
    pool: int
    keys: int


class Index(msgspec.Struct):
    """A bucket's index as it is now."""

    bucket: str
    shards: int
    generation: int | None = None


@dataclass
class LargeShards:
    """What a watch of the object storage has found while the check is raised."""

    shards: list[Shard] = field(default_factory=list)
    indexes: dict[str, Index] = field(default_factory=dict)
    """By the id of the bucket."""


def shards_in(messages: Iterable[str]) -> list[Shard]:
    """Return the shards that lines of the cluster log report, the largest first."""
    found = {
        Shard(
            match["instance"], int(match["generation"] or 0), int(match["pool"]), int(match["keys"])
        )
        for match in filter(None, map(_FOUND.search, messages))
    }
    return sorted(found, key=lambda shard: (-shard.keys, shard))


def for_large_indexes(view: ClusterView, _: str) -> Advice | None:
    found = view.state(LargeShards)
    if not found.shards:
        return None
    # The log has only the first large object of each part of a PG, so other PGs may have some too
    pools = view.osd_map.pool_by_id if is_held(view, SyncType.OSD_MAP) else {}
    names = sorted({pools[it.pool].name for it in found.shards if it.pool in pools}) or ["POOL"]
    scrub = listed([f"`ceph osd pool deep-scrub {shlex.quote(it)}`" for it in names], MOST_NAMES)
    if not found.indexes:
        ids = listed(list(dict.fromkeys(shard.instance for shard in found.shards)), MOST_NAMES)
        return Advice(
            "Find its name with `radosgw-admin metadata list bucket.instance`, and run "
            f"`radosgw-admin bucket reshard --bucket=NAME --num-shards=N`. Then run {scrub}.",
            f"The index of the bucket with the id {ids} is too large, but its name cannot be read.",
        )
    commands: dict[str, str] = {}
    for shard in found.shards:
        index = found.indexes.get(shard.instance)
        if index and index.generation in (None, shard.generation):
            commands.setdefault(index.bucket, _resharding(index, shard))
    if not commands:
        buckets = listed(sorted(index.bucket for index in found.indexes.values()), MOST_NAMES)
        cause = f"The index of {buckets} has been resharded since."
        return Advice(f"End the warning with {scrub}.", cause)
    step = f"Run {listed(list(commands.values()), MOST_NAMES)}, which can hold up its writes."
    if (view.release or 0) < RESHARDS_IN_A_REALM_SINCE:
        step += " Do not reshard in a multi-site realm before Ceph 18."
    noun = "bucket" if len(commands) == 1 else "buckets"
    return Advice(
        f"{step} Then end the warning with {scrub}.",
        f"The index of the {noun} {listed(list(commands), MOST_NAMES)} has too few shards.",
    )


def _resharding(index: Index, largest: Shard) -> str:
    """Return the command. A prime number of shards spreads the keys most evenly."""
    least = max(index.shards, 1) * max(2, math.ceil(largest.keys / KEYS_PER_SHARD))
    prime = next(n for n in count(least) if all(n % it for it in range(2, math.isqrt(n) + 1)))
    bucket = shlex.quote(index.bucket)
    return f"`radosgw-admin bucket reshard --bucket={bucket} --num-shards={prime}`"
