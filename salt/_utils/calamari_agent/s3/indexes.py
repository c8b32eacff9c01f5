"""The buckets that have certain ids, by `radosgw-admin`, which needs no RGW user."""

from __future__ import annotations

from typing import Any

from ..mon_client import MonClient
from ..own_commands import Arguments
from ..reply_shapes import Omissible, Shape, checked, decoded_json
from . import own_user
from .admin import answering

_STATS = {"id": str, "num_shards": Omissible(int), "index_generation": Omissible(int)}


def of_instances(client: MonClient, arguments: Arguments) -> dict[str, Any]:
    """Return the name and the index of the bucket with each of the `ids`, if there is one."""
    endpoint = answering(client)

    def read(shape: Shape, *words: str) -> Any:
        output, name = own_user.run(client, endpoint, *words), " ".join(words[:2])
        return checked(name, decoded_json(name, output.encode()), shape)

    names = set(read([str], "metadata", "list", "bucket"))
    found = {}
    for key in read([str], "metadata", "list", "bucket.instance"):
        name, _, instance = key.rpartition(":")
        if instance in arguments["ids"] and name in names:
            stats = read(_STATS, "bucket", "stats", f"--bucket={name}")
            # Before Ceph 18, resharding gives the bucket a new id instead of a new generation
            generation = stats.get("index_generation") if stats["id"] == instance else -1
            shards = stats.get("num_shards", 1)
            found[instance] = {"bucket": name, "shards": shards, "generation": generation}
    return found
