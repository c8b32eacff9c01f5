"""Points that carbon-cache has not written yet, fetched in one query per API call."""

from __future__ import annotations

import logging
import pickle
import socket
import struct
import time
from collections import defaultdict
from collections.abc import Iterable
from io import BytesIO
from typing import NoReturn

import whisper
from carbon.hashing import ConsistentHashRing

from .carbon_files import query_parts
from .whisper_fetch import Fetched

log = logging.getLogger(__name__)

TIMEOUT = 1.0
RETRY_AFTER = 15.0
"""Seconds for which a cache that did not answer is skipped."""
MAX_REPLY = 256 * 1024 * 1024
_LENGTH = struct.Struct("!L")

Points = list[tuple[float, float]]
"""The times of carbon's own series have fractions of a second."""
Host = tuple[str, str | None]


class CarbonLink:
    """The carbon-caches behind this server, each with one connection."""

    def __init__(self, hosts: Iterable[str]) -> None:
        self._ports: dict[Host, int] = {
            (server.strip("[]"), instance or None): port
            for server, port, instance in map(query_parts, hosts)
        }
        self._ring = ConsistentHashRing(self._ports, hash_type="carbon_ch")
        self._connections: dict[Host, socket.socket] = {}
        self._skip_until: dict[Host, float] = {}

    def query(self, names: Iterable[str]) -> dict[str, Points]:
        """The cached points of these series; a cache that does not answer contributes none."""
        by_host: dict[Host, list[str]] = defaultdict(list)
        for name in names:
            # Every cache writes its own `carbon.*` series, regardless of the hash ring.
            hosts = self._ports if name.startswith("carbon") else [self._host_of(name)]
            for host in hosts:
                if host is not None:
                    by_host[host].append(name)
        found: dict[str, Points] = {}
        for host, series in by_host.items():
            for name, points in self._query_host(host, series).items():
                if points:
                    found.setdefault(name, []).extend(points)
        return found

    def _host_of(self, name: str) -> Host | None:
        if len(self._ports) < 2:
            return next(iter(self._ports), None)
        host: Host = self._ring.get_node(name)
        return host

    def _query_host(self, host: Host, names: list[str]) -> dict[str, Points]:
        if self._skip_until.get(host, 0.0) > time.monotonic():
            return {}
        request = pickle.dumps({"type": "cache-query-bulk", "metrics": names}, protocol=2)
        reused = host in self._connections
        try:
            try:
                return self._exchange(host, request)
            except OSError:
                # The cache may have restarted since the connection was opened.
                if not reused:
                    raise
                return self._exchange(host, request)
        except Exception as error:  # the points on disk are still usable
            self._skip_until[host] = time.monotonic() + RETRY_AFTER
            log.warning("Querying carbon-cache %s:%s failed: %s", host[0], self._ports[host], error)
            return {}

    def _exchange(self, host: Host, request: bytes) -> dict[str, Points]:
        connection = self._connections.pop(host, None)
        if connection is None:
            connection = socket.create_connection((host[0], self._ports[host]), TIMEOUT)
        try:
            connection.sendall(_LENGTH.pack(len(request)) + request)
            (length,) = _LENGTH.unpack(_receive(connection, _LENGTH.size))
            if length > MAX_REPLY:
                raise ValueError(f"an answer of {length} bytes")
            reply = _Unpickler(BytesIO(_receive(connection, length))).load()
            points: dict[str, Points] = reply["datapointsByMetric"]
        except BaseException:
            connection.close()
            raise
        self._connections[host] = connection
        return points


def _receive(connection: socket.socket, count: int) -> bytes:
    parts = bytearray()
    while len(parts) < count:
        part = connection.recv(count - len(parts))
        if not part:
            raise ConnectionResetError("it closed the connection")
        parts += part
    return bytes(parts)


class _Unpickler(pickle.Unpickler):
    """Allows only dictionaries, lists and numbers."""

    def find_class(self, module: str, name: str) -> NoReturn:
        raise pickle.UnpicklingError(f"{module}.{name} in an answer")


def merged(fetched: Fetched, fresh: Points | None) -> list[float | None]:
    """The values of a file merged with the cached points, as graphite-web does it."""
    values = fetched.values
    newest = {int(at - at % fetched.raw_step): value for at, value in fresh or ()}
    if fetched.step != fetched.raw_step:
        buckets: dict[int, list[float]] = defaultdict(list)
        for at, value in newest.items():
            buckets[at - at % fetched.step].append(value)
        newest = {
            at: whisper.aggregate(fetched.aggregation, each, each) for at, each in buckets.items()
        }
    for at, value in newest.items():
        index = (at - fetched.start) // fetched.step
        if 0 <= index < len(values):
            values[index] = value
    return values
