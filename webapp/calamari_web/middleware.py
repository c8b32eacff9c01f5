from __future__ import annotations

import re
import time
import zlib
from collections import OrderedDict
from collections.abc import Callable

from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.utils.cache import patch_vary_headers

from calamari_api.resources import orphan_search
from calamari_rest.metrics.web_counters import counters
from calamari_rest.problems import problem_response

GetResponse = Callable[[HttpRequest], HttpResponseBase]

# The UI's bundle and DRF's pages load only what we serve. Styles may be inline: component
# libraries set them on elements, and they cannot run anything.
CONTENT_SECURITY_POLICY = (
    "default-src 'self'; script-src 'self'; style-src 'self' 'unsafe-inline'; "
    "img-src 'self' data:; font-src 'self' data:; connect-src 'self'; object-src 'none'; "
    "base-uri 'self'; form-action 'self'; frame-ancestors 'none'"
)
CSP = "Content-Security-Policy"
SECURITY_HEADERS = {
    CSP: CONTENT_SECURITY_POLICY,
    "X-Content-Type-Options": "nosniff",
    "X-Frame-Options": "DENY",
    "Referrer-Policy": "same-origin",
}
"""Cross-Origin-Opener-Policy is omitted on purpose: it makes the browser load a page opened from
another site in a new process, 0.1 s later. The opener can learn nothing from our window: there are
no frames and no message listeners."""

COMPRESS_FROM = 1024
CACHE_ENTRIES = 32
CACHE_BYTES = 64 * 1024 * 1024
_ACCEPTS_GZIP = re.compile(r"\bgzip\b(?!\s*;\s*q=0(?:\.0*)?(?:,|\s|$))")


def count_requests(get_response: GetResponse) -> GetResponse:
    """For /metrics/prometheus."""

    def handle(request: HttpRequest) -> HttpResponseBase:
        began = time.perf_counter()
        response = get_response(request)
        counters.count(request.method, response.status_code, time.perf_counter() - began)
        return response

    return handle


def is_page_asset(request: HttpRequest) -> bool:
    """Scripts and styles are governed by their page's policy; a worker's script needs its own."""
    return request.headers.get("Sec-Fetch-Dest") in ("script", "style")


def security_headers(get_response: GetResponse) -> GetResponse:
    def handle(request: HttpRequest) -> HttpResponseBase:
        response = get_response(request)
        for name, value in SECURITY_HEADERS.items():
            if name != CSP or not is_page_asset(request):
                response.headers.setdefault(name, value)
        if request.is_secure():
            response.headers.setdefault("Strict-Transport-Security", "max-age=31536000")
            for cookie in response.cookies.values():
                cookie["secure"] = True
        if request.method == "HEAD" and isinstance(response, HttpResponse):
            length = str(len(response.content))
            response.content = b""
            response.headers["Content-Length"] = length
        return response

    return handle


def limits(get_response: GetResponse) -> GetResponse:
    """Refuse, unread, bodies that are too large or of unknown size, and unknown Host headers
    (DisallowedHost, a 400), which may come from DNS rebinding."""

    def handle(request: HttpRequest) -> HttpResponseBase:
        request.get_host()
        try:
            length = int(request.META.get("CONTENT_LENGTH") or 0)
        except ValueError:
            return problem_response(400, "bad_request", "Content-Length is not a number")
        takes_lists = request.path.rstrip("/").endswith("/orphan_search")
        most = orphan_search.MAX_BODY if takes_lists else settings.CALAMARI_MAX_BODY
        if length > most:
            detail = f"The body may have {most} bytes at most"
            return _closing(problem_response(413, "too_large", detail))
        if request.META.get("HTTP_TRANSFER_ENCODING"):
            return _closing(problem_response(411, "length_required", "Content-Length is needed"))
        return get_response(request)

    return handle


def _closing(response: HttpResponse) -> HttpResponse:
    response.headers["Connection"] = "close"
    return response


class CompressedBodies:
    """The latest compressed bodies, by ETag: each version of a large list is compressed once."""

    def __init__(self) -> None:
        self._kept: OrderedDict[tuple[str, str, int], bytes] = OrderedDict()
        self._size = 0

    def get(self, path: str, etag: str | None, body: bytes) -> bytes:
        if etag is None:
            return compress(body)
        # An object keeps its ETag when only its usage changes
        key = (path, etag, zlib.crc32(body))
        found = self._kept.get(key)
        if found is not None:
            self._kept.move_to_end(key)
            return found
        made = compress(body)
        self._kept[key] = made
        self._size += len(made)
        while len(self._kept) > CACHE_ENTRIES or self._size > CACHE_BYTES:
            _, dropped = self._kept.popitem(last=False)
            self._size -= len(dropped)
        return made


def compress(body: bytes) -> bytes:
    """gzip at its fastest level; the header holds no time, so equal bodies stay equal."""
    return zlib.compress(body, level=1, wbits=31)


def accepts_gzip(request: HttpRequest) -> bool:
    return bool(_ACCEPTS_GZIP.search(request.META.get("HTTP_ACCEPT_ENCODING", "")))


def compression(get_response: GetResponse) -> GetResponse:
    bodies = CompressedBodies()

    def handle(request: HttpRequest) -> HttpResponseBase:
        response = get_response(request)
        if response.streaming or response.has_header("Content-Encoding"):
            return response
        assert isinstance(response, HttpResponse)
        response.headers.setdefault("Content-Length", str(len(response.content)))
        patch_vary_headers(response, ("Accept-Encoding",))
        if len(response.content) < COMPRESS_FROM or not accepts_gzip(request):
            return response
        etag = response.headers.get("ETag")
        response.content = bodies.get(request.get_full_path(), etag, response.content)
        response.headers["Content-Encoding"] = "gzip"
        response.headers["Content-Length"] = str(len(response.content))
        if etag and not etag.startswith("W/"):
            response.headers["ETag"] = f"W/{etag}"
        return response

    return handle
