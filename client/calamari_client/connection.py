"""One HTTP exchange with the server.

Each has a connection of its own, so it is always known whether the server can have seen the call.
Redirects are not followed.
"""

from __future__ import annotations

import json
import os
import socket
import ssl
from base64 import b64encode
from collections.abc import Mapping
from contextlib import closing
from dataclasses import dataclass, field
from http.client import HTTPConnection, HTTPException, HTTPResponse, HTTPSConnection
from typing import Any
from urllib.parse import unquote, urlsplit

from .errors import BadSettings, NotFound, Unreachable, error_of
from .logins import Login, is_loopback
from .version import __version__

CONNECT_TIMEOUT = 5.0
AGE, STALE = "X-Calamari-Age", "X-Calamari-Stale"
DETAILS = "X-Calamari-Details"
KEEPALIVE = {"TCP_KEEPIDLE": 5, "TCP_KEEPINTVL": 5, "TCP_KEEPCNT": 4}
"""A call notices that the server has lost power or its address, long before its time-out."""


@dataclass(frozen=True)
class Reply:
    status: int
    data: Any = None
    """The decoded JSON, or else the text; None without a body."""
    headers: Mapping[str, str] = field(default_factory=dict)

    @property
    def stale(self) -> bool:
        return self.headers.get(STALE) == "true"

    @property
    def age(self) -> float:
        """Seconds; -1: not known."""
        return float(self.headers.get(AGE, -1))

    @property
    def details(self) -> tuple[int, int] | None:
        """Of a list whose details follow its names: the rows that have them, and all rows."""
        known, _, total = self.headers.get(DETAILS, "").partition("/")
        return (int(known), int(total)) if total else None

    @property
    def etag(self) -> str | None:
        """For `if_match` of a later change."""
        return self._header("etag")

    @property
    def etag_fields(self) -> list[str]:
        """The members of the object that its ETag covers."""
        return (self._header("x-calamari-etag-fields") or "").replace(",", " ").split()

    def _header(self, name: str) -> str | None:
        return next((value for key, value in self.headers.items() if key.lower() == name), None)


class NoAnswer(Exception):
    """From the network or a proxy. `sent`: the server may have got the call."""

    def __init__(self, why: str, sent: bool) -> None:
        super().__init__(why)
        self.sent = sent


