"""Checks of all text that ends up in Ganesha's configuration. Each raises Invalid.

The mgr module writes values unescaped, drops their spaces when it reads them again, and puts the
path into cephx caps without quotes.
"""

from __future__ import annotations

import re
from ipaddress import ip_network

import msgspec

from calamari_agent.protocol.nfs_rules import OTHERS
from calamari_api.inputs import UNSET
from calamari_api.resources.nfs_export import MAX_CLIENTS, NfsAccess

from ...errors import Invalid
from .inventory import Access

ACCESS_FIELDS = ("read_only", "squash", "clients")


def plain(given: str, field: str, what: str = "The value") -> str:
    if found := re.search(r"[^A-Za-z0-9_./-]", given):
        raise Invalid(
            f"{what} contains {found[0]!r}. Ceph can export only names and paths of ASCII letters, "
            "digits and _ . -",
            field=field,
        )
    return given


def path(given: str, field: str) -> str:
    """The path without repeated and trailing slashes."""
    parts = [part for part in plain(given, field).split("/") if part]
    if given[0] != "/" or {".", ".."} & set(parts) or any(len(part) > 255 for part in parts):
        raise Invalid(
            "Must begin with /, and no component may be . or .. or longer than 255 characters",
            field=field,
        )
    return "/" + "/".join(parts)


def access(before: Access, given: NfsAccess, keep_rules: bool = True) -> Access:
    """`before` with the given fields replaced."""
    if given.clients is not UNSET:
        given = msgspec.structs.replace(given, clients=clients(given.clients, before.clients))
    return merged(before, given, keep_rules)


def merged(before: Access, given: NfsAccess, keep_rules: bool = True) -> Access:
    """As `access`, without its checks. A change of the clients replaces custom rules."""
    fields = {name: it for name, it in given.given().items() if name in ACCESS_FIELDS}
    after = msgspec.structs.replace(before, **fields, custom=False)
    if after.clients == [OTHERS] != before.clients:
        after.clients = []
    if before.custom and keep_rules and same_clients(after.clients, before.clients):
        after.clients, after.custom = before.clients, True
    return after


def same_clients(some: list[str], others: list[str]) -> bool:
    return set(map(_canonical, some or [OTHERS])) == set(map(_canonical, others or [OTHERS]))


def _canonical(client: str) -> str:
    try:
        return _client(client)
    except Invalid:
        return client


def clients(given: list[str], held: list[str]) -> list[str]:
    """The export's present clients stay valid, such as a host name set with Ceph's tools."""
    if given == held:
        return held
    if given == [OTHERS]:
        return []
    if len(given) > MAX_CLIENTS:
        raise Invalid(f"Must be a list of at most {MAX_CLIENTS} addresses", field="clients")
    return list(dict.fromkeys(it if it in held else _client(it) for it in given))


def _client(given: str) -> str:
    try:
        network = ip_network(given if re.fullmatch(r"[0-9A-Fa-f:./]+", given) else "")
    except ValueError:
        example = "an address, or a network such as 10.0.0.0/24 with its host bits zero"
        raise Invalid(f"{given!r:.60} is not {example}", field="clients") from None
    # Ganesha takes 0.0.0.0 for everybody, and cannot parse a prefix of 0 or of three digits
    if network.network_address.is_unspecified:
        raise Invalid(
            f"{given} is not a valid client. To admit everybody, give only *",
            field="clients",
        )
    if network.num_addresses == 1:
        return str(network.network_address)
    if network.prefixlen > 99:
        raise Invalid(f"{given}: Ganesha takes prefixes of at most 99 bits", field="clients")
    return str(network)
