"""The RPC server: HTTP over a unix socket (docs/dev/wire.md)."""

from __future__ import annotations

import hashlib
import logging
import os
import pwd
import socket as plain_socket
import stat
import struct
import time
from collections.abc import Iterable, Iterator
from typing import Any
from urllib.parse import parse_qs, unquote

import msgspec
from gevent import socket
from gevent.pywsgi import WSGIHandler, WSGIServer

from .. import __version__, wire
from ..base.clock import iso, now
from ..base.nesting import TOO_DEEP, is_too_deep
from ..config import Config
from ..errors import GatewayError, GatewayUnavailable, Invalid, NotFound, TooLarge
from ..manager import Manager
from ..monitoring.prometheus.exporter import Exporter
from ..remote.gateway import Gateway
from ..resource import AnyResource, Caller, ClusterResource, Query
from ..storage.usage.owner_series import OwnerSeries
from .bulk import parse_bulk
from .call_times import CallTimes
from .cluster_calls import Answer, ClusterCalls, problem_of
from .hub_watch import HubWatch
from .preconditions import Target, Writes
from .service_calls import ServiceCalls

log = logging.getLogger(__name__)

MAX_BODY = 16 * 1024 * 1024
_REASONS = {200: "OK", 201: "Created", 202: "Accepted", 204: "No Content", 304: "Not Modified"}


class RpcServer:
    """Serves the resources of a Manager to processes of allowed users."""

    def __init__(self, config: Config, manager: Manager) -> None:
        self._manager = manager
        self._path = config.rpc_socket
        self._interval = config.metrics_interval
        self._started = now()
        self._cluster_calls = ClusterCalls(manager)
        self._service_calls = ServiceCalls(manager)
        self._writes = Writes(manager, self._cluster_calls, self._service_calls)
        self.hub_watch = HubWatch()
        self.times = CallTimes(manager.resources)
        self._server = _CheckedServer(
            self._listener(),
            self._application,
            log=None,
            error_log=log,
            allowed=_allowed_uids(config.rpc_allowed_users),
        )

    def start(self) -> None:
        self._server.start()
        self.hub_watch.start()

    def stop(self) -> None:
        self.hub_watch.stop()
        self._server.stop(timeout=1)
        self._path.unlink(missing_ok=True)

    def _listener(self) -> socket.socket:
        """Replaces a stale socket file. Raises OSError if it is in use."""
        self._path.parent.mkdir(parents=True, exist_ok=True)
        if self._path.exists() and stat.S_ISSOCK(self._path.stat().st_mode):
            with plain_socket.socket(plain_socket.AF_UNIX) as probe:
                if probe.connect_ex(str(self._path)) == 0:
                    raise OSError(f"another cthulhu is listening on {self._path}")
            self._path.unlink()
        listener = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        listener.bind(str(self._path))
        self._path.chmod(0o660)
        listener.listen(128)
        return listener

    def _application(self, environ: dict[str, Any], start_response: Any) -> Iterable[bytes]:
        began = time.perf_counter()
        try:
            reply = self._dispatch(environ)
        except Exception as error:  # every failure becomes a reply
            problem = problem_of(error, f"{environ['REQUEST_METHOD']} {environ['PATH_INFO']}")
            kind = {"Content-Type": "application/problem+json"}
            reply = Answer(problem.status, msgspec.json.encode(problem), kind)
        self.times.record(environ["PATH_INFO"], time.perf_counter() - began)
        status = f"{reply.status} {_REASONS.get(reply.status, 'Error')}"
        headers = list(reply.headers.items())
        if isinstance(reply.body, bytes):
            if reply.status not in (204, 304):
                headers.append(("Content-Length", str(len(reply.body))))
            start_response(status, headers)
            return [reply.body] if reply.body else []
        start_response(status, headers)
        return reply.body

    def _dispatch(self, environ: dict[str, Any]) -> Answer:
        method = environ["REQUEST_METHOD"]
        # Split before decoding: an id may contain slashes. WSGI gives raw bytes as latin-1.
        raw = environ["RAW_URI"].partition("?")[0].encode("latin-1")
        parts = [unquote(part) for part in raw.split(b"/")[1:]]
        path = "/" + "/".join(parts)
        query: Query = parse_qs(environ.get("QUERY_STRING", ""), keep_blank_values=True)
        if "\0" in path or "%00" in environ.get("QUERY_STRING", ""):
            raise Invalid("The URL must not contain the character NUL")
        if not parts or parts.pop(0) != "v1" or not parts:
            raise NotFound(f"{path} is not an RPC path")
        if parts == ["stream"]:
            after = query.get("after", [None])[-1]
            return Answer(200, self._stream(after), {"Content-Type": "application/x-ndjson"})
        if parts == ["status"]:
            return Answer.of(self._status())
        fsid = None
        if len(parts) >= 3 and parts[0] == "cluster":
            fsid, parts = parts[1], parts[2:]
        name, rest = parts[0], parts[1:]
        resource = self._manager.resources.get(name)
        body = _body(environ, method, path)
        caller = _caller(environ, f"{method} {path}", body)
        if fsid is not None and not caller.has(fsid):
            raise NotFound.of("cluster", fsid)
        if fsid is not None and (method, parts) == ("GET", ["prometheus"]):
            cluster = self._manager.cluster(fsid)
            families = cluster.view.state(Exporter).families(cluster, self._interval)
            owners = [] if cluster.stale else cluster.view.state(OwnerSeries).families(cluster.view)
            return Answer.of([*families, *owners])
        if not isinstance(resource, AnyResource) or (
            isinstance(resource, ClusterResource) and fsid is None
        ):
            raise NotFound(f"No resource {name} {'of a cluster' if fsid else ''}".strip())
        if method == "POST" and rest == ["bulk"]:
            return self._writes.bulk(Target(resource, fsid, None, query), parse_bulk(body), caller)
        if method != "GET":
            target = Target(resource, fsid, rest[0] if rest else None, query)
            return self._writes.one(target, method, rest, _attributes(body), caller)
        cached = environ.get("HTTP_IF_NONE_MATCH")
        if isinstance(resource, ClusterResource):
            return self._cluster_calls.read(
                resource, fsid or "", rest, query, cached, caller.covered
            )
        return self._service_calls.read(
            resource, fsid, rest, query, caller.clusters, cached, caller.covered
        )

    def _stream(self, after: str | None) -> Iterator[bytes]:
        # An immediate keepalive shows the client that it is connected.
        yield b"\n"
        yield from self._manager.stream.subscribe(after)

    def _status(self) -> wire.ServiceStatus:
        gateway = self._manager.gateway
        return wire.ServiceStatus(
            version=__version__,
            started=iso(self._started) or "",
            instance=self._manager.stream.instance,
            gateway=wire.GatewayStatus(gateway.error is None, gateway.error),
            hub=self.hub_watch.status(),
            resources=sorted(self._manager.resources),
            master=_master_status(gateway),
        )


