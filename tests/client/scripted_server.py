"""An HTTP server on loopback that plays a list of replies, and a clock that only sleeping moves."""

from __future__ import annotations

import json
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest

RESET = "the connection ends without a reply"


def problem(status, code):
    return status, {"code": code, "detail": code, "field": None}


def request(state="complete", error=""):
    row = {"state": state, "status": state, "headline": "Doing", "id": "r1"}
    return 200, {**row, "error": bool(error), "error_message": error}


class ScriptedServer(HTTPServer):
    """The last reply is repeated. Until `listen`, connections are refused."""

    def __init__(self):
        super().__init__(("127.0.0.1", 0), _Handler, bind_and_activate=False)
        self.server_bind()
        self.url, self.calls, self.replies = f"http://127.0.0.1:{self.server_port}", [], []
        self.thread = threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True)

    def listen(self, *replies):
        self.replies = list(replies)
        if not self.thread.is_alive():
            self.server_activate()
            self.thread.start()

    def sent(self, method):
        return [call for call in self.calls if call.command == method]


class _Handler(BaseHTTPRequestHandler):
    def answer(self):
        self.body = self.rfile.read(int(self.headers.get("Content-Length") or 0))
        self.server.calls.append(self)
        replies = self.server.replies
        reply = replies.pop(0) if len(replies) > 1 else replies[0]
        if reply == RESET:
            return
        status, data, *headers = reply
        is_json = not isinstance(data, str)
        body = (json.dumps(data) if is_json else data).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json" if is_json else "text/html")
        self.send_header("Content-Length", str(len(body)))
        for header in headers:
            self.send_header(*header)
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = answer

    def log_message(self, *_):
        pass


class Clock:
    def __init__(self):
        self.now, self.on_sleep = 0.0, lambda: None

    def monotonic(self):
        return self.now

    def sleep(self, seconds):
        self.now += seconds
        self.on_sleep()


@pytest.fixture
def scripted(monkeypatch):
    server = ScriptedServer()
    server.clock = Clock()
    for module in ("client", "waiting"):
        monkeypatch.setattr(f"calamari_client.{module}.time", server.clock)
    monkeypatch.setenv("CALAMARI_URL", server.url)
    monkeypatch.setenv("CALAMARI_TOKEN", "t")
    yield server
    if server.thread.is_alive():
        server.shutdown()
    server.server_close()
