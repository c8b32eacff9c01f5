"""Fetches a cephx key for the web process or calamari-ctl."""

from __future__ import annotations

from typing import TYPE_CHECKING, Unpack

from calamari_api.resources.cephx_key import CephxKey

from .sealed import Sealed, fetch_sealed

if TYPE_CHECKING:  # cthulhu imports the type of the reply, and needs no HTTP client
    from .client import Options, RpcClient


class SealedKey(Sealed):
    conf: str
    pending: bool


def fetch_key(client: RpcClient, user: str, **options: Unpack[Options]) -> CephxKey:
    """Raises what `client.create` raises."""
    found, secret = fetch_sealed(client, "cephx_key", {"user": user}, SealedKey, **options)
    key = secret["key"]
    return CephxKey(user, key, found.pending, f"[{user}]\n\tkey = {key}\n", found.conf)
