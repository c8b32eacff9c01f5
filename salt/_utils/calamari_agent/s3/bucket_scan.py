"""Reading all buckets: one call for all those of an owner, and several owners at a time.

The gateway reads the buckets of one call one after the other, and cannot page them.
"""

from __future__ import annotations

import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from itertools import takewhile
from typing import Any

from ..own_commands import Arguments
from ..protocol.packing import packed
from ..protocol.problems import CommandError
from . import buckets
from .admin import Admin

THREADS = 4
OWNERS_FOR, SETTINGS_FOR = 15.0, 90.0
"""Seconds after which no further owner is begun, and no further settings are read."""
CALL_LIMIT = 60.0
MAX_OWNERS = 5000
PER_THREAD = 50
PART = 1000
"""Rows that the server unpacks at a time."""
EVERYBODY = ""


def scan(admin: Admin, arguments: Arguments) -> dict[str, Any]:
    """The buckets of the owners that follow `after`, and the `after` of the next call, if any.
    Buckets that cannot be read in this way are left out: the caller reads them one by one."""
    began, after = time.monotonic(), arguments.get("after")
    owners = [each for each in _owners(admin, arguments["count"]) if after is None or each > after]

    def stats_of(owner: str) -> list[Any] | None:
        if owner != owners[0] and time.monotonic() - began > OWNERS_FOR:
            return None
        try:
            query = {"uid": owner or None, "stats": True}
            return admin.call("GET", "bucket", query, limit=CALL_LIMIT) or []
        except CommandError:
            return []

    def rows_of(some: list[Any]) -> dict[str, Any]:
        rows = {}
        for stats in takewhile(lambda _: time.monotonic() - began < SETTINGS_FOR, some):
            with suppress(CommandError):
                if arguments.get("only_statistics"):
                    if bucket := buckets.from_statistics(admin, stats):
                        rows[bucket.name] = buckets.statistics_of(bucket)
                elif bucket := buckets.with_settings(admin, stats):
                    rows[bucket.name] = buckets.row_of(admin, bucket)
        return rows

    # Both at once: statistics mostly cost the gateway's time, and settings mostly the agent's
    done, jobs = 0, []
    with ThreadPoolExecutor(THREADS) as for_stats, ThreadPoolExecutor(THREADS) as for_settings:
        for owned in for_stats.map(stats_of, owners[:MAX_OWNERS]):
            if owned is None:
                break
            done += 1
            jobs += [for_settings.submit(rows_of, some) for some in _split(owned, PER_THREAD)]
    found = [each for job in jobs for each in job.result().items()]
    return {
        "parts": [packed(dict(some)) for some in _split(found, PART)],
        "after": owners[done - 1] if done < len(owners) else None,
    }


def _split(items: list[Any], size: int) -> list[list[Any]]:
    return [items[at : at + size] for at in range(0, len(items), size)]


def _owners(admin: Admin, buckets_known: int) -> list[str]:
    """One call for everybody is cheaper if most users have no bucket, or if there are accounts:
    each user of an account lists all the account's buckets."""
    users = admin.names("user")
    try:
        accounts = admin.names("account")
    except CommandError:  # before Ceph 19
        accounts = []
    return [EVERYBODY] if accounts or len(users) > 2 * buckets_known else users
