"""The address on which `calamari serve` listens, and its ports on loopback."""

from __future__ import annotations

import ipaddress
import os
import random
import socket
from typing import NamedTuple

import psutil

from ..errors import CommandError

LOOPBACK = "127.0.0.1"
LOCAL_NAMES = "localhost", LOOPBACK, "[::1]"
INNER_PORTS = range(10_000, 20_000, 10)
"""The first of a server's own. They are below the ports that Linux gives to clients."""


class Address(NamedTuple):
    ip: ipaddress.IPv4Address | ipaddress.IPv6Address
    port: int

    @classmethod
    def of(cls, bind: str) -> Address:
        """Raises CommandError."""
        host, _, port = bind.rpartition(":")
        try:
            return cls(ipaddress.ip_address(host.strip("[]")), int(port))
        except ValueError:
            raise CommandError(f"[calamari_web] bind = {bind} is not like 127.0.0.1:8000") from None

    def __str__(self) -> str:
        return f"{in_url(str(self.ip))}:{self.port}"

    @property
    def is_https(self) -> bool:
        return not self.ip.is_loopback

    @property
    def reached_at(self) -> str:
        """From this machine."""
        own = LOOPBACK if self.ip.version == 4 else "[::1]"
        return f"{own}:{self.port}" if self.ip.is_unspecified else str(self)

    def names(self) -> list[str]:
        """Those by which a browser may call it."""
        addresses = [str(self.ip)]
        if self.ip.is_unspecified:
            addresses = [
                found.address
                for interface in psutil.net_if_addrs().values()
                for found in interface
                if found.family in (socket.AF_INET, socket.AF_INET6) and "%" not in found.address
            ]
        host = socket.gethostname().lower()
        is_named = self.is_https and host.replace("-", "").replace(".", "").isalnum()
        return [*LOCAL_NAMES, *map(in_url, addresses), *([host] if is_named else [])]

    def overlaps(self, other: Address) -> bool:
        """Tell whether only one of the two can be bound at a time."""
        shares_ip = self.ip == other.ip or self.ip.is_unspecified or other.ip.is_unspecified
        return shares_ip and self.port == other.port

    def why_unusable(self) -> OSError | None:
        try:
            family = socket.AF_INET if self.ip.version == 4 else socket.AF_INET6
            socket.create_server((str(self.ip), self.port), family=family).close()
        except OSError as error:
            return error
        return None

    def require_free(self, advice: str) -> None:
        """Raises CommandError."""
        if error := self.why_unusable():
            raise CommandError(f"{self} cannot be used ({os.strerror(error.errno or 0)}). {advice}")


def in_url(host: str) -> str:
    return f"[{host}]" if ":" in host else host


def free_ports(count: int) -> int:
    """The first of so many. It is random, so that servers that are set up one after the other can
    later run together."""
    for first in random.sample(INNER_PORTS, len(INNER_PORTS)):
        wanted = (Address.of(f"{LOOPBACK}:{port}") for port in range(first, first + count))
        if not any(address.why_unusable() for address in wanted):
            return first
    raise CommandError(f"There are no {count} free ports on {LOOPBACK}")
