"""One HTTP call to a gateway, signed with AWS Signature Version 4."""

from __future__ import annotations

import base64
import contextlib
import errno
import hashlib
import hmac
import http.client
import re
import ssl
import time
from collections.abc import Mapping
from typing import NamedTuple
from urllib.parse import quote

from ..protocol.problems import CommandError
from .endpoints import Endpoint

_ERRNO = {400: errno.EINVAL, 404: errno.ENOENT, 409: errno.EEXIST}
_PAYLOAD = "UNSIGNED-PAYLOAD"
"""The admin API takes no signed one. Content-MD5 is signed instead."""


class Key(NamedTuple):
    access: str
    secret: str


class Refused(CommandError):
    """The gateway answered with an error, which S3 calls `name`."""

    def __init__(self, status: int, body: bytes) -> None:
        text = body[:2048].decode(errors="replace")
        self.name, told = _member("Code", text) or f"HTTP {status}", _member("Message", text)
        message = f"The gateway answered {self.name}" + (f": {told}" if told else "")
        super().__init__(_ERRNO.get(status, errno.EIO), message)


class NoAnswer(CommandError):
    """A change may have been made nevertheless, so its request is repeated."""

    def __init__(self, endpoint: Endpoint, error: Exception) -> None:
        super().__init__(errno.ETIMEDOUT, f"{endpoint.url} does not answer ({error})")


def call(
    endpoint: Endpoint,
    key: Key,
    method: str,
    path: str,
    query: Mapping[str, object],
    limit: float,
    body: bytes = b"",
    more: Mapping[str, str] | None = None,
) -> bytes:
    """Raises Refused or NoAnswer. On a connection that is kept, each call would stall for 45 ms."""
    path = quote(path)
    pairs = sorted((name, _encoded(value)) for name, value in query.items() if value is not None)
    arguments = "&".join(f"{name}={value}" for name, value in pairs)
    headers = {"host": endpoint.authority, **(more or {})}
    if body:
        digest = hashlib.md5(body, usedforsecurity=False).digest()
        headers["content-md5"] = base64.b64encode(digest).decode()
    headers = _signed(key, method, path, arguments, headers)
    try:
        with contextlib.closing(_connection(endpoint, limit)) as connection:
            connection.request(method, f"{path}?{arguments}".rstrip("?"), body, headers)
            reply = connection.getresponse()
            status, data = reply.status, reply.read()
    except (OSError, http.client.HTTPException) as error:
        raise NoAnswer(endpoint, error) from None
    if status >= 300:
        raise Refused(status, data)
    return data


def tls_context() -> ssl.SSLContext:
    """Return a context that verifies nothing, for callers that compare the fingerprint."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return context


def fingerprint_of(connection: ssl.SSLSocket) -> str:
    return hashlib.sha256(connection.getpeercert(binary_form=True) or b"").hexdigest()


def _connection(endpoint: Endpoint, limit: float) -> http.client.HTTPConnection:
    if not endpoint.tls:
        return http.client.HTTPConnection(endpoint.host, endpoint.port, timeout=limit)
    context = tls_context()
    secure = http.client.HTTPSConnection(
        endpoint.host, endpoint.port, timeout=limit, context=context
    )
    secure.connect()
    if endpoint.fingerprint not in ("", fingerprint_of(secure.sock)):
        secure.close()
        raise ssl.SSLError("its certificate is not the pinned one")
    return secure


def _signed(
    key: Key, method: str, path: str, arguments: str, given: Mapping[str, str]
) -> dict[str, str]:
    now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
    headers = dict(sorted({**given, "x-amz-date": now, "x-amz-content-sha256": _PAYLOAD}.items()))
    names, scope = ";".join(headers), f"{now[:8]}/us-east-1/s3/aws4_request"
    lines = "".join(f"{name}:{value}\n" for name, value in headers.items())
    request = "\n".join([method, path, arguments, lines, names, _PAYLOAD])
    text = f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{hashlib.sha256(request.encode()).hexdigest()}"
    mac = f"AWS4{key.secret}".encode()
    for part in (*scope.split("/"), text):
        mac = hmac.digest(mac, part.encode(), "sha256")
    proof = f"Credential={key.access}/{scope}, SignedHeaders={names}, Signature={mac.hex()}"
    return {**headers, "authorization": f"AWS4-HMAC-SHA256 {proof}"}


def _encoded(value: object) -> str:
    return quote(str(value).lower() if isinstance(value, bool) else str(value), safe="")


def _member(name: str, text: str) -> str:
    """Errors of the admin API are JSON, those of S3 are XML."""
    found = re.search(rf'<{name}>([^<]*)|"{name}":"((?:[^"\\]|\\.)*)', text)
    return " ".join((found[1] or found[2] or "").split()) if found else ""
