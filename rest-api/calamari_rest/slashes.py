"""Ids that contain slashes, such as `rbd/vm-100-disk-0`.

They can be written as they are, or with `%2F`. Only the second form tells an image named `command`
from the route of that name, so it has to survive until the URL is resolved.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from urllib.parse import unquote

from django.http import HttpRequest
from django.http.response import HttpResponseBase

from calamari_api.formats import PATH as PATH

ENCODED_SLASH = "\uffff"
"""Stands for `%2F` in a decoded path. Unicode reserves it for such internal use."""

GetResponse = Callable[[HttpRequest], HttpResponseBase]


def decoded(path: str) -> str:
    """For resolving; `with_slashes` completes it."""
    return unquote(re.sub("%2[fF]", ENCODED_SLASH, path))


def with_slashes(matched: Mapping[str, str]) -> dict[str, str]:
    """The arguments of a resolved URL, as a view needs them."""
    return {name: value.replace(ENCODED_SLASH, "/") for name, value in matched.items()}


def encoded_slashes(get_response: GetResponse) -> GetResponse:
    """Middleware. WSGI has decoded the path already; gunicorn also passes the raw one."""

    def handle(request: HttpRequest) -> HttpResponseBase:
        raw = request.META.get("RAW_URI", "").partition("?")[0]
        if raw.startswith("/api/") and "%" in raw and unquote(raw) == request.path_info:
            request.path_info = decoded(raw)
        return get_response(request)

    return handle
