"""The link page: a standby links to the active mgr, the active mgr to Calamari."""

from __future__ import annotations

import socket
import threading
from collections.abc import Callable
from html import escape
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer
from typing import Any

TEXT = '<!doctype html><html lang="en"><meta charset="utf-8"><title>Calamari</title><p>{}</p>{}'


class Page:
    """`content` returns the page's text and its link target, if known."""

    def __init__(self, mgr: Any, content: Callable[[], tuple[str, str]]) -> None:
        self.url = ""
        self._mgr = mgr
        self._content = content
        self._server: ThreadingTCPServer | None = None
        self._place = ("", 0)
        self._error = ""

    def follow_options(self) -> None:
        """Apply this mgr's current options. A port that is in use is retried at the next call."""
        address = str(self._mgr.get_localized_module_option("server_addr"))
        port = int(self._mgr.get_localized_module_option("server_port") or 0)
        if (address, port) == self._place:
            return
        self.close()
        try:
            if port:
                self._listen(address, port)
        except OSError as error:
            if self._error != str(error):
                self._mgr.log.warning(
                    "Cannot serve the link page on %s:%d: %s", address, port, error
                )
            self._error = str(error)
        else:
            self._place = address, port

    def close(self) -> None:
        server, self._server, self._place, self.url = self._server, None, ("", 0), ""
        if server is not None:
            server.shutdown()
            server.server_close()

    def _listen(self, address: str, port: int) -> None:
        content, log = self._content, self._mgr.log

        class Handler(BaseHTTPRequestHandler):
            timeout = 2

            def do_GET(self) -> None:
                words, target = content()
                link = '<a href="{0}">{0}</a>'.format(escape(target)) if target else ""
                self.send_response(200 if target else 503)
                self.send_header("Content-Type", "text/html; charset=utf-8")
                self.send_header("Content-Security-Policy", "default-src 'none'")
                self.end_headers()
                self.wfile.write(TEXT.format(escape(words), link).encode())

            def log_message(self, format: str, *args: Any) -> None:
                log.debug(format, *args)

        class Server(ThreadingTCPServer):
            allow_reuse_address = True
            address_family = socket.AF_INET6 if ":" in address else socket.AF_INET

        self._server = Server((address, port), Handler)
        threading.Thread(target=self._server.serve_forever, name="calamari-page").start()
        host = socket.gethostname() if address in ("0.0.0.0", "::") else address
        self.url = f"http://[{host}]:{port}/" if ":" in host else f"http://{host}:{port}/"
