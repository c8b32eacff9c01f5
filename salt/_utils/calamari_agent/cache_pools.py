"""Flushing a cache tier, which a RADOS client has to do: the monitors cannot."""

from __future__ import annotations

import errno
from collections.abc import Mapping
from typing import Any

from . import cap_fixes, programs
from .connections import tell
from .mon_client import MonClient, Reply

CAP = "allow rwx"
FLUSH_LIMIT = 24 * 3600.0
"""Seconds that flushing a cache may take."""
PROBE, PROBE_LIMIT = "calamari-probe", 30.0
"""A nonexistent object, and the timeout for its `stat`."""


def flush(client: MonClient, arguments: Mapping[str, Any]) -> Reply:
    """Write back and evict every object of a cache pool (`rados cache-flush-evict-all`).

    To cancel it, kill the calling process.

    EBUSY when some object cannot be flushed or evicted, such as one that a client watches. The
    cephx user needs `rwx` on both pools.
    """
    pool = str(arguments["pool"])
    who = client.credentials
    rados = ["rados", *who.args(client.conf), f"--pool={pool}"]
    if not _is_served(client, rados):
        fix = cap_fixes.grant(who.client, client.conf, {"osd": CAP})
        message = f"The OSDs of {pool} do not serve {who.client}: it needs osd '{CAP}' (fix: {fix})"
        return -errno.EACCES, b"", message
    done = programs.run(
        client.tools.command([*rados, "cache-flush-evict-all"]),
        limit=FLUSH_LIMIT,
        dies_with_us=True,
    )
    if done["status"] == 0:
        return 0, b"", ""
    last = [line.strip() for line in done["err"].splitlines() if line.strip()][-3:]
    message = f"Cache pool {pool} could not be emptied: {'; '.join(last) or 'rados failed'}"
    return -errno.EBUSY, b"", message


def _is_served(client: MonClient, rados: list[Any]) -> bool:
    """Some releases let a user without OSD caps wait forever instead of refusing it."""
    if tell.is_turned_away(client, "osd"):
        return False
    probe = programs.run(
        client.tools.command([*rados, "stat", PROBE]), limit=PROBE_LIMIT, dies_with_us=True
    )
    return probe["status"] != errno.ETIMEDOUT and "Operation not permitted" not in probe["err"]


COMMANDS = {"calamari cache flush": flush}
