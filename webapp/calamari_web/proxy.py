"""Applies `[calamari_web] public_url`, so that links do not depend on a proxy's headers."""

from __future__ import annotations

from urllib.parse import urlsplit

from django.conf import settings
from django.core.exceptions import MiddlewareNotUsed
from django.http import HttpRequest
from django.http.response import HttpResponseBase

from .middleware import GetResponse


def public_address(get_response: GetResponse) -> GetResponse:
    if not settings.CONFIG.public_url:
        raise MiddlewareNotUsed
    public = urlsplit(settings.CONFIG.public_url)

    def handle(request: HttpRequest) -> HttpResponseBase:
        # Refuses a name that is not allowed, before it is replaced.
        request.get_host()
        # A call past the proxy, such as through an SSH tunnel, keeps its own address.
        if "HTTP_X_FORWARDED_FOR" in request.META:
            request.META["HTTP_HOST"] = public.netloc
            request.META["HTTP_X_FORWARDED_PROTO"] = public.scheme
        if public.path:
            _below(public.path, request)
        return get_response(request)

    return handle


def _below(prefix: str, request: HttpRequest) -> None:
    """A proxy may pass the prefix on, or remove it."""

    def without(path: str) -> str:
        return (path[len(prefix) :] or "/") if f"{path}/".startswith(f"{prefix}/") else path

    meta = request.META
    request.path_info = meta["PATH_INFO"] = without(request.path_info)
    request.path = prefix + request.path_info
    meta["RAW_URI"] = without(meta.get("RAW_URI", ""))
    # Another application on the host may have an XSRF-TOKEN for `/`. Browsers send the cookie
    # with the longest path first, and Django would take the last.
    meta["HTTP_COOKIE"] = ";".join(reversed(meta.get("HTTP_COOKIE", "").split(";")))
