"""On which of its addresses a host's daemon listens."""

from __future__ import annotations

from collections.abc import Sequence
from ipaddress import ip_address, ip_network

from .scheduler import Place
from .world import HostNow, World


def address_of(
    world: World, host: HostNow, place: Place | None = None, within: Sequence[str] = ()
) -> str:
    """In the network that the placement names, else the host's own address; else where the monitors
    are, else the first that it reports. Empty: it has none `within` the service's networks."""
    report = host.report
    known = [each.address for each in report.addresses] if report else []
    wanted = place.asked.network if place and place.asked else ""
    if wanted:
        if "/" not in wanted:
            return wanted
        return next((each for each in known if _is_in(each, wanted)), wanted.partition("/")[0])
    if within:
        return in_networks(known, within)
    if host.wanted.addr and _is_address(host.wanted.addr):
        return host.wanted.addr
    networks = [each.network for each in report.addresses if each.network] if report else []
    for mon in world.mons:
        for network in networks:
            first = mon.addresses.strip("[]").split(",")[0].removeprefix("v2:").removeprefix("v1:")
            if _is_in(first.partition("/")[0].rpartition(":")[0].strip("[]"), network):
                return next(each for each in known if _is_in(each, network))
    return (report.address if report else "") or next(iter(known), host.wanted.addr)


def in_networks(addresses: Sequence[str], networks: Sequence[str]) -> str:
    """The first address that is in one of them; empty: none is."""
    return next((each for each in addresses for net in networks if _is_in(each, net)), "")


def why_no_address(host: HostNow, networks: Sequence[str]) -> str:
    return f"{host.name} has no address in {', '.join(networks) or 'any network'}: give it one"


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
