"""Finds options of Ceph's messenger that contradict each other, or the addresses of the OSDs."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import lru_cache
from ipaddress import ip_address, ip_network
from itertools import product

from ..cluster.osd_map import OsdMap
from .facts import Options, Setting

MODES = {"ms_client_mode": "ms_service_mode", "ms_mon_client_mode": "ms_mon_service_mode"}
"""The modes that a client offers, and those that a daemon accepts. Each default has all modes."""
ADDRESSES = {"public_network": "public_addr", "cluster_network": "cluster_addr"}
"""Each network, and the option that an OSD prefers to it. The OSD map has fields of these names."""


def modes_that_differ(options: Options) -> Iterator[tuple[Setting, Setting]]:
    """Yield each setting for clients with one for daemons that has no connection mode in common."""
    for offering, accepting in MODES.items():
        for pair in product(_named(options, offering), _named(options, accepting)):
            if _words(pair[0].value).isdisjoint(_words(pair[1].value)):
                yield pair


def osds_outside_networks(options: Options, osd_map: OsdMap) -> Iterator[tuple[Setting, list[int]]]:
    """Yield each stored network with the running OSDs to which it applies, and which are outside it.

    It yields nothing if ceph.conf or a fixed address may take precedence.
    """
    for name, address in ADDRESSES.items():
        stored = _named(options, name)
        if options.gap or _named(options, address) or any(it.is_local for it in stored):
            continue
        for it in (it for it in stored if re.match(r"(global|osd)\b", it.who)):
            outside = [
                osd.id
                for osd in osd_map.osds
                if osd.up and _is_outside(getattr(osd, address).rpartition(":")[0], it.value)
                if options.of_osd(osd_map, osd.id, name) == it.value
            ]
            if outside:
                yield it, outside


@lru_cache(maxsize=4096)  # the OSDs of a host share their address
def _is_outside(host: str, networks: str) -> bool:
    """Return False for text that is no address or no list of networks."""
    try:
        address = ip_address(host.strip("[]"))
        listed = [ip_network(it, strict=False) for it in _words(networks)]
    except ValueError:
        return False
    return bool(listed) and not any(address in it for it in listed)


def _named(options: Options, name: str) -> list[Setting]:
    return [it for it in options.settings if it.name == name]


def _words(value: str) -> set[str]:
    return set(re.findall(r"[^\s,;]+", value))
