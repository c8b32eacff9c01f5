"""Fetches a cephx key for the web process or calamari-ctl.

The agent seals it for a key pair that exists only during this call, so whatever is stored on the
way can never be opened (the format: `calamari_agent/managing/sealing.py`).
"""

from __future__ import annotations

import base64
import json
from typing import Unpack

import msgspec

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
    from cryptography.fernet import Fernet
    from cryptography.hazmat.primitives import hashes
    from cryptography.hazmat.primitives.asymmetric import padding, rsa
    from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

    private = rsa.generate_private_key(public_exponent=65537, key_size=2048)
    public = private.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo)
    reply = client.create("cephx_key", {"user": user, "public_key": public.decode()}, **options)
    found = msgspec.json.decode(reply.body, type=SealedKey)
    data, size, digest = base64.b64decode(found.sealed), private.key_size // 8, hashes.SHA256()
    fernet = Fernet(private.decrypt(data[:size], padding.OAEP(padding.MGF1(digest), digest, None)))
    key = json.loads(fernet.decrypt(data[size:]))["key"]
    return CephxKey(user, key, found.pending, f"[{user}]\n\tkey = {key}\n", found.conf)
