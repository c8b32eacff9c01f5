"""The client of cthulhu's RPC: HTTP/1.1 over a unix socket (docs/dev/wire.md).

It blocks only in socket calls, so with gevent one process can make many calls concurrently.
"""

from __future__ import annotations

import os
import socket
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass, field
from functools import partial
from typing import Any, TypedDict, Unpack
from urllib.parse import quote, urlencode

import msgspec
import urllib3
from urllib3.connection import HTTPConnection
from urllib3.connectionpool import HTTPConnectionPool
from urllib3.exceptions import HTTPError
from urllib3.response import BaseHTTPResponse

from .. import wire

CONNECT_TIMEOUT = 2.0
READ_TIMEOUT = 30.0
STREAM_SILENCE = 30.0
"""Three missed keepalives, which cthulhu sends every 10 s."""

Query = Sequence[tuple[str, str]]


class RpcError(Exception):
    """cthulhu returned an error."""

    def __init__(self, problem: wire.Problem) -> None:
        super().__init__(problem.detail)
        self.problem = problem


class LostRemote(Exception):
    """cthulhu is unreachable or timed out.

    A write may still have been executed; it is safe to repeat with the same Idempotency-Key.
    """


@dataclass(frozen=True)
class Sender:
    """The user on whose behalf a call is made; cthulhu journals it with the request."""

    user: str = ""
    remote: str = ""
    idempotency_key: str | None = None
    dry_run: bool = False
    """Change nothing, and return a `wire.DryRun`."""
    clusters: frozenset[str] | None = None
    """The fsids that the user is limited to; None: all clusters."""
    if_match: str | None = None
    """Write only if the object still has one of these ETags."""

    def headers(self) -> dict[str, str]:
        # quote(): a user name may hold any Unicode character, a header may not.
        headers = {wire.USER: quote(self.user, safe="@+ "), wire.REMOTE: self.remote}
        if self.idempotency_key is not None:
            headers[wire.IDEMPOTENCY_KEY] = self.idempotency_key
        if self.if_match is not None:
            headers[wire.IF_MATCH] = self.if_match
        if self.dry_run:
            headers[wire.DRY_RUN] = "1"
        if self.clusters is not None:
            headers[wire.CLUSTERS] = msgspec.json.encode(sorted(self.clusters)).decode()
        return headers


@dataclass(frozen=True)
class Reply:
    """`body` is the undecoded JSON, `headers` are the freshness headers."""

    status: int
    body: bytes = b""
    headers: Mapping[str, str] = field(default_factory=dict)

    def decode(self) -> Any:
        return msgspec.json.decode(self.body)


class Options(TypedDict, total=False):
    fsid: str | None
    """None: the global form"""
    query: Query
    caller: Sender | None
    if_none_match: str | None
    timeout: float | None


