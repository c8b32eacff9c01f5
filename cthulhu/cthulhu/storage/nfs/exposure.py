"""Who gains or loses access when the rules of an export change."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import lru_cache
from ipaddress import IPv4Network, IPv6Network, ip_network

from msgspec.structs import asdict

from calamari_agent.protocol.nfs_rules import LEVELS, OTHERS, adjusted
from calamari_api.resources.nfs_export import NfsRule
from calamari_api.risks import IN_USE, WIDER_ACCESS, Risk

from ...errors import listed
from ...requests.plan import EVERYBODY, Opening
from .inventory import Access

Rules = Sequence[NfsRule]
_ALL = (OTHERS, "0.0.0.0", "0.0.0.0/0", "::/0")
_REFUSED = NfsRule([OTHERS], "none", "all")
_AS = {"none": ", also as root", "all": " as the anonymous user"}
MAX_NAMED = 10


def rules_after(rules: Rules, before: Access, access: Access) -> list[NfsRule]:
    if not access.custom:
        return access.rules()
    return [NfsRule(**adjusted(asdict(it), asdict(before), asdict(access))) for it in rules]


def rule_for_everybody(rules: Rules) -> NfsRule:
    return _rule_for(OTHERS, rules)


def is_public(rules: Rules, security: Sequence[str]) -> bool:
    return rule_for_everybody(rules).access != "none" and not _needs_kerberos(security)


def openings(
    before: Rules, after: Rules, security: Sequence[str] = (), name: str = ""
) -> list[Opening]:
    """Return the access that clients gain to the export `name`. A new export, which has no rules
    `before`, opens something only if it admits everybody or does not squash root."""
    groups: dict[tuple[str, str, str], list[str]] = {}
    for client, field, rule in _gains(before, after):
        if before or client == OTHERS:
            groups.setdefault((field, rule.access, rule.squash), []).append(client)
        elif rule.squash == "none":
            groups.setdefault(("squash", rule.access, rule.squash), []).append(client)
    found = []
    for (field, access, squash), clients in groups.items():
        if OTHERS not in clients:
            to = who = listed(clients, MAX_NAMED)
        elif _needs_kerberos(security):
            to = who = "Kerberos users"
        else:
            to, who = EVERYBODY, "Everybody who can reach a gateway"
        may = "read" if access == "ro" else "read, change and delete"
        message = f"{who} may {may} the data{_AS.get(squash, ' as any user but root')}"
        about = [f"export {name} to {_named(it)} {access} squash {squash}" for it in clients]
        found.append(Opening(field, to, message, tuple(about)))
    return found


def risks_behind_proxy(before: Rules, after: Rules, name: str) -> list[Risk]:
    """Return the risk of admitting named clients where the gateways see only a proxy's address."""
    if rule_for_everybody(after).access != "none" or not any(_gains(before, after)):
        return []
    detail = (
        "The ingress hides the addresses of clients. If its hosts are admitted, so is everybody "
        "who can reach the virtual IP address; otherwise nobody can mount through it"
    )
    return [Risk.of(WIDER_ACCESS, detail, [f"export {name} to the ingress"])]


def risks_to_clients(before: Rules, after: Rules, name: str) -> list[Risk]:
    """Return the risk to those who lose access. Ceph does not know who has mounted an export."""
    losing = [_named(client) for client, _, _ in _gains(after, before)]
    if not losing:
        return []
    detail = (
        f"These clients may have mounted the export {name}, and would lose some or all of their "
        f"access: {listed(losing, MAX_NAMED)}"
    )
    return [Risk.of(IN_USE, detail, [f"export {name} by {each}" for each in losing])]


def _named(client: str) -> str:
    return EVERYBODY if client == OTHERS else client


def _needs_kerberos(security: Sequence[str]) -> bool:
    return bool(security) and all(each.startswith("krb5") for each in security)


def _gains(before: Rules, after: Rules) -> Iterator[tuple[str, str, NfsRule]]:
    """Two networks are nested or disjoint, so it is enough to look at those that a rule names."""
    kept = {client for rule in after for client in rule.clients}
    named = (OTHERS if it in _ALL else it for rule in (*after, *before) for it in rule.clients)
    narrower = LEVELS["squash"].index
    for client in dict.fromkeys(named):
        old, new = _rule_for(client, before), _rule_for(client, after, client not in kept)
        if new.access == "none":
            continue
        if old.access == "none":
            yield client, "clients", new
        elif (old.access, new.access) == ("ro", "rw"):
            yield client, "read_only", new
        elif narrower(old.squash) < narrower(new.squash):
            yield client, "squash", new


def _rule_for(client: str, rules: Rules, in_doubt: bool = False) -> NfsRule:
    """`in_doubt`: whether a rule applies if only resolving a host name or netgroup could tell."""

    def covers(other: str) -> bool:
        if other in (client, *_ALL):
            return True
        inner, outer = _network(client), _network(other)
        if inner and outer:
            return inner.prefixlen >= outer.prefixlen and inner.network_address in outer
        return in_doubt and client != OTHERS

    return next((rule for rule in rules if any(map(covers, rule.clients))), _REFUSED)


@lru_cache(maxsize=1024)
def _network(client: str) -> IPv4Network | IPv6Network | None:
    try:
        return ip_network(client, strict=False)
    except ValueError:
        return None
