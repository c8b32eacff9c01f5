"""HTTPS for the mgr module: `POST /v1/<fsid>/<name>` with a token (docs/dev/wire.md)."""

from __future__ import annotations

import errno
import logging
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

import msgspec
from gevent import socket, ssl
from gevent.pywsgi import WSGIServer

from ..base.nesting import TOO_DEEP, is_too_deep
from ..orchestrator.calamari.base import translate_errors
from ..orchestrator.interface import OrchestratorError

log = logging.getLogger(__name__)

MAX_BODY = 4 << 20
MAX_CONNECTIONS = 500
IDLE_TIMEOUT = 30.0
UNKNOWN_TOKEN = "Calamari does not know this token: run `calamari-ctl mgr-module install` there"


class Listener(WSGIServer):
    """`admits` checks fsid and token; `answer` takes fsid, call name and body."""

    def __init__(
        self,
        address: tuple[str, int],
        certificate: Path,
        admits: Callable[[str, str], bool],
        answer: Callable[[str, str, dict[str, Any]], Any],
    ) -> None:
        self._admits = admits
        self._answer = answer
        self._context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self._context.load_cert_chain(certificate)
        # SERVER_NAME avoids a DNS lookup
        super().__init__(
            address,
            self._serve,
            spawn=MAX_CONNECTIONS,
            log=None,
            error_log=log,
            environ={"SERVER_NAME": "calamari"},
        )

    def handle(self, connection: socket.socket, address: Any) -> None:
        try:
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            connection.settimeout(IDLE_TIMEOUT)
            with self._context.wrap_socket(connection, server_side=True) as secure:
                super().handle(secure, address)
        except OSError as error:
            log.debug("The connection from %s has ended: %s", address[0], error)

    def _serve(self, environ: dict[str, Any], start_response: Any) -> list[bytes]:
        fsid, _, name = environ["PATH_INFO"].removeprefix("/v1/").partition("/")
        token = environ.get("HTTP_AUTHORIZATION", "").removeprefix("Token ")
        if self._admits(fsid, token):
            status, headers = "200 OK", []
            reply = self._reply(fsid, name, environ["wsgi.input"].read(MAX_BODY + 1))
        else:
            status, headers = "403 Forbidden", [("Connection", "close")]
            reply = {"error": UNKNOWN_TOKEN, "errno": -errno.EACCES}
        body = msgspec.json.encode(reply)
        start_response(status, [*headers, ("Content-Length", str(len(body)))])
        return [body]

    def _reply(self, fsid: str, name: str, body: bytes) -> dict[str, Any]:
        if len(body) > MAX_BODY:
            return {"error": f"The body exceeds {MAX_BODY >> 20} MiB", "errno": -errno.E2BIG}
        try:
            given = _arguments(body)
            return {"result": translate_errors(lambda: self._answer(fsid, name, given))}
        except OrchestratorError as error:
            return {"error": str(error), "errno": error.errno}
        except msgspec.DecodeError as error:
            return {"error": str(error), "errno": -errno.EINVAL}
        except Exception:  # the caller gets a message, the log gets the traceback
            log.exception("%s of %s failed", name, fsid)
            return {"error": "Internal error in Calamari; see cthulhu's log", "errno": -errno.EIO}


def _arguments(body: bytes) -> dict[str, Any]:
    """Raises DecodeError."""
    with suppress(RecursionError):
        given = msgspec.json.decode(body, type=dict[str, Any])
        if not is_too_deep(given):
            return given
    raise msgspec.DecodeError(TOO_DEEP)