class Connector:
    def __init__(self, login: Login) -> None:
        """Raises BadSettings."""
        self._login, parts = login, urlsplit(login.url)
        self._host, self._tls = parts.hostname or "", None
        self.prefix, self._is_prefix_checked = parts.path, False
        self._port = parts.port or (443 if parts.scheme == "https" else 80)
        if not (login.token.isascii() and login.token.isprintable()):
            raise BadSettings("The token has characters that no token has", field="token")
        if parts.scheme == "https":
            try:
                ca_file = login.ca_file and os.path.expanduser(login.ca_file)
                self._tls = ssl.create_default_context(cafile=ca_file)
            except OSError as error:
                why = "no PEM certificate" if isinstance(error, ssl.SSLError) else error.strerror
                raise BadSettings(f"The CA file {login.ca_file}: {why}", field="ca_file") from None
        elif not (login.allow_http or is_loopback(self._host)):
            raise BadSettings(
                f"{login.url} is not encrypted, so others could read your password or token. Use "
                "https, or accept that with `calamari login --allow-http` or CALAMARI_ALLOW_HTTP=1",
                code="plain_http",
            )

    def exchange(
        self, method: str, target: str, body: Any, headers: Mapping[str, str], timeout: float
    ) -> Reply:
        """A `body` of bytes is sent as plain text. Raises NoAnswer, ApiError, BadSettings."""
        self._check_prefix(timeout)
        return self._send(method, self.prefix + target, body, headers, timeout)

    def _check_prefix(self, timeout: float) -> None:
        """Drops as much of the URL's path as Calamari itself says is not that of its proxy."""
        while (prefix := self.prefix) and not self._is_prefix_checked:
            try:
                self._send("GET", f"{prefix}/api/v2/auth/login", None, {}, timeout)
                self._is_prefix_checked = True
            except NotFound as error:
                if error.code != "not_found":  # another application must not get the token
                    raise
                self.prefix = prefix.rpartition("/")[0]
            except NoAnswer as error:
                raise NoAnswer(str(error), sent=False) from error

    def _send(
        self, method: str, target: str, body: Any, headers: Mapping[str, str], timeout: float
    ) -> Reply:
        sent = {"Accept": "application/json", "User-Agent": f"calamari/{__version__}", **headers}
        if self._login.token:
            sent["Authorization"] = f"Token {self._login.token}"
        if isinstance(body, bytes):
            sent["Content-Type"] = "text/plain"
        elif body is not None:
            sent["Content-Type"], body = "application/json", json.dumps(body).encode()
        with closing(self._new_connection()) as connection:
            self._connect(connection)
            try:
                connection.sock.settimeout(timeout)
                connection.request(method, target, body, sent)
                response = connection.getresponse()
                if "event-stream" in response.getheader("Content-Type", ""):
                    raise BadSettings("The event stream never ends: read it with `curl -N`")
                return self._reply(response, response.read())
            except (OSError, HTTPException, ValueError) as error:
                raise NoAnswer(_reason(error), sent=True) from error

    def _new_connection(self) -> HTTPConnection:
        """Only what is encrypted goes through a proxy."""
        if self._tls is None:
            return HTTPConnection(self._host, self._port, CONNECT_TIMEOUT)
        from urllib.request import getproxies, proxy_bypass

        named = getproxies().get("https")
        if not named or is_loopback(self._host) or proxy_bypass(self._host):
            return HTTPSConnection(
                self._host, self._port, timeout=CONNECT_TIMEOUT, context=self._tls
            )
        try:
            proxy = urlsplit(named if "://" in named else f"http://{named}")
            address = proxy.hostname or "", proxy.port or 80
        except ValueError:
            raise BadSettings("HTTPS_PROXY must be like http://proxy:3128") from None
        secret = b64encode(unquote(f"{proxy.username}:{proxy.password or ''}").encode()).decode()
        connection = HTTPSConnection(*address, timeout=CONNECT_TIMEOUT, context=self._tls)
        headers = {"Proxy-Authorization": f"Basic {secret}"} if proxy.username else {}
        connection.set_tunnel(self._host, self._port, headers)
        return connection

    def _connect(self, connection: HTTPConnection) -> None:
        url = self._login.url
        try:
            connection.connect()
            connection.sock.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
            for name in KEEPALIVE.keys() & set(dir(socket)):
                connection.sock.setsockopt(
                    socket.IPPROTO_TCP, getattr(socket, name), KEEPALIVE[name]
                )
        except ssl.SSLCertVerificationError as error:
            raise BadSettings(
                f"The certificate of {url} is not trusted: {error.verify_message}. A CA of your "
                "own needs `calamari login --ca-file` or CALAMARI_CA_FILE",
                code="untrusted_certificate",
            ) from None
        except (OSError, HTTPException) as error:
            if getattr(error, "reason", "") in ("WRONG_VERSION_NUMBER", "RECORD_LAYER_FAILURE"):
                raise BadSettings(f"{url} does not speak TLS: is it http://?") from None
            if isinstance(error, socket.gaierror) and error.errno == socket.EAI_NONAME:
                raise Unreachable(f"The name {connection.host} is not known") from None
            raise NoAnswer(_reason(error), sent=False) from error

    def _reply(self, response: HTTPResponse, body: bytes) -> Reply:
        status, kind = response.status, response.getheader("Content-Type", "")
        data: Any = body.decode(errors="replace") or None
        if data and "json" in kind:
            data = json.loads(data)
        if status >= 400 and isinstance(data, dict) and "code" in data:
            raise error_of(status, data)
        if status in (502, 503, 504):
            raise NoAnswer(f"{status} {response.reason}", sent=True)
        if status != 304 and (status >= 300 or (data and "html" in kind)):
            told = f"{self._login.url} answers {status} {response.reason}"
            if place := response.getheader("Location"):
                raise BadSettings(f"{told}, to {place}: that is not followed", code="redirected")
            detail = f"{told}, which is not a reply of Calamari's API"
            raise error_of(status, {"code": "unexpected_reply", "detail": detail})
        headers = {name.title(): value for name, value in response.getheaders()}
        return Reply(status, data, headers)


def _reason(error: Exception) -> str:
    return getattr(error, "strerror", None) or str(error) or type(error).__name__
