"""Who is connected to this host's monitors. Their admin sockets answer without any cap."""

from __future__ import annotations

import errno
from collections.abc import Mapping
from typing import Any

from . import admin_socket
from .mon_client import MonClient, Reply
from .protocol.maps import compact

COMMAND = "calamari cephx sessions"
TIMEOUT = 3.0


def session_of(session: Mapping[str, Any]) -> dict[str, str]:
    """The address is in the form of `rados listwatchers`: `10.0.0.5:0/3141592653`."""
    address = (session.get("addrs", {}).get("addrvec") or [session.get("socket_addr", {})])[0]
    name = session.get("name") or ""
    if session.get("global_id"):
        # A client that had no id yet when it opened the session stays `client.?` in it
        name = name.replace("?", str(session["global_id"]))
    return {
        "entity": session["entity_name"],
        "address": f"{address.get('addr', '')}/{address.get('nonce', 0)}",
        "host": session.get("remote_host") or "",
        "name": name,
    }


def _command(client: MonClient, arguments: Mapping[str, Any]) -> Reply:
    """`{monitor: [{"entity", "address", "host", "name"}]}` for `monitors` of the cluster `fsid`."""
    found = {}
    for name in arguments["monitors"]:
        try:
            path = admin_socket.of_daemon(client.settings.run_dir, arguments["fsid"], "mon", name)
            sessions = admin_socket.ask(path, "sessions", TIMEOUT)
        except admin_socket.AdminSocketError as error:
            return -errno.EIO, b"", f"mon.{name} did not list its sessions: {error}"
        found[name] = [session_of(each) for each in sessions if each.get("entity_name")]
    return 0, compact(found), ""


COMMANDS = {COMMAND: _command}
