"""Checks of all text that ends up in Ganesha's configuration. Each raises Invalid.

The mgr module writes values unescaped, drops their spaces when it reads them again, and puts the
path into cephx caps without quotes.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from ipaddress import ip_network
from typing import Any

import msgspec

from calamari_api.resources.nfs_export import SQUASH

from ...errors import Invalid
from .inventory import Access

ACCESS_FIELDS = ("read_only", "squash", "clients")
MAX_LENGTH = 1000
MAX_CLIENTS = 256


def plain(given: Any, field: str, what: str = "It") -> str:
    if not isinstance(given, str) or not 0 < len(given) <= MAX_LENGTH:
        raise Invalid(f"Must be a text of 1 to {MAX_LENGTH} characters", field=field)
    if found := re.search(r"[^A-Za-z0-9_./-]", given):
        raise Invalid(
            f"{what} contains {found[0]!r}. Ceph can export only names and paths of ASCII letters, "
            "digits and _ . -",
            field=field,
        )
    return given


def path(given: Any, field: str) -> str:
    """Without repeated and trailing slashes."""
    parts = [part for part in plain(given, field).split("/") if part]
    if given[0] != "/" or {".", ".."} & set(parts) or any(len(part) > 255 for part in parts):
        raise Invalid(
            "Must begin with /, and have no component that is . or .. or over 255 characters",
            field=field,
        )
    return "/" + "/".join(parts)


def access(before: Access, attributes: Mapping[str, Any]) -> Access:
    """`before` with the fields that `attributes` has. Other clients replace custom rules."""
    given = {name: attributes[name] for name in ACCESS_FIELDS if name in attributes}
    if not isinstance(given.get("read_only", False), bool):
        raise Invalid("Must be true or false", field="read_only")
    if given.get("squash", "none") not in SQUASH:
        raise Invalid(f"Must be one of {', '.join(SQUASH)}", field="squash")
    if given.get("clients", before.clients) != before.clients:
        given["clients"] = _clients(given["clients"], before.clients)
    return merged(before, {**attributes, **given})


def merged(before: Access, attributes: Mapping[str, Any]) -> Access:
    """As `access`, without its checks."""
    given = {name: attributes[name] for name in ACCESS_FIELDS if name in attributes}
    is_same = same_clients(given.get("clients", before.clients), before.clients)
    custom = before.custom and is_same and attributes.get("custom_rules", True)
    if custom:
        given["clients"] = before.clients
    return msgspec.structs.replace(before, **given, custom=custom)


def same_clients(some: list[str], others: list[str]) -> bool:
    return set(map(_canonical, some)) == set(map(_canonical, others))


def _canonical(client: str) -> str:
    try:
        return _client(client)
    except Invalid:
        return client


def _clients(given: Any, held: list[str]) -> list[str]:
    """What the export has already stays valid, such as a host name from Ceph's own tools."""
    if not isinstance(given, list) or len(given) > MAX_CLIENTS:
        raise Invalid(f"Must be a list of at most {MAX_CLIENTS} addresses", field="clients")
    return list(dict.fromkeys(it if it in held else _client(it) for it in given))


def _client(given: Any) -> str:
    try:
        network = ip_network(given if re.fullmatch(r"[0-9A-Fa-f:./]+", given) else "")
    except (ValueError, TypeError):
        example = "an address, or a network such as 10.0.0.0/24 with its host bits zero"
        raise Invalid(f"{given!r:.60} is not {example}", field="clients") from None
    # Ganesha takes 0.0.0.0 for everybody, and cannot parse a prefix of 0 or of three digits
    if network.network_address.is_unspecified:
        raise Invalid(f"In place of {given}, name no clients: that admits all", field="clients")
    if network.num_addresses == 1:
        return str(network.network_address)
    if network.prefixlen > 99:
        raise Invalid(f"{given}: Ganesha takes prefixes of at most 99 bits", field="clients")
    return str(network)
