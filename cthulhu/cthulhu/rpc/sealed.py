"""Fetches a secret for the web process or calamari-ctl.

The agent seals it for a key pair that exists only during this call, so whatever is stored on the
way can never be opened.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, TypeVar, Unpack

import msgspec

from calamari_agent.protocol.sealing import OneTimeKey

if TYPE_CHECKING:  # cthulhu imports the type of the reply, and needs no HTTP client
    from .client import Options, RpcClient


class Sealed(msgspec.Struct):
    """A reply's subclass adds what is no secret."""

    sealed: str


S = TypeVar("S", bound=Sealed)


def fetch_sealed(
    client: RpcClient,
    resource: str,
    body: Mapping[str, Any],
    reply_type: type[S],
    **options: Unpack[Options],
) -> tuple[S, dict[str, Any]]:
    """POST `body` with a `public_key`: the reply, and its secret. Raises as `client.create`."""
    ours = OneTimeKey()
    reply = client.create(resource, {**body, "public_key": ours.public}, **options)
    found = msgspec.json.decode(reply.body, type=reply_type)
    return found, dict(ours.unseal(found.sealed))
