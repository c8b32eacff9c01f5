"""The usage log and the pools of a zone, by `radosgw-admin`, which needs no RGW user."""

from __future__ import annotations

import errno
import json
import time
from collections.abc import Mapping
from typing import Any

from ..mon_client import MonClient
from ..own_commands import Arguments
from ..protocol.problems import CommandError
from ..s3 import own_user
from ..s3.admin import answering


def usage_log(client: MonClient, arguments: Arguments) -> dict[str, list[int]]:
    """Reads, writes, bytes read and bytes written by bucket owner, from the epoch `since`."""
    since = time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime(arguments["since"]))
    log = _json(client, "usage", "show", "--show-log-entries=false", f"--start-date={since}")
    found = {}
    for user in log["summary"]:
        reading = ("get_", "list_", "stat_")
        reads = sum(it["ops"] for it in user["categories"] if it["category"].startswith(reading))
        total = user["total"]
        sizes = total["bytes_sent"], total["bytes_received"]
        found[user["user"]] = [reads, total["ops"] - reads, *sizes]
    return found


def zone_pools(client: MonClient, arguments: Arguments) -> list[list[str]]:
    """Only the pools leave this host: a zone also has a secret key."""
    return pools_of(own_user.read_zone(client, answering(client)))


def pools_of(zone: Mapping[str, Any]) -> list[list[str]]:
    """Pool, role and placement target. The target is empty for other roles, and `<target>/<storage
    class>` for a class other than STANDARD."""
    found = set()
    for key, value in zone.items():
        if key == "domain_root" or key.endswith("_pool"):
            is_log = key.startswith(("gc_", "lc_", "reshard_", "notif_")) or "log_" in key
            role = "control" if key == "control_pool" else "log" if is_log else "metadata"
            found.add((value, role, ""))
    for placement in zone["placement_pools"]:
        target, pools = placement["key"], placement["val"]
        found.add((pools["index_pool"], "index", target))
        found.add((pools.get("data_extra_pool", ""), "multipart", target))
        for name, storage in pools["storage_classes"].items():
            where = target if name == "STANDARD" else f"{target}/{name}"
            found.add((storage.get("data_pool", ""), "data", where))
    without_namespaces = {(pool.partition(":")[0], role, where) for pool, role, where in found}
    return sorted([*each] for each in without_namespaces if each[0])


def _json(client: MonClient, *words: str) -> Any:
    try:
        return json.loads(own_user.run(client, answering(client), *words))
    except ValueError:
        raise CommandError(errno.EIO, f"radosgw-admin {words[0]} did not print JSON") from None
