"""The addresses, user and key in a connection's input, also from pasted files."""

from __future__ import annotations

import re
from dataclasses import dataclass, field

from calamari_agent.protocol.conf_files import parse
from calamari_agent.protocol.connections import endpoints_of, monitors_in
from calamari_agent.protocol.secret_rule import CEPHX_KEY
from calamari_api.inputs import Unset
from calamari_api.resources.connection import (
    KEY_FIELDS,
    MONITOR_FIELDS,
    ConnectionUpdate,
    is_rook_export,
)

from ..errors import Invalid, listed
from .pasted import from_secret, keys_in, mon_host_in, plain
from .rook_export import RookExport, rook_export_in, unusable_part

DEFAULT_USER = "client.calamari"
MAX_MONITORS = 32


@dataclass(frozen=True)
class Access:
    """All that is needed to reach a cluster."""

    mon_host: str = ""
    user: str = DEFAULT_USER
    key: str = field(default="", repr=False)
    fsid: str | None = None
    """That of a pasted ceph.conf or export, which the monitors must confirm."""


def access_in(given: ConnectionUpdate, known: Access = Access()) -> Access:
    """Return `known` with the changes in `given`. Raises Invalid.

    Rook's export in any field supplies the monitors and the key, unless another field has them.
    """
    texts = {name: plain(text) for name, text in given.given().items()}
    exports = {
        name: export
        for name in (*MONITOR_FIELDS, *KEY_FIELDS)
        if name in texts and (export := rook_export_in(texts[name], name))
    }
    mon_host, fsid = _monitors_and_fsid(given, texts, exports, known)
    user, key = _credentials(given, texts, exports, known)
    return Access(mon_host, user, key, fsid)


def source_of(given: ConnectionUpdate, fields: tuple[str, str]) -> str:
    """Return the field that has the monitors (for MONITOR_FIELDS) or the key (for KEY_FIELDS)."""
    texts = given.given()
    direct = [name for name in fields if name in texts]
    exports = [
        name for name in (*MONITOR_FIELDS, *KEY_FIELDS) if is_rook_export(texts.get(name, ""))
    ]
    return (direct or exports or fields)[0]


def _monitors_and_fsid(
    given: ConnectionUpdate, texts: dict[str, str], exports: dict[str, RookExport], known: Access
) -> tuple[str, str | None]:
    name = source_of(given, MONITOR_FIELDS)
    fsid = next((export.fsid.lower() for export in exports.values() if export.fsid), None)
    export = exports.get(name)
    if export and (export.mon_host or name in MONITOR_FIELDS):
        try:
            return _monitors(export.mon_host, name), fsid
        except Invalid:
            raise unusable_part("mon_host", name) from None
    if "mon_host" in texts:
        return _monitors(mon_host_in(texts["mon_host"]), name), fsid
    if "ceph_conf" in texts:
        return _of_conf(texts["ceph_conf"])
    if name in KEY_FIELDS and not known.mon_host:
        raise unusable_part("mon_host", name)
    return known.mon_host, fsid


def _credentials(
    given: ConnectionUpdate, texts: dict[str, str], exports: dict[str, RookExport], known: Access
) -> tuple[str, str]:
    """Return the user and its key."""
    name = source_of(given, KEY_FIELDS)
    user = None if isinstance(given.user, Unset) else _client(given.user)
    key = known.key
    export = exports.get(name)
    if export and (export.key or name in KEY_FIELDS):
        _check_exported_key(export, name, user)
        key = export.key
    elif name in KEY_FIELDS and name in texts:
        user, key = _user_and_key(from_secret(texts[name]), name, user, known.user)
    elif name in MONITOR_FIELDS and not key:
        raise unusable_part("key", name)
    owners = {export.key: _client(export.user) for export in exports.values() if export.user}
    return user or owners.get(key, known.user), key


def _check_exported_key(export: RookExport, name: str, wanted_user: str | None) -> None:
    if not CEPHX_KEY.fullmatch(export.key):
        raise unusable_part("key", name)
    if export.user and wanted_user not in (None, _client(export.user)):
        raise Invalid(
            f"Calamari takes only the key of {_client(export.user)} from Rook's export: leave the "
            f"user out, or give the key of {wanted_user}",
            field="user",
        )


def _client(user: str) -> str:
    return f"client.{user.removeprefix('client.')}"


def _monitors(text: str, name: str) -> str:
    monitors = monitors_in(text)
    if not 0 < len(monitors) <= MAX_MONITORS:
        raise Invalid(f"Give the addresses of 1 to {MAX_MONITORS} monitors", field=name)
    for monitor in monitors:
        try:
            endpoints_of(monitor)
        except ValueError:
            shown = "A key" if CEPHX_KEY.search(text) else f"{monitor!r:.100}"
            raise Invalid(
                f"{shown} is not a monitor's address, such as 10.0.0.1, mon1.example.com:3300 or "
                "[v2:10.0.0.1:3300,v1:10.0.0.1:6789]",
                field=name,
            ) from None
    return ",".join(monitors)


def _of_conf(text: str) -> tuple[str, str | None]:
    sections = parse(plain(text))
    options = sections["global"] | sections.get("client", {})
    of_sections = (
        each.get("mon_addr") or each.get("public_addr") or ""
        for name, each in sections.items()
        if name.startswith("mon.")
    )
    mon_host = options.get("mon_host") or " ".join(of_sections).strip()
    if not mon_host and (listed := mon_host_in(plain(text))) != plain(text):
        mon_host = listed
    if not mon_host:
        raise Invalid(
            "This ceph.conf has no mon_host: `ceph config generate-minimal-conf` prints one that has",
            field="ceph_conf",
        )
    return _monitors(mon_host, "ceph_conf"), options.get("fsid", "").lower() or None


def _key(text: str, name: str) -> str:
    if not CEPHX_KEY.fullmatch(text):
        raise Invalid(
            "This is not a cephx key, which has 40 or 60 characters and begins with A: it may be cut off",
            field=name,
        )
    return text


def _user_and_key(text: str, name: str, wanted: str | None, usual: str) -> tuple[str | None, str]:
    """Either field takes a key alone, or one with its user."""
    keys, alone = keys_in(text), re.sub(r"^key\s*[=:]\s*", "", text)
    if not keys and (name == "key" or CEPHX_KEY.fullmatch(alone)):
        return wanted, _key(alone, name)
    if not keys:
        raise Invalid(
            "This keyring has no client's key: it needs a line such as [client.calamari], followed "
            "by the line with the key",
            field="keyring",
        )
    user = wanted or (next(iter(keys)) if len(keys) == 1 else usual)
    if user not in keys:
        message = f"The keyring has no key of {user}: choose one of {listed(list(keys), 5)}"
        raise Invalid(message, field="user")
    return user, _key(keys[user], name)