class _UnixConnection(HTTPConnection):
    """An HTTP connection whose host is the path of a unix socket."""

    def __init__(self, *args: Any, socket_path: str, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.socket_path = socket_path

    def _new_conn(self) -> socket.socket:
        connection = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        connection.settimeout(CONNECT_TIMEOUT)
        try:
            connection.connect(self.socket_path)
        except OSError as error:
            connection.close()
            raise urllib3.exceptions.NewConnectionError(self, str(error)) from error
        return connection


class _UnixConnectionPool(HTTPConnectionPool):
    ConnectionCls = _UnixConnection


class RpcClient:
    """One per process, with pooled connections. Every method raises RpcError or LostRemote."""

    def __init__(
        self,
        socket_path: str | os.PathLike[str],
        *,
        timeout: float = READ_TIMEOUT,
        coverage: Callable[[str], Sequence[str]] = lambda _: (),
    ) -> None:
        """`coverage` gives the members that the ETag of a resource's object covers; none: all."""
        self._coverage = coverage
        self.socket_path = os.fspath(socket_path)
        self._timeout = timeout
        self._pool = _UnixConnectionPool(
            "cthulhu", maxsize=64, block=False, retries=False, socket_path=self.socket_path
        )

    def list(self, resource: str, **options: Unpack[Options]) -> Reply:
        return self._call("GET", [resource], **options)

    def get(
        self,
        resource: str,
        identifier: str,
        *,
        detail: str | None = None,
        **options: Unpack[Options],
    ) -> Reply:
        """One object, or `detail`, a named view of it such as a mon's `status`."""
        parts = [resource, identifier] if detail is None else [resource, identifier, detail]
        return self._call("GET", parts, **options)

    def create(self, resource: str, body: Any, **options: Unpack[Options]) -> Reply:
        return self._call("POST", [resource], body, **options)

    def update(
        self, resource: str, identifier: str | None, body: Any, **options: Unpack[Options]
    ) -> Reply:
        """Change an object (or, with `identifier` None, a singleton). Status 304: no change."""
        parts = [resource] if identifier is None else [resource, identifier]
        return self._call("PATCH", parts, body, **options)

    def replace(
        self, resource: str, identifier: str, body: Any, **options: Unpack[Options]
    ) -> Reply:
        """Create or replace an object. Status 304: no change."""
        return self._call("PUT", [resource, identifier], body, **options)

    def delete(
        self, resource: str, identifier: str, body: Any = None, **options: Unpack[Options]
    ) -> Reply:
        return self._call("DELETE", [resource, identifier], body, **options)

    def bulk(
        self,
        resource: str,
        verb: str,
        objects: Sequence[Mapping[str, Any]],
        **options: Unpack[Options],
    ) -> Reply:
        """PATCH or DELETE several objects, each with its `id`. Returns a summary."""
        body = {"verb": verb, "objects": objects}
        return self._call("POST", [resource, "bulk"], body, **options)

    def commands(self, resource: str, **options: Unpack[Options]) -> Reply:
        """The names of all commands of this resource."""
        return self._call("GET", [resource, "command"], **options)

    def valid_commands(self, resource: str, identifier: str, **options: Unpack[Options]) -> Reply:
        """`{"<id>": {"valid_commands": [...]}}`; an OSD also has `more_commands`."""
        return self._call("GET", [resource, identifier, "command"], **options)

    def apply(
        self,
        resource: str,
        identifier: str,
        command: str,
        body: Any = None,
        **options: Unpack[Options],
    ) -> Reply:
        return self._call("POST", [resource, identifier, "command", command], body, **options)

    def status(self) -> wire.ServiceStatus:
        return msgspec.json.decode(self._call("GET", ["status"]).body, type=wire.ServiceStatus)

    def stream(self, after: str | None = None) -> Iterator[wire.StreamMessage | None]:
        """The messages after that id, endlessly; None is a keepalive. Raises LostRemote."""
        target = "/v1/stream" + (f"?{urlencode({'after': after})}" if after else "")
        timeout = urllib3.Timeout(connect=CONNECT_TIMEOUT, read=STREAM_SILENCE)
        decoder = msgspec.json.Decoder(wire.StreamMessage)
        try:
            response = self._pool.urlopen(
                "GET", target, preload_content=False, timeout=timeout, retries=False
            )
            # close(), not release_conn(): an endless reply cannot be drained.
            with closing(response):
                if response.status != 200:
                    raise RpcError(_problem(response.status, response.read()))
                pending = b""
                while chunk := response.read1():
                    *lines, pending = (pending + chunk).split(b"\n")
                    for line in lines:
                        yield decoder.decode(line) if line else None
        except (HTTPError, OSError, msgspec.DecodeError) as error:
            raise self._lost(error) from error
        raise LostRemote("cthulhu closed the stream")

    def close(self) -> None:
        self._pool.close()

    def _call(
        self,
        method: str,
        parts: Sequence[str],
        body: Any = None,
        *,
        fsid: str | None = None,
        query: Query = (),
        caller: Sender | None = None,
        if_none_match: str | None = None,
        timeout: float | None = None,
    ) -> Reply:
        headers = caller.headers() if caller else {}
        if if_none_match:
            headers[wire.IF_NONE_MATCH] = if_none_match
        if covered := self._coverage(parts[0]):
            headers[wire.ETAG_FIELDS] = ",".join(covered)
        encoded: bytes | None = None
        if body is not None:
            encoded = msgspec.json.encode(body)
            headers["Content-Type"] = "application/json"
        scope = () if fsid is None else ("cluster", fsid)
        target = "/v1/" + "/".join(quote(part, safe="") for part in (*scope, *parts))
        if query:
            target += f"?{urlencode(query)}"
        limits = urllib3.Timeout(
            connect=CONNECT_TIMEOUT, read=self._timeout if timeout is None else timeout
        )
        response = self._send(method, target, body=encoded, headers=headers, timeout=limits)
        if response.status >= 400:
            raise RpcError(_problem(response.status, response.data))
        kept = {
            name: response.headers[name]
            for name in wire.FRESHNESS_HEADERS
            if name in response.headers
        }
        return Reply(response.status, response.data, kept)

    def _send(self, method: str, target: str, **request: Any) -> BaseHTTPResponse:
        send = partial(self._pool.urlopen, method, target, retries=False, **request)
        try:
            try:
                return send()
            except urllib3.exceptions.ProtocolError as error:
                # cthulhu closed a pooled connection; only a read is safe to repeat.
                if method != "GET":
                    raise LostRemote(f"cthulhu disconnected during the call: {error}") from error
                return send()
        except (HTTPError, OSError) as error:
            raise self._lost(error) from error

    def _lost(self, error: Exception) -> LostRemote:
        # The socket's error is clearer than urllib3's wrapper.
        reason = error.__cause__ or error
        return LostRemote(f"cthulhu is not responding at {self.socket_path}: {reason}")


def _problem(status: int, body: bytes) -> wire.Problem:
    try:
        return msgspec.json.decode(body, type=wire.Problem)
    except msgspec.DecodeError:
        detail = f"cthulhu returned {status} without details"
        return wire.Problem(status=status, code="internal", title="Internal error", detail=detail)
