"""Performance counters of a local daemon, with their schema.

Over the network a daemon returns them only with `allow *` caps; its admin socket always does.
"""

from __future__ import annotations

import time
import zlib
from typing import Any

from . import admin_socket
from .protocol.maps import compact
from .protocol.problems import AgentError, problem
from .settings import Settings
from .usage import s3_counters


def read(settings: Settings, fsid: str, daemon: str, of_users: bool = False) -> dict[str, Any]:
    """`{"at": epoch seconds, "data": zlib-compressed JSON}`: `{"schema", "dump"}`, the replies of
    `osd.3` to `perf schema` and `perf dump`. Raises AgentError when it does not respond.

    With `of_users`, `{"at"}` and what `s3_counters.read` returns for a gateway.
    """
    kind, _, name = daemon.partition(".")
    try:
        path = admin_socket.of_daemon(settings.run_dir, fsid, kind, name)
        if of_users:
            return {**s3_counters.read(path), "at": time.time()}
        schema = admin_socket.ask(path, "perf schema")
        dump = admin_socket.ask(path, "perf dump")
    except admin_socket.AdminSocketError as error:
        raise AgentError(
            problem(
                "daemon_silent",
                f"{daemon} did not return its counters: {error}",
                f"Check that {daemon} runs on this host",
            )
        ) from error
    data = compact({"schema": schema, "dump": dump})
    return {"at": time.time(), "data": zlib.compress(data, 1)}
