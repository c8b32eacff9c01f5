"""The rbd-mirror daemons of a cluster, as they report to the manager."""

from __future__ import annotations

import errno
import json

from ..mon_client import MonClient
from ..protocol.problems import CommandError
from .formats import Row


def read(client: MonClient) -> dict[int, list[Row]]:
    """Return the daemons that work on each pool, with their errors. Raises CommandError.

    The manager lists a daemon that was killed for another minute.
    """
    if not client.json("mgr stat")["available"]:  # the next command would wait for one
        raise CommandError(errno.EAGAIN, "No manager is active")
    found: dict[int, list[Row]] = {}
    for instance, daemon in client.json("service status").get("rbd-mirror", {}).items():
        try:
            pools = json.loads(daemon.get("status", {}).get("json") or "{}")
        except ValueError:
            raise CommandError(errno.EPROTO, "The status of rbd-mirror is not JSON") from None
        for pool, status in pools.items():
            callouts = status.get("callouts", {}).values()
            errors = [callout["text"][:200] for callout in callouts if callout["level"] == "error"]
            found.setdefault(int(pool), []).append({"instance": instance, "errors": errors})
    return found
