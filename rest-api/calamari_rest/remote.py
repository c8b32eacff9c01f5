"""The web process's one RPC client, and what it says about who is asking."""

from __future__ import annotations

import ipaddress
from functools import cache

from django.conf import settings
from django.http import HttpRequest
from rest_framework.request import Request

from cthulhu.rpc.client import RpcClient, Sender

from .problems import ProblemError

MAX_IDEMPOTENCY_KEY = 255


@cache
def rpc() -> RpcClient:
    return RpcClient(settings.CALAMARI_RPC_SOCKET)


def remote_address(request: HttpRequest) -> str:
    """The client's address. A proxy is believed only when it runs on this host.

    Our nginx configuration overwrites X-Forwarded-For, so its last entry is the proxy's word.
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
    """Raises ProblemError for an Idempotency-Key that cannot be one."""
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
    return Sender(request.user.get_username(), remote_address(request._request), key, dry_run)
