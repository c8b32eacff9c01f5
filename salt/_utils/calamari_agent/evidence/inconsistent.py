"""The objects that the last scrub of a PG has found inconsistent."""

from __future__ import annotations

import errno
import json
import re
from typing import Any

from .. import programs
from ..connections import tell
from ..mon_client import MonClient
from ..own_commands import Arguments, replying
from ..protocol.problems import CommandError

MOST_OBJECTS = 100
LIMIT = 5


def _listed(client: MonClient, arguments: Arguments) -> dict[str, Any]:
    pgid = str(arguments["pgid"])
    if not re.fullmatch(r"\d+\.[0-9a-f]+", pgid):
        raise CommandError(errno.EINVAL, f"{pgid} is not a PG")
    if tell.is_turned_away(client, "osd"):
        raise CommandError(errno.EPERM, "the key may not read the pool")
    argv = ["rados", *client.credentials.args(client.conf), "list-inconsistent-obj", pgid]
    done = programs.run(client.tools.command([*argv, "--format=json"]), None, LIMIT, True)
    try:
        objects = json.loads(done["out"])["inconsistents"]
    except (ValueError, KeyError):
        raise CommandError(errno.EIO, done["err"].strip()[-200:] or "no reply") from None
    if done["status"]:
        raise CommandError(errno.EIO, done["err"].strip()[-200:])
    return {"count": len(objects), "objects": [_object(it) for it in objects[:MOST_OBJECTS]]}


def _object(it: dict[str, Any]) -> dict[str, Any]:
    name = "/".join(filter(None, (it["object"].get("nspace"), it["object"]["name"])))
    snapshot = it["object"].get("snap", "head")
    kept = "osd", "shard", "errors", "size", "data_digest", "omap_digest"
    return {
        "name": name[:300] if snapshot == "head" else f"{name[:300]}@{snapshot}",
        "errors": it["errors"],
        "shards": [{key: shard[key] for key in kept if key in shard} for shard in it["shards"]],
    }


COMMANDS = {"calamari inconsistent objects": replying(_listed)}
