"""What a gateway of this host has counted for each S3 user. Its admin socket needs no cephx key."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from .. import admin_socket
from ..protocol.usage import COUNTERS, USAGE_LOG


def read(path: Path) -> dict[str, Any]:
    """The two settings (null: not in this release) and `users`. Raises AdminSocketError."""
    config = admin_socket.ask(path, "config show")  # `config get` fails for an unknown option
    counters, log = (config[it] == "true" if it in config else None for it in (COUNTERS, USAGE_LOG))
    dump = admin_socket.ask(path, "counter dump") if counters else {}
    users = users_of(dump.get("rgw_op_per_user", []))
    return {"counters": counters, "usage_log": log, "users": users}


def users_of(entries: Iterable[Mapping[str, Any]]) -> dict[str, list[int]]:
    """Reads, writes, bytes read and bytes written, by `uid` or `tenant$uid`."""
    found = {}
    for entry in entries:
        labels = {name.lower(): value for name, value in entry["labels"].items()}
        counters = entry["counters"]
        operations = {name: value for name, value in counters.items() if name.endswith("_ops")}
        reads = sum(it for name, it in operations.items() if name.startswith(("get_", "list_")))
        user = "$".join(filter(None, (labels.get("tenant"), labels.get("user"))))
        found[user] = [
            reads,
            sum(operations.values()) - reads,
            counters.get("get_obj_bytes", 0),
            counters.get("put_obj_bytes", 0) + counters.get("copy_obj_bytes", 0),
        ]
    return found
