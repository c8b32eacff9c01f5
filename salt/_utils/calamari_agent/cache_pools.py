"""Emptying the pool of a cache tier, which is the work of a client and not of the monitors."""

from __future__ import annotations

import errno
from collections.abc import Mapping
from typing import Any

from . import programs
from .mon_client import MonClient, Reply
from .problems import CAPS_WITH_DATA

FLUSH_LIMIT = 24 * 3600.0
"""Seconds that flushing a cache may take."""
PROBE, PROBE_LIMIT = "calamari-probe", 30.0
"""An object that is not there, and how long the answer to that may take."""


def flush(client: MonClient, arguments: Mapping[str, Any]) -> Reply:
    """Write back and evict every object of a cache pool (`rados cache-flush-evict-all`).

    It ends with the process that asked for it: that is how it is cancelled.

    EBUSY when some object cannot be flushed or evicted, such as one that a client watches. The
    key needs `rwx` on both pools.
    """
    pool = str(arguments["pool"])
    who = client.credentials
    rados = ["rados", *who.words(client.conf), f"--pool={pool}"]
    # A key that may not touch OSDs is not refused by each release: some let it wait for ever.
    probe = programs.run(
        client.tools.command([*rados, "stat", PROBE]), limit=PROBE_LIMIT, dies_with_us=True
    )
    if probe["status"] == errno.ETIMEDOUT:
        said = f"The OSDs of {pool} do not answer {who.client}: does its key have {CAPS_WITH_DATA}?"
        return -errno.EACCES, b"", said
    done = programs.run(
        client.tools.command([*rados, "cache-flush-evict-all"]),
        limit=FLUSH_LIMIT,
        dies_with_us=True,
    )
    if done["status"] == 0:
        return 0, b"", ""
    last = [line.strip() for line in done["err"].splitlines() if line.strip()][-3:]
    said = f"Cache pool {pool} could not be emptied: {'; '.join(last) or 'rados failed'}"
    return -errno.EBUSY, b"", said


COMMANDS = {"calamari cache flush": flush}
