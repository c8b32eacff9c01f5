"""Chooses the address on which a daemon listens."""

from __future__ import annotations

from collections.abc import Sequence
from ipaddress import ip_address, ip_network
from typing import TYPE_CHECKING

from .snapshot import ClusterSnapshot, HostState

if TYPE_CHECKING:
    from .scheduler import DaemonPlace


def address_of(
    snapshot: ClusterSnapshot,
    host: HostState,
    place: DaemonPlace | None = None,
    within: Sequence[str] = (),
) -> str:
    """By preference: in the placement's network, the host's `addr`, in the monitors' network,
    the first reported. Empty if none is `within` the service's networks, or of the monitors' IP
    version."""
    report = host.report
    known = [each.address for each in report.addresses] if report else []
    desired = place.asked.network if place and place.asked else ""
    if desired:
        if "v1:" in desired or "v2:" in desired:
            return first_of(desired)[0]
        if "/" not in desired:
            return desired.strip("[]")
        return next((each for each in known if _is_in(each, desired)), desired.partition("/")[0])
    if within:
        return in_networks(known, within)
    mons = [address for mon in snapshot.mons if _is_address(address := first_of(mon.addresses)[0])]
    networks = [each.network for each in report.addresses if each.network] if report else []
    candidates = [
        host.desired.addr if _is_address(host.desired.addr) else "",
        in_networks(known, [net for net in networks if in_networks(mons, [net])]),
        report.address if report else "",
        *known,
        host.desired.addr,
    ]
    # Salt may reach a host by IPv4 while its cluster speaks IPv6
    versions = {":" in address for address in mons} or {True, False}
    return next((each for each in candidates if each and (":" in each) in versions), "")


def first_of(addresses: str) -> tuple[str, str]:
    """IP address and port of the first in `[v2:[2001:db8::1]:3300/0,v1:…]`."""
    first = addresses.strip("[]").split(",")[0].removeprefix("v2:").removeprefix("v1:")
    address, _, port = first.partition("/")[0].rpartition(":")
    return address.strip("[]"), port


def in_networks(addresses: Sequence[str], networks: Sequence[str]) -> str:
    """The first address that is in one of them; empty: none is."""
    return next((each for each in addresses for net in networks if _is_in(each, net)), "")


def why_no_address(host: HostState, networks: Sequence[str]) -> str:
    where = ", ".join(networks) or "the network of the monitors"
    return f"{host.name} has no address in {where}: give it one"


def _is_address(text: str) -> bool:
    try:
        ip_address(text)
    except ValueError:
        return False
    return True


def _is_in(address: str, network: str) -> bool:
    try:
        return ip_address(address) in ip_network(network, strict=False)
    except ValueError:
        return False