def _master_status(gateway: Gateway) -> wire.MasterStatus | None:
    try:
        state = gateway.call("master") or {}
    except (GatewayError, GatewayUnavailable):
        return None
    if not state.get("fingerprint"):
        return None
    return wire.MasterStatus(
        state["fingerprint"], state["publish_port"], state["ret_port"], state.get("interface", "")
    )


def _body(environ: dict[str, Any], method: str, path: str) -> bytes:
    length = int(environ.get("CONTENT_LENGTH") or 0)
    if length > MAX_BODY:
        raise TooLarge(f"{method} {path}: {length} bytes; at most {MAX_BODY} are accepted")
    return environ["wsgi.input"].read(length) if length else b""


def _attributes(body: bytes) -> dict[str, Any]:
    if not body:
        return {}
    if b"\\u0000" in body:
        raise Invalid("Strings must not contain the character NUL")
    try:
        value = msgspec.json.decode(body)
    except (msgspec.DecodeError, RecursionError) as error:
        raise Invalid(f"The body is not JSON: {error}") from error
    if not isinstance(value, dict):
        raise Invalid("The body must be a JSON object")
    if is_too_deep(value):
        raise Invalid(f"The body cannot be read. {TOO_DEEP}")
    return value


def _caller(environ: dict[str, Any], call: str, body: bytes) -> Caller:
    def header(name: str) -> str | None:
        value: str | None = environ.get("HTTP_" + name.upper().replace("-", "_"))
        return value

    digest = hashlib.sha256(call.encode() + b"\n" + body).hexdigest()
    user = unquote(header(wire.USER) or "")[:150]
    key = header(wire.IDEMPOTENCY_KEY)
    if key is not None and not 0 < len(key) <= 255:
        raise Invalid("Must have 1 to 255 characters", field=wire.IDEMPOTENCY_KEY)
    dry_run = header(wire.DRY_RUN) is not None
    limit = header(wire.CLUSTERS)
    try:
        clusters = None if limit is None else msgspec.json.decode(limit, type=frozenset[str])
    except msgspec.DecodeError:
        raise Invalid("Must be a JSON list of fsids", field=wire.CLUSTERS) from None
    remote = (header(wire.REMOTE) or "")[:64]
    return Caller(
        user,
        remote,
        key,
        digest,
        dry_run=dry_run,
        clusters=clusters,
        if_match=header(wire.IF_MATCH),
        covered=tuple(filter(None, (header(wire.ETAG_FIELDS) or "").split(","))),
    )


def _allowed_uids(names: tuple[str, ...]) -> frozenset[int]:
    """Our own uid, root's, and those of the named users. Raises OSError for an unknown name."""
    uids = {0, os.getuid()}
    for name in names:
        try:
            uids.add(pwd.getpwnam(name).pw_uid)
        except KeyError:
            raise OSError(f"rpc_allowed_users: there is no user {name!r}") from None
    return frozenset(uids)


class _RawUriHandler(WSGIHandler):
    def get_environ(self) -> Any:
        return {**super().get_environ(), "RAW_URI": self.path}


class _CheckedServer(WSGIServer):
    """Checks the peer's uid on each connection."""

    handler_class = _RawUriHandler

    def __init__(self, *arguments: Any, allowed: frozenset[int], **keywords: Any) -> None:
        super().__init__(*arguments, **keywords)
        self._allowed = allowed

    def handle(self, connection: socket.socket, address: Any) -> None:
        credentials = connection.getsockopt(plain_socket.SOL_SOCKET, plain_socket.SO_PEERCRED, 12)
        _, uid, _ = struct.unpack("3i", credentials)
        if uid in self._allowed:
            super().handle(connection, address)
        else:
            log.warning("Refused an RPC connection of uid %d", uid)
