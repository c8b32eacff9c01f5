"""Whether a monitor could live on a host: tried for real, before any is made."""

from __future__ import annotations

import errno
import os
import shutil
import socket
import time
from pathlib import Path
from typing import Any

from ..problems import AgentError
from . import files, life
from .daemon_type import CEPH_PORTS
from .host import Host
from .inputs import Count, Monitors, Number, Peers, monitor_address
from .refusals import refusal

MOST_BEHIND = 1.0
"""Seconds. A clock that is ahead cannot be told from a call that took its time: `time` in the answer is
for the server to compare with the moment in which it arrives."""
REACH_LIMIT = 3.0


def trial(
    host: Host, address: Monitors, bytes: Count, peers: Peers, server_time: Number
) -> dict[str, Any]:
    """`{"time": epoch seconds of this host's clock}`. Raises AgentError that names what is missing."""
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
            f"Free space there (`du -xh {place} | sort -h | tail` shows what takes it)",
            errno.ENOSPC,
        )
    for peer, port in peers:
        _reach(peer, port)
    return {"time": time.time()}


def _compare_clocks(server_time: float) -> None:
    behind = server_time - time.time()
    if behind > MOST_BEHIND:
        raise refusal(
            "clock_off",
            f"This host's clock is {behind:.1f} s behind the server's; monitors need the same time",
            "Install chrony on the host and let it follow a time server: `chronyc makestep`",
            errno.ETIME,
        )


def _bind(ip: str, port: int) -> None:
    """Listen there for a moment. Raises AgentError (`port_taken`, `not_my_address`)."""
    family = socket.AF_INET6 if ":" in ip else socket.AF_INET
    with socket.socket(family, socket.SOCK_STREAM) as trial_socket:
        trial_socket.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            trial_socket.bind((ip, port))
            trial_socket.listen(1)
        except OSError as error:
            raise _not_bound(ip, port, error) from error


def _not_bound(ip: str, port: int, error: OSError) -> AgentError:
    if error.errno == errno.EADDRINUSE:
        return life.port_taken(ip, port)
    return refusal(
        "not_my_address",
        f"Nobody can listen at {ip} on this host: {error.strerror}",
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
            f"Check that it runs, and let the firewalls between the hosts pass port {port}, "
            f"6789/tcp and {CEPH_PORTS}",
            errno.EHOSTUNREACH,
        ) from error
