"""Fetches a cephx key for the web process or calamari-ctl."""

from __future__ import annotations

from typing import Unpack

import msgspec

from .client import Options, RpcClient
from .sealed import Sealed, fetch_sealed


class SealedKey(Sealed):
    conf: str
    pending: bool


class CephxKey(msgspec.Struct):
    """What a client needs to connect as a cephx user."""

    user: str
    """Its name"""
    key: str
    """The secret"""
    pending: bool
    """It is the pending key: its first use ends the old one"""
    keyring: str
    """For /etc/ceph/ceph.<user>.keyring"""
    conf: str
    """For /etc/ceph/ceph.conf"""


def fetch_key(client: RpcClient, user: str, **options: Unpack[Options]) -> CephxKey:
    """Raises what `client.create` raises."""
    found, secret = fetch_sealed(client, "cephx_key", {"user": user}, SealedKey, **options)
    key = secret["key"]
    return CephxKey(user, key, found.pending, f"[{user}]\n\tkey = {key}\n", found.conf)
