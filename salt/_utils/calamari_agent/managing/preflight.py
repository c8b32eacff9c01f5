"""Preflight check of a host for a monitor, before one is deployed."""

from __future__ import annotations

import errno
import os
import shutil
import socket
import time
from pathlib import Path
from typing import Any

from ..protocol.problems import AgentError, refusal
from . import files, lifecycle
from .daemon_type import CEPH_PORTS
from .host import Host
from .inputs import Count, Monitors, Number, Peers
from .site import monitor_address

MAX_CLOCK_LAG = 1.0
"""Seconds. A clock that is ahead looks like a slow call, so the server checks that case by
comparing the result's `time` with its arrival."""
REACH_LIMIT = 3.0


def check(
    host: Host, address: Monitors, bytes: Count, peers: Peers, server_time: Number
) -> dict[str, Any]:
    """`{"time": this host's clock, in epoch seconds}`. Raises AgentError for a failed check."""
    _compare_clocks(server_time)
    ip, ports = monitor_address(address)
    for port in ports:
        _bind(ip, port)
    place = files.make_directory(host.places.lib, files.ceph())
    _write(place)
    free = shutil.disk_usage(place).free
    if free < bytes:
        raise refusal(
            "no_space",
            f"{place} has {free / 10**9:.1f} GB free; a monitor needs {bytes / 10**9:.1f} GB",
            f"Free space there (`du -xh {place} | sort -h | tail` shows what uses it)",
            errno.ENOSPC,
        )
    for peer, port in peers:
        _reach(peer, port)
    return {"time": time.time()}


def _compare_clocks(server_time: float) -> None:
    behind = server_time - time.time()
    if behind > MAX_CLOCK_LAG:
        raise refusal(
            "clock_off",
            f"This host's clock is {behind:.1f} s behind the server's; monitors need synced clocks",
            "Install chrony on the host and sync it with a time server: `chronyc makestep`",
            errno.ETIME,
        )


def _bind(ip: str, port: int) -> None:
    """Listen there for a moment. Raises AgentError (`port_taken`, `not_my_address`)."""
    family = socket.AF_INET6 if ":" in ip else socket.AF_INET
    with socket.socket(family, socket.SOCK_STREAM) as listener:
        listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            listener.bind((ip, port))
            listener.listen(1)
        except OSError as error:
            raise _not_bound(ip, port, error) from error


def _not_bound(ip: str, port: int, error: OSError) -> AgentError:
    if error.errno == errno.EADDRINUSE:
        return lifecycle.port_taken(ip, port)
    return refusal(
        "not_my_address",
        f"Cannot bind to {ip} on this host: {error.strerror}",
        "Choose one of the host's own addresses: `ip address` shows them",
        error.errno or errno.EADDRNOTAVAIL,
    )


def _write(place: Path) -> None:
    """Raises OSError when the disk does not take a file."""
    probe = place / f".calamari-trial-{os.getpid()}"
    try:
        files.write(probe, os.urandom(4096))
    finally:
        files.remove(probe)


def _reach(peer: str, port: int) -> None:
    try:
        socket.create_connection((peer, port), REACH_LIMIT).close()
    except OSError as error:
        raise refusal(
            "peer_unreachable",
            f"The monitor at {peer}:{port} cannot be reached from this host: {error}",
            f"Check that it runs, and open the firewalls between the hosts for port {port}, "
            f"6789/tcp and {CEPH_PORTS}",
            errno.EHOSTUNREACH,
        ) from error
