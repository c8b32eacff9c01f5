"""A stand-in for cthulhu, for tests of the HTTP layer only.

It speaks the RPC of docs/dev/wire.md on a real unix socket, but knows nothing about clusters: it
answers what a test has scripted and remembers what it was asked. How the API behaves in front
of the real cthulhu is shown by tests/integration.
"""

from __future__ import annotations

import json
import socketserver
import threading
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, unquote, urlsplit

from calamari_agent.protocol.sealing import seal
from calamari_rest.faces import all_endpoints

FSID = "12345678-90ab-cdef-1234-567890abcdef"
REQUEST_ID = "34b86742-0000-4000-8000-000000000000"
FRESH = {
    "X-Calamari-Version": "osd_map=57",
    "X-Calamari-Age": "0.4",
    "X-Calamari-Stale": "false",
}


@dataclass
class Call:
    method: str
    path: str
    query: list[tuple[str, str]]
    headers: dict[str, str]
    body: Any


@dataclass
class Scripted:
    status: int = 200
    body: Any = None
    headers: dict[str, str] = field(default_factory=dict)
    raw: bytes | None = None
    """The body as it is, for what `body` cannot say: `null`."""


def bulk_summary(objects: list[dict[str, Any]]) -> dict[str, Any]:
    """As if a request had been made of every object."""
    results = [{"id": o["id"], "status": 202, "request_id": REQUEST_ID} for o in objects]
    count = len(results)
    return {"count": count, "accepted": count, "unchanged": 0, "failed": 0, "results": results}


class FakeCthulhu:
    """Replies by (method, path); what is not scripted is a 404 problem for reads, 202 for writes."""

    def __init__(self, socket_path: Path) -> None:
        self.socket_path = socket_path
        self.calls: list[Call] = []
        self.replies: dict[tuple[str, str], Scripted] = {}
        self.stream_lines: list[bytes] = []
        fake = self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def address_string(self) -> str:
                return "unix"

            def log_message(self, format: str, *args: Any) -> None:
                pass

            def answer(self) -> None:
                fake.answer(self)

            do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = answer

        class Server(socketserver.ThreadingUnixStreamServer):
            daemon_threads = True

        self.server = Server(str(socket_path), Handler)
        self.thread = threading.Thread(target=self.server.serve_forever, args=(0.02,), daemon=True)
        self.thread.start()

    def close(self) -> None:
        self.server.shutdown()
        self.server.server_close()
        self.socket_path.unlink(missing_ok=True)

    def reset(self) -> None:
        self.calls.clear()
        self.replies.clear()

    def script(
        self,
        method: str,
        path: str,
        body: Any = None,
        status: int = 200,
        headers: dict[str, str] | None = None,
    ) -> None:
        self.replies[method, path] = Scripted(status, body, headers or {})

    def problem(self, method: str, path: str, status: int, code: str, detail: str) -> None:
        self.script(
            method,
            path,
            {
                "type": "about:blank",
                "title": code,
                "status": status,
                "code": code,
                "detail": detail,
                "field": None,
                "errors": None,
            },
            status,
        )

    def answer(self, handler: BaseHTTPRequestHandler) -> None:
        parts = urlsplit(handler.path)
        length = int(handler.headers.get("Content-Length") or 0)
        raw = handler.rfile.read(length)
        call = Call(
            handler.command,
            unquote(parts.path),
            parse_qsl(parts.query, keep_blank_values=True),
            dict(handler.headers.items()),
            json.loads(raw) if raw else None,
        )
        self.calls.append(call)
        if call.path == "/v1/stream":
            self._stream(handler)
            return
        reply = self.replies.get((call.method, call.path)) or self._default(call)
        etag = reply.headers.get("ETag")
        if etag and etag in (call.headers.get("If-None-Match") or ""):
            reply = Scripted(304, None, reply.headers)
        body = b"" if reply.body is None else json.dumps(reply.body).encode()
        body = body if reply.raw is None else reply.raw
        handler.send_response(reply.status)
        for name, value in reply.headers.items():
            handler.send_header(name, value)
        if reply.status not in (204, 304):
            handler.send_header("Content-Type", "application/json")
            handler.send_header("Content-Length", str(len(body)))
        handler.end_headers()
        if reply.status not in (204, 304):
            handler.wfile.write(body)

    def _default(self, call: Call) -> Scripted:
        if call.method == "POST" and call.path.endswith("/bulk"):
            return Scripted(202, bulk_summary(call.body["objects"]))
        if call.path.endswith("/cephx_key"):
            sealed = seal({"key": "secret"}, call.body["public_key"])
            return Scripted(200, {"conf": "", "sealed": sealed, "pending": False})
        if call.method == "POST" and call.path.endswith("/s3_key"):
            sealed = seal({"secret_key": "secret"}, call.body["public_key"])
            endpoints = ["http://gateway.invalid"]
            return Scripted(200, {"sealed": sealed, "access_key": "KEY", "endpoints": endpoints})
        if call.method != "GET":
            return Scripted(202, {"request_id": REQUEST_ID})
        tail = call.path.rpartition("/")[2]
        endpoints = {endpoint.name: endpoint for endpoint in all_endpoints()}
        if (
            tail in endpoints
            and not endpoints[tail].singleton
            and "defaults" not in dict(call.query)
        ):
            paged = {"page", "limit", "cursor"} & {name for name, _ in call.query}
            return Scripted(200, {"count": 0, "results": []} if paged else [], dict(FRESH))
        if tail == "command":
            return Scripted(200, {"0": {"valid_commands": ["scrub"]}})
        return Scripted(200, {}, dict(FRESH))

    def _stream(self, handler: BaseHTTPRequestHandler) -> None:
        handler.send_response(200)
        handler.send_header("Connection", "close")
        handler.end_headers()
        handler.close_connection = True
        for line in self.stream_lines:
            handler.wfile.write(line + b"\n")
