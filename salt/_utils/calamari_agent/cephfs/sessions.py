"""The clients of this host's MDS daemons. Their admin sockets answer without any cap.

Nothing here connects to the monitors: the host of an MDS may have no key, librados or `ceph`.
"""

from __future__ import annotations

import contextlib
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from .. import admin_socket
from ..own_commands import Arguments
from ..settings import Settings
from .mount import MARK

TIMEOUT = 4.0


def listed(settings: Settings, arguments: Arguments) -> dict[str, list[dict[str, Any]]]:
    """`daemons` has the file system of each MDS. An MDS that does not answer is left out."""

    def of(name: str) -> list[dict[str, Any]] | None:
        with contextlib.suppress(admin_socket.AdminSocketError):
            path = admin_socket.of_daemon(settings.run_dir, arguments["fsid"], "mds", name)
            sessions = admin_socket.ask(path, "session ls", TIMEOUT)
            status = admin_socket.ask(path, "status", TIMEOUT)
            wanted = arguments["daemons"][name]
            serves = status.get("state") in ("up:active", "up:stopping")
            if serves and status.get("fs_name", wanted) == wanted and isinstance(sessions, list):
                return [session_of(each) for each in sessions if _is_foreign(each)]
        return None

    names = list(arguments["daemons"])
    with ThreadPoolExecutor(len(names)) as threads:
        answers = zip(names, threads.map(of, names))
    return {name: sessions for name, sessions in answers if sessions is not None}


def _is_foreign(session: Mapping[str, Any]) -> bool:
    """Whether the session is open, and not that of our own directory browser."""
    return session.get("state") != "closed" and MARK not in (session.get("client_metadata") or {})


def session_of(session: Mapping[str, Any]) -> dict[str, Any]:
    told, address = session.get("client_metadata") or {}, session["entity"]["addr"]
    version = told.get("ceph_version", "").removeprefix("ceph version ").partition(" ")[0]
    return {
        "client_id": session["id"],
        "user": f"client.{told['entity_id']}" if told.get("entity_id") else None,
        "hostname": told.get("hostname"),
        "address": f"{address['addr']}/{address['nonce']}",
        "root": told.get("root"),
        "mount_point": told.get("mount_point"),
        "type": _type_of(told),
        "version": told.get("kernel_version") or version or None,
        "state": session.get("state", ""),
        "caps": session.get("num_caps", 0),
        "request_load": session.get("request_load_avg", 0),
    }


def _type_of(told: Mapping[str, Any]) -> str:
    return "kernel" if "kernel_version" in told else "fuse" if "mount_point" in told else "library"
