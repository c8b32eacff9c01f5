"""The web process's RPC client, and the caller's identity that it passes on."""

from __future__ import annotations

import ipaddress
from collections import OrderedDict
from collections.abc import Callable, Hashable
from functools import cache
from typing import Any

import msgspec
from django.conf import settings
from django.http import HttpRequest
from rest_framework.request import Request

from cthulhu import wire
from cthulhu.errors import AgentFailed
from cthulhu.rpc.client import Reply, RpcClient, RpcError, Sender

from .etags import coverage_of
from .problems import ProblemError
from .roles import clusters_of_request

MAX_IDEMPOTENCY_KEY = 255


@cache
def rpc() -> RpcClient:
    return RpcClient(settings.CALAMARI_RPC_SOCKET, coverage=coverage_of)


class DecodedReplies:
    """The latest decoded replies, revalidated by ETag: maps of a large cluster decode slowly."""

    def __init__(self, size: int) -> None:
        self._size = size
        self.entries: OrderedDict[Hashable, tuple[str, Any]] = OrderedDict()

    def get(
        self, key: Hashable, fetch: Callable[[str | None], Reply], decode: Callable[[bytes], Any]
    ) -> Any:
        etag, cached = self.entries.get(key, (None, None))
        reply = fetch(etag)
        if reply.status == 304:
            return cached
        found = decode(reply.body)
        if etag := reply.headers.get(wire.ETAG):
            self.entries[key] = (etag, found)
            self.entries.move_to_end(key)
        while len(self.entries) > self._size:
            self.entries.popitem(last=False)
        return found

    def raw_map(self, fsid: str, name: str, kind: Any, caller: Sender) -> Any:
        """A cluster map decoded as `kind`; None until it has been received."""
        return self.get(
            (fsid, name, kind),
            lambda etag: rpc().get(
                "sync_object", name, fsid=fsid, caller=caller, if_none_match=etag
            ),
            lambda body: _decoded_map(body, name, kind),
        )


def _decoded_map(body: bytes, name: str, kind: Any) -> Any:
    """Raises RpcError (503). cthulhu accepts a map with an odd value that it does not need."""
    try:
        return msgspec.json.decode(body, type=kind | None, strict=False)
    except msgspec.ValidationError as error:
        unusable = AgentFailed(f"The {name} of the cluster cannot be used here: {error}")
        raise RpcError(unusable.problem()) from None


def remote_address(request: HttpRequest) -> str:
    """The client's address. Only a proxy on this host is trusted.

    Our nginx configuration overwrites X-Forwarded-For, so its last entry comes from the proxy.
    """
    peer = str(request.META.get("REMOTE_ADDR", ""))
    forwarded = request.META.get("HTTP_X_FORWARDED_FOR", "").rpartition(",")[2].strip()
    try:
        # gunicorn on a unix socket has no peer address; only a local proxy can reach that.
        if forwarded and (not peer or ipaddress.ip_address(peer).is_loopback):
            return str(ipaddress.ip_address(forwarded))
    except ValueError:
        return peer
    return peer


def caller_of(request: Request) -> Sender:
    """Raises ProblemError for an invalid Idempotency-Key."""
    key = request.headers.get("Idempotency-Key")
    if key is not None and not (
        key.isascii() and key.isprintable() and 0 < len(key) <= MAX_IDEMPOTENCY_KEY
    ):
        raise ProblemError(
            400,
            "invalid_idempotency_key",
            f"Idempotency-Key must be 1 to {MAX_IDEMPOTENCY_KEY} printable ASCII characters",
        )
    dry_run = getattr(request, "dry_run", False)
    user, address = request.user.get_username(), remote_address(request._request)
    clusters, if_match = clusters_of_request(request), if_match_of(request)
    return Sender(user, address, key, dry_run, clusters, if_match)


def if_match_of(request: Request) -> str | None:
    """What cannot be an ETag matches none, as an empty header does."""
    given = request.headers.get(wire.IF_MATCH)
    if given is None:
        return None
    text = " ".join(given.split())
    return text if text and text.isascii() and text.isprintable() else '""'
