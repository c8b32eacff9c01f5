"""Fetches a cephx key for the web process or calamari-ctl.

The agent seals it for a key pair that exists only during this call, so whatever is stored on the
way can never be opened.
"""

from __future__ import annotations

from typing import Unpack

import msgspec

from calamari_agent.managing.sealing import OneTimeKey

from .client import Options, RpcClient


class SealedKey(msgspec.Struct):
    conf: str
    sealed: str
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
    ours = OneTimeKey()
    reply = client.create("cephx_key", {"user": user, "public_key": ours.public}, **options)
    found = msgspec.json.decode(reply.body, type=SealedKey)
    key = ours.unseal(found.sealed)["key"]
    return CephxKey(user, key, found.pending, f"[{user}]\n\tkey = {key}\n", found.conf)
