"""Whether names still belong to the objects that a request was made for."""

from __future__ import annotations

import errno
import json

from .mon_client import MonClient
from .protocol.checks import FILESYSTEM, POOL, SNAPSHOT
from .protocol.problems import CommandError


def require(client: MonClient, text: str) -> None:
    """`text` is JSON, `[[kind, name, id], ...]`; the id of a free name is null. A name that nothing
    has passes, so that a deletion can be repeated. Raises CommandError."""
    wanted = json.loads(text)
    kinds = {kind for kind, _, _ in wanted}
    found: dict[tuple[str, str], int] = {}
    for pool in client.json("osd pool ls", detail="detail") if POOL in kinds else ():
        found[POOL, pool["pool_name"]] = pool.get("pool_id", pool.get("pool"))
        for snapshot in pool["pool_snaps"]:
            found[SNAPSHOT, f"{pool['pool_name']}@{snapshot['name']}"] = snapshot["snapid"]
    for system in client.json("fs dump")["filesystems"] if FILESYSTEM in kinds else ():
        found[FILESYSTEM, system["mdsmap"]["fs_name"]] = system["id"]
    for kind, name, identity in wanted:
        if found.get((kind, name), identity) != identity:
            message = f"Another {kind} has got the name {name} since this request was made"
            raise CommandError(errno.EBUSY, message)
