"""The agent finds the gateways of one zone in the service map."""

from __future__ import annotations

from typing import Any
from unittest.mock import Mock

import pytest

from calamari_agent.protocol.problems import CommandError
from calamari_agent.s3.endpoints import endpoints


def daemon(frontend: str, addr: str = "10.0.0.5:0/17", zone: str = "default") -> dict[str, Any]:
    facts = {"frontend_config#0": frontend, "zone_name": zone, "ceph_version_short": "18.2.7"}
    return {"gid": 1, "addr": addr, "metadata": facts}


def urls(*daemons: dict[str, Any], connections: str | None = None) -> list[str]:
    listed = {"summary": "", **{str(number): it for number, it in enumerate(daemons)}}
    client = Mock(json=lambda _: {"services": {"rgw": {"daemons": listed}} if daemons else {}})
    client.settings.connections = connections
    return [each.url for each in endpoints(client)]


@pytest.mark.parametrize(
    ("frontend", "expected"),
    [
        ("beast port=7480", ["http://10.0.0.5:7480"]),
        ("beast endpoint=0.0.0.0:81 tcp_nodelay=1", ["http://10.0.0.5:81"]),
        ("beast endpoint=[::]:81", ["http://10.0.0.5:81"]),
        ("beast endpoint=10.1.0.1", ["http://10.1.0.1:80"]),
        ("beast ssl_endpoint=[fd00::1] ssl_certificate=/a", ["https://[fd00::1]:443"]),
        ("beast port=80 ssl_port=443", ["https://10.0.0.5:443", "http://10.0.0.5:80"]),
        ("civetweb port=10.1.0.1:80+443s", ["https://10.0.0.5:443", "http://10.1.0.1:80"]),
    ],
)
def test_each_form_of_a_frontend_gives_its_urls(frontend: str, expected: list[str]) -> None:
    assert urls(daemon(frontend)) == expected


def test_a_wildcard_stands_for_the_daemons_ipv6_address() -> None:
    assert urls(daemon("beast port=80", "[fd00::5]:0/17")) == ["http://[fd00::5]:80"]


def test_of_several_zones_only_default_is_used() -> None:
    east, west = daemon("beast port=1", zone="east"), daemon("beast port=2", zone="west")
    assert urls(east, east) == ["http://10.0.0.5:1"]
    assert urls(east, daemon("beast port=3")) == ["http://10.0.0.5:3"]
    with pytest.raises(CommandError, match="several zones"):
        urls(east, west)


def test_no_gateway_is_an_error() -> None:
    with pytest.raises(CommandError, match="No S3 gateway is running"):
        urls()


def test_the_server_never_takes_a_gateways_loopback_address_for_its_own() -> None:
    local, both = daemon("beast endpoint=127.0.0.1:80"), daemon("civetweb port=localhost:1+node1:2")
    assert urls(local) == ["http://127.0.0.1:80"]
    with pytest.raises(CommandError, match="listen only on their hosts' loopback"):
        urls(local, connections="/run")
    assert urls(both, connections="/run") == ["http://10.0.0.5:2"]
    beside = daemon("beast endpoint=127.0.0.1:80", "127.0.0.1:0/17")
    assert urls(beside, connections="/run") == ["http://127.0.0.1:80"]
