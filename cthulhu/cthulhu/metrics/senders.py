"""Who may send points to carbon: this machine, the hosts with accepted minion keys, and the networks
in `[graphite] carbon_senders`.

carbon's protocol has no login, so a sender is known by its address. cthulhu lists the hosts'
addresses in a file, which carbon reads even while cthulhu is down.
"""

from __future__ import annotations

import ipaddress
import logging
import socket
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from ..base.private_file import write_private
from ..config import Config

log = logging.getLogger(__name__)

Address = ipaddress.IPv4Address | ipaddress.IPv6Address


def _file(config: Config) -> Path:
    return config.state_dir / "metric-senders"


def write_senders(config: Config, addresses: Iterable[str]) -> bool:
    """Replace the list if it differs, and return whether that has worked."""
    text = "".join(f"{it}\n" for it in sorted(map(str, _parsed(addresses))))
    try:
        if not _file(config).exists() or _file(config).read_text() != text:
            write_private(_file(config), text)
    except OSError as error:
        log.warning("carbon does not learn which hosts may send metrics: %s", error)
        return False
    return True


class Senders:
    """carbon's view of the list. Without a readable one, it admits no host."""

    def __init__(self, config: Config) -> None:
        self._file = _file(config)
        self._networks = [ipaddress.ip_network(it, strict=False) for it in config.carbon_senders]
        self._hosts: set[Address] = set()
        self._version: object = None

    def admits(self, peer: str) -> bool:
        return any(
            address.is_loopback
            or address in self._listed()
            or any(address in network for network in self._networks)
            or _is_own(address)
            for address in _parsed([peer])
        )

    def _listed(self) -> set[Address]:
        try:
            facts = self._file.stat()
            if (version := (facts.st_ino, facts.st_mtime_ns, facts.st_size)) != self._version:
                self._hosts, self._version = _parsed(self._file.read_text().split()), version
        except (OSError, ValueError):
            return set()
        return self._hosts


def _parsed(texts: Iterable[str]) -> set[Address]:
    """Leave out what is no address. A listener on `::` sees IPv4's addresses in IPv6's form."""
    found: set[Address] = set()
    for text in texts:
        with suppress(ValueError):
            address = ipaddress.ip_address(text.partition("%")[0])
            found.add(getattr(address, "ipv4_mapped", None) or address)
    return found


def _is_own(address: Address) -> bool:
    """Tell whether this machine sends from that address when it sends to it."""
    family = socket.AF_INET6 if address.version == 6 else socket.AF_INET
    try:
        with socket.socket(family, socket.SOCK_DGRAM) as probe:
            probe.connect((str(address), 9))  # sends nothing
            return address in _parsed([probe.getsockname()[0]])
    except OSError:
        return False
