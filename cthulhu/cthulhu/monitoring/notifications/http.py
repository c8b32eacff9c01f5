"""Posts JSON to a target's URL, with its headers, its password and its CA."""

from __future__ import annotations

import base64
import re
import urllib.error
import urllib.request
from collections.abc import Mapping
from http import HTTPStatus
from typing import Any
from urllib.parse import urlsplit

from ... import __version__
from ...errors import NotDelivered
from .tls import tls

TIMEOUT = 10.0
MOST_OF_A_REPLY = 200
_HEADER = re.compile(r"([A-Za-z0-9!#$%&'*+.^_`|~-]+): *([\x20-\x7e]+)")
_OWN_HEADERS = "host", "content-length", "transfer-encoding", "connection"


class BadRequest(NotDelivered):
    """The receiver has refused this body, and may accept another."""


class _NoRedirect(urllib.request.HTTPRedirectHandler):
    """A redirect would turn the POST into an empty GET, which would look like a delivery."""

    def redirect_request(self, *arguments: Any, **keywords: Any) -> None:
        return None


def parse_headers(text: str) -> dict[str, str]:
    """Take one `Name: value` from each line. Raises ValueError, which repeats no value."""
    headers = {}
    for number, line in enumerate(text.splitlines(), 1):
        found = _HEADER.fullmatch(line.strip())
        if found and found[1].lower() not in _OWN_HEADERS:
            headers[found[1]] = found[2]
        elif found:
            raise ValueError(f"Calamari sets the header {found[1]} itself")
        elif line.strip():
            raise ValueError(f"Line {number} must be `Name: value`, in ASCII")
    return headers


def post(
    url: str,
    body: bytes,
    settings: Mapping[str, Any],
    secrets: Mapping[str, str],
    more_headers: Mapping[str, str] | None = None,
) -> None:
    """Raises NotDelivered, OSError and HTTPException."""
    headers = {"Content-Type": "application/json", "User-Agent": f"Calamari/{__version__}"}
    if settings.get("username"):
        login = f"{settings['username']}:{secrets.get('password', '')}"
        headers["Authorization"] = f"Basic {base64.b64encode(login.encode()).decode()}"
    headers |= parse_headers(secrets.get("headers", "")) | dict(more_headers or {})
    request = urllib.request.Request(url, body, headers, method="POST")
    https = urllib.request.HTTPSHandler(context=tls(settings.get("ca_certificate", "")))
    try:
        with urllib.request.build_opener(_NoRedirect, https).open(request, timeout=TIMEOUT):
            return
    except urllib.error.HTTPError as error:
        with error:
            said = _without_secrets(
                error.read(4096).decode(errors="replace"), url, headers, secrets
            )
        status = f"The webhook returned {error.code} {error.reason}"
        failure = BadRequest if error.code == HTTPStatus.BAD_REQUEST else NotDelivered
        raise failure(f"{status}: {said}" if said else status) from None


def _without_secrets(
    reply: str, url: str, headers: Mapping[str, str], secrets: Mapping[str, str]
) -> str:
    """Return the beginning of an explanation. Servers repeat parts of a request in their errors."""
    if reply.lstrip().startswith("<"):
        return ""
    parts = urlsplit(url)
    hidden = [*secrets.values(), *parts.path.split("/"), *re.split("[&=]", parts.query)]
    hidden += [value.split()[-1] for name, value in headers.items() if name != "Content-Type"]
    for secret in sorted((text for text in hidden if len(text) > 3), key=len, reverse=True):
        reply = reply.replace(secret, "…")
    return "".join(filter(str.isprintable, " ".join(reply.split())))[:MOST_OF_A_REPLY]
