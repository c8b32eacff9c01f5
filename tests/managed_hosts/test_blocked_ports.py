"""Which ports a firewall blocks, by what its program prints.

test_packages_and_firewalls.py has the real programs."""

from __future__ import annotations

import json

import pytest

from calamari_agent.managing.blocked_ports import by_nft, by_ufw

UFW = """\
Status: active
Default: {} (incoming), allow (outgoing), disabled (routed)

To                         Action      From
--                         ------      ----
22/tcp                     LIMIT IN    Anywhere
{:26} ALLOW IN    10.0.0.0/8
"""
ACCEPT, DROP = {"accept": None}, {"drop": None}


@pytest.mark.parametrize(
    ("default", "target", "found"),
    [
        ("deny", "3300/tcp", "ufw"),
        ("deny", "6800:7300/udp", "ufw"),
        ("deny", "10.0.0.1 80,443/tcp (Nginx Full)", "ufw"),
        ("deny", "3300,6800:7300/tcp (v6)", None),
        ("deny", "Anywhere on eth1", None),
        ("deny", "10.0.0.1", None),
        ("allow", "3300/tcp", None),
    ],
)
def test_ufw_blocks_what_no_rule_allows(default: str, target: str, found: str | None) -> None:
    assert by_ufw(UFW.format(default, target), "6800-7568/tcp") == found


def match(kind: str, right: object, **left: str) -> dict[str, object]:
    return {"match": {"op": "==", "left": {kind: left}, "right": right}}


def port(right: object) -> dict[str, object]:
    return match("payload", right, protocol="tcp", field="dport")


@pytest.mark.parametrize(
    ("policy", "rule", "found"),
    [
        ("drop", [port({"set": [22, 6789]}), ACCEPT], "nftables"),
        ("drop", [match("meta", "lo", key="iif"), ACCEPT], "nftables"),
        ("drop", [match("ct", ["established", "related"], key="state"), ACCEPT], "nftables"),
        ("accept", [port(3300), DROP], "nftables"),
        ("drop", [port({"range": [3000, 4000]}), ACCEPT], None),
        ("drop", [port("@ceph"), ACCEPT], None),
        ("drop", [match("meta", "eth1", key="iifname"), ACCEPT], None),
        ("accept", [match("payload", "192.0.2.1", protocol="ip", field="saddr"), DROP], None),
    ],
)
def test_nftables_blocks_what_no_rule_can_accept(
    policy: str, rule: object, found: str | None
) -> None:
    place = {"family": "inet", "table": "filter"}
    chain = {"chain": {**place, "name": "input", "hook": "input", "policy": policy}}
    ruleset = {"nftables": [chain, {"rule": {**place, "chain": "input", "expr": rule}}]}
    assert by_nft(json.dumps(ruleset), "3300/tcp") == found
