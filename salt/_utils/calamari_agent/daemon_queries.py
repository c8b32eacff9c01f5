"""Queries to several daemons: by their admin sockets or, for a connection, over the network."""

from __future__ import annotations

import errno
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from . import admin_socket
from .connections import tell
from .protocol.problems import AgentError, CommandError
from .settings import Settings


def ask_each(
    settings: Settings,
    fsid: str,
    kind: str,
    names: Sequence[str],
    prefixes: Sequence[str],
    limit: int,
) -> dict[str, list[Any]]:
    """The replies of each daemon that answers every command within `limit` seconds.

    Raises CommandError (EPERM) if the key lacks the cap.
    """

    def replies(name: str) -> list[Any] | None:
        try:
            if settings.connections:
                return [tell.ask(settings, fsid, kind, name, it, limit) for it in prefixes]
            path = admin_socket.of_daemon(settings.run_dir, fsid, kind, name)
            return [admin_socket.ask(path, it, limit) for it in prefixes]
        except CommandError as error:
            if error.code == errno.EPERM:
                raise
        except (AgentError, admin_socket.AdminSocketError):
            pass
        return None

    with ThreadPoolExecutor(len(names) or 1) as threads:
        answers = dict(zip(names, threads.map(replies, names)))
    return {name: found for name, found in answers.items() if found is not None}
