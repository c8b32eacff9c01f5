"""A daemon gets an address that its cluster can reach."""

from __future__ import annotations

from types import SimpleNamespace as Stub

import pytest

from cthulhu.orchestrator.addresses import address_of
from cthulhu.orchestrator.reports import Address, HostReport

BOTH = (Address("eth0", "192.0.2.2", "192.0.2.0/24"), Address("eth1", "fd00::2", "fd00::/64"))


def address(mon: str, addr: str = "", asked: str = "", has: tuple[Address, ...] = BOTH) -> str:
    report = HostReport("n2", address=has[0].address, addresses=has)
    snapshot = Stub(mons=[Stub(addresses=f"[v2:{mon}:3300/0,v1:{mon}:6789/0]")])
    host = Stub(report=report, desired=Stub(addr=addr))
    return address_of(snapshot, host, Stub(asked=Stub(network=asked)))


@pytest.mark.parametrize("mon", ["[fd00::1]", "[fd00:1::1]"])
def test_it_is_of_the_monitors_version_of_ip_whatever_the_host_is_reached_by(mon: str) -> None:
    assert address(mon, addr="192.0.2.2") == "fd00::2"
    assert address(mon, has=BOTH[:1]) == ""
    assert address("198.51.100.1") == "192.0.2.2"


@pytest.mark.parametrize("asked", ["fd00::9", "[fd00::9]", "[v2:[fd00::9]:3300/0]"])
def test_one_that_the_placement_names_is_taken_without_brackets_and_port(asked: str) -> None:
    assert address("[fd00::1]", asked=asked) == "fd00::9"
