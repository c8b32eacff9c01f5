"""Whether Ceph daemons answer at their addresses. librados reports every such fault as a time-out."""

from __future__ import annotations

import socket
import threading
import time
from collections.abc import Iterable
from typing import NamedTuple

Endpoint = tuple[str, int]
PROTOCOLS = {b"ceph v0": "v1", b"ceph v2": "v2"}
"""By what a daemon sends first, before any authentication."""


class Answer(NamedTuple):
    address: str = ""
    """Where Ceph answers, such as `v2:10.0.0.1:3300`."""
    fault: str = ""
    """Why it does not."""


def try_all(endpoints: Iterable[Endpoint], seconds: float) -> dict[Endpoint, Answer]:
    """All are tried at once."""
    found = dict.fromkeys(endpoints, Answer(fault="no reply in time"))

    def attempt(endpoint: Endpoint) -> None:
        found[endpoint] = _try(endpoint, seconds)

    threads = [threading.Thread(target=attempt, args=[each], daemon=True) for each in found]
    for thread in threads:
        thread.start()
    deadline = time.monotonic() + seconds + 0.5  # nothing else limits the look-up of a name
    for thread in threads:
        thread.join(max(0.0, deadline - time.monotonic()))
    return dict(found)


def _try(endpoint: Endpoint, seconds: float) -> Answer:
    deadline = time.monotonic() + seconds
    try:
        connection = socket.create_connection(endpoint, seconds)
    except (socket.gaierror, UnicodeError):
        return Answer(fault="the name does not resolve")
    except OSError as error:  # a time-out has no text
        return Answer(fault=(error.strerror or "no reply, so a firewall may drop packets").lower())
    with connection:
        connection.settimeout(max(0.1, deadline - time.monotonic()))
        try:
            peer = connection.getpeername()[0], endpoint[1]
            greeting = connection.makefile("rb").read(7)
        except OSError:
            greeting = b""
    if not greeting:
        return Answer(fault="the port is open, but no Ceph daemon answers")
    if greeting not in PROTOCOLS:
        return Answer(fault="another program than Ceph answers")
    return Answer(f"{PROTOCOLS[greeting]}:{_written(peer)}")


def _written(endpoint: Endpoint) -> str:
    host, port = endpoint
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"


def faults_in(found: dict[Endpoint, Answer], most: int = 6) -> str:
    """`10.0.0.1:3300: connection refused; …`, or nothing if all answer."""
    lines = [f"{_written(where)}: {it.fault}" for where, it in found.items() if it.fault]
    return "; ".join(lines[:most]) + (f"; and {len(lines) - most} more" if lines[most:] else "")
