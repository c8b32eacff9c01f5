"""The clients of this host's MDS daemons. Their admin sockets answer without any cap."""

from __future__ import annotations

import contextlib
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from .. import admin_socket
from ..mon_client import MonClient
from ..own_commands import Arguments
from .mount import MARK

TIMEOUT = 4.0


def listed(client: MonClient, arguments: Arguments) -> dict[str, list[dict[str, Any]]]:
    """For `daemons`, each with its file system. One that does not answer is left out."""
    managers = client.json("mgr metadata")

    def of(name: str) -> list[dict[str, Any]] | None:
        with contextlib.suppress(admin_socket.AdminSocketError):
            path = admin_socket.of_daemon(client.settings.run_dir, arguments["fsid"], "mds", name)
            sessions = admin_socket.ask(path, "session ls", TIMEOUT)
            status = admin_socket.ask(path, "status", TIMEOUT)
            wanted = arguments["daemons"][name]
            serves = status.get("state") in ("up:active", "up:stopping")
            if serves and status.get("fs_name", wanted) == wanted and isinstance(sessions, list):
                return [session_of(each) for each in sessions if is_mount(each, managers)]
        return None

    names = list(arguments["daemons"])
    with ThreadPoolExecutor(len(names)) as threads:
        answers = list(threads.map(of, names))
    return {name: answers[at] or [] for at, name in enumerate(names) if answers[at] is not None}


def is_mount(session: Mapping[str, Any], managers: Sequence[Mapping[str, Any]]) -> bool:
    """Not the session of a manager's module, nor of our own directory browser.

    A session has the id of its cephx user, but not the type: `x` may be mgr.x or client.x.
    """
    told = session.get("client_metadata") or {}
    if session.get("state") == "closed" or MARK in told:
        return False
    if _type_of(told) != "library" or told.get("root") != "/":
        return True
    ip = session["entity"]["addr"]["addr"].rpartition(":")[0].strip("[]")
    return not any(
        manager.get("name") == told.get("entity_id")
        and (manager.get("addr") == ip or manager.get("hostname") == told.get("hostname"))
        for manager in managers
    )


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
